"""The client of Synod, for asyncio and for blocking code. All times are in seconds."""

from ._asyncio import AsyncClient, AsyncSubscriber, Pending
from ._blocking import Client, Subscriber
from ._config import Config, Tls
from ._errors import (
    ClosedError,
    CommandFailedError,
    ConfigError,
    ConnectError,
    EventsLostError,
    HistoryChangedError,
    NotSentError,
    OutcomeUnknownError,
    QueryTimeoutError,
    RejectedError,
    ReplyEvictedError,
    ReplyTooLongError,
    SessionEndedError,
    SynodError,
)
from ._values import Consistency, Event, MissedPushes, Push, Reply

__all__ = [
    "AsyncClient",
    "AsyncSubscriber",
    "Client",
    "ClosedError",
    "CommandFailedError",
    "Config",
    "ConfigError",
    "ConnectError",
    "Consistency",
    "Event",
    "EventsLostError",
    "HistoryChangedError",
    "MissedPushes",
    "NotSentError",
    "OutcomeUnknownError",
    "Pending",
    "Push",
    "QueryTimeoutError",
    "RejectedError",
    "Reply",
    "ReplyEvictedError",
    "ReplyTooLongError",
    "SessionEndedError",
    "Subscriber",
    "SynodError",
    "Tls",
]
