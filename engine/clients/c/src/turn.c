#include "turn.h"

#include <stdatomic.h>

/* The time at which each turn expires, or 0 if it is free. */
static _Atomic int64_t ends_ns[MAX_TURNS];
static _Atomic int64_t crowded_until_ns;

bool synod_turn_take(struct turn *turn, bool is_standby, int64_t now_ns)
{
    if (is_standby && now_ns < crowded_until_ns)
        return false;
    for (int i = 0; i < (is_standby ? MAX_TURNS / 4 : MAX_TURNS); i++) {
        int64_t end_ns = ends_ns[i];
        if (end_ns <= now_ns &&
            atomic_compare_exchange_strong(&ends_ns[i], &end_ns, now_ns + TURN_NS)) {
            *turn = (struct turn){i, now_ns + TURN_NS};
            return true;
        }
    }
    if (!is_standby)
        crowded_until_ns = now_ns + TURN_NS;
    return false;
}

/* A turn that has expired may belong to another client by now, and then has another end. */
void synod_turn_release(struct turn *turn)
{
    if (turn->end_ns != 0)
        atomic_compare_exchange_strong(&ends_ns[turn->index], &turn->end_ns, 0);
    turn->end_ns = 0;
}
