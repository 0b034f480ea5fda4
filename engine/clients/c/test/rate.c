/*
 * Keeps commands in flight, and prints the replies per second. "synod bench compare" runs it.
 * Usage: synod-rate CLIENT_DIRECTORY LENGTH WINDOW WARM_UP_MS DURATION_MS
 */
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <synod.h>
#include <time.h>

#define TIMEOUT_MS 60000

static long replies;

static void on_reply(void *user, const synod_reply_t *reply)
{
    (void)user;
    if (reply->status != SYNOD_OK) {
        fprintf(stderr, "a command has failed: %s\n", synod_strerror(reply->status));
        exit(1);
    }
    replies++;
}

static double now_ms(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (double)time.tv_sec * 1e3 + (double)time.tv_nsec / 1e6;
}

/* Returns false if the command must wait. */
static bool offer(synod_client_t *client, const char *command, size_t length)
{
    const int result = synod_client_command(client, command, length, 0, TIMEOUT_MS);
    if (result < 0 && result != SYNOD_E_FULL) {
        fprintf(stderr, "a command was refused: %s\n", synod_strerror(result));
        exit(1);
    }
    return result >= 0;
}

/* Returns the replies per second. */
static double run(synod_client_t *client, size_t length, uint64_t window, double duration_ms)
{
    static const char command[1 << 16];
    const double start_ms = now_ms();
    replies = 0;
    while (now_ms() - start_ms < duration_ms) {
        for (uint64_t pending = synod_client_status(client).pending; pending < window; pending++)
            if (!offer(client, command, length))
                break;
        const int work = synod_client_poll(client);
        if (work < 0) {
            fprintf(stderr, "%s\n", synod_client_problem(client));
            exit(1);
        }
        if (work == 0)
            sched_yield();
    }
    return (double)replies * 1e3 / (now_ms() - start_ms);
}

int main(int argc, char **argv)
{
    if (argc != 6) {
        fprintf(stderr, "Usage: %s CLIENT_DIRECTORY LENGTH WINDOW WARM_UP_MS DURATION_MS\n", *argv);
        return 2;
    }
    const synod_options_t options = {.directory = argv[1], .on_reply = on_reply};
    const size_t length = strtoul(argv[2], NULL, 10);
    const uint64_t window = strtoul(argv[3], NULL, 10);
    synod_client_t *client;
    synod_error_t error;
    if (synod_client_open(&client, &options, &error) < 0) {
        fprintf(stderr, "%s\n", error.message);
        return 1;
    }
    run(client, length, window, strtod(argv[4], NULL));
    printf("%.0f\n", run(client, length, window, strtod(argv[5], NULL)));
    while (synod_client_status(client).pending > 0)
        synod_client_wait(client, -1);
    synod_client_close(client);
    return 0;
}
