"""Keeps a series of slow calls into the application from occupying the event loop."""

import asyncio
from time import monotonic

_DURATION = 0.05
_REST = 0.001


class TimeSlice:
    """Measures for how long its user has kept the event loop from its other work."""

    def __init__(self) -> None:
        self._start: float | None = None

    def is_over(self) -> bool:
        """Returns whether the caller must rest. The first call in a turn of the loop starts it."""
        if self._start is None:
            self._start = monotonic()
            asyncio.get_running_loop().call_soon(self._reset)
        return monotonic() - self._start >= _DURATION

    async def rest(self) -> None:
        """Gives the loop several turns, because each step of a new connection takes one."""
        await asyncio.sleep(_REST)

    def _reset(self) -> None:
        self._start = None
