#include "turn.h"

#include <stdatomic.h>

/* The time at which each turn expires, or 0 if it is free. */
static _Atomic int64_t ends_ns[MAX_TURNS];
static _Atomic int64_t crowded_until_ns;

static bool claim(struct turn *turn, int count, int64_t now_ns, int64_t length_ns)
{
    for (int i = 0; i < count; i++) {
        int64_t end_ns = ends_ns[i];
        if (end_ns <= now_ns &&
            atomic_compare_exchange_strong(&ends_ns[i], &end_ns, now_ns + length_ns)) {
            *turn = (struct turn){.index = i, .end_ns = now_ns + length_ns};
            return true;
        }
    }
    return false;
}

bool synod_turn_take(struct turn *turn, bool is_standby, int64_t now_ns)
{
    if (is_standby && now_ns < crowded_until_ns)
        return false;
    bool is_taken = claim(turn, is_standby ? MAX_TURNS / 4 : MAX_TURNS, now_ns, SILENT_TURN_NS);
    if (!is_taken && !is_standby)
        crowded_until_ns = now_ns + TURN_NS;
    turn->awaits_answer = is_taken;
    return is_taken;
}

void synod_turn_on_answer(struct turn *turn, int64_t now_ns)
{
    if (turn->awaits_answer) {
        synod_turn_release(turn);
        claim(turn, MAX_TURNS, now_ns, TURN_NS);
    }
}

/* A turn that has expired may belong to another client by now, and then has another end. */
void synod_turn_release(struct turn *turn)
{
    if (turn->end_ns != 0)
        atomic_compare_exchange_strong(&ends_ns[turn->index], &turn->end_ns, 0);
    *turn = (struct turn){0};
}
