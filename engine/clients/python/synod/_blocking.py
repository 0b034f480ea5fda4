"""The blocking client and subscriber. Each runs the asyncio protocol on a thread of its own."""

import asyncio
import os
import threading
from collections.abc import Callable, Coroutine, Iterator
from concurrent.futures import Future
from typing import Any, Generic, TypeVar

from ._asyncio import BaseClient
from ._config import Cluster
from ._connection import Dialer
from ._errors import ClosedError
from ._feed import Feed
from ._requests import DEFAULT_TIMEOUT, OutcomeListener, Payload, fail, prepare
from ._session import RenewalListener, Session
from ._values import Consistency, Event, MissedPushes, Push, Reply

D = TypeVar("D", bound=Dialer)


def _without_exit(callback: Callable[..., object]) -> Callable[..., object]:
    """Keeps `sys.exit` from ending the client's thread, which would leave all futures open."""

    def call(*args: object) -> object:
        try:
            return callback(*args)
        except SystemExit as error:
            raise RuntimeError("a callback has raised SystemExit") from error

    return call


class _Request(Future[Reply]):
    """A future that is running, and so cannot be cancelled, from the moment it is sent."""

    sequence: int
    _payload: bytes
    _kind: int
    _min_instance: int
    _deadline: float
    _sent_at: float
    _has_lost_node: bool
    _claimed: bool | None = None

    def add_done_callback(self, fn: Callable[[Future[Reply]], object]) -> None:
        super().add_done_callback(_without_exit(fn))

    def _claim(self) -> bool:
        if self._claimed is None:
            self._claimed = self.set_running_or_notify_cancel()
        return self._claimed and not self.done()


class _Worker(Generic[D]):
    """A daemon thread with an event loop, which runs a session or a feed until it is closed."""

    def __init__(self, create: Callable[[], D]) -> None:
        self.lock = threading.RLock()
        self.closed = False
        self._pid = os.getpid()
        self.loop = asyncio.new_event_loop()
        self._finish: asyncio.Future[Callable[[D], Coroutine[Any, Any, None]]]
        self._finish = self.loop.create_future()
        started: Future[D] = Future()
        self._thread = threading.Thread(
            target=self._run, args=(create, started), name="synod", daemon=True
        )
        self._thread.start()
        try:
            self.protocol = started.result()
        finally:
            started.cancel()  # After a KeyboardInterrupt, nobody could close the protocol.

    def check_process(self) -> None:
        """Raises RuntimeError instead of waiting for a thread that only the parent has."""
        if os.getpid() != self._pid:
            raise RuntimeError("a client does not survive a fork; create one in this process")

    def check_thread(self) -> None:
        """Raises RuntimeError instead of waiting for the thread that is calling."""
        if threading.current_thread() is self._thread:
            raise RuntimeError("a callback must not block on its client; use submit()")

    def close(self, finish: Callable[[D], Coroutine[Any, Any, None]]) -> None:
        """Runs `finish` if this is the first call, and waits for the thread to end."""
        self.check_thread()
        with self.lock:
            if not self.closed:
                self.closed = True
                self.loop.call_soon_threadsafe(self._finish.set_result, finish)
        self._thread.join()

    def _run(self, create: Callable[[], D], started: "Future[D]") -> None:
        async def main() -> None:
            protocol = create()
            await protocol.ready()
            if started.set_running_or_notify_cancel():
                started.set_result(protocol)
                await (await self._finish)(protocol)
            protocol.stop(ClosedError("connecting was interrupted"))
            await protocol.join()

        try:
            try:
                self.loop.run_until_complete(main())
            finally:
                self.loop.close()
        except Exception as error:
            if not started.cancelled():
                started.set_exception(error)


class Client(BaseClient):
    """A blocking client, which any number of threads may share.

    It takes the arguments of AsyncClient, and returns when it is admitted. It raises ConfigError,
    ConnectError or SessionEndedError otherwise. Its own thread keeps the session alive, and runs
    all callbacks, also those of the futures. It does not survive a fork.
    """

    def __init__(
        self,
        cluster: Cluster,
        *,
        window: int = 1024,
        read_only: bool = False,
        pushes: bool = False,
        resume: str | None = None,
        resume_from: int | None = None,
        on_outcome: OutcomeListener | None = None,
        renew_session: RenewalListener | None = None,
    ) -> None:
        self._submitted: list[_Request] = []
        on_outcome = _without_exit(on_outcome) if on_outcome else None
        if callable(renew_session):
            renew_session = _without_exit(renew_session)
        self._worker = _Worker(
            lambda: Session(
                cluster, window, read_only, pushes, resume, resume_from, on_outcome, renew_session
            )
        )
        self._session = self._worker.protocol

    def command(self, payload: Payload, *, timeout: float | None = DEFAULT_TIMEOUT) -> Reply:
        """Sends a command and waits for its reply, for `timeout` seconds or without a limit.

        Raises NotSentError, OutcomeUnknownError, RejectedError, CommandFailedError,
        ReplyEvictedError or ReplyTooLongError.
        """
        return self._call(payload, None, timeout)

    def query(
        self,
        payload: Payload,
        consistency: Consistency = "linearizable",
        *,
        min_instance: int = 0,
        timeout: float | None = None,
    ) -> Reply:
        """Sends a query and waits for its result. Raises QueryTimeoutError or RejectedError.

        A stale query waits until its node has applied `min_instance`, such as the `instance` of a
        Reply. It is rejected if the cluster has not reached that instance.
        """
        return self._call(
            payload, consistency or "linearizable", self._query_timeout(timeout), min_instance
        )

    def submit(self, payload: Payload, *, timeout: float | None = DEFAULT_TIMEOUT) -> Future[Reply]:
        """Sends a command without waiting. Its future can be cancelled only until it is sent."""
        return self._submit(payload, None, timeout)

    def submit_query(
        self,
        payload: Payload,
        consistency: Consistency = "linearizable",
        *,
        min_instance: int = 0,
        timeout: float | None = None,
    ) -> Future[Reply]:
        """Sends a query without waiting."""
        return self._submit(
            payload, consistency or "linearizable", self._query_timeout(timeout), min_instance
        )

    def pushes(self) -> Iterator[Push | MissedPushes]:
        """Iterates until the client is closed. Pushes beyond 64 MiB of unread ones are missed."""
        self._worker.check_process()
        return self._session.pushes

    def get_push(self, timeout: float | None = None) -> Push | MissedPushes:
        """Returns the next push. Raises TimeoutError after `timeout` seconds, or ClosedError."""
        self._worker.check_process()
        self._worker.check_thread()
        return self._session.pushes.get(timeout)

    def close(self) -> None:
        """Ends the session. Open commands fail with NotSentError or OutcomeUnknownError."""
        self._worker.close(lambda session: session.close(end_session=True))

    def detach(self) -> str | None:
        """Closes like `close`, but keeps the session open, and returns its token."""
        self._worker.close(lambda session: session.close(end_session=False))
        return self.token

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()

    def _call(
        self,
        payload: Payload,
        kind: Consistency | None,
        timeout: float | None,
        min_instance: int = 0,
    ) -> Reply:
        self._worker.check_thread()
        request = self._submit(payload, kind, timeout, min_instance)
        try:
            return request.result()
        finally:
            request.cancel()  # After a KeyboardInterrupt, this withdraws an unsent command.

    def _submit(
        self,
        payload: Payload,
        kind: Consistency | None,
        timeout: float | None,
        min_instance: int = 0,
    ) -> _Request:
        self._worker.check_process()
        request = _Request()
        prepare(request, payload, kind, timeout, min_instance)
        with self._worker.lock:
            if self._worker.closed:
                fail(request, "the client is closed", ClosedError("the client is closed"))
            else:
                if not self._submitted:
                    self._worker.loop.call_soon_threadsafe(self._drain)
                self._submitted.append(request)
        return request

    def _drain(self) -> None:
        with self._worker.lock:
            requests, self._submitted = self._submitted, []
        for request in requests:
            self._session.submit(request)


class Subscriber:
    """Iterates over the events from the number `start`, or from the next one if that is 0.

    It returns when it is admitted, and raises ConfigError or ConnectError otherwise. The iteration
    raises EventsLostError. Both raise HistoryChangedError if the cluster cannot vouch for the
    earlier events of the history `history_id`, which by default is its current one.
    """

    def __init__(self, cluster: Cluster, start: int = 0, *, history_id: int = 0) -> None:
        self._worker = _Worker(lambda: Feed(cluster, start, history_id))
        self._events = self._worker.protocol.events

    @property
    def history_id(self) -> int:
        """The id of the events' history. Save it with an event number, and pass both to resume."""
        return self._worker.protocol.feed_history_id

    def get(self, timeout: float | None = None) -> Event:
        """Returns the next event. Raises TimeoutError after `timeout` seconds, or ClosedError."""
        self._worker.check_process()
        return self._events.get(timeout)

    def close(self) -> None:
        """Closes the connections. The iteration ends after the events that have arrived."""
        self._worker.close(Feed.close)

    def __iter__(self) -> "Subscriber":
        return self

    def __next__(self) -> Event:
        self._worker.check_process()
        return next(self._events)

    def __enter__(self) -> "Subscriber":
        return self

    def __exit__(self, *exc_info: object) -> None:
        self.close()
