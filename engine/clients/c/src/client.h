/*
 * The state of a client. Five files work on it, and each calls only those below it:
 *
 *   client.c    the public functions
 *   links.c     finds the leader, and keeps the connections alive
 *   session.c   handles the nodes' messages, and the admission to the session
 *   requests.c  sends commands and queries, and reports their outcomes
 *   link.c      records what happens to a link, and stops the client
 */
#ifndef SYNOD_CLIENT_H
#define SYNOD_CLIENT_H

#include "conn.h"
#include "queue.h"
#include "turn.h"

/* The connection to one address, and what is known about the node behind it. */
struct link {
    struct conn conn;
    struct turn turn;
    int node_id;    /* The node that it leads to, or did last time. 0 if that is not known. */
    int leader_id;  /* The leader that the node has named, or 0. */
    int64_t ballot; /* The ballot in which the node says that it leads, or 0. */
    bool is_authenticated, awaits_admission, awaits_answer;
    bool is_refused; /* The last connection ended because the two sides do not fit together. */
    int failures;
    int64_t max_send_interval_ns;
    int64_t down_ns, retry_ns, sent_ns, heard_ns, replied_ns, quiet_since_ns;
    int64_t linger_start_ns;     /* Since when the node has been silent during a backlog, or 0. */
    int64_t opened_ns, asked_ns; /* These two are on the awake clock. */
};

struct synod_client {
    /* The last poll's time. The awake clock leaves out pauses, which are not the nodes' silence. */
    int64_t now_ns, awake_ns;
    bool is_polling;
    int stop_code; /* Why the client has stopped for good, or 0. */
    synod_error_t problem;

    struct queue commands, queries;
    size_t claim_capacity;
    bool has_claim;
    uint64_t pending, probes;

    struct token token;
    int64_t epoch;
    uint64_t admissions;
    int64_t highest_ballot;
    int64_t first_sequence, next_sequence, confirmed_through;
    int64_t first_unapplied; /* When this client took over the session. */
    int64_t pushed_through;
    int64_t push_offset; /* Added to the leader's numbers, so that the application's ascend. */
    int64_t granted_window;
    size_t max_length; /* Of a request. It is the lower of our limit and the cluster's. */

    struct link *leader; /* The admitted link, or NULL. For a read-only client, any node may be. */
    int64_t leader_timeout_ns;
    int silent_leaders; /* How many were closed for their silence since the last reply. */
    int64_t leader_lost_ns, next_open_ns, next_standby_ns, rejected_ns;
    bool may_have_slept;
    int last_opened, last_forwarder;
    struct link links[1 + MAX_NODES]; /* The forwarded link, and then one for each node. */
    char *buffers;
    char *backlog; /* The part of the buffers that one link borrows while it is behind. */

    struct cluster cluster;
};

static inline bool client_has_requests(const synod_client_t *client)
{
    return !queue_is_empty(&client->commands) || !queue_is_empty(&client->queries);
}

/* Returns true if the session's previous client may have sent a command with this sequence. */
static inline bool client_is_replay(const synod_client_t *client, int64_t sequence)
{
    return client->cluster.options.resume_from > 0 &&
           (client->admissions == 0 || sequence < client->first_unapplied);
}

#endif
