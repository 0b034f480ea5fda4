#include "base.h"

#include <stdarg.h>
#include <stdio.h>

const char *synod_strerror(int code)
{
    switch (code) {
    case SYNOD_OK:
        return "success";
    case SYNOD_E_INVALID:
        return "an argument is invalid, or the call is not allowed for this client or at this time";
    case SYNOD_E_SYSTEM:
        return "the system lacks memory or random numbers";
    case SYNOD_E_FULL:
        return "the window or the buffer is full; poll, and try again";
    case SYNOD_E_TOO_LONG:
        return "the request is too long; raise max_request_length or the cluster's "
               "max.command.length";
    case SYNOD_E_REFUSED:
        return "the client does not fit the cluster; check its directory and its name";
    case SYNOD_E_SESSION_ENDED:
        return "the session has ended; open a new client";
    case SYNOD_E_LOST:
        return "events are lost; set on_lost to continue after them";
    case SYNOD_E_HISTORY:
        return "the cluster has lost earlier events; resume after synod_feed_last_safe";
    case SYNOD_E_NOT_SENT:
        return "the command was not sent; it is safe to send it again";
    case SYNOD_E_UNKNOWN:
        return "the command may be applied; do not send it again";
    case SYNOD_E_REJECTED:
        return "the request was rejected";
    case SYNOD_E_EVICTED:
        return "the command has run, but its outcome is no longer cached; query the state";
    case SYNOD_E_REPLY_TOO_LONG:
        return "the command was applied, but its reply exceeds 1 MiB; query its outcome";
    case SYNOD_E_TIMEOUT:
        return "the query has no result; it is safe to send it again";
    case SYNOD_E_FAILED:
        return "the state machine threw, so the command may be applied in part; query its outcome";
    default:
        return "unknown error";
    }
}

/* Messages quote nodes and files, whose control characters must not reach a log or a terminal. */
PRINTF(2, 0) static void format_message(synod_error_t *error, const char *format, va_list arguments)
{
    char message[sizeof error->message]; /* An argument may be the previous message. */
    vsnprintf(message, sizeof message, format, arguments);
    for (char *c = message; *c; c++)
        *c = (uint8_t)*c < ' ' ? '?' : *c;
    strcpy(error->message, message);
}

int synod_fail(synod_error_t *error, int code, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    format_message(error, format, arguments);
    va_end(arguments);
    return error->code = code;
}

int synod_fail_errno(synod_error_t *error, int code, int cause, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    format_message(error, format, arguments);
    va_end(arguments);
    char text[128] = "";
    strerror_r(cause, text, sizeof text);
    return synod_fail(error, code, "%s (%s)", error->message, text);
}

void synod_sleep(synod_interest_t *interest, int timeout_ms)
{
    timeout_ms = timeout_ms < 0 ? interest->timeout_ms : MIN(timeout_ms, interest->timeout_ms);
    if (timeout_ms > 0)
        poll(interest->fds, interest->count, timeout_ms);
}
