"""Keeps a series of slow calls into the application from occupying the event loop."""

import asyncio
from collections import deque
from collections.abc import Callable
from time import monotonic

_DURATION = 0.05
_REST = 0.001

# The callbacks of asyncio's futures run in the next turn of the loop, where no slice can end them.
FUTURES_PER_TURN = 32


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


class CompletionQueue:
    """Runs calls that complete futures, in batches that grow only while the callbacks are fast."""

    def __init__(self) -> None:
        self._loop = asyncio.get_running_loop()
        self._calls: deque[Callable[[], None]] = deque()
        self._slice = TimeSlice()
        self._is_running = False
        self._callbacks_at = 0.0

    def add(self, call: Callable[[], None]) -> None:
        self._calls.append(call)
        if not self._is_running:
            self._is_running = True
            self._loop.call_soon(self._run, 1)

    def flush(self) -> None:
        """Runs all remaining calls at once."""
        while self._calls:
            self._calls.popleft()()

    def _run(self, count: int) -> None:
        # The callbacks of the futures run at once, or between the two calls that this schedules.
        self._loop.call_soon(self._before_callbacks)
        for _ in range(count):
            if self._calls and not self._slice.is_over():
                self._calls.popleft()()
        self._loop.call_soon(self._after_callbacks, count, self._slice.is_over())

    def _before_callbacks(self) -> None:
        self._callbacks_at = monotonic()

    def _after_callbacks(self, count: int, was_slow: bool) -> None:
        if not self._calls:
            self._is_running = False
        elif was_slow or monotonic() - self._callbacks_at > _DURATION / 2:
            self._loop.call_later(_REST, self._run, 1)
        else:
            self._run(min(2 * count, FUTURES_PER_TURN))
