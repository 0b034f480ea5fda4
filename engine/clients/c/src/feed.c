/*
 * The subscriber follows one node. It asks the others in turn for a page of events if it follows
 * none, if the followed node lacks events, or if that node is quiet and may be partitioned. A node
 * is followed after it has answered such a request.
 */
#include "conn.h"

#include "feed/event.h"
#include "feed/keepAlive.h"
#include "feed/members.h"
#include "feed/position.h"
#include "feed/refusal.h"
#include "feed/request.h"

#include <stdlib.h>

#define OUTPUT_CAPACITY 8192

/* A longer gap between two polls is a pause of the process, and not the nodes' silence. */
#define PAUSE_NS (200 * MS)
#define TICK_NS (100 * MS)

#define KEEP_ALIVE_NS SECOND
#define CONNECT_TIMEOUT_NS SECOND
#define SILENCE_TIMEOUT_NS (3 * SECOND)

/* A node closes a connection that has been idle for twice as long. */
#define IDLE_TIMEOUT_NS (5 * SECOND)

/* After this time without an event, another node is asked for newer ones. */
#define QUIET_NS (250 * MS)
#define RETRY_NS (20 * MS)

/* Nodes that do not answer are retried for this long before events count as lost. */
#define LOSS_TIMEOUT_NS (10 * SECOND)

#define NO_GAP INT64_MAX

#define FOR_EACH_SOURCE(each, feed)                                                                \
    for (struct source *each = (feed)->sources;                                                    \
         each < (feed)->sources + (feed)->cluster.node_count; each++)

/* The connection to one node, and what that node has said. */
struct source {
    struct conn conn;
    int64_t from;     /* Of the last request. */
    int64_t history;  /* That of the last request, or the one that the node has announced since. */
    int64_t tried_at; /* It has not provided the event with this number. */
    int64_t lacks;    /* It never will provide the event with this number. */
    bool is_refused;
    int failures;
    int64_t heard_ns, retry_ns;
    int64_t sent_ns; /* This one is on the real clock. */
};

struct synod_feed {
    /* The last poll's time. All timeouts are on the awake clock, which leaves out pauses. */
    int64_t now_ns, awake_ns;
    bool is_polling;
    bool was_served; /* From then on a refusal may pass, as when a certificate is renewed. */
    int stop_code;
    synod_error_t problem;

    int64_t history;                 /* That of the delivered events, or 0 while it is unknown. */
    int64_t safe_history, last_safe; /* Where the user can resume after SYNOD_E_HISTORY. */

    int64_t next;  /* The next event to deliver, or 0 while that is unknown. */
    int64_t ahead; /* The first event after a gap that some node has, or NO_GAP. */
    struct source *live, *asked;
    bool is_live_blocked; /* Its first frame is after the gap. */
    bool has_page_advanced;
    struct node *gateway; /* The seed that was last reached. It forwards to the other members. */
    int turn;
    int64_t live_event_ns, live_lost_ns, missing_since_ns, next_ask_ns;

    struct source sources[MAX_NODES];
    char *buffers;
    struct cluster cluster;
};

static struct node *node_of(synod_feed_t *feed, const struct source *source)
{
    return &feed->cluster.nodes[source - feed->sources];
}

static void stop(synod_feed_t *feed, int code)
{
    feed->stop_code = code;
    feed->live = feed->asked = NULL;
    FOR_EACH_SOURCE (source, feed)
        synod_conn_close(&source->conn);
}

static void send_request(synod_feed_t *feed, struct source *source)
{
    struct feed_request message;
    struct feed_requestFlags flags;
    uint32_t length = feed->cluster.name_length;
    if (ENCODE(feed_request, &message, &source->conn, LENGTH_SIZE + length) &&
        feed_request_flags(&message, &flags)) {
        source->history = feed->history;
        feed_request_set_from(&message, source->from);
        feed_request_set_historyId(&message, source->history);
        feed_requestFlags_set_follow(&flags, source == feed->live);
        feed_request_put_name(&message, feed->cluster.name, length);
        source->sent_ns = feed->now_ns;
        source->heard_ns = feed->awake_ns;
        synod_conn_flush(&source->conn);
    }
}

static void on_failure(synod_feed_t *feed, struct source *source)
{
    source->is_refused = source->conn.error.code == SYNOD_E_REFUSED;
    source->tried_at = feed->next;
    source->lacks = source->conn.lacks_service ? feed->next : source->lacks;
    source->failures++;
    source->retry_ns = feed->awake_ns + (RETRY_NS << MIN(source->failures, 6));
    synod_conn_describe(&source->conn, &feed->problem);
    synod_conn_close(&source->conn);
    if (source == feed->live) {
        feed->live = NULL;
        feed->live_lost_ns = feed->awake_ns;
    } else {
        feed->asked = NULL;
    }
    if (!feed->live || feed->ahead != NO_GAP)
        feed->next_ask_ns = feed->awake_ns;
    FOR_EACH_SOURCE (other, feed)
        if (other == feed->live || (node_is_current(node_of(feed, other)) && !other->is_refused))
            return;
    if (!feed->was_served)
        stop(feed, SYNOD_E_REFUSED);
}

static void advance(synod_feed_t *feed, int64_t next)
{
    feed->next = next;
    feed->missing_since_ns = feed->awake_ns;
    if (feed->ahead <= next)
        feed->ahead = NO_GAP;
}

/* The node has nothing before this number. Returns false if it thereby lacks the next event. */
static bool reach(synod_feed_t *feed, struct source *source, int64_t number)
{
    if (feed->next == 0)
        advance(feed, number);
    if (number <= feed->next)
        return true;
    if (feed->ahead == NO_GAP)
        feed->missing_since_ns = feed->next_ask_ns = feed->awake_ns;
    feed->ahead = MIN(feed->ahead, number);
    source->tried_at = source->lacks = feed->next;
    if (source == feed->live)
        feed->is_live_blocked = true;
    return false;
}

static void follow(synod_feed_t *feed, struct source *source)
{
    if (feed->live)
        synod_conn_close(&feed->live->conn);
    else
        synod_cluster_look_up(&feed->cluster, 0); /* This is the last chance for new members. */
    feed->live = source;
    feed->live_event_ns = feed->awake_ns;
    feed->is_live_blocked = false;
    source->from = feed->next;
    send_request(feed, source);
}

static void on_page_end(synod_feed_t *feed, struct source *source)
{
    feed->asked = NULL;
    source->failures = 0;
    source->is_refused = false;
    feed->was_served = true;
    if (source->conn.wanted_id == 0 && source->conn.node->is_seed)
        feed->gateway = source->conn.node;
    if (feed->has_page_advanced)
        feed->turn = (int)(source - feed->sources); /* The same node may have more. */
    else
        source->tried_at = feed->next;
    bool is_live_behind = feed->has_page_advanced && !feed->is_live_blocked &&
                          feed->awake_ns - feed->live_event_ns >= QUIET_NS;
    if (feed->ahead == NO_GAP && (!feed->live || is_live_behind))
        follow(feed, source);
    feed->next_ask_ns = feed->awake_ns + (feed->ahead == NO_GAP     ? QUIET_NS
                                          : feed->has_page_advanced ? 0
                                                                    : RETRY_NS);
}

static bool is_event_number(int64_t number)
{
    return number > 0 && number < NO_GAP - 1;
}

static int on_event(synod_feed_t *feed, struct source *source, const struct frame *frame)
{
    struct feed_event message;
    struct span payload;
    if (!DECODE(feed_event, &message, frame) || !synod_frame_data(frame, &payload) ||
        !is_event_number(feed_event_number(&message)))
        return synod_conn_malformed(&source->conn);
    synod_message_t event = {
        .number = feed_event_number(&message),
        .time_ns = feed_event_clusterTimeNs(&message),
        .data = payload.data,
        .length = payload.length,
    };
    if (source == feed->live)
        feed->live_event_ns = feed->awake_ns;
    if (reach(feed, source, event.number) && event.number == feed->next) {
        if (source == feed->asked)
            feed->has_page_advanced = true;
        advance(feed, event.number + 1);
        feed->cluster.options.on_message(feed->cluster.options.user, &event);
    }
    return 0;
}

static int on_position(synod_feed_t *feed, struct source *source, const struct frame *frame)
{
    struct feed_position message;
    if (!DECODE(feed_position, &message, frame))
        return synod_conn_malformed(&source->conn);
    if (!is_event_number(feed_position_next(&message)))
        return synod_fail(&source->conn.error, E_BROKEN, "is not ready");
    reach(feed, source, feed_position_next(&message));
    if (source == feed->asked)
        on_page_end(feed, source);
    return 0;
}

static int on_refusal(struct source *source, const struct frame *frame)
{
    struct feed_refusal message;
    struct span reason;
    if (!DECODE(feed_refusal, &message, frame) || !synod_frame_data(frame, &reason))
        return synod_conn_malformed(&source->conn);
    enum feed_refusalCode code = feed_refusalCode_UNAVAILABLE; /* It stays for an unknown one. */
    feed_refusal_code(&message, &code);
    return synod_fail(&source->conn.error,
                      code == feed_refusalCode_DENIED ? SYNOD_E_REFUSED : E_BROKEN,
                      "refused the subscriber: %.*s", SPAN_ARGS(reason));
}

static void on_history(synod_feed_t *feed, struct source *source, int64_t id, int64_t last_safe)
{
    if (source->history == feed->history && feed->next - 1 > last_safe) {
        feed->safe_history = id;
        feed->last_safe = last_safe;
        stop(feed, synod_fail(&feed->problem, SYNOD_E_HISTORY,
                              "cannot continue at event %" PRId64
                              ", because the cluster has lost or never had earlier events: the "
                              "last safe event is %" PRId64
                              ". Discard what was derived from later ones, and continue at event "
                              "%" PRId64 " of history %" PRId64,
                              feed->next, last_safe, last_safe + 1, id));
    } else if (source->history == feed->history) {
        feed->history = id;
    }
    source->history = id;
}

/* A node of release 0.1 sends a shorter block, and knows only the history of its welcome. */
static int on_members(synod_feed_t *feed, struct source *source, const struct frame *frame)
{
    struct feed_members message;
    struct span data;
    if (frame->block_length < feed_members_historyId_encoding_offset() ||
        !feed_members_wrap_for_decode(&message, frame->body, 0, frame->block_length, frame->version,
                                      frame->length) ||
        !synod_frame_data(frame, &data) ||
        !synod_cluster_update(&feed->cluster, feed_members_configuration(&message), data))
        return synod_conn_malformed(&source->conn);
    int64_t id = source->conn.history;
    int64_t last_safe = source->history == 0 || source->history == id ? INT64_MAX : 0;
    if (frame->block_length >= feed_members_sbe_block_length()) {
        id = feed_members_historyId(&message);
        last_safe = feed_members_lastSafeEvent(&message);
    }
    if (id < 0 || last_safe < 0)
        return synod_conn_malformed(&source->conn);
    on_history(feed, source, id, last_safe);
    return 0;
}

static int on_frame(synod_feed_t *feed, struct source *source, const struct frame *frame)
{
    switch (frame->template_id) {
    case FEED_EVENT_SBE_TEMPLATE_ID:
    case FEED_POSITION_SBE_TEMPLATE_ID:
        if (source->history != feed->history)
            return synod_fail(&source->conn.error, E_BROKEN, "is in an earlier history");
        return frame->template_id == FEED_EVENT_SBE_TEMPLATE_ID ? on_event(feed, source, frame)
                                                                : on_position(feed, source, frame);
    case FEED_REFUSAL_SBE_TEMPLATE_ID:
        return on_refusal(source, frame);
    case FEED_MEMBERS_SBE_TEMPLATE_ID:
        return on_members(feed, source, frame);
    default:
        return 0; /* A later release has added the message. */
    }
}

static bool is_readable(const synod_feed_t *feed, const struct source *source)
{
    return source == feed->asked || (source == feed->live && !feed->is_live_blocked);
}

/* Returns the number of frames, or an error. A live frame after a gap stays in the buffer. */
static int handle_frames(synod_feed_t *feed, struct source *source)
{
    int count = 0;
    source->conn.is_behind = false;
    for (; is_readable(feed, source) && !source->conn.is_behind; count++) {
        struct frame frame;
        int result = synod_conn_peek(&source->conn, feed_event_sbe_schema_id(), &frame);
        if (result == 0)
            break;
        if (result < 0 || (result = on_frame(feed, source, &frame)) < 0)
            return result;
        if (feed->stop_code || (source == feed->live && feed->is_live_blocked))
            break;
        conn_consume(&source->conn, &frame);
        source->conn.is_behind = is_slice_over(feed->now_ns);
    }
    return count;
}

/* Returns the amount of work done, or the connection's error. */
static int receive(synod_feed_t *feed, struct source *source)
{
    int waiting = handle_frames(feed, source);
    if (waiting != 0 || !is_readable(feed, source)) {
        source->heard_ns = feed->awake_ns;
        return waiting;
    }
    ssize_t length = synod_conn_read(&source->conn);
    if (length < 0)
        return (int)length;
    if (length > 0) {
        source->heard_ns = feed->awake_ns;
        int frames = handle_frames(feed, source);
        return frames < 0 ? frames : frames + 1;
    }
    int64_t timeout_ns = source->conn.state == CONN_OPEN
                             ? SILENCE_TIMEOUT_NS
                             : CONNECT_TIMEOUT_NS << MIN(source->failures / 2, 2);
    return feed->awake_ns - source->heard_ns > timeout_ns ? synod_conn_timed_out(&source->conn) : 0;
}

static int poll_source(synod_feed_t *feed, struct source *source)
{
    int work = receive(feed, source);
    if (feed->stop_code)
        return 0;
    if (work < 0) {
        on_failure(feed, source);
        return 1;
    }
    struct feed_keepAlive message;
    if ((source == feed->live || source->conn.is_behind) &&
        feed->now_ns - source->sent_ns >= KEEP_ALIVE_NS - TICK_NS &&
        ENCODE(feed_keepAlive, &message, &source->conn, 0))
        source->sent_ns = feed->now_ns;
    synod_conn_flush(&source->conn);
    return work;
}

/* Every node gets a try, because a request to one that is down can outlast the timeout. */
static bool is_gap_hopeless(synod_feed_t *feed)
{
    bool is_overdue = feed->awake_ns - feed->missing_since_ns >= LOSS_TIMEOUT_NS;
    FOR_EACH_SOURCE (source, feed)
        if (node_is_current(node_of(feed, source)) && source->lacks != feed->next &&
            !(is_overdue && (source->tried_at == feed->next || source == feed->live)))
            return false;
    return true;
}

static void skip_gap(synod_feed_t *feed)
{
    const synod_options_t *options = &feed->cluster.options;
    int64_t first = feed->next, count = feed->ahead - feed->next;
    if (options->on_lost) {
        advance(feed, feed->ahead);
        options->on_lost(options->user, first, count);
    } else {
        stop(feed, synod_fail(&feed->problem, SYNOD_E_LOST,
                              "no node has the %" PRId64 " events from %" PRId64
                              "; raise feed.max.bytes, or set on_lost",
                              count, first));
    }
}

/* After a failure, the direct path and the one through the gateway take turns. */
static int open_source(synod_feed_t *feed, struct source *source)
{
    struct node *node = node_of(feed, source);
    bool is_forwarded = source->failures % 2 == 1 && node->member.id != 0 && feed->gateway &&
                        feed->gateway != node && !feed->cluster.options.no_forwarding;
    return is_forwarded ? synod_conn_open(&source->conn, feed->gateway, node->member.id)
                        : synod_conn_open(&source->conn, node, 0);
}

static int ask_next(synod_feed_t *feed)
{
    feed->next_ask_ns =
        feed->awake_ns + (feed->live && feed->ahead == NO_GAP ? QUIET_NS : RETRY_NS);
    for (int i = 0; i < feed->cluster.node_count; i++) {
        int index = (feed->turn + i) % feed->cluster.node_count;
        struct source *source = &feed->sources[index];
        if (source == feed->live || !node_is_current(node_of(feed, source)) ||
            feed->awake_ns < source->retry_ns ||
            (feed->ahead != NO_GAP && source->lacks == feed->next))
            continue;
        feed->turn = index + 1;
        feed->asked = source;
        feed->has_page_advanced = false;
        source->from = feed->next;
        if (source->conn.state == CONN_CLOSED && open_source(feed, source) < 0)
            on_failure(feed, source);
        else
            send_request(feed, source);
        return 1;
    }
    return 0;
}

static int64_t ask_due_ns(const synod_feed_t *feed)
{
    bool is_served = feed->live && feed->ahead == NO_GAP;
    return is_served ? MAX(feed->next_ask_ns, feed->live_event_ns + QUIET_NS) : feed->next_ask_ns;
}

static int maintain(synod_feed_t *feed)
{
    FOR_EACH_SOURCE (source, feed)
        if (source != feed->live && feed->now_ns - source->sent_ns >= IDLE_TIMEOUT_NS)
            synod_conn_close(&source->conn);
    if (feed->ahead != NO_GAP && is_gap_hopeless(feed)) {
        skip_gap(feed);
        return 1;
    }
    if (feed->awake_ns < ask_due_ns(feed))
        return 0;
    if (!feed->live)
        synod_cluster_look_up(&feed->cluster, feed->awake_ns - feed->live_lost_ns);
    return ask_next(feed);
}

int synod_feed_poll(synod_feed_t *feed)
{
    if (feed->is_polling)
        return SYNOD_E_INVALID;
    feed->is_polling = true;
    int64_t now_ns = clock_ns(CLOCK_MONOTONIC);
    feed->awake_ns += MIN(now_ns - feed->now_ns, PAUSE_NS);
    feed->now_ns = now_ns;
    feed->is_live_blocked = false; /* Its first frame is examined again. */
    int work = feed->live ? poll_source(feed, feed->live) : 0;
    if (feed->asked)
        work += poll_source(feed, feed->asked);
    if (!feed->asked && !feed->stop_code)
        work += maintain(feed);
    if (feed->cluster.configuration == 0 && !feed->stop_code &&
        cluster_is_overdue(&feed->cluster, feed->awake_ns))
        stop(feed, SYNOD_E_REFUSED);
    feed->is_polling = false;
    return feed->stop_code ? feed->stop_code : work;
}

void synod_feed_interest(synod_feed_t *feed, synod_interest_t *interest)
{
    int64_t delay_ns = feed->asked ? TICK_NS : MIN(ask_due_ns(feed) - feed->awake_ns, TICK_NS);
    if (feed->live && feed->is_live_blocked && feed->ahead == NO_GAP)
        delay_ns = 0;
    interest->count = 0;
    interest->timeout_ms = timeout_ms_until(feed->stop_code ? NEVER : feed->now_ns + delay_ns);
    interest->generation = feed->cluster.sockets_opened;
    FOR_EACH_SOURCE (source, feed)
        if (is_readable(feed, source))
            synod_conn_interest(&source->conn, interest);
}

int synod_feed_wait(synod_feed_t *feed, int timeout_ms)
{
    synod_interest_t interest;
    synod_feed_interest(feed, &interest);
    synod_sleep(&interest, feed->stop_code ? 0 : timeout_ms);
    return synod_feed_poll(feed);
}

static int init(synod_feed_t *feed, const synod_options_t *options, int64_t from,
                synod_error_t *error)
{
    if (from < 0 || !options->on_message)
        return synod_fail(
            error, SYNOD_E_INVALID,
            "a feed needs on_message, and an event number from 1, or 0 for the next one");
    if (feed->history < 0)
        return synod_fail(error, SYNOD_E_INVALID,
                          "the history must be a result of synod_feed_history, or 0");
    if (synod_cluster_init(&feed->cluster, options, error) < 0)
        return error->code;
    size_t size = INPUT_CAPACITY + OUTPUT_CAPACITY;
    if (!(feed->buffers = malloc(MAX_NODES * size)))
        return synod_fail(error, SYNOD_E_SYSTEM, "there is no memory for the buffers");
    for (size_t i = 0; i < MAX_NODES; i++)
        synod_conn_init(&feed->sources[i].conn, &feed->cluster, SERVICE_FEED,
                        feed->buffers + i * size, OUTPUT_CAPACITY);
    feed->next = from;
    feed->ahead = NO_GAP;
    feed->now_ns = clock_ns(CLOCK_MONOTONIC);
    synod_fail(&feed->problem, 0,
               "no node has answered yet; check the addresses, and that the nodes run");
    return 0;
}

int synod_feed_open(synod_feed_t **feed, const synod_options_t *options, int64_t from,
                    synod_error_t *error)
{
    return synod_feed_resume(feed, options, 0, from, error);
}

int synod_feed_resume(synod_feed_t **feed, const synod_options_t *options, int64_t history,
                      int64_t from, synod_error_t *error)
{
    synod_error_t ignored;
    error = error ? error : &ignored;
    *feed = calloc(1, sizeof **feed);
    if (!*feed)
        return synod_fail(error, SYNOD_E_SYSTEM, "there is no memory for the feed");
    (*feed)->history = history;
    int result = init(*feed, options, from, error);
    if (result < 0) {
        synod_feed_close(*feed);
        *feed = NULL;
    }
    return result;
}

void synod_feed_close(synod_feed_t *feed)
{
    if (feed) {
        stop(feed, SYNOD_E_INVALID);
        synod_cluster_destroy(&feed->cluster);
        free(feed->buffers);
        free(feed);
    }
}

int64_t synod_feed_next(const synod_feed_t *feed)
{
    return feed->next;
}

int64_t synod_feed_history(const synod_feed_t *feed)
{
    return feed->history;
}

int64_t synod_feed_last_safe(const synod_feed_t *feed, int64_t *history)
{
    if (history)
        *history = feed->safe_history;
    return feed->stop_code == SYNOD_E_HISTORY ? feed->last_safe : -1;
}

const char *synod_feed_problem(const synod_feed_t *feed)
{
    return feed->live ? "" : feed->problem.message;
}
