"""Follows the event feed, and fills its gaps from other members."""

import asyncio
import contextlib
import itertools
from collections.abc import AsyncIterator
from time import monotonic

from . import _wire as wire
from ._config import Cluster, Member
from ._connection import Connection, Dialer, Route
from ._errors import (
    ClosedError,
    ConfigError,
    ConnectError,
    EventsLostError,
    Failure,
    HistoryChangedError,
    Refusal,
    SynodError,
)
from ._inbox import Inbox
from ._values import Event

_DENIED, _MALFORMED = 1, 3
_ALL_SAFE = 2**63 - 1
_SILENCE_LIMIT = 3.0
_IDLE_CHECK_INTERVAL = 1.0
_MIN_PAUSE, _MAX_PAUSE = 0.02, 0.5
_LOSS_TIMEOUT = 10.0  # A member that does not answer is retried for this long.


class Feed(Dialer):
    """The protocol of both subscribers. Only the thread of its event loop may use it."""

    def __init__(self, cluster: Cluster, start: int, history_id: int) -> None:
        if not 0 <= start < 2**63:
            raise ConfigError(f"start must be an event's number, or 0 for the next, not {start}")
        if not 0 <= history_id < 2**63:
            raise ConfigError(f"history_id must be that of a subscriber, or 0, not {history_id}")
        super().__init__(cluster, wire.FEED_SERVICE)
        self.feed_history_id = history_id  # That of the delivered events, or 0 while it is unknown.
        self.events: Inbox[Event] = Inbox()
        self._next = start
        self._better: Route | None = None
        self._filling = False
        self.start()
        self.spawn(self._run())

    async def close(self) -> None:
        """Closes all connections."""
        self.stop(ClosedError("the subscriber is closed"))
        await self.join()

    def stop(self, error: SynodError) -> None:
        super().stop(error)
        self.events.end(error)

    async def _run(self) -> None:
        pause, turn = _MIN_PAUSE, 0
        while True:
            addresses, before = self.addresses(), self._next
            route, self._better = self._better or Route(addresses[turn % len(addresses)]), None
            try:
                await self._follow(route)
            except Failure as failure:
                self.report(route, failure)
            turn += 1
            pause = _MIN_PAUSE if self._next > before else min(2 * pause, _MAX_PAUSE)
            await asyncio.sleep(pause)

    async def _follow(self, route: Route) -> None:
        async with self._subscribe(route, follow=True) as link:
            self.admitted.set()
            self.report(route, Failure("was connected"))
            helpers = self.spawn(self._keep_alive(link)), self.spawn(self._watch(link))
            try:
                while True:
                    number, event = await self._receive(link)
                    self._next = self._next or number
                    if number > self._next:
                        await self._fill(link, number)
                        self._check_history(link)
                    if event:
                        await self._deliver(event)
            finally:
                for task in helpers:
                    task.cancel()

    @contextlib.asynccontextmanager
    async def _subscribe(self, route: Route, follow: bool) -> AsyncIterator[Connection]:
        """Opens a connection, requests the next event, and waits for the admission."""
        link = Connection(self, route)
        try:
            await link.open()
            self._request(link, follow)
            message, _, _ = self._check(link, await link.receive())
            if message is not wire.FEED_MEMBERS:
                raise Failure("sent events before the members")
            link.patience = link.silence_limit = _SILENCE_LIMIT
            yield link
        finally:
            link.abort()

    def _request(self, link: Connection, follow: bool) -> None:
        link.feed_history_id = history_id = self.feed_history_id
        link.send(wire.FEED_REQUEST.encode(self._next, follow, history_id, data=self.name))

    def _on_history(self, link: Connection, fields: tuple[int, ...]) -> None:
        """Continues in the node's history if that has all events so far, and stops otherwise."""
        if not fields:  # A node of release 0.1 knows only the history of its welcome.
            is_same = link.feed_history_id in (0, link.history_id)
            fields = link.history_id, _ALL_SAFE if is_same else 0
        history_id, last_safe = fields
        if history_id < 0 or last_safe < 0:
            raise Failure(f"sent the history {history_id} with the last safe event {last_safe}")
        if link.feed_history_id == self.feed_history_id:
            if self._next - 1 > last_safe:
                raise HistoryChangedError(
                    f"cannot continue at event {self._next}, because the cluster has lost or never"
                    f" had earlier events: the last safe event is {last_safe}. Discard what was"
                    f" derived from later ones, and continue at event {last_safe + 1} of history"
                    f" {history_id}",
                    last_safe,
                    history_id,
                )
            self.feed_history_id = history_id
        link.feed_history_id = history_id

    def _check_history(self, link: Connection) -> None:
        if link.feed_history_id != self.feed_history_id:
            raise Failure("is in an earlier history")

    def _check(self, link: Connection, frame: wire.Frame) -> wire.Frame:
        message, fields, data = frame
        if message is wire.FEED_MEMBERS:
            self.learn(fields[0], data)
            self._on_history(link, fields[1:])
        elif message is wire.FEED_REFUSAL:
            why = f"refuses the subscriber: {wire.text(data)}"
            if fields[0] == _MALFORMED:
                raise ConnectError(f"{link.route.address} {why}")
            raise Refusal(why) if fields[0] == _DENIED else Failure(why)
        return frame

    async def _receive(self, link: Connection) -> tuple[int, Event | None]:
        """Returns the next event with its number, or a position without an event."""
        while True:
            message, fields, data = self._check(link, await link.receive())
            if message is wire.FEED_EVENT or message is wire.FEED_POSITION:
                self._check_history(link)
                if fields[0] < 0:
                    raise Failure(f"sent the event number {fields[0]}")
                event = Event(data, fields[1], fields[0]) if message is wire.FEED_EVENT else None
                return fields[0], event

    async def _deliver(self, event: Event) -> None:
        if event.number == self._next:
            self.events.put(event, len(event.payload))
            self._next += 1
            await self._make_room()

    async def _make_room(self) -> None:
        while self.events.full:  # The connection is not read meanwhile, so TCP holds the node back.
            await asyncio.sleep(0.01)

    async def _keep_alive(self, link: Connection) -> None:
        while True:
            await asyncio.sleep(1)
            link.send(wire.FEED_KEEP_ALIVE.encode())

    async def _watch(self, link: Connection) -> None:
        """Leaves a node that has no new events while another has, as after a partition."""
        for turn in itertools.count():
            before = self._next
            await asyncio.sleep(_IDLE_CHECK_INTERVAL)
            others = self._others(link)
            if not others or not self._is_idle(before):
                continue
            for route in self._routes(link, others[turn % len(others)]):
                with contextlib.suppress(Failure):
                    async with self._subscribe(route, follow=False) as other:
                        _, event = await self._receive(other)
                    if event and self._is_idle(before):
                        self._better = route
                        link.abort(Failure("lags behind another node"))
                    break

    def _is_idle(self, before: int) -> bool:
        return 0 < before == self._next and not self._filling and not self.events.full

    async def _fill(self, link: Connection, end: int) -> None:
        """Delivers the events below `end` from other members, or reports them as lost."""
        missing_since = monotonic()
        self._filling = True
        try:
            while self._next < end:
                # The last attempt must begin after the timeout, because this process may pause.
                first, is_overdue = self._next, monotonic() - missing_since >= _LOSS_TIMEOUT
                found = [await self._fetch(link, member, end) for member in self._others(link)]
                if self._next > first:
                    missing_since = monotonic()
                    continue
                if None in found and not is_overdue:
                    await asyncio.sleep(_MAX_PAUSE)
                    continue
                self._next = min(number for number in (end, *found) if number)
                why = f"no reachable node has the events from {first} to {self._next - 1}"
                remedy = "iterate again to skip them, and consider raising feed.max.bytes"
                self.events.put(EventsLostError(f"{why}; {remedy}", first, self._next - first))
                await self._make_room()
                missing_since = monotonic()
        finally:
            self._filling = False

    async def _fetch(self, link: Connection, member: Member, end: int) -> int | None:
        """Delivers a member's pages. Returns its first event after a gap, or None if it fails."""
        for route in self._routes(link, member):
            if self._next >= end:
                return end
            with contextlib.suppress(Failure):
                asked = self._next
                async with self._subscribe(route, follow=False) as other:
                    while self._next < end:
                        number, event = await self._receive(other)
                        if event and number > self._next:
                            return number
                        if event:
                            await self._deliver(event)
                        elif self._next == asked:
                            break
                        else:
                            asked = self._next
                            self._request(other, follow=False)
                    return end
        return None

    def _others(self, link: Connection) -> list[Member]:
        return [member for member in self.members if member.id != link.node_id]

    def _routes(self, link: Connection, member: Member) -> list[Route]:
        forwarded = [Route(link.route.address, member.id)] if self.config.forwarding else []
        return [Route(member.address), *forwarded]
