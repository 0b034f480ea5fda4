"""Passes pushes and events from the event loop to a task or to a thread."""

import asyncio
import threading
from collections import deque
from typing import Generic, TypeVar

from ._errors import ClosedError, SynodError
from ._slice import TimeSlice

T = TypeVar("T")

_ITEM_OVERHEAD = 200


class Inbox(Generic[T]):
    """A queue that is `full` at about `capacity` bytes. Its producer must then add nothing.

    It is an iterator and an asynchronous iterator. Both raise an item that is an error.
    """

    def __init__(self, capacity: int = 8 << 20) -> None:
        self._capacity = capacity
        self._items: deque[tuple[T | SynodError, int]] = deque()
        self._size = 0
        self._end: SynodError | None = None
        self._condition = threading.Condition()
        self._changed = asyncio.Event()
        self._slice = TimeSlice()

    @property
    def full(self) -> bool:
        return self._size >= self._capacity

    def put(self, item: T | SynodError, length: int = 0) -> None:
        with self._condition:
            self._items.append((item, length + _ITEM_OVERHEAD))
            self._size += length + _ITEM_OVERHEAD
            self._condition.notify()
        self._changed.set()

    def end(self, error: SynodError) -> None:
        """Makes the consumers raise the error after the remaining items."""
        with self._condition:
            self._end = self._end or error
            self._condition.notify_all()
        self._changed.set()

    def get(self, timeout: float | None) -> T:
        """Blocks until there is an item. Raises TimeoutError."""
        with self._condition:
            if not self._condition.wait_for(lambda: self._items or self._end, timeout):
                raise TimeoutError(f"nothing has arrived within {timeout} s")
            if not self._items and self._end:
                raise self._end.with_traceback(None)
            item, size = self._items.popleft()
            self._size -= size
        if isinstance(item, SynodError):
            raise item
        return item

    def __iter__(self) -> "Inbox[T]":
        return self

    def __next__(self) -> T:
        try:
            return self.get(None)
        except ClosedError:
            raise StopIteration from None

    def __aiter__(self) -> "Inbox[T]":
        return self

    async def __anext__(self) -> T:
        if self._items and self._slice.is_over():
            await self._slice.rest()
        while not self._items and not self._end:
            self._changed.clear()
            await self._changed.wait()
        try:
            return self.get(0)
        except ClosedError:
            raise StopAsyncIteration from None
