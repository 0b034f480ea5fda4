#include "requests.h"

#include "link.h"

#include "session/commands.h"
#include "session/queries.h"
#include "session/replies.h"
#include "session/reply.h"

/* Requests may share a frame up to this many bytes. */
#define BATCH_LENGTH 16384

/* What precedes the requests in a frame. Queries has a longer block than Commands. */
#define BATCH_OVERHEAD (LENGTH_SIZE + HEADER_SIZE + 24)

/* Requests leave this much of the output buffer to the other messages. */
#define RESERVED_ROOM 256

/* A query that has waited this long for an audible node may have hung that node. */
#define SUSPECT_WAIT_NS SECOND

static bool is_query(const struct request *request)
{
    return request->consistency != 0;
}

/* Returns true if no node has ever seen this command, and no other needs it to keep its sequence.
 */
static bool may_withdraw(const synod_client_t *client, const struct request *command)
{
    return command->number == 0 && !client_is_replay(client, client->next_sequence);
}

/* The request is released first, so that the callback finds room for another one. */
static void complete(synod_client_t *client, struct request *request, synod_reply_t reply)
{
    const synod_options_t *options = &client->cluster.options;
    bool is_late = request->state == REQUEST_OVERDUE;
    reply.tag = request->tag;
    reply.is_query = is_query(request);
    reply.sequence = reply.is_query ? 0 : request->number;
    if (reply.status == SYNOD_E_UNKNOWN)
        request->state = REQUEST_OVERDUE;
    else
        synod_queue_release(reply.is_query ? &client->queries : &client->commands, request);
    client->pending -= !is_late;
    void (*callback)(void *, const synod_reply_t *) =
        is_late ? options->on_late_reply : options->on_reply;
    if (callback)
        callback(options->user, &reply);
}

static void fail(synod_client_t *client, struct request *request, int status, const char *cause)
{
    complete(client, request,
             (synod_reply_t){.status = status, .data = cause, .length = strlen(cause)});
}

static void give_up(synod_client_t *client, struct request *request)
{
    int status = is_query(request)               ? SYNOD_E_TIMEOUT
                 : may_withdraw(client, request) ? SYNOD_E_NOT_SENT
                                                 : SYNOD_E_UNKNOWN;
    const char *cause = client->problem.message;
    if (request->failure)
        cause = request->failure;
    else if (client->leader && client->leader->conn.is_behind)
        cause = "the deadline has passed; the callbacks are behind, so shorten their work";
    else if (client->leader)
        cause = "the deadline has passed; the cluster is slow, or lacks a majority";
    fail(client, request, status, cause);
}

/* Gives up the requests whose deadlines are not after the limit. Callbacks may append requests. */
static int expire(synod_client_t *client, struct queue *queue, int64_t limit_ns)
{
    if (limit_ns < queue->deadline_ns)
        return 0;
    int work = 0;
    int64_t start_ns = clock_ns(CLOCK_MONOTONIC);
    queue->deadline_ns = NEVER;
    for (int64_t position = queue->first, end = queue->end; position < end;
         position = MAX(position + 1, queue->first)) {
        struct request *request = queue_at(queue, position);
        if (request->state == REQUEST_PENDING && request->deadline_ns <= limit_ns &&
            (limit_ns == NEVER || !is_slice_over(start_ns))) {
            give_up(client, request);
            work++;
        } else if (request->state == REQUEST_PENDING) {
            queue->deadline_ns = MIN(queue->deadline_ns, request->deadline_ns);
        }
    }
    return work;
}

void synod_requests_fail_all(synod_client_t *client)
{
    expire(client, &client->commands, NEVER);
    expire(client, &client->queries, NEVER);
}

/* Otherwise the next command would take this one's sequence and its reply, and never be applied. */
void synod_requests_stop_replay(synod_client_t *client)
{
    synod_fail(&client->problem, 0,
               "a command is longer than %zu bytes, but the previous client may have sent it, so "
               "no other may take its sequence; resume the session with a higher limit",
               client->max_length);
    synod_client_stop(client, SYNOD_E_SESSION_ENDED);
}

/* Returns true if the request can be sent as it is. A command that was sent before must be. */
static bool is_fit(const synod_client_t *client, const struct request *request)
{
    if (request->state == REQUEST_DONE)
        return false;
    if (!is_query(request) && request->number != 0)
        return true;
    return request->length <= client->max_length &&
           (request->deadline_ns > client->now_ns ||
            !(is_query(request) || may_withdraw(client, request)));
}

static void skip_unfit(synod_client_t *client, struct queue *queue)
{
    struct request *request = queue_at(queue, queue->unsent++);
    if (request->state == REQUEST_DONE)
        return;
    if (request->length <= client->max_length)
        give_up(client, request);
    else if (is_query(request))
        fail(client, request, SYNOD_E_REJECTED, synod_strerror(SYNOD_E_TOO_LONG));
    else if (may_withdraw(client, request))
        fail(client, request, SYNOD_E_NOT_SENT, synod_strerror(SYNOD_E_TOO_LONG));
    else
        synod_requests_stop_replay(client);
}

/* Returns true if the leader's window and the output buffer have room for a request. */
static bool has_room(synod_client_t *client, const struct request *request, size_t batch_size)
{
    int64_t sequence = request->number ? request->number : client->next_sequence;
    return (is_query(request) || sequence - client->confirmed_through <= client->granted_window) &&
           BATCH_OVERHEAD + batch_size + request_size(request->length) + RESERVED_ROOM <=
               synod_conn_room(&client->leader->conn);
}

static bool can_send(synod_client_t *client, const struct queue *queue)
{
    return client->leader && queue->unsent < queue->end &&
           has_room(client, queue_at(queue, queue->unsent), 0);
}

/* Takes the unsent requests that can share a frame, numbers new commands, and returns the size. */
static size_t take_batch(synod_client_t *client, struct queue *queue)
{
    const struct request *first = queue_at(queue, queue->unsent);
    size_t size = 0;
    for (; queue->unsent < queue->end; queue->unsent++) {
        struct request *request = queue_at(queue, queue->unsent);
        if (size > 0 && (size + request_size(request->length) > BATCH_LENGTH ||
                         request->offset != first->offset + size ||
                         request->consistency != first->consistency ||
                         request->min_instance != first->min_instance || !is_fit(client, request) ||
                         !has_room(client, request, size)))
            break;
        if (request->number == 0)
            request->number = client->next_sequence++;
        request->sent_ns = client->now_ns;
        size += request_size(request->length);
    }
    return size;
}

static void send_batch(synod_client_t *client, struct queue *queue)
{
    struct conn *conn = &client->leader->conn;
    const struct request *first = queue_at(queue, queue->unsent);
    size_t size = take_batch(client, queue);
    struct session_commands commands;
    struct session_queries queries;
    if (is_query(first) && ENCODE(session_queries, &queries, conn, size)) {
        session_queries_set_number(&queries, first->number);
        session_queries_set_kind(&queries, (enum session_queryConsistency)first->consistency);
        session_queries_set_minInstance(&queries, first->min_instance);
    } else if (ENCODE(session_commands, &commands, conn, size)) {
        session_commands_set_sequence(&commands, first->number);
        session_commands_set_confirmedThrough(&commands, client->confirmed_through);
    }
    memcpy(conn->out.data + conn->out.end - size, queue->ring + first->offset, size);
    client->leader->sent_ns = client->now_ns;
}

static int send_queue(synod_client_t *client, struct queue *queue)
{
    int work = 0;
    /* A callback may append a request for each one that fails, so the end is fixed. */
    for (int64_t end = queue->end; queue->unsent < end && can_send(client, queue); work++) {
        if (is_fit(client, queue_at(queue, queue->unsent)))
            send_batch(client, queue);
        else if (work > 0 && is_slice_over(client->now_ns))
            break;
        else
            skip_unfit(client, queue);
    }
    return work;
}

void synod_requests_on_node_lost(synod_client_t *client, const struct link *link)
{
    struct queue *queries = &client->queries;
    for (int64_t position = queries->first; position < queries->unsent; position++) {
        struct request *query = queue_at(queries, position);
        if (link->heard_ns - MAX(query->sent_ns, link->replied_ns) >= SUSPECT_WAIT_NS)
            query->failure = "the query is not resent, because it may have stopped its node, which "
                             "was lost after the query had waited there for a second; read that "
                             "node's log before you retry";
        else if (query->has_lost_node)
            query->failure =
                "the query is not resent, because it may have stopped its nodes: it "
                "was in flight on two that were lost; read their logs before you retry";
        query->has_lost_node = true;
        if (query->failure)
            queries->deadline_ns = query->deadline_ns = client->now_ns;
    }
}

void synod_requests_on_admitted(synod_client_t *client)
{
    synod_queue_rewind(&client->queries);
    synod_queue_rewind(&client->commands);
}

int synod_requests_send(synod_client_t *client)
{
    int work = send_queue(client, &client->commands);
    work += send_queue(client, &client->queries);
    if (work > 0 && client->leader)
        synod_conn_flush(&client->leader->conn);
    return work;
}

static int probe(synod_client_t *client, struct queue *queue)
{
    if (!client->leader ||
        !synod_probe_poll(&queue->probe, queue->unsent, queue->first, client->now_ns))
        return 0;
    synod_link_keep_alive(client->leader);
    synod_conn_flush(&client->leader->conn);
    client->probes++;
    return 1;
}

int synod_requests_check(synod_client_t *client)
{
    int work = expire(client, &client->commands, client->now_ns);
    work += expire(client, &client->queries, client->now_ns);
    return work + probe(client, &client->commands) + probe(client, &client->queries);
}

static int64_t due_ns(synod_client_t *client, const struct queue *queue)
{
    if (can_send(client, queue))
        return 0;
    bool will_probe = client->leader && queue->probe.due_ns != 0;
    return MIN(queue->deadline_ns, will_probe ? queue->probe.due_ns : NEVER);
}

int64_t synod_requests_due_ns(synod_client_t *client)
{
    int64_t commands_ns = due_ns(client, &client->commands);
    int64_t queries_ns = due_ns(client, &client->queries);
    return MIN(commands_ns, queries_ns);
}

/* Results may arrive in any order, or twice. Returns true if this one was awaited. */
static bool on_result(synod_client_t *client, int64_t number, synod_reply_t reply)
{
    struct queue *queue = &client->queries;
    if (number < queue->first || number >= queue->end ||
        queue_at(queue, number)->state != REQUEST_PENDING)
        return false;
    struct request *query = queue_at(queue, number);
    /* Only a node of release 0.1 answers instead of rejecting the query itself. */
    if (reply.status == SYNOD_OK && query->min_instance > 0 && reply.instance < query->min_instance)
        fail(client, query, SYNOD_E_REJECTED,
             "the cluster has not reached min_instance; name the instance of a reply from this "
             "cluster");
    else
        complete(client, query, reply);
    return true;
}

/* Only the oldest command's reply counts. Any other arrives again, in order. */
static bool on_reply(synod_client_t *client, int64_t sequence, synod_reply_t reply)
{
    struct queue *queue = &client->commands;
    if (queue_is_empty(queue) || sequence == 0 || queue_at(queue, queue->first)->number != sequence)
        return false;
    if (reply.status == SYNOD_E_EVICTED || reply.status == SYNOD_E_REPLY_TOO_LONG ||
        (reply.status == SYNOD_E_FAILED && reply.length == 0)) {
        reply.data = synod_strerror(reply.status);
        reply.length = strlen(reply.data);
    }
    client->confirmed_through = sequence;
    complete(client, queue_at(queue, queue->first), reply);
    return true;
}

static int status_of(enum session_replyKind kind)
{
    switch (kind) {
    case session_replyKind_REJECTED_QUERY:
    case session_replyKind_REJECTED_COMMAND:
        return SYNOD_E_REJECTED;
    case session_replyKind_EVICTED_COMMAND:
        return SYNOD_E_EVICTED;
    case session_replyKind_TOO_LONG_REPLY:
        return SYNOD_E_REPLY_TOO_LONG;
    case session_replyKind_FAILED_COMMAND:
        return SYNOD_E_FAILED;
    default:
        return SYNOD_OK;
    }
}

bool synod_requests_on_replies(synod_client_t *client, const struct frame *frame)
{
    struct session_replies message;
    enum session_replyKind kind;
    if (!DECODE(session_replies, &message, frame) || session_replies_replyCount(&message) < 0 ||
        !session_replies_kind(&message, &kind) || kind == session_replyKind_NULL_VALUE)
        return false;
    client->silent_leaders = 0;
    client->leader->replied_ns = client->now_ns;
    synod_reply_t reply = {.status = status_of(kind),
                           .instance = session_replies_instance(&message)};
    size_t offset = frame->block_length;
    for (int32_t count = session_replies_replyCount(&message); count > 0 && client->leader;
         count--) {
        struct session_reply entry;
        if (!session_reply_wrap_for_decode(&entry, frame->body, offset,
                                           session_reply_sbe_block_length(), 0, frame->length))
            return false;
        offset += session_reply_sbe_block_length();
        reply.data = frame->body + offset;
        reply.length = (uint32_t)session_reply_payloadLength(&entry);
        if (reply.length > frame->length - offset)
            return false;
        offset += ALIGN(reply.length, 4);
        bool is_new = kind == session_replyKind_QUERY || kind == session_replyKind_REJECTED_QUERY
                          ? on_result(client, session_reply_sequence(&entry), reply)
                          : on_reply(client, session_reply_sequence(&entry), reply);
        /* The next poll reads the frame again, and discards the delivered replies as duplicates. */
        if (is_new && count > 1 && client->leader && is_slice_over(client->now_ns)) {
            client->leader->conn.is_behind = true;
            break;
        }
    }
    return true;
}
