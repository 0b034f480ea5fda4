"""Keeps connections to the nodes, and gets one of them admitted."""

import asyncio
import random
import secrets
import time
from abc import ABC, abstractmethod
from math import inf
from time import monotonic

from . import _wire as wire
from ._config import Cluster
from ._connection import Connection, Dialer, Route, log
from ._errors import ConfigError, ConnectError, Failure, Refusal, SessionEndedError, SynodError

TICK = 0.025
_REPLY_SILENCE = 0.1
_MAX_RELAYS = 8
_MIN_PAUSE, _MAX_PAUSE = 0.02, 0.5
_STABLE_AGE = 0.4  # A connection that has lasted this long was not a failed attempt.
_TOO_LONG, _SESSION_ENDED, _FENCED, _MALFORMED, _NOT_AUTHENTICATED = 2, 3, 5, 6, 7


class Link(Connection):
    """A connection of the session service, with what its node has announced."""

    read_limit = 8 << 20  # During a backlog, only new bytes show that the node is alive.
    authenticated_at = inf
    ballot = 0
    leader_id = 0
    session_timeout = 10.0
    asked_at = 0.0  # The time of the keep-alive that the node must answer.
    unanswered = 0.0  # The seconds since then, without the pauses of this process.
    replied_at = -inf  # The time of the last reply to a request.
    has_rejected = False
    useful = False


def _new_token() -> wire.Token:
    return wire.Token(-1, secrets.randbits(64), secrets.randbits(64), 0, 0)


class Router(Dialer, ABC):
    """The part of a client that finds the leader. Its subclass exchanges the requests."""

    def __init__(
        self, cluster: Cluster, window: int, read_only: bool, pushes: bool, resume: str | None
    ) -> None:
        super().__init__(cluster, wire.SESSION_SERVICE)
        token = _new_token()
        if resume is not None:
            token = wire.Token.parse(resume)
            token = token._replace(generation=min(token.generation + 1, 2**32 - 1))
            if self.cluster_id == -1:
                self.cluster_id = token.cluster_id
            if token.cluster_id not in (-1, self.cluster_id):
                raise ConfigError(
                    f"the token is for cluster {token.cluster_id}, not for cluster "
                    f"{self.cluster_id}; start a new session"
                )
        self.read_only = read_only
        self.link: Link | None = None  # The admitted connection.
        self.waiting_since = inf  # The time from which the node owes a reply.
        self.slowness = 1  # Multiplies node_timeout, so that a slow path cannot fail for ever.
        self._token = token
        self._epoch = (min(token.generation, 2046) << 52) + max(1, time.time_ns() // 1000)
        self._options = 0 if read_only else window, pushes
        self._links: list[Link] = []  # The authenticated connections, the oldest first.
        self._target: Link | None = None  # The connection that has been sent Connect.
        self._standbys: dict[str, asyncio.Task[object]] = {}
        self._searching = asyncio.Event()
        self._searching.set()

    @abstractmethod
    def on_connected(self, fields: tuple[int, ...]) -> None:
        """Is called after `link` has been admitted."""

    @abstractmethod
    async def on_frame(self, link: Link, frame: wire.Frame) -> None:
        """Is called for the other frames of the admitted connection."""

    @abstractmethod
    def on_node_lost(self, link: Link) -> None:
        """Is called if the admitted node has failed or been replaced, and has not said so."""

    @abstractmethod
    def on_session_ended(self, error: SessionEndedError) -> None:
        """Is called if the cluster has ended the session. It calls `renew`, or raises the error."""

    def renew(self) -> None:
        """Asks for a new session, on new connections, because each serves only one."""
        self._token = _new_token()
        self._epoch = max(1, time.time_ns() // 1000)
        self._abort_all()

    def start(self) -> None:
        super().start()
        for index, address in enumerate(self.addresses()):
            # A read-only client prefers its first endpoint.
            delay = index * self.config.node_timeout * 3 if self.read_only else 0
            self._standbys[address] = self.spawn(self._maintain(address, delay))
        if not self.read_only:
            self.spawn(self._forward() if self.config.forwarding else self._leave_followers())

    def token(self) -> str | None:
        """Returns the token, or None if there is no session."""
        token = self._token._replace(cluster_id=self.cluster_id)
        return token.format() if token.session_id else None

    def keep_alive(self, now: float, step: float) -> None:
        """Sends the keep-alives that are due, and closes silent connections."""
        for link in self._links:
            idle = link.session_timeout / 5
            owed_since = self.waiting_since if link is self._target else inf
            if not link.is_reading:
                # The backlog is full, so only a write shows that the connection has ended. Its
                # last messages then get a part of the session's timeout.
                if now > link.lost_at + idle:
                    link.abort(Failure("closed the connection while the callbacks were behind"))
                idle = min(idle, _REPLY_SILENCE)
            elif link.asked_at > link.heard_at:
                link.unanswered += step
                if link.unanswered > self.config.node_timeout * self.slowness:
                    if link is self._target:
                        self.slowness = min(2 * self.slowness, 8)
                    link.abort(Failure("has stopped answering; check the node and the network"))
            elif (
                now > link.heard_at + idle or now > max(link.heard_at, owed_since) + _REPLY_SILENCE
            ):
                link.asked_at, link.unanswered = now, 0.0
            if link.asked_at == now or now > link.sent_at + idle:
                link.send(wire.KEEP_ALIVE.encode())

    async def _maintain(self, address: str, delay: float = 0) -> None:
        """Keeps a connection to a node that can lead, and tries other addresses only in need."""
        await asyncio.sleep(delay)
        pause = _MIN_PAUSE
        while address in self.addresses():
            leaders = [m.address for m in self.members if m.role in ("server", "proposer")]
            if self.read_only or address not in leaders:
                await self._searching.wait()
            useful = await self._serve(Route(address))
            pause = _MIN_PAUSE if useful else min(2 * pause, _MAX_PAUSE)
            await asyncio.sleep(pause * random.uniform(0.5, 1))
        del self._standbys[address]

    async def _forward(self) -> None:
        """Reaches the leader through a node that names it, if no other connection does."""
        relays: dict[int, asyncio.Task[object]] = {}
        suspects: set[int] = set()
        while True:
            await asyncio.sleep(self.config.node_timeout)
            stalled = not self.link or monotonic() > self.waiting_since + self.config.node_timeout
            reached = {0, *(link.node_id for link in self._links)}
            direct = [link for link in self._links if stalled and not link.route.forward_to]
            random.shuffle(direct)
            routes = {k.leader_id: k.route.address for k in direct if k.leader_id not in reached}
            relays = {leader: task for leader, task in relays.items() if not task.done()}
            for leader in suspects.intersection(routes).difference(relays):
                if len(relays) < _MAX_RELAYS:
                    relays[leader] = self.spawn(self._serve(Route(routes[leader], leader)))
            suspects = set(routes)

    async def _leave_followers(self) -> None:
        """Makes a load balancer choose again, which is the only way on without forwarding."""
        suspects: set[Link] = set()
        while True:
            await asyncio.sleep(self.config.node_timeout)
            advertised = {member.address for member in self.members}
            aliases = [link for link in self._links if link.route.address not in advertised]
            followers = {link for link in aliases if link.leader_id and not self._target}
            for link in followers & suspects:
                link.abort(Failure(f"names node {link.leader_id} as the leader; forwarding is off"))
            suspects = followers

    async def _serve(self, route: Route) -> bool:
        """Runs one connection to its end, and returns whether it has brought replies or lasted."""
        link = Link(self, route)
        try:
            await link.open()
            link.send(wire.AUTHENTICATE.encode(data=self.name))
            while True:
                await self._dispatch(link, await link.receive())
        except Failure as failure:
            self.report(route, failure)
        finally:
            link.abort()
            if link is self.link and not link.has_rejected:
                self.on_node_lost(link)
            if link in self._links:
                self._links.remove(link)
            if link is self._target:
                self._aim_at(None)
            self._choose()
        return link.useful or monotonic() > link.authenticated_at + _STABLE_AGE

    async def _dispatch(self, link: Link, frame: wire.Frame) -> None:
        message, fields, data = frame
        if message is wire.REJECTED:
            link.has_rejected = True
            self._on_rejected(link, fields[0], fields[1], wire.text(data))
        elif message is wire.CLUSTER:
            self._on_cluster(link, fields, data)
        elif link not in self._links:
            return  # Nothing else counts before Cluster.
        elif message is wire.LEADER:
            if not self.read_only:
                link.ballot, link.leader_id = fields
                state = f"names node {link.leader_id} as the leader"
                self.report(link.route, Failure(state if link.leader_id else "knows no leader"))
                if link is self._target:
                    self._aim_at(None)
                self._choose()
        elif message is wire.CONNECTED:
            self._on_connected(link, fields)
        elif link is self.link:
            await self.on_frame(link, frame)

    def _on_cluster(self, link: Link, fields: tuple[int, ...], members: bytes) -> None:
        timeout_ms, configuration, link.node_id = fields
        link.session_timeout = timeout_ms / 1000
        self.learn(configuration, members)
        if link not in self._links:
            link.patience, link.authenticated_at = inf, monotonic()
            self._links.append(link)
            self.report(link.route, Failure("has not admitted the client"))
            self._choose()
        addresses = self.addresses()
        for address in addresses:
            if address not in self._standbys and not self.error:
                self._standbys[address] = self.spawn(self._maintain(address))
        # A member that is being removed may still lead, so the connection to the leader stays.
        in_use = [*addresses, self._target and self._target.route.address]
        for address in [a for a in self._standbys if a not in in_use]:
            self._standbys.pop(address).cancel()

    def _on_connected(self, link: Link, fields: tuple[int, ...]) -> None:
        # A late answer may be for another session of this client. The connection must end, because
        # its node would report the end of that session as if it were the current one.
        if link is not self._target or self._token.session_id not in (0, fields[0]):
            raise Failure("has answered a request for admission that is out of date")
        self._token = self._token._replace(session_id=fields[0])
        self.link = link
        self._searching.clear()
        self.on_connected(fields)
        self.admitted.set()
        log.info("admitted by node %d at %s", link.node_id, link.route.address)

    def _on_rejected(self, link: Link, latest_epoch: int, reason: int, why: str) -> None:
        if reason == _FENCED and not self.admitted.is_set():
            self._epoch = min(max(latest_epoch, 0) + 1 + secrets.randbits(32), 2**63 - 1)
            self._abort_all()
        elif reason == _FENCED:
            raise SessionEndedError("another client has resumed the session, so stop using it")
        elif reason == _TOO_LONG:  # The session stays open, so a new one must not replace it.
            raise SessionEndedError(f"the session has ended: {why}")
        elif reason == _SESSION_ENDED:
            self.on_session_ended(SessionEndedError(f"the session has ended: {why}"))
        elif reason == _MALFORMED:
            raise SynodError(f"{link.route.address} reports a defect in this client: {why}")
        elif reason == _NOT_AUTHENTICATED:
            why = f"does not accept the client's certificate or name: {why}"
            if link is self._target and not self.admitted.is_set():
                raise ConnectError(f"{link.route.address} {why}")
            raise Refusal(why)
        raise Failure(f"rejects the client for now: {why}")

    def _choose(self) -> None:
        """Sends Connect on the best connection, unless it has been sent there."""
        target = self._target
        best = max(
            (link for link in self._links if link.ballot or self.read_only),
            key=lambda link: (link.ballot, not link.route.forward_to, link is target),
            default=None,
        )
        if best and best is not target and not self.error:
            # The other nodes may replace a hung leader before this client has noticed its silence.
            if self.link and self.link.node_id != best.node_id:
                self.on_node_lost(self.link)
            if target:
                self._links.remove(target)
                target.abort()
            self._aim_at(best)
            best.send(wire.CONNECT.encode(*self._token[1:4], self._epoch, *self._options))
        for link in self._links:
            if link.route.forward_to and link is not best and (link.ballot or link.leader_id):
                link.abort()

    def _abort_all(self) -> None:
        for link in self._links:
            link.abort()
        self._links.clear()
        self._aim_at(None)

    def _aim_at(self, link: Link | None) -> None:
        self._target, self.link = link, None
        self.waiting_since = monotonic() if link else inf
        self._searching.set()
