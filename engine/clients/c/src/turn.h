/*
 * Limits the TLS handshakes that the clients of a process perform at once. A thread that polls a
 * thousand clients would otherwise interleave their handshakes until all of them time out. Any
 * thread may call these functions.
 */
#ifndef SYNOD_TURN_H
#define SYNOD_TURN_H

#include <stdbool.h>
#include <stdint.h>

#define MAX_TURNS 16

/* A turn ends this soon unless the node answers, so that a silent host holds up nobody. */
#define SILENT_TURN_NS INT64_C(25000000)

/* A node that hangs after its answer, or a client that is not polled, holds a turn this long. */
#define TURN_NS INT64_C(500000000)

/* The right to one handshake. If it is zeroed, it is not held. */
struct turn {
    int index;
    int64_t end_ns;
    bool awaits_answer;
};

/* Standby connections get a turn only after no other client has had to wait for a while. */
bool synod_turn_take(struct turn *turn, bool is_standby, int64_t now_ns);
/* Prolongs the turn once, or takes another if it has ended and one is free. */
void synod_turn_on_answer(struct turn *turn, int64_t now_ns);
void synod_turn_release(struct turn *turn);

#endif
