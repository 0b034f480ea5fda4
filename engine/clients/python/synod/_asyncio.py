"""The client and the subscriber for asyncio."""

import asyncio
from collections.abc import AsyncIterator, Generator
from typing import Any

from ._config import Cluster
from ._errors import SynodError
from ._feed import Feed
from ._requests import DEFAULT_TIMEOUT, OutcomeListener, Payload, prepare
from ._session import RenewalListener, Session
from ._values import Consistency, Event, MissedPushes, Push, Reply


class Pending(asyncio.Future[Reply]):
    """The future of a request.

    Its `sequence` is 0 until the request is sent. A command that is cancelled before then is never
    applied. The outcome of one that is cancelled later is unknown.
    """

    __slots__ = (
        "sequence",
        "_payload",
        "_kind",
        "_min_instance",
        "_deadline",
        "_sent_at",
        "_has_lost_node",
    )
    sequence: int
    _payload: bytes
    _kind: int
    _min_instance: int
    _deadline: float
    _sent_at: float
    _has_lost_node: bool

    def _claim(self) -> bool:
        return not self.done()


class BaseClient:
    """What both clients can tell about their session."""

    _session: Session

    @property
    def token(self) -> str | None:
        """The secret that resumes the session, or None if there is no session yet."""
        return self._session.token()

    @property
    def first_sequence(self) -> int:
        """Once connected, the sequence of this client's first command. All before were applied."""
        return self._session.first_sequence

    @property
    def endpoints(self) -> list[str]:
        """The configured addresses and those of the current members, for a later start."""
        return self._session.addresses()

    @property
    def connection_problem(self) -> str | None:
        """Why the client is not connected, or None if it is."""
        if self._session.error:
            return str(self._session.error)
        return None if self._session.link else self._session.problem()

    @property
    def is_forwarded(self) -> bool:
        """Whether another node forwards the connection to the leader."""
        link = self._session.link
        return bool(link and link.route.forward_to)

    @property
    def probes(self) -> int:
        """The number of tail-loss probes so far."""
        return self._session.probes

    def _query_timeout(self, timeout: float | None) -> float:
        return self._session.config.query_timeout if timeout is None else timeout


class AsyncClient(BaseClient):
    """A client for asyncio. Create it in a running loop, and use it only there.

    It starts to connect at once. `await` and `async with` wait until it is admitted, and raise
    ConnectError, or SessionEndedError if the session to resume is gone.

    Args:
        cluster: A client directory, or a Config. If it is invalid, ConfigError is raised.
        window: The most commands in flight, and the most queries. Further ones wait in the client.
        read_only: Opens no session, and sends only queries, to any node.
        pushes: Accepts pushes.
        resume: The token of the session to resume.
        resume_from: The sequence of the first command, to send unanswered commands again.
        on_outcome: Is called in order with each command's sequence and its Reply or error, even
            after a timeout. The reply is not confirmed before it returns. If it raises, the client
            stops without ending the session.
        renew_session: Lets the client open a new session after its session has expired or the state
            machine has closed it. It is first called with the SessionEndedError. Sent commands
            without a reply fail with OutcomeUnknownError and are never sent again. If there are
            any, the unsent ones fail with NotSentError. If it raises, the client stops.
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
        self._session = Session(
            cluster, window, read_only, pushes, resume, resume_from, on_outcome, renew_session
        )

    def command(self, payload: Payload, *, timeout: float | None = DEFAULT_TIMEOUT) -> Pending:
        """Sends a command, in the order of the calls, and returns the future of its reply.

        `timeout` is in seconds, and None means no limit. The future can fail with NotSentError,
        OutcomeUnknownError, RejectedError, CommandFailedError, ReplyEvictedError or
        ReplyTooLongError.
        """
        request = Pending(loop=self._session.loop)
        prepare(request, payload, None, timeout)
        self._session.submit(request)
        return request

    def query(
        self,
        payload: Payload,
        consistency: Consistency = "linearizable",
        *,
        min_instance: int = 0,
        timeout: float | None = None,
    ) -> Pending:
        """Sends a query. Its future can fail with QueryTimeoutError or RejectedError.

        `timeout` is in seconds, and None means the `query_timeout` of the Config.

        A stale query waits until its node has applied `min_instance`, such as the `instance` of a
        Reply. It is rejected if the cluster has not reached that instance.
        """
        request = Pending(loop=self._session.loop)
        prepare(
            request,
            payload,
            consistency or "linearizable",
            self._query_timeout(timeout),
            min_instance,
        )
        self._session.submit(request)
        return request

    def pushes(self) -> AsyncIterator[Push | MissedPushes]:
        """Iterates until the client is closed. Pushes beyond 64 MiB of unread ones are missed."""
        return self._session.pushes

    async def wait_stopped(self) -> SynodError:
        """Waits until the client has stopped for good, and returns the cause."""
        await self._session.stopped.wait()
        assert self._session.error
        return self._session.error

    async def close(self) -> None:
        """Ends the session, or lets it expire if no leader is connected.

        Open commands fail at once, with NotSentError or OutcomeUnknownError.
        """
        await self._session.close(end_session=True)

    async def detach(self) -> str | None:
        """Closes like `close`, but keeps the session open, and returns its token."""
        await self._session.close(end_session=False)
        return self.token

    def __await__(self) -> Generator[Any, None, "AsyncClient"]:
        return self.__aenter__().__await__()

    async def __aenter__(self) -> "AsyncClient":
        await self._session.ready()
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        await self.close()


class AsyncSubscriber:
    """Iterates over the events from the number `start`, or from the next one if that is 0.

    It starts to connect at once. `await` and `async with` wait until it is admitted, and raise
    ConnectError. The iteration raises EventsLostError. Both raise HistoryChangedError if the
    cluster cannot vouch for the earlier events of the history `history_id`, which by default is its
    current one.
    """

    def __init__(self, cluster: Cluster, start: int = 0, *, history_id: int = 0) -> None:
        self._feed = Feed(cluster, start, history_id)

    @property
    def history_id(self) -> int:
        """The id of the events' history. Save it with an event number, and pass both to resume."""
        return self._feed.feed_history_id

    async def close(self) -> None:
        """Closes the connections. The iteration ends after the events that have arrived."""
        await self._feed.close()

    def __aiter__(self) -> "AsyncSubscriber":
        return self

    async def __anext__(self) -> Event:
        return await anext(self._feed.events)

    def __await__(self) -> Generator[Any, None, "AsyncSubscriber"]:
        return self.__aenter__().__await__()

    async def __aenter__(self) -> "AsyncSubscriber":
        await self._feed.ready()
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        await self.close()
