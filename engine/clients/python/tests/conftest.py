"""A real node for the whole run, and a scripted one for what a real node never does."""

import contextlib
import os
import queue
import shlex
import signal
import socket
import struct
import subprocess
import threading
from pathlib import Path

import pytest

import synod
from synod import _wire as wire

ROOT = Path(__file__).resolve().parents[4]
SYNOD = shlex.split(os.environ["SYNOD"]) if "SYNOD" in os.environ else [str(ROOT / "ops/synod")]
PATIENCE = 120


def run_synod(*args):
    subprocess.run([*SYNOD, *map(str, args)], cwd=ROOT, check=True, timeout=10 * PATIENCE)


def free_port():
    """Returns the first of two free ports, below the range that the kernel assigns."""
    for port in range(20_000 + os.getpid() % 5000 * 2, 32_000, 2):
        with contextlib.suppress(OSError):
            for each in (port, port + 1):
                socket.create_server(("127.0.0.1", each)).close()
            return port
    raise OSError("no port is free")


@pytest.fixture(scope="session")
def venue(tmp_path_factory):
    """The directory of a running exchange with one node, the instrument ACME and two accounts."""
    directory = tmp_path_factory.mktemp("cluster") / "venue"
    settings = "--set profile=small --clients operator,ann,bob"
    run_synod(
        "init", directory, "--example", "--hosts", f"127.0.0.1:{free_port()}", *settings.split()
    )
    command = [*SYNOD, "node", directory / "node-1/node.properties", "--set", "bootstrap=true"]
    with subprocess.Popen(command, cwd=ROOT, start_new_session=True) as node:
        try:
            config = synod.Config.load(directory / "client-operator")
            config.connect_timeout = PATIENCE
            with synod.Client(config) as operator:
                define(operator, 12, "8s4q", b"ACME    ", 100, 1, 500_000, 1_500_000)
                for name in (b"ann", b"bob"):
                    limits = 10**4, 10**6, 10**12, 100, 10**12, 10**6, 0
                    define(operator, 11, "32s3qiqiB", name, *limits)
            yield directory
        finally:
            os.killpg(node.pid, signal.SIGTERM)


def define(operator, template, layout, *fields):
    block = struct.pack("<" + layout, *fields)
    reply = operator.command(struct.pack("<4H", len(block), template, 7006, 1) + block)
    assert reply.payload[-1] == 0


class ScriptedNode:
    """Admits every connection, and then leaves it to the test."""

    def __init__(self):
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self._listener.getsockname()[1]}"
        # The scripted node answers no keep-alives.
        self.config = synod.Config([self.address], 7, node_timeout=PATIENCE)
        self.applied = self.confirmed = 0
        self.ballot = 2  # With 0, the node follows node 2 and admits nobody.
        self.members = f"1={self.address}"
        self.peers = queue.Queue()
        self._sockets = []
        self._thread = threading.Thread(target=self._accept)
        self._thread.start()

    def peer(self):
        return self.peers.get(timeout=PATIENCE)

    def close(self):
        for each in (self._listener, *self._sockets):
            with contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)
        self._thread.join()
        for each in (self._listener, *self._sockets):
            each.close()

    def _accept(self):
        while True:
            try:
                connection, _ = self._listener.accept()
            except OSError:
                return
            self._sockets.append(connection)
            with contextlib.suppress(OSError):
                self.peers.put(self._admit(Peer(connection)))

    def _admit(self, peer):
        service = peer.read(wire.GREETING.size)[5]
        peer.send(wire.GREETING.pack(b"SYND", 1, 1, 1, 7, 5))
        members = self.members.encode()
        if service == wire.FEED_SERVICE:
            peer.expect(wire.FEED_REQUEST)
            peer.send(wire.FEED_MEMBERS.encode(1, 5, 2**63 - 1, data=members))
            return peer
        peer.expect(wire.AUTHENTICATE)
        leader = wire.LEADER.encode(self.ballot, 1 if self.ballot else 2)
        peer.send(wire.CLUSTER.encode(10_000, 1, 1, data=members), leader)
        if not self.ballot:
            return peer
        peer.expect(wire.CONNECT)
        peer.send(
            wire.CONNECTED.encode(9, self.ballot, self.applied, self.confirmed, 0, 1 << 20, 1024, 1)
        )
        return peer


class Peer:
    """The node's side of a connection."""

    def __init__(self, connection):
        self.socket = connection
        connection.settimeout(PATIENCE)

    def read(self, length):
        data = b""
        while len(data) < length:
            if not (more := self.socket.recv(length - len(data))):
                raise ConnectionError("the client has closed the connection")
            data += more
        return data

    def send(self, *frames):
        self.socket.sendall(b"".join(frames))

    def expect(self, message):
        """Returns the fields and the rest of the next frame but keep-alives."""
        while (frame := self.read(struct.unpack("<i", self.read(4))[0]))[2] == 5:
            pass
        assert frame[2] == message.template
        return message.block.unpack_from(frame, 8), frame[8 + message.block.size :]

    def command(self):
        """Returns the sequence, the confirmation and the payload of a frame's first command."""
        fields, rest = self.expect(wire.COMMANDS)
        return *fields, rest[8 : 8 + struct.unpack_from("<i", rest)[0]]

    def reply(self, sequence):
        self.send(wire.REPLIES.encode(1, 1, 0, data=struct.pack("<qi4s", sequence, 2, b"ok")))


@pytest.fixture
def node():
    with contextlib.closing(ScriptedNode()) as scripted:
        yield scripted
