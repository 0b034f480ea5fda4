"""Checks that nothing keeps a client from its next connection."""

import asyncio
import contextlib
import time

import pytest
from conftest import PATIENCE

import synod
from synod import _requests, _router
from synod import _wire as wire

BACKLOG = 1000
ACK = wire.KEEP_ALIVE_ACK.encode(0)


def test_a_client_without_forwarding_asks_a_balancer_again(node):
    node.members = "1=127.0.0.1:1,2=127.0.0.1:2"
    node.config.forwarding, node.config.node_timeout = False, 0.3
    with synod.Client(node.config) as client:
        follower, deadline = node.peer(), time.monotonic() + PATIENCE
        follower.send(wire.LEADER.encode(0, 2))
        while node.peers.empty():
            assert time.monotonic() < deadline
            with contextlib.suppress(OSError):
                follower.send(ACK)
            time.sleep(0.02)
        client.detach()


def test_a_standby_connection_that_has_lasted_ends_the_back_off(node, monkeypatch):
    pauses, sleep = [], asyncio.sleep
    monkeypatch.setattr(_router.random, "uniform", lambda low, high: high)
    monkeypatch.setattr(asyncio, "sleep", lambda delay: pauses.append(delay) or sleep(delay))
    with synod.Client(node.config) as client:
        peer, node.ballot = node.peer(), 0
        for _ in range(3):
            time.sleep(0.5)
            peer.socket.close()
            peer = node.peer()
        assert pauses[-1] == _router._MIN_PAUSE
        client.detach()


def test_a_late_admission_on_an_abandoned_connection_does_not_end_the_session(node):
    with synod.Client(node.config) as client:
        node.peer().send(
            wire.LEADER.encode(0, 2),
            wire.CONNECTED.encode(8, 1, 0, 0, 0, 1 << 20, 1024, 1),
            wire.REJECTED.encode(0, _router._SESSION_ENDED, data=b"session 8 has ended"),
        )
        future = client.submit(b"", timeout=None)
        future.add_done_callback(lambda _: node.peers.put(None))
        peer = node.peer()
        assert peer, future.exception()
        peer.reply(peer.command()[0])
        assert future.result(PATIENCE).payload == b"ok"
        client.detach()


def test_a_late_admission_does_not_give_a_new_client_its_session(node):
    node.ballot = 0

    async def main():
        connecting = asyncio.ensure_future(synod.AsyncClient(node.config))
        follower = await asyncio.to_thread(node.peer)
        node.ballot = 2
        follower.send(
            wire.CONNECTED.encode(8, 1, 0, 0, 0, 1 << 20, 1024, 1),
            wire.REJECTED.encode(0, _router._SESSION_ENDED, data=b"session 8 has ended"),
        )
        client = await connecting
        assert wire.Token.parse(await client.detach()).session_id == 9

    asyncio.run(main())


def test_a_backlog_does_not_hide_a_silent_leader(node):
    with synod.Client(node.config, on_outcome=lambda *_: time.sleep(0.02)) as client:
        peer = node.peer()
        futures = [client.submit(b"", timeout=None) for _ in range(BACKLOG)]
        while not futures[-1].sequence:
            time.sleep(0.01)
        node.applied = BACKLOG
        for sequence in range(1, BACKLOG + 1):
            peer.reply(sequence)
        peer.send(*(wire.PUSH.encode(n, n, data=bytes(1000)) for n in range(1, 1000)))
        node.config.node_timeout = 0.3
        node.peer()
        assert not futures[-1].done()
        client.detach()


@pytest.mark.parametrize("cause", ["deadline", "attempts", "length"])
def test_slow_callbacks_of_failed_requests_do_not_block_a_failover(node, monkeypatch, cause):
    monkeypatch.setattr(_requests, "_SUSPECT_WAIT", -PATIENCE)
    payload = bytes(2 << 20 if cause == "length" else 0)
    errors, delay = [], 0.02

    def on_done(future):
        errors.append(future.exception())
        time.sleep(delay)

    def fail_over():
        peer = node.peer()
        if cause == "attempts":
            peer.expect(wire.QUERIES)
            peer.socket.close()
            peer = node.peer()
        while not errors:
            time.sleep(0.01)
        peer.socket.close()
        node.peer()

    async def main():
        nonlocal delay
        client = await synod.AsyncClient(node.config)
        timeout = 0.001 if cause == "deadline" else PATIENCE
        queries = [client.query(payload, timeout=timeout) for _ in range(BACKLOG)]
        for query in queries:
            query.add_done_callback(on_done)
        await asyncio.to_thread(fail_over)
        assert len(errors) < BACKLOG / 2
        delay = 0
        await client.detach()
        assert all(query.exception() for query in queries)

    asyncio.run(main())
