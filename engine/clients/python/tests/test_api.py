"""Checks what the conformance suite cannot see through the adapter."""

import asyncio
import multiprocessing
import socket
import sys
import threading
import time

import pytest
from conftest import PATIENCE, Peer, ScriptedNode

import synod
from synod import _wire as wire

TOKEN = wire.Token(7, 1, 2, 9, 0).format()
MEBIBYTE = bytes(1 << 20)


def test_a_future_can_be_cancelled_only_until_it_is_sent(node):
    with synod.Client(node.config, window=1) as client:
        peer = node.peer()
        sent, withdrawn, last = [client.submit(payload) for payload in (b"a", b"b", b"c")]
        assert peer.command() == (1, 0, b"a")
        assert not sent.cancel()
        assert withdrawn.cancel()
        peer.reply(1)
        assert peer.command() == (2, 1, b"c")
        peer.reply(2)
        assert last.result() == synod.Reply(b"ok", 1, 2)
        client.detach()


@pytest.mark.parametrize("consistency, instance", [("lease", 1), ("stale", -1), ("stale", None)])
def test_an_invalid_lowest_instance_is_refused(node, consistency, instance):
    with synod.Client(node.config) as client:
        with pytest.raises(ValueError, match="min_instance"):
            client.query(b"", consistency, min_instance=instance)
        client.detach()


def test_cancelling_a_task_withdraws_only_an_unsent_command(node):
    async def wait(future):
        await future

    async def main():
        client = await synod.AsyncClient(node.config, window=1)
        peer = node.peer()
        sent, withdrawn, last = [client.command(payload) for payload in (b"a", b"b", b"c")]
        tasks = [asyncio.create_task(wait(future)) for future in (sent, withdrawn)]
        assert await asyncio.to_thread(peer.command) == (1, 0, b"a")
        for task in tasks:
            task.cancel()
        peer.reply(1)
        assert await asyncio.to_thread(peer.command) == (2, 1, b"c")
        assert (sent.sequence, withdrawn.sequence) == (1, 0)
        peer.reply(2)
        assert (await last).sequence == 2
        await client.detach()
        assert asyncio.all_tasks() == {asyncio.current_task()}

    asyncio.run(main())


def test_close_tells_unsent_from_unknown_and_ends_the_thread(node):
    threads = set(threading.enumerate())
    with synod.Client(node.config, window=1) as client:
        peer = node.peer()
        sent, unsent = client.submit(b"a"), client.submit(b"b")
        peer.command()
    peer.expect(wire.DISCONNECT)
    assert isinstance(sent.exception(), synod.OutcomeUnknownError)
    assert isinstance(unsent.exception(), synod.NotSentError)
    with pytest.raises(synod.NotSentError, match="closed"):
        client.command(b"c")
    assert set(threading.enumerate()) == threads


def test_a_query_without_a_timeout_has_that_of_the_config(node):
    node.config.query_timeout = 0.01
    with synod.Client(node.config) as client:
        patient = client.submit_query(b"a", timeout=PATIENCE)
        with pytest.raises(synod.QueryTimeoutError):
            client.query(b"b")
        assert not patient.done()
        client.detach()


def test_on_outcome_gets_the_reply_after_a_timeout(node):
    outcomes = []
    client = synod.Client(node.config, window=1, on_outcome=lambda *args: outcomes.append(args))
    peer = node.peer()
    with pytest.raises(synod.OutcomeUnknownError):
        client.command(b"a", timeout=1)
    client.submit(b"b")
    peer.reply(1)
    assert [peer.command(), peer.command()] == [(1, 0, b"a"), (2, 1, b"b")]
    assert outcomes == [(1, synod.Reply(b"ok", 1, 1))]
    client.detach()


def test_a_reply_that_cannot_be_recorded_is_not_confirmed(node):
    with synod.Client(node.config, window=1, on_outcome=lambda *_: 1 / 0) as client:
        peer = node.peer()
        first, second = client.submit(b"a"), client.submit(b"b")
        peer.reply(peer.command()[0])
        assert isinstance(first.exception(), synod.OutcomeUnknownError)
        assert "ZeroDivisionError" in str(second.exception())
    with pytest.raises(ConnectionError):
        peer.command()


def test_a_replayed_command_keeps_its_sequence_after_a_timeout(node):
    node.applied = 1
    client = synod.Client(node.config, resume=TOKEN, resume_from=1)
    peer = node.peer()
    with pytest.raises(synod.OutcomeUnknownError):
        client.command(b"a", timeout=0)
    assert peer.command() == (1, 0, b"a")
    client.detach()


def test_stops_if_the_cluster_has_lost_a_command(node):
    with synod.Client(node.config) as client:
        peer = node.peer()
        future = client.submit(b"a")
        peer.reply(peer.command()[0])
        future.result()
        node.ballot += 1
        peer.socket.shutdown(socket.SHUT_RDWR)
        node.peer()
        with pytest.raises(synod.NotSentError, match="lost commands") as raised:
            client.command(b"b")
        assert isinstance(raised.value.__cause__, synod.SessionEndedError)


@pytest.mark.parametrize("ballot", [1, 2], ids=["deposed leader", "same leader"])
def test_continues_if_only_a_late_admission_lacks_a_command(node, ballot):
    with synod.Client(node.config) as client:
        peer = node.peer()
        future = client.submit(b"a")
        peer.reply(peer.command()[0])
        future.result()
        node.ballot = ballot
        peer.socket.shutdown(socket.SHUT_RDWR)
        peer = node.peer()
        future = client.submit(b"b")
        peer.reply(peer.command()[0])
        assert future.result().sequence == 2


def end_session(peer: Peer, reason: int = 3) -> None:
    peer.send(wire.REJECTED.encode(0, reason, data=b"it is over"))


def test_a_new_session_neither_repeats_nor_overtakes_an_unknown_command(node: ScriptedNode) -> None:
    ends: list[synod.SessionEndedError] = []
    with synod.Client(node.config, window=1, renew_session=ends.append) as client:
        peer, token = node.peer(), client.token
        answered, sent, unsent = [client.submit(payload) for payload in (b"a", b"b", b"c")]
        peer.reply(peer.command()[0])
        assert peer.command() == (2, 1, b"b")
        end_session(peer)
        assert isinstance(sent.exception(PATIENCE), synod.OutcomeUnknownError)
        assert isinstance(unsent.exception(PATIENCE), synod.NotSentError)
        peer = node.peer()
        later = client.submit(b"d")
        assert peer.command() == (1, 0, b"d")
        peer.reply(1)
        assert (answered.result().sequence, later.result().sequence) == (1, 1)
        assert len(ends) == 1 and client.token != token
        client.detach()


def test_a_command_after_a_pause_is_sent_only_in_the_new_session(node: ScriptedNode) -> None:
    async def main() -> None:
        client = await synod.AsyncClient(node.config, renew_session=lambda error: None)
        end_session(node.peer())
        client._session._ticked_at -= 15
        future = client.command(b"a")
        peer = await asyncio.to_thread(node.peer)
        assert await asyncio.to_thread(peer.command) == (1, 0, b"a")
        peer.reply(1)
        await future
        await client.detach()

    asyncio.run(main())


@pytest.mark.parametrize(
    "reason, applied", [(5, 0), (3, 2), (2, 0)], ids=["fenced", "replaying", "too long"]
)
def test_a_session_is_not_always_renewed(node: ScriptedNode, reason: int, applied: int) -> None:
    async def main() -> None:
        client = await synod.AsyncClient(
            node.config, resume=TOKEN, resume_from=1, renew_session=lambda error: None
        )
        end_session(node.peer(), reason)
        error = await asyncio.wait_for(client.wait_stopped(), PATIENCE)
        assert isinstance(error, synod.SessionEndedError)
        await client.close()

    node.applied = applied
    asyncio.run(main())


def test_a_callback_cannot_block_on_its_client(node):
    with synod.Client(node.config, on_outcome=lambda *_: client.command(b"b")) as client:
        peer = node.peer()
        future = client.submit(b"a")
        peer.reply(peer.command()[0])
        assert "must not block" in str(future.exception(PATIENCE))


def test_unread_pushes_are_bounded_and_reported(node):
    client = synod.Client(node.config, pushes=True)
    peer = node.peer()
    future = client.submit(b"a")
    peer.command()
    peer.send(*(wire.PUSH.encode(number, 1, data=MEBIBYTE) for number in range(1, 77)))
    peer.reply(1)
    future.result()
    assert [client.get_push().number for _ in range(64)] == [*range(1, 65)]
    assert client.get_push(PATIENCE) == synod.MissedPushes(65, 12)
    with pytest.raises(TimeoutError):
        client.get_push(0.01)
    client.detach()
    assert not list(client.pushes())


def test_a_slow_subscriber_holds_the_node_back(node):
    with synod.Subscriber(node.config, start=1) as events:
        peer = node.peer()
        peer.socket.settimeout(1)
        with pytest.raises(TimeoutError):
            for number in range(1, 200):
                peer.send(wire.FEED_EVENT.encode(number, 0, data=MEBIBYTE))
        assert [events.get(PATIENCE).number for _ in range(1, number)] == [*range(1, number)]


def test_the_iteration_continues_after_lost_events(node):
    with synod.Subscriber(node.config, start=1) as events:
        node.peer().send(wire.FEED_EVENT.encode(3, 5, data=b"c"))
        with pytest.raises(synod.EventsLostError) as raised:
            next(events)
        assert (raised.value.first, raised.value.count) == (1, 2)
        assert next(events) == synod.Event(b"c", 5, 3)
        assert events.history_id == 5
    assert not list(events)


def test_the_iteration_ends_if_the_cluster_has_lost_its_events(node):
    with synod.Subscriber(node.config, start=3, history_id=5) as events:
        peer = node.peer()
        peer.send(wire.FEED_EVENT.encode(3, 5, data=b"c"), wire.FEED_MEMBERS.encode(1, 6, 2))
        peer.send(wire.FEED_EVENT.encode(4, 6, data=b"d"))
        assert next(events).number == 3
        with pytest.raises(synod.HistoryChangedError) as raised:
            next(events)
        assert (raised.value.last_safe_event, raised.value.history_id) == (2, 6)
        assert events.history_id == 5


def test_leaves_a_node_that_provokes_frames_and_reads_none(node):
    client = synod.Client(node.config)
    peer = node.peer()
    with pytest.raises(ConnectionError):
        for _ in range(2000):
            peer.send(wire.LEADER.encode(1, 1) * 1000)
    client.detach()


def test_a_pause_of_the_client_is_not_blamed_on_the_node(node):
    async def main():
        node.config.node_timeout = 1
        client = await synod.AsyncClient(node.config)
        peer = node.peer()
        future = client.command(b"a")
        await asyncio.sleep(0.3)  # The client now waits for the answer to a keep-alive.
        time.sleep(1.5)
        await asyncio.sleep(0.05)
        assert client.connection_problem is None and node.peers.empty()
        peer.reply(1)
        await future
        await client.detach()

    asyncio.run(main())


def test_a_replayed_command_is_unknown_after_the_client_has_stopped(node):
    async def main():
        node.applied = 1
        client = await synod.AsyncClient(node.config, resume=TOKEN, resume_from=1)
        node.peer().send(wire.REJECTED.encode(0, 3))
        await client.wait_stopped()
        assert isinstance(client.command(b"applied").exception(), synod.OutcomeUnknownError)
        assert isinstance(client.command(b"new").exception(), synod.NotSentError)
        await client.close()

    asyncio.run(main())


def test_an_exit_in_a_callback_leaves_no_future_open(node):
    def on_outcome(sequence, _):
        if sequence == 2:
            sys.exit()

    with synod.Client(node.config, window=1, on_outcome=on_outcome) as client:
        peer = node.peer()
        first, second = client.submit(b"a"), client.submit(b"b")
        first.add_done_callback(lambda _: sys.exit())
        for _ in range(2):
            peer.reply(peer.command()[0])
        assert "SystemExit" in str(second.exception(PATIENCE))


@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_a_forked_process_gets_an_error(node):
    def child():
        for call in (lambda: client.submit(b"a"), client.get_push, events.get, events.__next__):
            with pytest.raises(RuntimeError, match="fork"):
                call()

    with synod.Client(node.config, pushes=True) as client, synod.Subscriber(node.config) as events:
        process = multiprocessing.get_context("fork").Process(target=child, daemon=True)
        process.start()
        process.join(PATIENCE)
        assert process.exitcode == 0
        client.detach()


def test_close_keeps_a_session_whose_replies_no_client_has_seen(node):
    node.applied = 1
    with synod.Client(node.config, resume=TOKEN, resume_from=1):
        peer = node.peer()
    with pytest.raises(ConnectionError):
        peer.expect(wire.DISCONNECT)
