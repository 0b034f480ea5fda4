"""Exchanges commands, queries and pushes on the admitted connection."""

import asyncio
from collections.abc import Callable
from math import inf
from time import monotonic

from . import _wire as wire
from ._config import Cluster
from ._errors import ClosedError, CommandFailedError, ConfigError, Failure, RejectedError
from ._errors import ReplyEvictedError, ReplyTooLongError, SessionEndedError, SynodError
from ._inbox import Inbox
from ._requests import Lane, OutcomeListener, Request, fail
from ._router import TICK, Link, Router
from ._slice import FUTURES_PER_TURN, CompletionQueue, TimeSlice
from ._values import MissedPushes, Push, Reply

RenewalListener = Callable[[SessionEndedError], object]

_APPLIED, _ANSWERED, _QUERY_REJECTED, _REJECTED, _EVICTED, _TOO_LONG, _FAILED = range(7)
_CLOSE_TIMEOUT = 2.0
_TIMER_GRANULARITY = 0.001

# Like the backlog of a node, the inbox holds a burst of this many bytes.
_PUSH_CAPACITY = 64 << 20


class Session(Router):
    """The protocol of both clients. Only the thread of its event loop may use it."""

    def __init__(
        self,
        cluster: Cluster,
        window: int,
        read_only: bool,
        pushes: bool,
        resume: str | None,
        resume_from: int | None,
        on_outcome: OutcomeListener | None,
        renew_session: RenewalListener | None,
    ) -> None:
        if not 1 <= window <= 65536:
            raise ConfigError(f"the window must be from 1 to 65,536, not {window}")
        if read_only and (pushes or resume is not None):
            raise ConfigError("a read-only client has no session; omit pushes and resume")
        if resume_from is not None and (resume is None or resume_from < 1):
            raise ConfigError("resume_from must be at least 1, and needs the token in resume")
        if renew_session is not None and not callable(renew_session):
            raise ConfigError("renew_session must be a function that takes a SessionEndedError")
        super().__init__(cluster, window, read_only, pushes, resume)
        self.loop = asyncio.get_running_loop()
        self.first_sequence = resume_from or 0
        self.probes = 0
        self.pushes: Inbox[Push | MissedPushes] = Inbox(_PUSH_CAPACITY)
        if not pushes:
            self.pushes.end(ConfigError("the client accepts no pushes; pass pushes=True"))
        self._accepts_pushes = pushes
        self._on_outcome = on_outcome
        self._on_renewal = renew_session
        self._resumed = resume is not None
        self._highest_ballot = 0
        self._failures = CompletionQueue()
        self._commands = Lane(wire.COMMANDS, self._failures)
        self._queries = Lane(wire.QUERIES, self._failures)
        self._commands.next = resume_from or 1
        self._replied = self._confirmed = self._commands.next - 1
        # The previous client may have sent the commands up to here, so they cannot be withdrawn.
        self._replay_through = inf if resume_from else 0
        self._max_window = self._window = window
        self._max_length = 0
        self._pushed = self._pushes_reported = 0
        self._push_offset = 0  # Added to the leader's numbers, so that the application's ascend.
        self._flushing = False
        self._slice = TimeSlice()
        self._delivered = 0
        self._rtt = self._rtt_variation = self._probe_timeout = 0.0
        self._probe_at, self._expire_at = inf, 0.0
        self._ticked_at = self._wake_at = monotonic()
        self._held_until = 0.0
        self._timer = self.loop.call_later(0, self._on_timer)
        self.start()

    def submit(self, request: Request) -> None:
        """Queues a request. All requests of one iteration of the loop share a write."""
        if not request._kind and self._commands.next <= self._replay_through:
            request._claim()
            self._commands.number(request)
        if self.error:
            return fail(request, str(self.error), self.error)
        if request._kind:
            self._queries.waiting.append(request)
        elif self.read_only:
            return fail(request, "the client is read-only")
        elif not request.sequence:
            self._commands.waiting.append(request)
        if request._deadline < self._expire_at:
            self._expire_at = request._deadline
            self._wake_by(request._deadline)
        if not self._flushing:
            self.on_writable()

    async def close(self, end_session: bool) -> None:
        """Fails the open requests and closes all connections."""
        link, error = self.link, ClosedError("the client is closed")
        # The session stays if it has replies that no client has seen.
        end_session = end_session and self._replied >= self._replay_through
        try:
            if link and end_session and not self.read_only and not self.error:
                self._end(error)
                link.send(wire.DISCONNECT.encode())
                # Closing first could reset the connection before the node has read the frame.
                deadline = monotonic() + _CLOSE_TIMEOUT
                while self.link is link and not self.stopped.is_set() and monotonic() < deadline:
                    await asyncio.sleep(0.002)
        finally:
            self.stop(error)
        await self.join()

    def stop(self, error: SynodError) -> None:
        self._end(error)
        super().stop(error)

    def on_writable(self) -> None:
        self._flushing = True
        self.loop.call_soon(self._flush)

    def on_connected(self, fields: tuple[int, ...]) -> None:
        _, ballot, applied, confirmed, pushed, self._max_length, window, _ = fields
        commands = self._commands
        if not self.admitted.is_set() and not self.read_only:
            if not self.first_sequence:
                self._replied = self._confirmed = applied
                self.first_sequence = commands.next = applied + 1
            self._replay_through = applied
            if self._resumed:
                self._pushed = self._pushes_reported = pushed
        last = max(commands.next - 1, self._replay_through)
        # An answer without a new ballot may be older than the replies that this client has.
        is_current = ballot > self._highest_ballot
        if is_current:
            self._highest_ballot = ballot
            # A new leader may have counted fewer pushes, if the output depends on the node.
            self._push_offset = max(self._push_offset, self._pushed - pushed)
        if is_current and not self.read_only and not confirmed <= self._replied <= applied <= last:
            cause = (
                "the cluster has lost commands" if self.admitted.is_set() else "check resume_from"
            )
            raise SessionEndedError(
                f"the session cannot continue at command {self._replied + 1}, because it is applied "
                f"through {applied} and confirmed through {confirmed}; {cause}"
            )
        self._window = min(window, self._max_window) if window > 0 else self._max_window
        self._on_pushed(pushed + self._push_offset)
        commands.rewind()
        self._queries.rewind()
        self.waiting_since = self._probe_at = inf
        self.on_writable()

    async def on_frame(self, link: Link, frame: wire.Frame) -> None:
        message, fields, data = frame
        if self.error:
            return
        if message is wire.REPLIES:
            instance, count, kind = fields
            if kind > _FAILED:
                raise Failure(f"sent replies of the unknown kind {kind}")
            await self._on_replies(link, instance, kind, wire.decode_replies(count, data))
        elif message is wire.PUSH and (number := fields[0] + self._push_offset) > self._pushed:
            self._on_pushed(number - 1)
            self._pushed = number
            if self._accepts_pushes and not self.pushes.full:
                self.pushes.put(Push(data, fields[1], number), len(data))
                self._pushes_reported = number
            if self._slice.is_over():
                await self._slice.rest()
        elif message is wire.KEEP_ALIVE_ACK:
            self._on_pushed(fields[0] + self._push_offset)

    def on_node_lost(self, link: Link) -> None:
        self._queries.on_node_lost(link.replied_at, link.heard_at)

    def on_session_ended(self, error: SessionEndedError) -> None:
        old = self._commands
        # The application may yet replay commands that the previous client has sent.
        is_replaying = old.next <= self._replay_through
        if not self._on_renewal or not self.admitted.is_set() or is_replaying or self.error:
            raise error
        self.renew()
        self._commands = Lane(wire.COMMANDS, self._failures)
        self._replied = self._confirmed = self._replay_through = self._highest_ballot = 0
        self.first_sequence, self._push_offset = 1, self._pushed
        if old.in_flight:  # No command may overtake one whose outcome is unknown.
            old.expire(inf, str(error), error)
        self._commands.waiting = old.waiting
        self._failures.flush()
        self._on_renewal(error)

    async def _on_replies(
        self, link: Link, instance: int, kind: int, replies: list[tuple[int, bytes]]
    ) -> None:
        deliver = self._on_result if kind in (_ANSWERED, _QUERY_REJECTED) else self._on_reply
        progress = False
        for number, payload in replies:
            self._delivered += 1
            if self._slice.is_over():
                await self._slice.rest()
            elif self._delivered % FUTURES_PER_TURN == 0:
                await asyncio.sleep(0)
            if link.is_aborted or self.error:
                break
            if deliver(instance, kind, number, payload):
                progress = True
        if progress:
            link.useful, link.replied_at = True, monotonic()
            self.loop.call_soon(self._settle, self._commands, self._replied)

    def _on_reply(self, instance: int, kind: int, sequence: int, payload: bytes) -> bool:
        if sequence != self._replied + 1 or sequence not in self._commands.in_flight:
            return False
        outcome: Reply | SynodError
        outcome = _error(kind, payload) if kind else Reply(payload, instance, sequence)
        if self._on_outcome:
            self._on_outcome(sequence, outcome)
        self._replied = sequence
        request = self._commands.in_flight.pop(sequence)
        if request._claim():
            if isinstance(outcome, Reply):
                request.set_result(outcome)
            else:
                request.set_exception(outcome)
        return True

    def _on_result(self, instance: int, kind: int, number: int, payload: bytes) -> bool:
        request = self._queries.in_flight.pop(number, None)
        if request and request._claim():
            if kind != _ANSWERED:
                request.set_exception(_error(kind, payload))
            elif instance < request._min_instance:
                # Only a node of release 0.1 answers instead of rejecting the query itself.
                why = f"the cluster has not reached instance {request._min_instance}"
                remedy = "name the instance of a reply from this cluster"
                request.set_exception(RejectedError(f"{why}, but only {instance}; {remedy}"))
            else:
                request.set_result(Reply(payload, instance, 0))
        return request is not None

    def _on_pushed(self, through: int) -> None:
        """Reports the pushes up to a number as missed, once the application has made room."""
        self._pushed = max(self._pushed, through)
        missed = self._pushed - self._pushes_reported
        if missed and self._accepts_pushes and not self.pushes.full:
            self.pushes.put(MissedPushes(self._pushes_reported + 1, missed))
            self._pushes_reported = self._pushed

    def _settle(self, commands: Lane, replied: int) -> None:
        """Runs after the callbacks of the futures up to `replied`, so they precede confirmation."""
        if commands is not self._commands:
            return
        self._confirmed = replied
        if replied < self._replied:
            return
        self.slowness = 1
        if self.link and self.waiting_since < self.link.heard_at:
            sample = self.link.heard_at - self.waiting_since  # RFC 9002, section 5.3.
            if not self._rtt:
                self._rtt, self._rtt_variation = sample, sample / 2
            self._rtt_variation += (abs(self._rtt - sample) - self._rtt_variation) / 4
            self._rtt += (sample - self._rtt) / 8
            self.waiting_since = self._probe_at = inf
        self._flush()

    def _flush(self) -> None:
        self._flushing = False
        link, commands, queries = self.link, self._commands, self._queries
        if not link or self.error:
            return
        now = monotonic()
        if now >= self._expire_at:
            self._expire(now)
        if self._is_held(now):
            self._flushing = True
            self.loop.call_later(TICK, self._flush)
            return
        while link.writable:
            data = commands.encode(
                self._confirmed + self._window, self._max_length, self._confirmed
            )
            room = max(0, self._window - len(queries.in_flight))
            data += queries.encode(queries.next - 1 + room, self._max_length, 0)
            if not data:
                break
            link.send(data)
        if not commands.in_flight and not queries.in_flight:
            self.waiting_since = self._probe_at = inf
        elif self.waiting_since == inf:
            self.waiting_since = now = monotonic()
            margin = max(4 * self._rtt_variation, _TIMER_GRANULARITY)
            self._probe_timeout = self._rtt + margin if self._rtt else TICK
            self._probe_at = now + self._probe_timeout
            self._wake_by(self._probe_at)

    def _is_held(self, now: float) -> bool:
        """After a long pause, a command sent before the connection is read could become unknown."""
        if self.link and now > self._ticked_at + self.link.session_timeout / 2:
            self._held_until = now + TICK
        return now < self._held_until

    def _wake_by(self, time: float) -> None:
        if time < self._wake_at:
            self._timer.cancel()
            self._wake_at = time
            self._timer = self.loop.call_later(time - monotonic(), self._on_timer)

    def _on_timer(self) -> None:
        now, link = monotonic(), self.link
        if now >= self._ticked_at + TICK:
            self._is_held(now)
            self.keep_alive(now, min(now - self._ticked_at, 2 * TICK))
            self._on_pushed(0)
            self._ticked_at = now
        if now >= self._expire_at:
            self._expire(now)
            self._flush()
        if now >= self._probe_at:
            if link and link.writable and link.heard_at < now - _TIMER_GRANULARITY:
                link.send(wire.KEEP_ALIVE.encode())
                self.probes += 1
            self._probe_timeout *= 2
            self._probe_at = now + self._probe_timeout
        self._wake_at = inf
        self._wake_by(min(self._ticked_at + TICK, self._expire_at, self._probe_at))

    def _expire(self, now: float) -> None:
        if self.link:
            why = f"it timed out while connected to {self.link.route.address}; run `synod status`"
        else:
            why = f"it timed out while the client was not connected: {self.problem()}"
        earliest = min(self._commands.expire(now, why), self._queries.expire(now, why))
        # A scan also drops cancelled requests. Short scans take a fifth of the time at most.
        end = monotonic()
        self._expire_at = max(min(earliest, now + 1), end + min(4 * (end - now), 1))

    def _end(self, error: SynodError) -> None:
        if not self.error:
            self.error = error
            self._timer.cancel()
            self.pushes.end(error)
            for lane in (self._commands, self._queries):
                lane.expire(inf, str(error), error)
                lane.in_flight.clear()
            self._failures.flush()


def _error(kind: int, payload: bytes) -> SynodError:
    remedy = "query the state machine for the outcome"
    if kind == _FAILED:
        why = f"the state machine threw {wire.text(payload) or 'an exception'}"
        return CommandFailedError(f"{why}, so the command may be applied in part; {remedy}")
    if kind == _EVICTED:
        return ReplyEvictedError(f"the command has run, but its outcome was evicted; {remedy}")
    if kind == _TOO_LONG:
        limit = int.from_bytes(payload[:4], "little")
        why = f"its reply exceeds {limit} bytes"
        return ReplyTooLongError(f"the command was applied, but {why}; {remedy}")
    return RejectedError(wire.text(payload) or "the request was rejected")
