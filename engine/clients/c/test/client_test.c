/* What the conformance suite cannot see: system calls, allocations, pauses and the C interface. */
#include "fake.h"

#include "base.h"

#include <netinet/in.h>

#define ONE_NODE "1=127.0.0.1:1"
#define TOKEN "synod1-000000000000000700000000000000010000000000000002000000000000000900000000"

static synod_client_t *client;
static const char *members;
static synod_reply_t last, last_late;
static int replies;

static void on_reply(void *user, const synod_reply_t *reply)
{
    (void)user;
    CHECK(synod_client_poll(client) == SYNOD_E_INVALID);
    last = *reply;
    replies++;
}

static void on_late_reply(void *user, const synod_reply_t *reply)
{
    (void)user;
    last_late = *reply;
}

static void run(int ms)
{
    for (int i = 0; i < ms; i++) {
        fake.now_ns += MS;
        synod_client_poll(client);
    }
}

static struct peer *await_peer(int port)
{
    for (int i = 0; !fake_peer(port); i++) {
        CHECK(i < 5000);
        run(1);
    }
    return fake_peer(port);
}

static struct peer *admit(int64_t applied_through)
{
    struct peer *leader = await_peer(1);
    fake_cluster(leader, 1, members);
    run(5);
    fake_connected(leader, applied_through);
    run(1);
    CHECK(synod_client_status(client).is_connected);
    return leader;
}

static void start(synod_options_t options)
{
    synod_client_close(client);
    fake_reset();
    replies = 0;
    members = options.members = options.members ? options.members : ONE_NODE;
    options.cluster_id = FAKE_CLUSTER_ID;
    options.on_reply = on_reply;
    options.on_late_reply = on_late_reply;
    CHECK(synod_client_open(&client, &options, NULL) == 0);
}

static bool has_sent(const struct peer *peer, const char *text)
{
    for (size_t i = 0; i + strlen(text) <= peer->sent_length; i++)
        if (memcmp(peer->sent + i, text, strlen(text)) == 0)
            return true;
    return false;
}

static void send_command(const char *text, uint64_t tag, uint32_t timeout_ms)
{
    CHECK(synod_client_command(client, text, strlen(text), tag, timeout_ms) == 0);
}

static void allocates_nothing_after_opening(void)
{
    start((synod_options_t){0});
    int allocations = fake.allocations;
    struct peer *leader = admit(0);
    for (int64_t sequence = 1; sequence <= 3000; sequence++) {
        send_command("hello", (uint64_t)sequence, 1000);
        run(1);
        if (sequence % 1000 == 0) {
            leader->has_ended = true;
            run(1);
            leader = admit(sequence - 1);
        }
        fake_reply(leader, 0, sequence);
        run(1);
        CHECK(last.status == SYNOD_OK && last.sequence == sequence);
    }
    CHECK(synod_client_status(client).connections == 4);
    CHECK(allocations > 0 && fake.allocations == allocations && fake.lookups == 0);
}

static void times_out_a_query_without_a_connection(void)
{
    start((synod_options_t){.query_timeout_ms = 50});
    CHECK(synod_client_query(client, SYNOD_STALE, "q", 1, 1, 0) == 0);
    CHECK(synod_client_query(client, SYNOD_STALE, "q", 1, 2, 60) == 0);
    run(49);
    CHECK(replies == 0);
    run(1);
    CHECK(replies == 1 && last.tag == 1 && last.status == SYNOD_E_TIMEOUT);
}

static void stays_with_a_slow_node_that_reads_nothing(void)
{
    start((synod_options_t){.window = 4096, .max_request_length = 32});
    struct peer *leader = admit(0);
    leader->write_limit = 0;
    static const char query[32];
    for (int i = 0; i < 4096; i++)
        CHECK(synod_client_query(client, SYNOD_STALE, query, sizeof query, 1, 100000) == 0);
    /* In this time, the client's own keep-alives fill the rest of its output buffer. */
    for (int ms = 0; ms < 60000; ms += 50) {
        fake_frame(leader, 7002, 18, "8", (int64_t)0);
        run(50);
    }
    CHECK(synod_client_status(client).is_connected && fake.sockets_opened == 1);
}

static void gives_up_only_if_it_was_never_admitted(void)
{
    start((synod_options_t){0});
    send_command("hello", 1, 0);
    run(10100);
    CHECK(replies == 1 && last.status == SYNOD_E_NOT_SENT);
    CHECK(synod_client_poll(client) == SYNOD_E_REFUSED);
    CHECK(strstr(synod_client_problem(client), "127.0.0.1:1"));

    start((synod_options_t){.connect_timeout_ms = 100});
    admit(0)->has_ended = true;
    run(200);
    CHECK(synod_client_poll(client) >= 0);
}

static void writes_once_and_reads_only_the_leader(void)
{
    start((synod_options_t){.members = ONE_NODE ",2=127.0.0.1:2"});
    struct peer *leader = admit(0), *standby = await_peer(2);
    fake_cluster(standby, 2, members);
    run(5);
    leader->reads = leader->writes = standby->reads = 0;
    for (int i = 0; i < 5; i++)
        send_command("hello", 0, 0);
    CHECK(synod_client_query(client, SYNOD_LEASE, NULL, 0, 0, 0) == 0);
    synod_client_poll(client);
    CHECK(leader->writes == 1 && leader->reads == 1 && standby->reads == 0);

    /* An event loop that is woken by a standby must not spin. */
    synod_interest_t interest;
    synod_client_interest(client, &interest);
    synod_client_poll(client);
    CHECK(interest.count == 2 && standby->reads == 1);
}

static void tells_an_event_loop_what_it_waits_for(void)
{
    start((synod_options_t){0});
    struct peer *leader = admit(0);
    synod_interest_t idle, next;
    synod_client_interest(client, &idle);
    CHECK(idle.count == 1 && idle.fds[0].events == POLLIN && idle.timeout_ms > 500);
    send_command("hello", 0, 7);
    synod_client_interest(client, &next);
    CHECK(next.timeout_ms == 0);
    leader->write_limit = 0;
    synod_client_poll(client);
    synod_client_interest(client, &next);
    CHECK(next.fds[0].events == (POLLIN | POLLOUT) && next.timeout_ms == 7);
    leader->has_ended = true;
    run(10);
    synod_client_interest(client, &next);
    CHECK(next.fds[0].fd == idle.fds[0].fd && next.generation != idle.generation);
}

static void does_not_take_a_pause_for_silence(void)
{
    start((synod_options_t){0});
    admit(0);
    send_command("hello", 0, 0);
    run(150); /* The keep-alive has no answer yet. */
    fake.now_ns += 5 * SECOND;
    run(1);
    CHECK(synod_client_status(client).is_connected);
    run(400);
    CHECK(!synod_client_status(client).is_connected);
}

static void waits_longer_for_a_slow_path_until_a_reply_arrives(void)
{
    start((synod_options_t){0});
    admit(0);
    send_command("hello", 0, 0);
    run(500);
    struct peer *leader = admit(0);
    run(500);
    CHECK(synod_client_status(client).is_connected);
    fake_reply(leader, 0, 1);
    send_command("hello", 0, 0);
    run(500);
    CHECK(!synod_client_status(client).is_connected);
}

static void leaves_a_node_that_sends_an_unknown_kind_of_reply(void)
{
    start((synod_options_t){0});
    struct peer *leader = admit(0);
    send_command("hello", 0, 0);
    fake_reply(leader, 99, 1);
    run(1);
    CHECK(replies == 0 && !synod_client_status(client).is_connected);
}

static void survives_one_node_that_denies_it_during_a_failover(void)
{
    start((synod_options_t){.members = ONE_NODE ",2=127.0.0.1:2"});
    admit(0)->has_ended = true;
    struct peer *other = await_peer(2);
    fake_welcome(other, 2);
    fake_frame(other, 7002, 19, "81s", (int64_t)0, (int64_t)7, "denied");
    run(5);
    CHECK(synod_client_poll(client) >= 0);
    admit(0);
}

static void withdraws_a_command_that_expired_in_a_pause(void)
{
    start((synod_options_t){0});
    struct peer *leader = admit(0);
    send_command("stale", 1, 50);
    send_command("fresh", 2, 0);
    fake.now_ns += SECOND;
    run(1);
    CHECK(last.tag == 1 && last.status == SYNOD_E_NOT_SENT && !has_sent(leader, "stale"));
    fake_reply(leader, 0, 1);
    run(1);
    CHECK(last.tag == 2 && last.status == SYNOD_OK && has_sent(leader, "fresh"));
}

static void reports_a_late_reply_separately(void)
{
    start((synod_options_t){0});
    struct peer *leader = admit(0);
    send_command("hello", 42, 10);
    run(20);
    CHECK(last.status == SYNOD_E_UNKNOWN && last.sequence == 1);
    fake_reply(leader, 0, 1);
    run(1);
    CHECK(replies == 1 && last_late.tag == 42 && last_late.status == SYNOD_OK);
    CHECK(synod_client_status(client).pending == 0);
}

static void sends_only_what_is_committed(void)
{
    start((synod_options_t){0});
    struct peer *leader = admit(0);
    void *buffer;
    CHECK(synod_client_claim(client, 9, &buffer) == 0 && (uintptr_t)buffer % 8 == 0);
    memcpy(buffer, "abandoned", 9);
    run(1);
    CHECK(synod_client_commit(client, 9, 0, 0) == SYNOD_E_INVALID);
    CHECK(synod_client_claim(client, 8, &buffer) == 0);
    memcpy(buffer, "keptcut!", 8);
    CHECK(synod_client_commit(client, 9, 0, 0) == SYNOD_E_INVALID);
    CHECK(synod_client_commit(client, 4, 0, 0) == 0);
    run(1);
    CHECK(has_sent(leader, "kept") && !has_sent(leader, "cut") && !has_sent(leader, "abandoned"));
}

/* Each reconnection shows what the ring holds. */
static void keeps_commands_intact_while_the_ring_wraps(void)
{
    start((synod_options_t){.max_request_length = 100, .buffer_length = 256});
    struct peer *leader = admit(0);
    static char texts[500][100];
    int next = 0, answered = 0;
    while (next < 480) {
        for (;; next++) {
            snprintf(texts[next], sizeof texts[next], "<%0*d>", next * 37 % 90, next);
            if (synod_client_command(client, texts[next], strlen(texts[next]), 0, 0) < 0)
                break;
        }
        leader->has_ended = true;
        run(1);
        leader = admit(answered);
        run(1);
        CHECK(next > answered);
        for (int i = answered; i < next; i++)
            CHECK(has_sent(leader, texts[i]));
        fake_reply(leader, 0, ++answered);
        run(1);
    }
}

static void fails_pending_requests_when_closed(void)
{
    start((synod_options_t){0});
    admit(0);
    send_command("sent", 1, 0);
    run(1);
    send_command("unsent", 2, 0);
    synod_client_close(client);
    client = NULL;
    CHECK(replies == 2 && last.tag == 2 && last.status == SYNOD_E_NOT_SENT && !fake_peer(1));
}

static void never_withdraws_a_replayed_command(void)
{
    start((synod_options_t){.resume = TOKEN, .resume_from = 1});
    send_command("first", 1, 1);
    run(2);
    CHECK(last.status == SYNOD_E_UNKNOWN);
    struct peer *leader = admit(2);
    run(1);
    CHECK(has_sent(leader, "first"));
    char long_command[101] = "";
    CHECK(synod_client_command(client, long_command, sizeof long_command, 2, 0) ==
          SYNOD_E_TOO_LONG);
    CHECK(synod_client_command(client, "third", 5, 3, 0) == SYNOD_E_SESSION_ENDED);
}

static void looks_up_names_only_during_an_outage(void)
{
    start((synod_options_t){.members = "1=one:1,2=two:2"});
    struct peer *leader = admit(0);
    fake.ipv4 = 42;
    for (int64_t i = 0, pushed = 0; i < 100; i++) {
        fake_frame(leader, 7002, 18, "8", pushed);
        if (fake_peer(2))
            fake_peer(2)->has_ended = true;
        run(100);
    }
    CHECK(synod_client_status(client).is_connected && fake.sockets_opened > 10 &&
          fake.lookups == 2);
    for (int i = 0; await_peer(1)->ipv4 != 42; i++) {
        CHECK(i < 100);
        fake_peer(1)->has_ended = true;
        run(1);
    }
}

static int resolve(void *user, const char *host, struct sockaddr_storage *addresses, int capacity)
{
    CHECK(strcmp(host, "one") == 0 && capacity >= 2);
    for (uint32_t i = 0; i < 2; i++)
        memcpy(&addresses[i],
               &(struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(10 + i)}},
               sizeof(struct sockaddr_in));
    return *(int *)user;
}

static void tries_each_address_of_the_resolver(void)
{
    static int count = 0;
    start((synod_options_t){.members = "1=one:1", .resolve = resolve, .user = &count});
    run(1);
    CHECK(strstr(synod_client_problem(client), "one:1 has a name that does not resolve"));
    count = 2;
    uint32_t first = await_peer(1)->ipv4;
    fake_peer(1)->has_ended = true;
    run(1);
    CHECK(first + await_peer(1)->ipv4 == 10 + 11 && fake.lookups == 0);
}

static void asks_a_balancer_again_if_it_may_not_be_forwarded(void)
{
    start((synod_options_t){.members = "127.0.0.1:9", .no_forwarding = true});
    members = "1=127.0.0.1:1/server,2=127.0.0.1:2/server";
    fake_cluster(await_peer(9), 2, members);
    run(5);
    fake_peer(9)->sent_length = 0;
    for (int i = 0; !has_sent(await_peer(9), "SYND"); i++) {
        CHECK(i < 2000);
        if (fake_peer(9)->reads > 0)
            fake_frame(fake_peer(9), 7002, 18, "8", (int64_t)0);
        run(1);
    }
}

static int64_t pushes;

static void on_slow_push(void *user, const synod_message_t *push)
{
    (void)user;
    CHECK(push->number == ++pushes);
    fake.now_ns += 500 * MS;
}

/* Admits a client, and sends it pushes that take half a second each. */
static struct peer *start_backlog(int64_t count)
{
    start((synod_options_t){.on_message = on_slow_push});
    struct peer *leader = admit(0);
    pushes = 0;
    for (int64_t number = 1; number <= count; number++)
        fake_frame(leader, 7002, 17, "88s", number, number, "");
    return leader;
}

static void acknowledge_until(struct peer *leader, int64_t push_count)
{
    while (pushes < push_count) {
        CHECK(synod_client_status(client).is_connected);
        fake_frame(leader, 7002, 18, "8", (int64_t)0);
        run(1);
    }
}

static void leaves_only_a_silent_leader_during_a_backlog(void)
{
    /* At first, this backlog does not fit into the buffer. */
    acknowledge_until(start_backlog(60), 60);
    start_backlog(30);
    while (synod_client_status(client).is_connected)
        run(1);
    CHECK(pushes < 10);
}

static void reads_a_reply_that_arrived_during_the_last_callback(void)
{
    struct peer *leader = start_backlog(1);
    send_command("hello", 1, 100);
    run(1);
    fake_reply(leader, 0, 1);
    run(1);
    CHECK(replies == 1 && last.status == SYNOD_OK);
}

static void resends_a_query_after_an_old_acknowledgement(void)
{
    struct peer *leader = start_backlog(10);
    CHECK(synod_client_query(client, SYNOD_STALE, "query", 5, 1, 0) == 0);
    fake_frame(leader, 7002, 18, "8", (int64_t)0);
    leader->has_ended = true;
    while (synod_client_status(client).is_connected)
        run(1);
    leader = admit(0);
    run(1);
    CHECK(replies == 0 && has_sent(leader, "query"));
}

static void gives_up_a_query_that_has_waited_for_an_audible_node(void)
{
    struct peer *leader = start_backlog(10);
    CHECK(synod_client_query(client, SYNOD_STALE, "query", 5, 1, 0) == 0);
    acknowledge_until(leader, 10);
    leader->has_ended = true;
    while (synod_client_status(client).is_connected)
        run(1);
    CHECK(replies == 1 && last.status == SYNOD_E_TIMEOUT);
}

static void check_invalid(synod_options_t options, const char *cause)
{
    synod_client_t *none;
    synod_error_t error;
    CHECK(synod_client_open(&none, &options, &error) == SYNOD_E_INVALID && !none);
    CHECK(strstr(error.message, cause));
}

static void names_the_invalid_option(void)
{
    char long_name[66] = {0};
    const char *names[] = {"member/a:1", "-a", memset(long_name, 'a', 65)};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        check_invalid((synod_options_t){.members = "a:1", .name = names[i], .on_reply = on_reply},
                      "name must");
    check_invalid((synod_options_t){0}, "no members");
    check_invalid((synod_options_t){.members = "::1:9000"}, "brackets");
    check_invalid((synod_options_t){.members = "a:1", .window = 3}, "power of two");
    check_invalid((synod_options_t){.members = "a:1", .buffer_length = 8}, "buffer_length");
    check_invalid((synod_options_t){.members = "a:1", .resume = "synod1-"}, "malformed");
    check_invalid((synod_options_t){.members = "a:1", .resume = TOKEN}, "for cluster 7");
    check_invalid((synod_options_t){.directory = "missing"}, "missing/cluster.properties");

    FILE *file = fopen("cluster.properties", "w");
    fputs("cluster.id=7\nmembers=a:1\ntls.certificate.file=c\ntls.key.file=k\ntls.ca.file=a", file);
    fclose(file);
    check_invalid((synod_options_t){.directory = "."}, "built without TLS");
    remove("cluster.properties");
}

int main(void)
{
    allocates_nothing_after_opening();
    times_out_a_query_without_a_connection();
    stays_with_a_slow_node_that_reads_nothing();
    gives_up_only_if_it_was_never_admitted();
    writes_once_and_reads_only_the_leader();
    tells_an_event_loop_what_it_waits_for();
    does_not_take_a_pause_for_silence();
    waits_longer_for_a_slow_path_until_a_reply_arrives();
    leaves_a_node_that_sends_an_unknown_kind_of_reply();
    survives_one_node_that_denies_it_during_a_failover();
    withdraws_a_command_that_expired_in_a_pause();
    reports_a_late_reply_separately();
    sends_only_what_is_committed();
    keeps_commands_intact_while_the_ring_wraps();
    fails_pending_requests_when_closed();
    never_withdraws_a_replayed_command();
    looks_up_names_only_during_an_outage();
    tries_each_address_of_the_resolver();
    asks_a_balancer_again_if_it_may_not_be_forwarded();
    leaves_only_a_silent_leader_during_a_backlog();
    reads_a_reply_that_arrived_during_the_last_callback();
    resends_a_query_after_an_old_acknowledgement();
    gives_up_a_query_that_has_waited_for_an_audible_node();
    names_the_invalid_option();
    synod_client_close(client);
}
