#!/usr/bin/env python3
"""Keeps commands in flight, and prints the replies per second.

"synod bench compare" runs it.
Usage: rate.py threads|asyncio CLIENT_DIRECTORY LENGTH WINDOW WARM_UP_MS DURATION_MS
"""

import asyncio
import sys
import time
from collections import deque
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))

import synod


def rate_of_threads(client: synod.Client, command: bytes, window: int, seconds: float) -> float:
    start = time.monotonic()
    futures = deque(client.submit(command) for _ in range(window))
    replies = 0
    while futures:
        futures.popleft().result()
        replies += 1
        if time.monotonic() - start < seconds:
            futures.append(client.submit(command))
    return replies / (time.monotonic() - start)


async def rate_of_asyncio(
    client: synod.AsyncClient, command: bytes, window: int, seconds: float
) -> float:
    start = time.monotonic()
    futures = deque(client.command(command) for _ in range(window))
    replies = 0
    while futures:
        await futures.popleft()
        replies += 1
        if time.monotonic() - start < seconds:
            futures.append(client.command(command))
    return replies / (time.monotonic() - start)


async def run_asyncio(directory: str, command: bytes, window: int, periods: list[float]) -> float:
    async with synod.AsyncClient(directory) as client:
        return [await rate_of_asyncio(client, command, window, each) for each in periods][-1]


def run_threads(directory: str, command: bytes, window: int, periods: list[float]) -> float:
    with synod.Client(directory) as client:
        return [rate_of_threads(client, command, window, each) for each in periods][-1]


def main() -> None:
    kind, directory, length, window, *milliseconds = sys.argv[1:]
    load = directory, bytes(int(length)), int(window), [int(each) / 1000 for each in milliseconds]
    print(round(asyncio.run(run_asyncio(*load)) if kind == "asyncio" else run_threads(*load)))


if __name__ == "__main__":
    main()
