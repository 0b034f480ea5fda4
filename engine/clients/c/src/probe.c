#include "probe.h"

#define GRANULARITY_NS MS

/* If the process or its whole host was paused, the reply arrives within this time. */
#define GRACE_NS (MS / 4)

static void add_sample(struct probe_timer *timer, int64_t round_trip_ns)
{
    int64_t deviation_ns = round_trip_ns - timer->smoothed_ns;
    if (timer->smoothed_ns == 0) {
        timer->smoothed_ns = MAX(round_trip_ns, 1);
        timer->variation_ns = round_trip_ns / 2;
    } else {
        timer->variation_ns += (imaxabs(deviation_ns) - timer->variation_ns) / 4;
        timer->smoothed_ns += deviation_ns / 8;
    }
}

static void reset_timeout(struct probe_timer *timer)
{
    timer->timeout_ns = timer->smoothed_ns + MAX(4 * timer->variation_ns, GRANULARITY_NS);
}

static void arm(struct probe_timer *timer, int64_t now_ns)
{
    bool is_needed = timer->unanswered < timer->unsent && timer->smoothed_ns > 0;
    timer->due_ns = is_needed ? now_ns + timer->timeout_ns : 0;
    timer->is_in_grace = false;
}

/* A new request restarts the timer too, because it shows a gap just as a probe does. */
static void on_progress(struct probe_timer *timer, int64_t unsent, int64_t unanswered,
                        int64_t now_ns)
{
    if (timer->timed != 0 && unanswered > timer->timed) {
        add_sample(timer, now_ns - timer->timed_since_ns);
        timer->timed = 0;
    }
    if (unanswered != timer->unanswered)
        reset_timeout(timer);
    if (timer->timed == 0 && unsent != timer->unsent && unsent > unanswered) {
        timer->timed = unsent - 1;
        timer->timed_since_ns = now_ns;
    }
    timer->unsent = unsent;
    timer->unanswered = unanswered;
    arm(timer, now_ns);
}

void synod_probe_restart(struct probe_timer *timer, int64_t next)
{
    timer->unsent = timer->unanswered = next;
    timer->timed = timer->due_ns = 0;
    reset_timeout(timer);
}

bool synod_probe_poll(struct probe_timer *timer, int64_t unsent, int64_t unanswered, int64_t now_ns)
{
    if (unsent != timer->unsent || unanswered != timer->unanswered)
        on_progress(timer, unsent, unanswered, now_ns);
    if (timer->due_ns == 0 || now_ns < timer->due_ns)
        return false;
    if (!timer->is_in_grace) {
        timer->is_in_grace = true;
        timer->due_ns = now_ns + GRACE_NS;
        return false;
    }
    timer->timeout_ns *= 2;
    arm(timer, now_ns);
    return true;
}
