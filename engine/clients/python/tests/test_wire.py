"""Checks the codec against the hex examples of the specification."""

import random
import re

import pytest
from conftest import ROOT

from synod import ConfigError
from synod import _wire as wire
from synod._errors import Failure

SPECIFICATION = (ROOT / "engine/docs/reference/client-protocol.md").read_text()
VECTORS = {
    f"{group}/{name}": bytes.fromhex(digits)
    for group, block in re.findall(
        r"<!-- vectors: (\w+) -->\n```text\n(.*?)```", SPECIFICATION, re.S
    )
    for name, digits in re.findall(r"^(\S+) +((?:[0-9a-f]+ )*[0-9a-f]+)(?:  |$)", block, re.M)
}
SENT = {
    "greeting/hello-session": wire.GREETING.pack(wire.MAGIC, 1, wire.SESSION_SERVICE, 0, 7, 0),
    "greeting/hello-forwarded": wire.GREETING.pack(wire.MAGIC, 1, wire.FEED_SERVICE, 3, 7, 5),
    "greeting/welcome-tls": wire.GREETING.pack(wire.MAGIC, 1, 2, 3, 7, 5),
    "greeting/welcome-other": wire.GREETING.pack(wire.MAGIC, 1, 4, 1, 9, 6),
    "requests/authenticate": wire.AUTHENTICATE.encode(data=b"ann"),
    "requests/connect": wire.CONNECT.encode(1, 2, 0, 3, 16, True),
    "requests/commands": wire.encode_requests(wire.COMMANDS, 5, (4,), [b"hi"]),
    "requests/queries": wire.encode_requests(wire.QUERIES, 1, (1, 0), [b"hi"]),
    "requests/keep-alive": wire.KEEP_ALIVE.encode(),
    "requests/disconnect": wire.DISCONNECT.encode(),
    "feed/request": wire.FEED_REQUEST.encode(5, 1, 9),
    "feed/keep-alive": wire.FEED_KEEP_ALIVE.encode(),
}
RECEIVED = {
    "responses/cluster": (wire.CLUSTER, (10_000, 1, 1), b"1=a:9/server"),
    "responses/leader": (wire.LEADER, (7, 1), b""),
    "responses/connected": (wire.CONNECTED, (9, 7, 4, 3, 0, 64, 16, 1), b""),
    "responses/replies": (wire.REPLIES, (8, 1, 0), b"\5\0\0\0\0\0\0\0\2\0\0\0ok\0\0"),
    "responses/push": (wire.PUSH, (1, 8), b"hi"),
    "responses/keep-alive-ack": (wire.KEEP_ALIVE_ACK, (1,), b""),
    "responses/rejected": (wire.REJECTED, (6, 5), b"no"),
    "feed/refusal": (wire.FEED_REFUSAL, (1,), b"no"),
    "feed/members": (wire.FEED_MEMBERS, (2, 11, 4), b"1=a:9"),
    "feed/event": (wire.FEED_EVENT, (5, 1000), b"hi"),
    "feed/position": (wire.FEED_POSITION, (6,), b""),
}


def service(name):
    return wire.FEED_SERVICE if name.startswith("feed") else wire.SESSION_SERVICE


def test_every_vector_is_checked():
    assert VECTORS.keys() == SENT.keys() | RECEIVED.keys()


@pytest.mark.parametrize("name", SENT)
def test_encodes(name):
    assert SENT[name] == VECTORS[name]


@pytest.mark.parametrize("name", RECEIVED)
def test_decodes_only_a_whole_frame(name):
    buffer = bytearray(VECTORS[name][:-1])
    assert wire.take_frame(buffer, service(name)) is None
    buffer += VECTORS[name][-1:]
    assert wire.take_frame(buffer, service(name)) == RECEIVED[name]
    assert not buffer


def test_decodes_replies():
    assert wire.decode_replies(1, RECEIVED["responses/replies"][2]) == [(5, b"ok")]


@pytest.mark.parametrize("name", RECEIVED)
def test_a_corrupt_frame_raises_only_failure(name):
    rng, failures = random.Random(1), 0
    for _ in range(2000):
        buffer = bytearray(VECTORS[name])
        buffer[rng.randrange(len(buffer))] = rng.choice([0, 8, 0x80, 0xFF, rng.randrange(256)])
        try:
            frame = wire.take_frame(buffer, service(name))
            if frame and frame[0] is wire.REPLIES:
                wire.decode_replies(frame[1][1], frame[2])
        except Failure:
            failures += 1
    assert failures


def test_a_token_has_the_specified_form():
    text = "synod1-0000000000000007ffffffffffffffff0000000000000002000000000000000900000001"
    assert wire.Token.parse(text) == (7, 2**64 - 1, 2, 9, 1)
    assert wire.Token.parse(text).format() == text
    with pytest.raises(ConfigError, match="token"):
        wire.Token.parse(text[:-1])
