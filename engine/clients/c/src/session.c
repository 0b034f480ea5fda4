#include "session.h"

#include "link.h"
#include "requests.h"

#include "session/authenticate.h"
#include "session/cluster.h"
#include "session/connect.h"
#include "session/connected.h"
#include "session/disconnect.h"
#include "session/keepAliveAck.h"
#include "session/leader.h"
#include "session/push.h"
#include "session/rejected.h"
#include "session/replies.h"

#include <errno.h>
#include <sys/random.h>

#define MAX_EPOCH_GENERATION 2046

/* No session gets this far. The limit keeps a node's numbers from overflowing ours. */
#define MAX_NUMBER (INT64_MAX / 2)

static bool is_count(int64_t number)
{
    return number >= 0 && number <= MAX_NUMBER;
}

int synod_session_init(synod_client_t *client, synod_error_t *error)
{
    const char *resume = client->cluster.options.resume;
    struct token *token = &client->token;
    if (!resume) {
        int64_t random[2];
        if (getentropy(random, sizeof random) != 0)
            return synod_fail_errno(error, SYNOD_E_SYSTEM, errno, "cannot get random numbers");
        *token = (struct token){client->cluster.id, random[0], random[1], 0, 0};
    } else if (!synod_parse_token(span_of(resume), token)) {
        return synod_fail(
            error, SYNOD_E_INVALID,
            "the token to resume is malformed; pass the text from synod_client_token unchanged");
    } else if (token->cluster_id != client->cluster.id) {
        return synod_fail(error, SYNOD_E_INVALID,
                          "the token to resume is for cluster %" PRId64
                          ", and not for cluster %" PRId64,
                          token->cluster_id, client->cluster.id);
    } else {
        token->generation += token->generation < UINT32_MAX;
        client->pushed_through = -1; /* The pushes to earlier clients are not reported as lost. */
    }
    int64_t micros = clock_ns(CLOCK_REALTIME) / 1000;
    client->epoch = ((int64_t)MIN(token->generation, MAX_EPOCH_GENERATION) << 52) + MAX(micros, 1);
    return 0;
}

void synod_session_authenticate(synod_client_t *client, struct link *link)
{
    struct session_authenticate message;
    uint32_t length = client->cluster.name_length;
    if (ENCODE(session_authenticate, &message, &link->conn, LENGTH_SIZE + length))
        session_authenticate_put_name(&message, client->cluster.name, length);
}

bool synod_session_connect(synod_client_t *client, struct link *link)
{
    const synod_options_t *options = &client->cluster.options;
    struct session_connect message;
    if (!ENCODE(session_connect, &message, &link->conn, 0))
        return false;
    session_connect_set_clientId(&message, client->token.client_id);
    session_connect_set_nonce(&message, client->token.nonce);
    session_connect_set_sessionId(&message, client->token.session_id);
    session_connect_set_epoch(&message, client->epoch);
    session_connect_set_window(&message, options->read_only ? 0 : (int32_t)options->window);
    session_connect_set_acceptsPushes(&message, options->on_message != NULL);
    return true;
}

/* The session stays if it has replies that no client has seen. If this is lost, it expires. */
void synod_session_disconnect(synod_client_t *client)
{
    struct session_disconnect message;
    if (client->leader && !client_is_replay(client, client->confirmed_through + 1) &&
        ENCODE(session_disconnect, &message, &client->leader->conn, 0))
        synod_conn_flush(&client->leader->conn);
}

/* Converts the leader's number of a push to the application's, without overflow. */
static int64_t push_number(const synod_client_t *client, int64_t number)
{
    return MIN(number, INT64_MAX - 1 - client->push_offset) + client->push_offset;
}

/* Reports the pushes through this number as lost, unless they have been delivered. */
static void skip_pushes(synod_client_t *client, int64_t through)
{
    const synod_options_t *options = &client->cluster.options;
    int64_t previous = client->pushed_through;
    client->pushed_through = MAX(previous, through);
    if (through > previous && previous >= 0 && options->on_message && options->on_lost)
        options->on_lost(options->user, previous + 1, through - previous);
}

static bool on_cluster(synod_client_t *client, struct link *link, const struct frame *frame)
{
    struct session_cluster message;
    struct span members;
    if (!DECODE(session_cluster, &message, frame) || !synod_frame_data(frame, &members) ||
        session_cluster_sessionTimeoutMs(&message) <= 0 ||
        !synod_cluster_update(&client->cluster, session_cluster_configuration(&message), members))
        return false;
    link->node_id = session_cluster_nodeId(&message);
    link->max_send_interval_ns = session_cluster_sessionTimeoutMs(&message) * MS / 5;
    synod_link_on_authenticated(client, link);
    return true;
}

static bool on_leader(synod_client_t *client, struct link *link, const struct frame *frame)
{
    struct session_leader message;
    if (!DECODE(session_leader, &message, frame))
        return false;
    if (!client->cluster.options.read_only)
        synod_link_on_leader(client, link, session_leader_leaderId(&message),
                             session_leader_ballot(&message));
    return true;
}

/* The first admission is final: no later command of a previous client will ever be applied. */
static int start_sequences(synod_client_t *client, int64_t applied, int64_t confirmed)
{
    int64_t from = client->cluster.options.resume_from;
    if (from > applied + 1 || (from > 0 && from <= confirmed))
        return synod_fail(&client->problem, SYNOD_E_SESSION_ENDED,
                          "resume_from=%" PRId64 " must be from %" PRId64
                          " (the oldest reply that the previous client did not confirm) to %" PRId64
                          " (the first command that was not applied)",
                          from, confirmed + 1, applied + 1);
    client->first_unapplied = applied + 1;
    client->first_sequence = client->next_sequence = from > 0 ? from : applied + 1;
    client->confirmed_through = client->first_sequence - 1;
    return 0;
}

/*
 * If the client has asked two leaders to open its session, they may have opened one each. Their
 * answers arrive in any order, so an answer for another session does not show that the client's own
 * session has ended. The next Connect names that session, and the leader then decides.
 */
static bool is_other_session(const synod_client_t *client, const struct session_connected *message)
{
    return !client->cluster.options.read_only && client->token.session_id != 0 &&
           client->token.session_id != session_connected_sessionId(message);
}

static int join_session(synod_client_t *client, const struct session_connected *message)
{
    client->token.session_id = session_connected_sessionId(message);
    int64_t applied = session_connected_appliedThrough(message);
    int64_t ballot = session_connected_ballot(message);
    /* An answer with an earlier ballot may be older than the replies that this client has. */
    bool is_current = ballot > client->highest_ballot;
    client->highest_ballot = is_current ? ballot : client->highest_ballot;
    if (client->admissions == 0)
        return start_sequences(client, applied, session_connected_confirmedThrough(message));
    if (is_current && applied < client->confirmed_through)
        return synod_fail(&client->problem, SYNOD_E_SESSION_ENDED,
                          "the cluster has lost the commands after %" PRId64
                          ", although it had answered some; open a new client",
                          applied);
    return 0;
}

static bool on_connected(synod_client_t *client, struct link *link, const struct frame *frame)
{
    const synod_options_t *options = &client->cluster.options;
    struct session_connected message;
    if (!DECODE(session_connected, &message, frame) || !link->is_authenticated ||
        !is_count(session_connected_appliedThrough(&message)) ||
        !is_count(session_connected_confirmedThrough(&message)) ||
        !is_count(session_connected_pushedThrough(&message)) ||
        session_connected_maxCommandLength(&message) < 0 ||
        (!options->read_only &&
         (session_connected_window(&message) <= 0 || session_connected_sessionId(&message) == 0)))
        return false;
    if (is_other_session(client, &message)) {
        synod_fail(&link->conn.error, E_BROKEN, "answered for another session");
        synod_link_fail(client, link, false);
        return true;
    }
    const struct link *previous = client->leader;
    if (!synod_link_on_admitted(client, link, session_connected_ballot(&message)))
        return true;
    /* The other nodes may replace a hung leader before this client has noticed its silence. */
    if (previous && previous->node_id != link->node_id)
        synod_requests_on_node_lost(client, previous);
    /* A new leader may have counted fewer pushes, if the output depends on the node. */
    int64_t pushed = session_connected_pushedThrough(&message);
    if (session_connected_ballot(&message) > client->highest_ballot)
        client->push_offset = MAX(client->push_offset, client->pushed_through - pushed);
    if (!options->read_only && join_session(client, &message) < 0) {
        synod_client_stop(client, SYNOD_E_SESSION_ENDED);
        return true;
    }
    client->admissions++;
    client->granted_window = session_connected_window(&message);
    client->max_length =
        MIN(options->max_request_length, (uint32_t)session_connected_maxCommandLength(&message));
    synod_requests_on_admitted(client);
    skip_pushes(client, push_number(client, pushed));
    return true;
}

static bool on_push(synod_client_t *client, const struct frame *frame)
{
    const synod_options_t *options = &client->cluster.options;
    struct session_push message;
    struct span payload;
    if (!DECODE(session_push, &message, frame) || !synod_frame_data(frame, &payload) ||
        !is_count(session_push_number(&message)))
        return false;
    synod_message_t push = {
        .number = push_number(client, session_push_number(&message)),
        .instance = session_push_instance(&message),
        .data = payload.data,
        .length = payload.length,
    };
    if (push.number > client->pushed_through && options->on_message) {
        skip_pushes(client, push.number - 1);
        client->pushed_through = push.number;
        options->on_message(options->user, &push);
    }
    return true;
}

static bool on_keep_alive_ack(synod_client_t *client, const struct frame *frame)
{
    struct session_keepAliveAck message;
    if (!DECODE(session_keepAliveAck, &message, frame) ||
        !is_count(session_keepAliveAck_pushedThrough(&message)))
        return false;
    skip_pushes(client, push_number(client, session_keepAliveAck_pushedThrough(&message)));
    return true;
}

/*
 * A client may raise its epoch only before its first admission. Later, the other client may have
 * used the sequences of this client's commands, which would then get the wrong replies.
 */
static void on_fenced(synod_client_t *client, int64_t latest_epoch)
{
    int64_t epoch = MAX(client->epoch, latest_epoch);
    uint32_t spread; /* Separates two clients that skip past the same epoch. */
    if (client->admissions > 0 || epoch >= INT64_MAX - UINT32_MAX ||
        getentropy(&spread, sizeof spread) != 0) {
        synod_fail(&client->problem, 0,
                   "the session has ended, because another client has resumed it");
        synod_client_stop(client, SYNOD_E_SESSION_ENDED);
        return;
    }
    client->epoch = epoch + 1 + spread;
    synod_links_close(client); /* No answer to an earlier Connect may admit the client. */
}

static bool on_rejected(synod_client_t *client, struct link *link, const struct frame *frame)
{
    struct session_rejected message;
    struct span text;
    if (!DECODE(session_rejected, &message, frame) || !synod_frame_data(frame, &text))
        return false;
    enum session_rejectCode reason =
        session_rejectCode_UNAVAILABLE; /* It stays for an unknown one. */
    session_rejected_reason(&message, &reason);
    /* Before Connect, a denial may be due to this node's configuration alone. */
    bool is_denied = reason == session_rejectCode_NOT_AUTHENTICATED;
    bool was_admitting = link->awaits_admission;
    synod_fail(&link->conn.error, is_denied ? SYNOD_E_REFUSED : E_BROKEN,
               "rejected the client: %.*s", SPAN_ARGS(text));
    synod_link_fail(client, link, true);
    if (reason == session_rejectCode_FENCED) {
        on_fenced(client, session_rejected_latestEpoch(&message));
    } else if (reason == session_rejectCode_SESSION_ENDED ||
               reason == session_rejectCode_TOO_LONG) {
        /* A command that is too long would be resent for ever, and later ones would wait for it. */
        synod_fail(&client->problem, 0, "the session has ended: %.*s", SPAN_ARGS(text));
        synod_client_stop(client, SYNOD_E_SESSION_ENDED);
    } else if (is_denied && was_admitting && client->admissions == 0) {
        synod_client_stop(client, SYNOD_E_REFUSED);
    }
    return true;
}

/* Returns false if the frame is malformed. */
static bool on_frame(synod_client_t *client, struct link *link, const struct frame *frame)
{
    switch (frame->template_id) {
    case SESSION_REPLIES_SBE_TEMPLATE_ID:
        return link != client->leader || synod_requests_on_replies(client, frame);
    case SESSION_PUSH_SBE_TEMPLATE_ID:
        return link != client->leader || on_push(client, frame);
    case SESSION_KEEP_ALIVE_ACK_SBE_TEMPLATE_ID:
        return link != client->leader || on_keep_alive_ack(client, frame);
    case SESSION_CLUSTER_SBE_TEMPLATE_ID:
        return on_cluster(client, link, frame);
    case SESSION_LEADER_SBE_TEMPLATE_ID:
        return on_leader(client, link, frame);
    case SESSION_CONNECTED_SBE_TEMPLATE_ID:
        return on_connected(client, link, frame);
    case SESSION_REJECTED_SBE_TEMPLATE_ID:
        return on_rejected(client, link, frame);
    default:
        return true; /* A later release has added the message. */
    }
}

int synod_session_receive(synod_client_t *client, struct link *link)
{
    link->conn.is_behind = false;
    for (int count = 0;; count++) {
        struct frame frame;
        int result = synod_conn_peek(&link->conn, session_connect_sbe_schema_id(), &frame);
        if (result <= 0)
            return result < 0 ? result : count;
        if (!on_frame(client, link, &frame))
            return synod_conn_malformed(&link->conn);
        if (link->conn.state == CONN_CLOSED || link->conn.is_behind)
            return count + 1;
        conn_consume(&link->conn, &frame);
        bool has_more = link->conn.in.start < link->conn.in.end || conn_has_input(&link->conn);
        link->conn.is_behind = has_more && link == client->leader && is_slice_over(client->now_ns);
        if (link->conn.is_behind)
            return count + 1;
    }
}
