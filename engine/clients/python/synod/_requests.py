"""Numbers, batches and expires commands and queries. It does no I/O."""

import math
from collections import deque
from collections.abc import Callable
from functools import partial
from time import monotonic
from typing import Protocol

from . import _wire as wire
from ._errors import NotSentError, OutcomeUnknownError, QueryTimeoutError, RejectedError, SynodError
from ._slice import CompletionQueue
from ._values import Consistency, Reply

Payload = bytes | bytearray | memoryview
OutcomeListener = Callable[[int, Reply | SynodError], object]

DEFAULT_TIMEOUT = 30.0
_KINDS = {None: 0, "linearizable": 1, "lease": 2, "stale": 3}
_WRITE_LENGTH = 256 << 10
_SUSPECT_WAIT = 1.0  # A query that has waited this long for an audible node may have hung it.
_SUSPECT = (
    "it is not resent, because it may have stopped its node, which was lost after the query had "
    "waited there for a second; read that node's log before you retry"
)
_LOST_TWICE = (
    "it is not resent, because it may have stopped its nodes: it was in flight on two that were "
    "lost; read their logs before you retry"
)


class Request(Protocol):
    """A command or a query, which is also the future of its outcome."""

    sequence: int  # It is 0 as long as the request can be withdrawn.
    _payload: bytes
    _kind: int  # It is 0 for a command.
    _min_instance: int  # The lowest instance that a query accepts, or 0.
    _deadline: float
    _sent_at: float  # When the current connection carried the request, or infinity.
    _has_lost_node: bool  # Whether a node was lost while it had this query.

    def _claim(self) -> bool:
        """Returns whether somebody still waits for the outcome."""

    def cancelled(self) -> bool:
        """Returns whether the application has cancelled the future."""

    def set_result(self, result: Reply, /) -> None:
        """Completes the future."""

    def set_exception(self, exception: BaseException, /) -> None:
        """Fails the future."""


def prepare(
    request: Request,
    payload: Payload,
    consistency: Consistency | None,
    timeout: float | None,
    min_instance: int = 0,
) -> None:
    """Fills in a command, or a query if there is a consistency."""
    if consistency not in _KINDS:
        raise ValueError(f"the consistency is linearizable, lease or stale, not {consistency!r}")
    if not isinstance(min_instance, int) or not 0 <= min_instance < 2**63:
        raise ValueError(f"min_instance must be the instance of a reply, not {min_instance!r}")
    if min_instance and consistency != "stale":
        raise ValueError('only a query with the consistency "stale" takes min_instance')
    request.sequence = 0
    request._sent_at = math.inf
    request._has_lost_node = False
    request._payload = payload if type(payload) is bytes else bytes(memoryview(payload))
    # A node of release 0.1 ignores the instance, but its linearizable result is recent enough.
    request._kind = _KINDS["linearizable" if min_instance else consistency]
    request._min_instance = min_instance
    request._deadline = math.inf if timeout is None else monotonic() + timeout


def fail(request: Request, why: str, cause: SynodError | None = None) -> None:
    """Gives up on a request, with the error that says whether it may have been applied."""
    if request._claim():
        error: SynodError
        if request._kind:
            error = QueryTimeoutError(f"the query has no result: {why}")
        elif request.sequence:
            message = f"command {request.sequence} may be applied, so do not resend it: {why}"
            error = OutcomeUnknownError(message, request.sequence)
        else:
            error = NotSentError(f"the command was not sent: {why}")
        error.__cause__ = cause
        request.set_exception(error)


def _fail_too_long(request: Request, max_length: int) -> None:
    if request._claim():
        error = RejectedError if request._kind else NotSentError
        length = len(request._payload)
        why = f"the request has {length} bytes, but max.command.length is {max_length}"
        request.set_exception(error(why))


class Lane:
    """The commands or the queries of a client.

    A request gets its number only when it is first written, so until then it can be withdrawn
    without leaving a gap.
    """

    def __init__(self, message: wire.Message, failures: CompletionQueue) -> None:
        self.next = 1
        self.waiting: deque[Request] = deque()
        self.in_flight: dict[int, Request] = {}
        self._unwritten: deque[Request] = deque()  # In flight, but not on this connection.
        self._message = message
        self._failures = failures

    def number(self, request: Request) -> None:
        """Puts a request in flight."""
        request.sequence = self.next
        self.in_flight[self.next] = request
        self._unwritten.append(request)
        self.next += 1

    def rewind(self) -> None:
        """Makes `encode` start again with the oldest request in flight."""
        self._unwritten = deque(self.in_flight.values())
        for request in self._unwritten:
            request._sent_at = math.inf

    def on_node_lost(self, replied_at: float, heard_at: float) -> None:
        """Gives up the queries that may be the reason why their node was lost."""
        for query in [each for each in self.in_flight.values() if each._sent_at < math.inf]:
            is_suspect = heard_at - max(query._sent_at, replied_at) >= _SUSPECT_WAIT
            if is_suspect or query._has_lost_node:
                del self.in_flight[query.sequence]
                self._failures.add(partial(fail, query, _SUSPECT if is_suspect else _LOST_TWICE))
            query._has_lost_node = True

    def encode(self, last: int, max_length: int, confirmed: int) -> bytes:
        """Returns the frames of about 256 KiB of requests, with numbers up to `last`."""
        frames = []
        run: list[bytes] = []
        size = first = 0
        fields: tuple[int, ...] = ()
        command_fields = (confirmed,)
        unwritten, now = self._unwritten, monotonic()
        while size < _WRITE_LENGTH and (unwritten or self._admit(last, max_length)):
            if unwritten[0].sequence > last:
                break
            request = unwritten.popleft()
            if request.sequence not in self.in_flight:
                continue
            own = (request._kind, request._min_instance) if request._kind else command_fields
            if run and (request.sequence != first + len(run) or own != fields):
                frames.append(wire.encode_requests(self._message, first, fields, run))
                run = []
            if not run:
                first, fields = request.sequence, own
            request._sent_at = now
            run.append(request._payload)
            size += len(request._payload) + 8
        if run:
            frames.append(wire.encode_requests(self._message, first, fields, run))
        return b"".join(frames)

    def expire(self, now: float, why: str, cause: SynodError | None = None) -> float:
        """Queues the failures of the overdue requests, and returns the next deadline."""
        earliest = math.inf
        requests, self.waiting = (*self.in_flight.values(), *self.waiting), deque()
        for request in requests:
            if request._deadline > now and not request.cancelled():
                earliest = min(earliest, request._deadline)
                if not request.sequence:
                    self.waiting.append(request)
            else:
                if request._claim():
                    request._deadline = math.inf  # The next scan must not queue it again.
                    self._failures.add(partial(fail, request, why, cause))
                if request._kind:  # A command stays in flight, or its sequence would be a gap.
                    self.in_flight.pop(request.sequence, None)
        return earliest

    def _admit(self, last: int, max_length: int) -> bool:
        while self.waiting and self.next <= last:
            request = self.waiting.popleft()
            if not request._claim():
                continue
            if len(request._payload) <= max_length:
                self.number(request)
                return True
            self._failures.add(partial(_fail_too_long, request, max_length))
        return False
