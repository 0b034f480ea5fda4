/* Errors, time and text, as all parts of the library use them. */
#ifndef SYNOD_BASE_H
#define SYNOD_BASE_H

#include "synod.h"

#include <inttypes.h>
#include <string.h>
#include <time.h>

#define MS INT64_C(1000000)
#define SECOND (1000 * MS)
#define NEVER INT64_MAX

#define MIN(a, b) ((a) < (b) ? (a) : (b))
#define MAX(a, b) ((a) > (b) ? (a) : (b))
#define ALIGN(length, to) (((length) + (to)-1) / (to) * (to))

#define PRINTF(string, first) __attribute__((format(printf, string, first)))

/* Bytes that belong to somebody else. They are not terminated. */
struct span {
    const char *data;
    size_t length;
};

/* The arguments for "%.*s". */
#define SPAN_ARGS(span) (int)MIN((span).length, 300), (span).data

/* Records an error, and returns its code. */
PRINTF(3, 4) int synod_fail(synod_error_t *error, int code, const char *format, ...);

/* Like synod_fail, with the text of an errno after the message. */
PRINTF(4, 5)
int synod_fail_errno(synod_error_t *error, int code, int cause, const char *format, ...);

/* Sleeps until the interest is met, but at most timeout_ms unless that is negative. */
void synod_sleep(synod_interest_t *interest, int timeout_ms);

static inline int64_t clock_ns(clockid_t clock)
{
    struct timespec time;
    clock_gettime(clock, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

/*
 * A series of callbacks is interrupted after 50 ms, and continues in the next poll. Keep-alives,
 * deadlines and failovers therefore never wait for a backlog.
 */
static inline bool is_slice_over(int64_t start_ns)
{
    return clock_ns(CLOCK_MONOTONIC) - start_ns >= 50 * MS;
}

static inline int timeout_ms_until(int64_t time_ns)
{
    int64_t delay_ns = time_ns - clock_ns(CLOCK_MONOTONIC);
    return delay_ns <= 0 ? 0 : (int)((MIN(delay_ns, 60 * SECOND) + MS - 1) / MS);
}

/* For the few little-endian integers that are not in an SBE message. */
static inline uint64_t load_le(const char *from, int size)
{
    uint64_t value = 0;
    for (int i = 0; i < size; i++)
        value |= (uint64_t)(uint8_t)from[i] << 8 * i;
    return value;
}

static inline void store_le(char *to, int size, uint64_t value)
{
    for (int i = 0; i < size; i++)
        to[i] = (char)(value >> 8 * i);
}

static inline struct span span_of(const char *text)
{
    return (struct span){text, strlen(text)};
}

static inline bool span_is(struct span span, const char *text)
{
    return span.length == strlen(text) && memcmp(span.data, text, span.length) == 0;
}

#endif
