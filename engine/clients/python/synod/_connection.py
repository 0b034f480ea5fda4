"""Opens connections to nodes, for sessions and for the event feed."""

import asyncio
import logging
import math
import os
import re
import socket
import ssl
from collections.abc import Coroutine
from time import monotonic
from typing import Any, NamedTuple, TypeVar, cast

from . import _wire as wire
from ._config import Cluster, Config, Member
from ._errors import ConfigError, ConnectError, Failure, Refusal, SynodError
from ._tls import Identity

T = TypeVar("T")
log = logging.getLogger("synod")

_RESOLVE_TIMEOUT = 10.0
_TCP_TIMEOUT = 2.0
_HANDSHAKE_TIMEOUT = 5.0
_SLICE = 0.1
_READ_LENGTH = 256 << 10
_MAX_BLOCKED_WRITES = 1000
_MAX_MEMBERS = 256
_CLEAR, _TLS, _OTHER_CLUSTER, _NOT_OFFERED = 1, 2, 4, 8
_TRANSIENT = {
    5: "has reached a limit on connections",
    6: "is starting",
    7: "cannot forward to the wanted node",
}


class Route(NamedTuple):
    """An address, and the member that the node there must forward to, or 0."""

    address: str
    forward_to: int = 0


class Connection(asyncio.Protocol):
    """A TCP connection that carries frames, in TLS or in the clear."""

    read_limit = _READ_LENGTH  # Reading pauses while more bytes than this wait for `receive`.

    def __init__(self, dialer: "Dialer", route: Route) -> None:
        self.route = route
        self.node_id = 0
        self.cluster_id = -1
        self.history_id = 0
        self.feed_history_id = 0  # That of the last request, or the one announced since.
        self.patience = math.inf  # The seconds that may still be spent waiting for the node.
        self.silence_limit = 0.0  # If set, the patience that every received byte restores.
        self.heard_at = self.sent_at = monotonic()
        self.lost_at = math.inf
        self.writable = True
        self._blocked_writes = 0
        self._dialer = dialer
        self._transport: asyncio.Transport | None = None
        self._tls: ssl.SSLObject | None = None
        self._incoming, self._outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self._buffer = bytearray()
        self._waiter: asyncio.Future[None] | None = None
        self._lost: Failure | None = None
        self._aborted: Failure | None = None

    @property
    def is_reading(self) -> bool:
        """It is false if the connection has ended, or if too many frames wait for `receive`."""
        return bool(self._transport and self._transport.is_reading())

    @property
    def is_aborted(self) -> bool:
        return self._aborted is not None

    async def open(self) -> None:
        """Connects, greets, and performs the TLS handshake. Raises Failure."""
        dialer = self._dialer
        await self._connect()
        self.patience = _HANDSHAKE_TIMEOUT
        hello = wire.MAGIC, wire.VERSION, dialer.service, self.route.forward_to, dialer.cluster_id
        self.send(wire.GREETING.pack(*hello, dialer.history_id))
        welcome = self._incoming.read(wire.GREETING.size)
        while len(welcome) < wire.GREETING.size and wire.MAGIC.startswith(welcome[:4]):
            await self._fill()
            welcome += self._incoming.read(wire.GREETING.size - len(welcome))
        self._check_welcome(welcome)
        if dialer.identity:
            numbers = wire.VERSION, dialer.service, self.node_id, self.cluster_id, self.history_id
            protocol = "synod/" + "/".join(map(str, numbers))
            self._tls = dialer.identity.wrap(self._incoming, self._outgoing, protocol)
            while not self._shake_hands(self._tls):
                await self._fill()
            dialer.identity.check_node(self._tls, protocol)
        if dialer.cluster_id == -1:
            dialer.cluster_id = self.cluster_id
        if self.cluster_id == dialer.cluster_id and dialer.history_id == 0:
            dialer.history_id = self.history_id
        if self.cluster_id not in (-1, dialer.cluster_id) or self.history_id != dialer.history_id:
            raise self._other_cluster()
        self.patience = _HANDSHAKE_TIMEOUT

    def send(self, data: bytes) -> None:
        """Writes without blocking. A failure shows in `receive`."""
        self.sent_at = monotonic()
        if self._tls:
            try:
                self._tls.write(data)
            except ssl.SSLError as error:
                return self.abort(self._explain(error))
            data = self._outgoing.read()
        self._write(data)

    async def receive(self) -> wire.Frame:
        """Returns the next frame. Raises Failure, but only after the frames that have arrived."""
        while not self._aborted:
            if frame := wire.take_frame(self._buffer, self._dialer.service):
                return frame
            if data := self._read():
                self._buffer += data
                if self._transport and self._incoming.pending <= self.read_limit:
                    self._transport.resume_reading()
            else:
                await self._fill()
        raise self._aborted

    def abort(self, failure: Failure | None = None) -> None:
        """Closes at once, and makes `receive` raise the failure."""
        self._aborted = self._aborted or failure or Failure("was disconnected by the client")
        if self._transport:
            self._transport.abort()
        self._wake()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)  # asyncio sets TCP_NODELAY.
        if self._aborted:
            self._transport.abort()

    def data_received(self, data: bytes) -> None:
        self.heard_at = monotonic()
        self.patience = self.silence_limit or self.patience
        self._incoming.write(data)
        if self._transport and self._incoming.pending > self.read_limit:
            self._transport.pause_reading()
        self._wake()

    def eof_received(self) -> None:
        self.connection_lost(None)

    def connection_lost(self, exc: Exception | None) -> None:
        self.lost_at = min(self.lost_at, monotonic())
        self._lost = Failure(f"closed the connection{f' ({exc})' if exc else ''}")
        self._wake()

    def pause_writing(self) -> None:
        self.writable = False

    def resume_writing(self) -> None:
        self.writable = True
        self._dialer.on_writable()

    async def _connect(self) -> None:
        loop = asyncio.get_running_loop()
        host, _, port = self.route.address.rpartition(":")
        host = host.strip("[]")
        try:
            try:
                found = socket.getaddrinfo(
                    host, port, type=socket.SOCK_STREAM, flags=socket.AI_NUMERICHOST
                )
            except socket.gaierror:
                lookup = loop.getaddrinfo(host, port, type=socket.SOCK_STREAM)
                found = await self._within(_RESOLVE_TIMEOUT, lookup)
        except (OSError, ValueError, Failure) as error:
            raise Failure(f"cannot be resolved ({error}); check the host name") from None
        first = self._dialer.next_attempt(self.route.address) % len(found)
        for *_, address in found[first:] + found[:first]:
            ip = socket.getnameinfo(address, socket.NI_NUMERICHOST | socket.NI_NUMERICSERV)[0]
            try:
                await self._within(
                    _TCP_TIMEOUT, loop.create_connection(lambda: self, ip, int(port))
                )
                return
            except OSError as error:
                cause = os.strerror(error.errno) if error.errno else str(error)
            except Failure:
                cause = "timed out"
        raise Failure(f"cannot be reached ({cause}); check the address, and that the node runs")

    def _check_welcome(self, welcome: bytes) -> None:
        if not welcome.startswith(wire.MAGIC):
            raise Failure(f"is not a Synod node, as it answers {welcome!r}; check host and port")
        fields = wire.GREETING.unpack(welcome)
        _, version, status, self.node_id, self.cluster_id, self.history_id = fields
        if status in _TRANSIENT:
            raise Failure(_TRANSIENT[status])
        if status == _OTHER_CLUSTER:
            raise self._other_cluster()
        if status == _NOT_OFFERED:
            raise Refusal("does not offer this service; for the event feed, set feed.max.bytes")
        if status not in (_CLEAR, _TLS) or version != wire.VERSION:
            raise Refusal(
                f"speaks protocol version {version} (status {status}), and this client version "
                f"{wire.VERSION}; use a client of the cluster's release"
            )
        if status == _TLS and not self._dialer.identity:
            raise Refusal("requires TLS; use a client directory that has a certificate")
        if status == _CLEAR and self._dialer.identity:
            raise Refusal("does not use TLS, but the client has a certificate; check the address")
        if self.route.forward_to not in (0, self.node_id):
            raise Failure(f"forwarded to node {self.node_id}, not to {self.route.forward_to}")

    def _other_cluster(self) -> Refusal:
        if self.cluster_id == self._dialer.cluster_id:
            return Refusal(
                "belongs to another history of the cluster, which was bootstrapped or restored "
                "again with the same id; restart this client"
            )
        return Refusal(
            f"belongs to cluster {self.cluster_id}, not to cluster {self._dialer.cluster_id}; "
            "check the address and the cluster id"
        )

    def _shake_hands(self, tls: ssl.SSLObject) -> bool:
        try:
            tls.do_handshake()
            return True
        except ssl.SSLWantReadError:
            return False
        except ssl.SSLError as error:
            raise self._explain(error) from None
        finally:
            self._write(self._outgoing.read())

    def _explain(self, error: ssl.SSLError) -> Failure:
        assert self._dialer.identity
        return self._dialer.identity.explain(error)

    def _read(self) -> bytes:
        if not self._tls:
            return self._incoming.read(_READ_LENGTH)
        if not self._incoming.pending:
            return b""
        try:
            if data := self._tls.read(16384):  # No record is longer.
                return data
        except ssl.SSLWantReadError:
            self._write(self._outgoing.read())  # A key update may need an answer.
            return b""
        except ssl.SSLError as error:
            raise self._explain(error) from None
        raise Failure("closed the connection")

    def _write(self, data: bytes) -> None:
        if data and self._transport and not self._transport.is_closing():
            # Requests wait until the connection is writable, so this counts only short frames.
            self._blocked_writes = 0 if self.writable else self._blocked_writes + 1
            if self._blocked_writes > _MAX_BLOCKED_WRITES:
                self.abort(Failure("does not read what the client sends"))
            else:
                self._transport.write(data)

    async def _fill(self) -> None:
        if failure := self._aborted or self._lost:
            raise failure
        assert self._transport
        self._transport.resume_reading()
        self._waiter = asyncio.get_running_loop().create_future()
        await (self._waiter if self.patience == math.inf else self._wait(self._waiter))

    def _wake(self) -> None:
        if self._waiter and not self._waiter.done():
            self._waiter.set_result(None)

    async def _within(self, timeout: float, work: Coroutine[Any, Any, T]) -> T:
        self.patience = timeout
        task = asyncio.create_task(work)
        try:
            return await self._wait(task)
        finally:
            if not task.cancel() and not task.cancelled():
                task.exception()  # Otherwise asyncio logs a failure that came too late.

    async def _wait(self, future: "asyncio.Future[T]") -> T:
        # A pause of this process costs one slice at most, so it is not blamed on the node.
        while not future.done():
            if self.patience <= 0:
                raise Failure("does not answer; check the address and the network")
            start = monotonic()
            await asyncio.wait([future], timeout=_SLICE)
            self.patience -= min(monotonic() - start, _SLICE)
        return future.result()


class Dialer:
    """Knows the cluster's addresses and their problems, and owns the tasks that use them."""

    def __init__(self, cluster: Cluster, service: int) -> None:
        self.config = config = cluster if isinstance(cluster, Config) else Config.load(cluster)
        if isinstance(config.endpoints, str) or not config.endpoints:
            raise ConfigError("endpoints must be a list with at least one HOST:PORT")
        self.cluster_id = -1 if config.cluster_id is None else config.cluster_id
        if not -(2**63) <= self.cluster_id < 2**63:
            raise ConfigError(f"the cluster id {self.cluster_id} does not fit into 64 bits")
        self.history_id = 0  # That of the first node that has answered.
        self.service = service
        self.identity = Identity(config.tls) if config.tls else None
        self.name = _encode_name(config.name)
        self.members: list[Member] = []
        self.admitted = asyncio.Event()  # It is set at the first admission, and after a stop.
        self.stopped = asyncio.Event()
        self.error: SynodError | None = None
        self._seeds = [Member.parse(endpoint).address for endpoint in config.endpoints]
        self._configuration = -math.inf
        self._problems: dict[str, Failure] = {}
        self._attempts: dict[str, int] = {}
        self._tasks: set[asyncio.Task[object]] = set()
        self._connect_error: SynodError | None = None

    def start(self) -> None:
        """Starts to connect."""
        if self.config.connect_timeout is not None:
            self.spawn(self._give_up_after(self.config.connect_timeout))

    def addresses(self) -> list[str]:
        """Returns the configured addresses, and then those of the members but the witnesses."""
        members = [member.address for member in self.members if member.role != "witness"]
        return list(dict.fromkeys(self._seeds + members))

    def learn(self, configuration: int, members: bytes) -> None:
        """Adopts a list of members if it is newer than the last one."""
        if configuration > self._configuration:
            entries = members.decode(errors="replace").split(",", _MAX_MEMBERS)[:_MAX_MEMBERS]
            try:
                self.members = [Member.parse(entry) for entry in entries if entry]
            except ConfigError as error:
                raise Failure(f"sent invalid members: {error}") from None
            self._configuration = configuration
            known = self.addresses()
            self._problems = {a: self._problems[a] for a in known if a in self._problems}
            self._attempts = {a: self._attempts[a] for a in known if a in self._attempts}

    def next_attempt(self, address: str) -> int:
        """Counts the attempts, so that each starts with another IP address of a host name."""
        self._attempts[address] = self._attempts.get(address, -1) + 1
        return self._attempts[address]

    def report(self, route: Route, failure: Failure) -> None:
        """Records the state of a route.

        Raises ConnectError if every address refuses a client that has never been admitted. After
        an admission a refusal may pass, as when a certificate is renewed.
        """
        log.debug("%s %s", route, failure)
        if not route.forward_to:
            was_refused = self._is_refused()
            self._problems[route.address] = failure.with_traceback(None)
            if self._is_refused() and not self.admitted.is_set():
                raise ConnectError(f"every node refuses the client: {self.problem()}")
            if self._is_refused() and not was_refused:
                log.warning("every node refuses the client, which keeps trying: %s", self.problem())

    def _is_refused(self) -> bool:
        return all(isinstance(self._problems.get(a), Refusal) for a in self.addresses())

    def problem(self) -> str:
        """Describes the last known state of every address."""
        silent = "does not answer; check the address and the network"
        addresses: dict[str, list[str]] = {}
        for address in self.addresses():
            addresses.setdefault(str(self._problems.get(address, silent)), []).append(address)
        return ". ".join(
            f"{'each of ' if len(each) > 1 else ''}{' and '.join(each)} {state}"
            for state, each in addresses.items()
        )

    def on_writable(self) -> None:
        """Is called when a connection accepts data again."""

    def spawn(self, work: Coroutine[Any, Any, object]) -> "asyncio.Task[object]":
        """Runs a task until `stop`. If the task raises, everything stops."""
        task = asyncio.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._on_done)
        return task

    async def ready(self) -> None:
        """Waits for the first admission. If that fails or is cancelled, everything stops."""
        try:
            await self.admitted.wait()
        except asyncio.CancelledError:
            self.stop(ConnectError("connecting was cancelled"))
            raise
        if self._connect_error:
            await self.join()
            raise self._connect_error

    def stop(self, error: SynodError) -> None:
        """Stops for good."""
        self.error = self.error or error
        if not self.admitted.is_set():
            self._connect_error = self.error
        self.stopped.set()
        self.admitted.set()
        for task in self._tasks:
            task.cancel()

    async def join(self) -> None:
        """Waits until the tasks have ended and their sockets are closed."""
        await asyncio.gather(*self._tasks, return_exceptions=True)
        await asyncio.sleep(0)

    async def _give_up_after(self, timeout: float) -> None:
        for _ in range(10):  # A pause of this process costs one slice at most.
            await asyncio.sleep(timeout / 10)
        if not self.admitted.is_set():
            raise ConnectError(f"not connected within {timeout} s: {self.problem()}")

    def _on_done(self, task: "asyncio.Task[object]") -> None:
        self._tasks.discard(task)
        cause = None if task.cancelled() else task.exception()
        if isinstance(cause, SynodError):
            self.stop(cause)
        elif cause:
            error = SynodError(f"the client has stopped because of {cause!r}")
            error.__cause__ = cause
            self.stop(error)


def _encode_name(name: str) -> bytes:
    if name and not re.fullmatch("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}", name):
        raise ConfigError(
            f"the name {name!r} must start with a letter or a digit,"
            " and have at most 64 of the characters A-Z a-z 0-9 . _ @ -"
        )
    return name.encode()
