"""Encodes and decodes the messages of engine/docs/reference/client-protocol.md."""

import re
from collections.abc import Sequence
from struct import Struct
from typing import NamedTuple

from ._errors import ConfigError, Failure

MAGIC = b"SYND"
VERSION = 1
SESSION_SERVICE, FEED_SERVICE = 1, 2
MAX_FRAME_LENGTH = 1_052_668
MAX_BATCH_LENGTH = 16_384

GREETING = Struct("<4sBBHqq")
_HEADER = Struct("<iHHHH")
_SCHEMA_VERSIONS = {7002: 1, 7005: 1}
_LENGTH = Struct("<I")
_REQUEST = Struct("<ii")
_REPLY = Struct("<qi")
_PADDING = [bytes(-length % 8) for length in range(8)]


class Message:
    """A message type: its fixed fields, and whether a length precedes the data after them.

    A node of release 0.1 omits the `appended` fields.
    """

    def __init__(
        self, schema: int, template: int, fields: str, variable: bool = False, appended: str = ""
    ) -> None:
        self.schema = schema
        self.template = template
        self.first_block = Struct("<" + fields)
        self.block = Struct("<" + fields + appended)
        self.variable = variable

    def encode(self, *fields: int, data: bytes = b"") -> bytes:
        """Returns a whole frame."""
        body = self.block.pack(*fields) + (_LENGTH.pack(len(data)) if self.variable else b"")
        length = 8 + len(body) + len(data)
        version = _SCHEMA_VERSIONS[self.schema]
        header = _HEADER.pack(length, self.block.size, self.template, self.schema, version)
        return header + body + data


AUTHENTICATE = Message(7002, 1, "", variable=True)
CONNECT = Message(7002, 2, "QQqqiB")
COMMANDS = Message(7002, 3, "qq")
QUERIES = Message(7002, 4, "qB7xq")
KEEP_ALIVE = Message(7002, 5, "")
DISCONNECT = Message(7002, 6, "")
CLUSTER = Message(7002, 12, "iiH", variable=True)
LEADER = Message(7002, 13, "qH")
CONNECTED = Message(7002, 14, "qqqqqiiB")
REPLIES = Message(7002, 15, "qiB3x")
PUSH = Message(7002, 17, "qq", variable=True)
KEEP_ALIVE_ACK = Message(7002, 18, "q")
REJECTED = Message(7002, 19, "qB", variable=True)

FEED_REQUEST = Message(7005, 1, "qB", variable=True, appended="q")
FEED_KEEP_ALIVE = Message(7005, 2, "")
FEED_REFUSAL = Message(7005, 4, "B", variable=True)
FEED_MEMBERS = Message(7005, 5, "i", variable=True, appended="qq")
FEED_EVENT = Message(7005, 6, "qq", variable=True)
FEED_POSITION = Message(7005, 7, "q")

_SCHEMAS = {SESSION_SERVICE: 7002, FEED_SERVICE: 7005}
_INCOMING = {
    (message.schema, message.template): message
    for message in (CLUSTER, LEADER, CONNECTED, REPLIES, PUSH, KEEP_ALIVE_ACK, REJECTED)
    + (FEED_REFUSAL, FEED_MEMBERS, FEED_EVENT, FEED_POSITION)
}

Frame = tuple[Message, tuple[int, ...], bytes]


def take_frame(buffer: bytearray, service: int) -> Frame | None:
    """Removes and returns the first known frame, or returns None if it is incomplete."""
    while len(buffer) >= 4:
        end = 4 + _LENGTH.unpack_from(buffer)[0]
        if not _HEADER.size <= end <= 4 + MAX_FRAME_LENGTH:
            raise _malformed(f"a frame of {end - 4} bytes")
        if len(buffer) < end:
            break
        _, block_length, template, schema, _ = _HEADER.unpack_from(buffer)
        if schema != _SCHEMAS[service]:
            raise _malformed(f"a frame of schema {schema}")
        message = _INCOMING.get((schema, template))
        if message is None:
            del buffer[:end]
            continue
        start, stop = _HEADER.size + block_length + 4 * message.variable, end
        if message.variable and start <= end:
            stop = start + _LENGTH.unpack_from(buffer, start - 4)[0]
        block = message.block if block_length >= message.block.size else message.first_block
        if block_length < block.size or not start <= stop <= end:
            raise _malformed(f"a truncated message of template {template}")
        frame = message, block.unpack_from(buffer, _HEADER.size), bytes(buffer[start:stop])
        del buffer[:end]
        return frame
    return None


def encode_requests(
    message: Message, first: int, fields: Sequence[int], payloads: Sequence[bytes]
) -> bytes:
    """Packs consecutive requests into frames. `fields` follow the number in each frame."""
    frames: list[bytes] = []
    parts: list[bytes] = []
    size = 0
    for payload in payloads:
        length = len(payload)
        padded = (length + 15) & ~7
        if parts and size + padded > MAX_BATCH_LENGTH:
            frames.append(message.encode(first, *fields, data=b"".join(parts)))
            first += len(parts) // 3
            parts, size = [], 0
        parts += _REQUEST.pack(length, 2), payload, _PADDING[length & 7]
        size += padded
    frames.append(message.encode(first, *fields, data=b"".join(parts)))
    return b"".join(frames)


def decode_replies(count: int, data: bytes) -> list[tuple[int, bytes]]:
    """Returns the number and the payload of each reply."""
    replies: list[tuple[int, bytes]] = []
    offset, size = 0, len(data)
    while len(replies) < count and offset + 12 <= size:
        number, length = _REPLY.unpack_from(data, offset)
        end = offset + 12 + length
        if length < 0 or end > size:
            break
        replies.append((number, data[offset + 12 : end]))
        offset = (end + 3) & ~3
    if len(replies) != count:
        raise _malformed("truncated replies")
    return replies


def text(data: bytes) -> str:
    """Returns a node's text, made fit for one line of a log."""
    return "".join(c if c.isprintable() else " " for c in data[:2000].decode(errors="replace"))


def _malformed(what: str) -> Failure:
    return Failure(f"sent {what}; check what is between the client and the node")


class Token(NamedTuple):
    """Identifies a session, in the same text in every language."""

    cluster_id: int
    client_id: int
    nonce: int
    session_id: int
    generation: int

    @classmethod
    def parse(cls, token: str) -> "Token":
        """Raises ConfigError, which does not quote the secret, if the token is invalid."""
        if not re.fullmatch("synod1-[0-9a-f]{72}", token):
            raise ConfigError("the session token is invalid; pass the text that detach() returned")
        return cls(*_TOKEN.unpack(bytes.fromhex(token[7:])))

    def format(self) -> str:
        """Returns the text that `parse` accepts."""
        return "synod1-" + _TOKEN.pack(*self).hex()


_TOKEN = Struct(">qQQqI")
