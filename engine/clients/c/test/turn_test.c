#include "fake.h"

#include "turn.h"

int main(void)
{
    struct turn turns[MAX_TURNS], late = {0}, standby = {0};
    int64_t now_ns = 1;
    for (int i = 0; i < MAX_TURNS; i++)
        CHECK(synod_turn_take(&turns[i], false, now_ns));
    CHECK(!synod_turn_take(&late, false, now_ns));

    /* Attempts at a silent host give way soon, but handshakes keep their turns. */
    now_ns += SILENT_TURN_NS;
    for (int i = 0; i < MAX_TURNS; i++) {
        CHECK(synod_turn_take(&turns[i], false, now_ns));
        synod_turn_on_answer(&turns[i], now_ns);
    }
    now_ns += SILENT_TURN_NS;
    CHECK(!synod_turn_take(&late, false, now_ns));

    /* A client without a leader precedes a standby connection. */
    synod_turn_release(&turns[0]);
    CHECK(!synod_turn_take(&standby, true, now_ns));
    CHECK(synod_turn_take(&late, false, now_ns));

    /* Turns expire, and their former holders cannot release them for the next ones. */
    now_ns += TURN_NS;
    for (int i = 0; i < MAX_TURNS / 4; i++)
        CHECK(synod_turn_take(&standby, true, now_ns));
    synod_turn_release(&late);
    CHECK(!synod_turn_take(&standby, true, now_ns));
    CHECK(synod_turn_take(&late, false, now_ns));
}
