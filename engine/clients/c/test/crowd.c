/*
 * Runs many clients, each of which sends a command every two seconds. Once a second, it prints how
 * many of them have had a reply since they were last disconnected. It fails if a session ends.
 * Usage: synod-crowd CLIENT_DIRECTORY
 */
#include <stdio.h>
#include <stdlib.h>
#include <synod.h>
#include <time.h>

/* The nodes admit 256 sessions of one principal by default. */
#define CLIENTS 250
#define COMMAND_INTERVAL_MS 2000
#define REPORT_INTERVAL_MS 1000
#define TIMEOUT_MS 600000

typedef struct member {
    synod_client_t *client;
    int64_t command_due_ms;
    int64_t poll_due_ms;
    bool is_served;
} member_t;

static member_t members[CLIENTS];
static struct pollfd fds[CLIENTS * SYNOD_MAX_FDS];
static member_t *owners[CLIENTS * SYNOD_MAX_FDS];

static _Noreturn void fail(const char *reason)
{
    fprintf(stderr, "synod-crowd: %s\n", reason);
    exit(1);
}

static int64_t now_ms(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static void on_reply(void *user, const synod_reply_t *reply)
{
    if (reply->status != SYNOD_OK)
        fail(synod_strerror(reply->status));
    ((member_t *)user)->is_served = true;
}

/* Runs one client, and appends its sockets to the first `count` ones. Returns the new count. */
static nfds_t serve(member_t *member, nfds_t count)
{
    const synod_status_t status = synod_client_status(member->client);
    member->is_served = member->is_served && status.is_connected;
    if (status.is_connected && status.pending == 0 && now_ms() >= member->command_due_ms) {
        synod_client_command(member->client, "command", 7, 0, TIMEOUT_MS);
        member->command_due_ms = now_ms() + COMMAND_INTERVAL_MS;
        member->poll_due_ms = 0;
    }
    if (now_ms() >= member->poll_due_ms && synod_client_poll(member->client) < 0)
        fail(synod_client_problem(member->client));
    synod_interest_t interest;
    synod_client_interest(member->client, &interest);
    member->poll_due_ms = now_ms() + interest.timeout_ms;
    for (nfds_t i = 0; i < interest.count; i++) {
        owners[count] = member;
        fds[count++] = interest.fds[i];
    }
    return count;
}

static void open_clients(const char *directory)
{
    for (int i = 0; i < CLIENTS; i++) {
        const synod_options_t options = {.directory = directory,
                                         .on_reply = on_reply,
                                         .user = &members[i],
                                         .window = 16,
                                         .buffer_length = 1 << 17,
                                         .connect_timeout_ms = -1};
        synod_error_t error;
        if (synod_client_open(&members[i].client, &options, &error) < 0)
            fail(error.message);
    }
}

int main(int argc, char **argv)
{
    open_clients(argv[argc - 1]);
    for (int64_t report_due_ms = 0;;) {
        nfds_t count = 0;
        int served = 0;
        for (int i = 0; i < CLIENTS; i++) {
            count = serve(&members[i], count);
            served += members[i].is_served;
        }
        /* The pause lets the events of many sockets share one pass over all clients. */
        poll(NULL, 0, 10);
        poll(fds, count, 0);
        for (nfds_t i = 0; i < count; i++)
            if (fds[i].revents != 0)
                owners[i]->poll_due_ms = 0;
        if (now_ms() >= report_due_ms) {
            report_due_ms = now_ms() + REPORT_INTERVAL_MS;
            printf("%d\n", served);
            fflush(stdout);
        }
    }
}
