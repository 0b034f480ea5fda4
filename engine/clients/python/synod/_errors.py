"""The exceptions of the package."""


class SynodError(Exception):
    """The base of all errors of this package."""


class ConfigError(SynodError, ValueError):
    """A client directory, an endpoint, a token or an option is invalid."""


class ConnectError(SynodError):
    """No node has admitted the client in time, or the nodes refuse it."""


class SessionEndedError(SynodError):
    """The session has expired, or another client owns it. See `renew_session` of AsyncClient."""


class ClosedError(SynodError):
    """The application has closed the client or the subscriber."""


class NotSentError(SynodError):
    """The command was not applied and never will be, so it is safe to send it again."""


class OutcomeUnknownError(SynodError):
    """The command with this `sequence` may have been applied, or may still be. Do not resend it."""

    def __init__(self, message: str, sequence: int = 0) -> None:
        super().__init__(message)
        self.sequence = sequence


class RejectedError(SynodError):
    """The cluster has rejected a command or a query. Later requests are not affected."""


class CommandFailedError(SynodError):
    """The state machine threw, so the command may be applied in part. The session continues."""


class ReplyEvictedError(SynodError):
    """The command has run, but its outcome is no longer cached. Do not resend it."""


class ReplyTooLongError(SynodError):
    """The command was applied, but its reply exceeds 1 MiB. Do not resend it."""


class QueryTimeoutError(SynodError):
    """The query's time is up, it may have stopped its node, or the client has stopped."""


class EventsLostError(SynodError):
    """No reachable node has the `count` events from `first`. Iterate again to skip them."""

    def __init__(self, message: str, first: int = 0, count: int = 0) -> None:
        super().__init__(message)
        self.first = first
        self.count = count


class HistoryChangedError(SynodError):
    """The cluster cannot vouch for the events before the next one. The subscriber has stopped.

    Discard what you have derived from the events after `last_safe_event`, and subscribe again with
    `start=last_safe_event + 1` and this `history_id`.
    """

    def __init__(self, message: str, last_safe_event: int = 0, history_id: int = 0) -> None:
        super().__init__(message)
        self.last_safe_event = last_safe_event
        self.history_id = history_id


class Failure(Exception):
    """Ends one connection. It never reaches the application."""


class Refusal(Failure):
    """A failure that a retry at the same address would repeat."""
