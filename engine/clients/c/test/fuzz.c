/*
 * The input is a script for the nodes, the clock and the user of a real client or feed. Its steps
 * send arbitrary bytes, or well-formed frames with arbitrary fields, which reach the deeper states.
 */
#include "fake.h"

#include "parse.h"

#define MAX_REQUESTS 256
#define TOKEN "synod1-000000000000000700000000000000010000000000000002000000000000000900000000"

static const char *const member_lists[] = {
    "1=127.0.0.1:1,2=127.0.0.1:2",
    "1=127.0.0.1:1/observer,2=two:2,3=[::1]:3/witness",
    "2=127.0.0.1:2,4=a:4,5=b:5,6=c:6,7=d:7",
};

static struct run {
    struct span script;
    synod_client_t *client;
    synod_feed_t *feed;
    uint64_t requests;
    int replies[MAX_REQUESTS];
    int64_t last_sequence, next_message;
} run;

static int64_t next_byte(void)
{
    if (run.script.length == 0)
        return 0;
    run.script.length--;
    return (uint8_t)*run.script.data++;
}

/* Most numbers are small, so that they match others, and some are at the limits. */
static int64_t next_number(void)
{
    int64_t byte = next_byte();
    return byte < 240 ? byte % 8 : byte < 248 ? INT64_MAX - byte % 8 : byte < 252 ? INT64_MIN : -1;
}

static struct span next_bytes(void)
{
    size_t length = (size_t)next_byte();
    struct span bytes = {run.script.data, MIN(length, run.script.length)};
    run.script = (struct span){bytes.data + bytes.length, run.script.length - bytes.length};
    return bytes;
}

static void touch(const void *data, size_t length)
{
    for (size_t i = 0; i < length; i++)
        (void)((const volatile char *)data)[i];
}

static void send_request(int64_t kind)
{
    static const char payload[112];
    size_t length = (size_t)next_byte() % sizeof payload;
    uint32_t timeout_ms = (uint32_t)next_byte();
    if (run.client && run.requests < MAX_REQUESTS)
        run.requests += 0 == (kind ? synod_client_query(run.client, (synod_consistency_t)kind,
                                                        payload, length, run.requests, timeout_ms)
                                   : synod_client_command(run.client, payload, length, run.requests,
                                                          timeout_ms));
}

static void on_reply(void *user, const synod_reply_t *reply)
{
    (void)user;
    touch(reply->data, reply->length);
    CHECK(reply->tag < run.requests && run.replies[reply->tag]++ == 0);
    CHECK(reply->status != SYNOD_E_NOT_SENT || reply->sequence == 0);
    if (reply->sequence != 0 && reply->status != SYNOD_E_UNKNOWN) {
        CHECK(reply->sequence > run.last_sequence);
        run.last_sequence = reply->sequence;
    }
    if (next_byte() % 4 == 1)
        send_request(next_byte() % 4);
}

static void on_lost(void *user, int64_t first, int64_t count)
{
    (void)user;
    CHECK(count > 0 && (run.next_message == 0 || first == run.next_message));
    run.next_message = first + count;
}

static void on_message(void *user, const synod_message_t *message)
{
    touch(message->data, message->length);
    on_lost(user, message->number, 1);
}

static void send_message(struct peer *peer)
{
    int64_t kind = next_byte(), a = next_number(), b = next_number(), c = next_number();
    int64_t one = 1, length = 100;
    const char *members = member_lists[kind / 8 % 3];
    if (run.feed && kind % 4 == 0)
        fake_frame(peer, 7005, 5, "4s", a, members);
    else if (run.feed && kind % 4 == 1)
        fake_frame(peer, 7005, 7, "8", a);
    else if (run.feed)
        fake_frame(peer, 7005, 6, "88s", a, b, "event");
    else if (kind % 8 == 0)
        fake_frame(peer, 7002, 12, "442s", 1000 * (a & 7), b, c, members);
    else if (kind % 8 == 1)
        fake_frame(peer, 7002, 13, "82", a, b);
    else if (kind % 8 == 2)
        fake_frame(peer, 7002, 14, "88888441", 9 + kind / 250, a, b, c, c, length, 1 + kind / 8,
                   one);
    else if (kind % 8 == 3)
        fake_frame(peer, 7002, 17, "88s", a, b, "push");
    else if (kind % 8 == 4)
        fake_frame(peer, 7002, 19, "81s", a, b, "no");
    else
        fake_reply(peer, (int)(b & 7),
                   kind % 8 == 5 ? a
                                 : MAX(run.last_sequence + 1,
                                       synod_client_status(run.client).first_sequence));
}

/* Only the length and the schema of this frame are valid. */
static void send_frame(struct peer *peer)
{
    char header[12] = {0};
    store_le(header + 4, 2, (uint64_t)next_byte() % 64);
    store_le(header + 6, 2, (uint64_t)next_byte() % 21);
    store_le(header + 8, 2, run.feed ? 7005 : 7002);
    struct span body = next_bytes();
    store_le(header, 4, 8 + body.length);
    fake_bytes(peer, header, sizeof header);
    fake_bytes(peer, body.data, body.length);
}

/* The last fields of a message include its lengths. */
static void send_damaged_message(struct peer *peer)
{
    send_message(peer);
    size_t distance = 1 + (size_t)next_byte() % 32;
    if (distance <= peer->inbound_length)
        peer->inbound[peer->inbound_length - distance] = (char)next_byte();
}

static void run_polls(int64_t count, int64_t interval_ns)
{
    for (synod_interest_t interest; count > 0; count--) {
        fake.now_ns += interval_ns;
        if (run.feed) {
            synod_feed_poll(run.feed);
            synod_feed_interest(run.feed, &interest);
        } else {
            synod_client_poll(run.client);
            synod_client_interest(run.client, &interest);
        }
        CHECK(interest.count <= SYNOD_MAX_FDS && interest.timeout_ms >= 0);
    }
}

/* A short run would rarely find these steps by itself. */
static void admit(struct peer *peer)
{
    if (run.feed) {
        fake_welcome(peer, peer->port);
        fake_frame(peer, 7005, 7, "8", MAX(synod_feed_next(run.feed), 1));
    } else {
        fake_cluster(peer, peer->port, member_lists[0]);
        run_polls(3, MS);
        fake_connected(peer, run.last_sequence + next_byte() % 4);
        send_request(0);
        send_request(SYNOD_LEASE);
    }
}

/* Returns an open connection if there is one. */
static struct peer *choose_peer(int64_t index)
{
    for (int i = 0; i < FAKE_SOCKETS && !fake.sockets[index].is_open; i++)
        index = (index + 1) % FAKE_SOCKETS;
    return &fake.sockets[index];
}

static void step(void)
{
    int64_t action = next_byte();
    struct peer *peer = choose_peer(action / 16 % 4);
    struct span bytes;
    switch (action % 16) {
    case 0:
        bytes = next_bytes();
        fake_bytes(peer, bytes.data, bytes.length);
        break;
    case 1:
        if (run.feed || action >= 64)
            fake_welcome(peer, peer->port);
        else
            fake_cluster(peer, peer->port, member_lists[0]);
        break;
    case 2:
        admit(peer);
        break;
    case 3:
        send_frame(peer);
        break;
    case 4:
    case 10:
        send_damaged_message(peer);
        break;
    case 5:
        peer->has_ended = true;
        break;
    case 6:
        peer->write_limit = (size_t)next_byte();
        break;
    case 7:
    case 8:
        send_request(next_byte() % 4);
        return;
    case 9:
        break;
    default:
        send_message(peer);
    }
    run_polls(action % 16 == 9 ? next_byte() % 32 : 3, action < 192 ? MS : 200 * MS);
}

static void parse(struct span text)
{
    struct properties properties;
    struct token token;
    struct member member;
    if (!synod_parse_properties(text, &properties))
        touch(properties.members.data, properties.members.length);
    synod_parse_token(text, &token);
    while (text.length > 0 && synod_parse_member(&text, &member))
        CHECK(member.port > 0 && strlen(member.host) > 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    fake_reset();
    run = (struct run){.script = {(const char *)data, size}};
    int64_t mode = next_byte();
    parse(run.script);
    synod_options_t options = {
        .members = member_lists[0],
        .cluster_id = FAKE_CLUSTER_ID,
        .window = 4,
        .max_request_length = 120,
        .buffer_length = 256,
        .read_only = mode % 8 == 2,
        .resume = mode % 8 == 3 ? TOKEN : NULL,
        .resume_from = mode % 8 == 3 ? mode / 8 % 4 : 0,
        .on_reply = on_reply,
        .on_message = on_message,
        .on_lost = on_lost,
        .name = "fuzz",
    };
    if (mode % 8 >= 5)
        CHECK(synod_feed_open(&run.feed, &options, mode / 8 % 4, NULL) == 0);
    else
        CHECK(synod_client_open(&run.client, &options, NULL) == 0);
    int allocations = fake.allocations;
    run_polls(1, MS);
    if (mode < 192)
        admit(choose_peer(0));
    run_polls(3, MS);
    while (run.script.length > 0)
        step();
    synod_client_close(run.client);
    synod_feed_close(run.feed);
    CHECK(fake.allocations == allocations);
    for (uint64_t tag = 0; tag < run.requests; tag++)
        CHECK(run.replies[tag] == 1);
    for (int i = 0; i < FAKE_SOCKETS; i++)
        CHECK(!fake.sockets[i].is_open);
    return 0;
}
