#!/usr/bin/env python3
"""The adapter of engine/docs/reference/conformance.md."""

import asyncio
import contextlib
import os
import sys
import threading
import time
from collections.abc import Coroutine
from functools import partial
from pathlib import Path
from typing import Any, cast

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))

import synod

KINDS: dict[type, str] = {
    synod.NotSentError: "not-sent",
    synod.OutcomeUnknownError: "unknown",
    synod.RejectedError: "rejected",
    synod.CommandFailedError: "threw",
    synod.ReplyEvictedError: "evicted",
    synod.ReplyTooLongError: "too-long",
    synod.QueryTimeoutError: "timeout",
}

# With PYTHONUNBUFFERED, sys.stdout would ignore a short write.
OUTPUT = open(sys.stdout.fileno(), "wb", closefd=False)


def emit(*fields: object) -> None:
    words = [(field.hex() or "-") if isinstance(field, bytes) else str(field) for field in fields]
    OUTPUT.write(" ".join(words).encode() + b"\n")
    OUTPUT.flush()


def block(delay: float) -> None:
    """Blocks the event loop, as a slow application does."""
    if delay:
        time.sleep(delay)


def unhex(field: str) -> bytes:
    return b"" if field == "-" else bytes.fromhex(field)


def report(request_id: str, delay: float, future: "asyncio.Future[synod.Reply]") -> None:
    """The client runs a future's callbacks before it confirms the reply."""
    if error := future.exception():
        emit("failed", request_id, KINDS[type(error)], error)
    else:
        emit("reply", request_id, future.result().instance, future.result().payload)
    block(delay)


def configure(directory: str, words: list[str]) -> tuple[synod.Config, dict[str, str]]:
    options = {name: value for name, _, value in (word.partition("=") for word in words)}
    config = synod.Config.load(directory)
    config.connect_timeout = None
    config.name = options.get("name", "")
    return config, options


class Adapter:
    def __init__(self) -> None:
        self.client: synod.AsyncClient | None = None
        self.problem = "the adapter is not connected"
        self.delay = 0.0
        self.tasks: list[asyncio.Task[None]] = []

    def spawn(self, work: Coroutine[Any, Any, None]) -> None:
        self.tasks.append(asyncio.create_task(work))

    async def handle(self, verb: str, *args: str) -> bool:
        """Returns whether to go on."""
        if verb == "connect":
            self.connect(args[0], list(args[1:]))
        elif verb == "subscribe":
            self.spawn(self.subscribe(args[0], int(args[1]), list(args[2:])))
        elif verb in ("command", "query"):
            self.request(verb, *args)
        elif verb == "probes":
            emit("probes", self.client.probes if self.client else 0)
        elif verb == "detach":
            emit("detached", self.client and await self.client.detach() or "-")
        elif verb == "close":
            if self.client:
                await self.client.close()
        else:
            raise ValueError(f"unknown input {verb}")
        return verb not in ("detach", "close")

    def connect(self, directory: str, words: list[str]) -> None:
        try:
            config, options = configure(directory, words)
            self.delay = int(options.get("slow", 0)) / 1000
            self.client = synod.AsyncClient(
                config,
                window=int(options.get("window", 1024)),
                read_only="read-only" in options,
                pushes="pushes" in options,
                resume=options.get("resume"),
                resume_from=int(options["resume-from"]) if "resume-from" in options else None,
            )
            self.spawn(self.watch(self.client, "pushes" in options))
        except synod.SynodError as error:
            self.problem = str(error)
            emit("error", error)

    async def watch(self, client: synod.AsyncClient, pushes: bool) -> None:
        with contextlib.suppress(synod.SynodError):
            await client
            emit("connected", client.token or "-", client.first_sequence)
            if pushes:
                async for push in client.pushes():
                    if isinstance(push, synod.Push):
                        emit("push", push.number, push.payload)
                        block(self.delay)
                    else:
                        emit("missed", push.first, push.count)
        error = await client.wait_stopped()
        if not isinstance(error, synod.ClosedError):
            emit("error", error)

    def request(self, verb: str, request_id: str, timeout_ms: str, *args: str) -> None:
        payload, timeout = unhex(args[-1]), int(timeout_ms) / 1000 or None
        if not self.client:
            return emit("failed", request_id, "timeout" if args[1:] else "not-sent", self.problem)
        if verb == "command":
            future = self.client.command(payload, timeout=timeout)
        else:
            kind, _, lowest = args[0].partition(":")
            consistency, instance = cast(synod.Consistency, kind), int(lowest or 0)
            future = self.client.query(payload, consistency, min_instance=instance, timeout=timeout)
        future.add_done_callback(partial(report, request_id, self.delay))

    async def subscribe(self, directory: str, start: int, words: list[str]) -> None:
        try:
            config, options = configure(directory, words)
            history_id = int(options.get("history", 0))
            subscriber = synod.AsyncSubscriber(config, start, history_id=history_id)
            while True:
                try:
                    async for event in subscriber:
                        emit("event", event.number, event.time_ns, event.payload)
                        block(int(options.get("slow", 0)) / 1000)
                except synod.EventsLostError as lost:
                    emit("lost", lost.first, lost.count)
        except synod.SynodError as error:
            if isinstance(error, synod.HistoryChangedError):
                emit("unsafe", error.last_safe_event, error.history_id)
            emit("error", error)


async def main() -> None:
    loop, adapter = asyncio.get_running_loop(), Adapter()
    lines = asyncio.StreamReader(limit=1 << 30)

    def read() -> None:  # A thread can read any kind of standard input.
        with contextlib.suppress(RuntimeError):
            while data := os.read(0, 1 << 16):
                loop.call_soon_threadsafe(lines.feed_data, data)
            loop.call_soon_threadsafe(lines.feed_eof)

    threading.Thread(target=read, daemon=True).start()
    async for line in lines:
        if line.strip() and not await adapter.handle(*line.decode().split()):
            return
    if adapter.client:
        await adapter.client.detach()


if __name__ == "__main__":
    asyncio.run(main())
