"""The values that the application receives."""

from dataclasses import dataclass
from typing import Literal, NamedTuple

Consistency = Literal["linearizable", "lease", "stale"]


class Reply(NamedTuple):
    """The reply to a command, or the result of a query.

    `instance` is the log instance that holds the command, or the last one that the query reflects.
    `sequence` is the command's number in its session, and 0 for a query.
    """

    payload: bytes
    instance: int
    sequence: int


class Push(NamedTuple):
    """A message that the state machine has sent to this session."""

    payload: bytes
    instance: int
    number: int


@dataclass(frozen=True)
class MissedPushes:
    """The `count` pushes from the number `first` were lost."""

    first: int
    count: int


class Event(NamedTuple):
    """An event of the feed. `time_ns` is the cluster time in nanoseconds since 1970."""

    payload: bytes
    time_ns: int
    number: int
