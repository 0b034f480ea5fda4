/*
 * Decides when to send a tail-loss probe. TCP repairs a lost last segment only after 200 ms, unless
 * a later one shows the gap. The timeout is that of RFC 9002, section 6.2.
 */
#ifndef SYNOD_PROBE_H
#define SYNOD_PROBE_H

#include "base.h"

struct probe_timer {
    int64_t smoothed_ns, variation_ns; /* Of the round trip. They are 0 before the first sample. */
    int64_t timeout_ns;
    int64_t due_ns; /* 0 if no probe is planned. */
    bool is_in_grace;
    int64_t unsent, unanswered;
    int64_t timed, timed_since_ns; /* The request whose round trip is being measured, or 0. */
};

/* Forgets the pending requests, but keeps the estimate of the round trip. */
void synod_probe_restart(struct probe_timer *timer, int64_t next);

/* Notes the first unsent and the first unanswered request. Returns true if a probe must be sent. */
bool synod_probe_poll(struct probe_timer *timer, int64_t unsent, int64_t unanswered,
                      int64_t now_ns);

#endif
