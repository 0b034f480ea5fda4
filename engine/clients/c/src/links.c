/*
 * The client keeps an authenticated standby connection to each node that can lead. A node announces
 * that it has become the leader, and the client asks it for admission, so a failover takes no
 * handshake and no timeout. If a node names a leader that the client cannot reach, the client
 * connects through that node. It keeps trying the direct path, which takes over when it works.
 */
#include "links.h"

#include "link.h"
#include "requests.h"
#include "session.h"

#include <stdlib.h>

/* While a leader is connected, the other links are served at this interval. */
#define STANDBY_INTERVAL_NS MS

/* A longer gap between two polls is a pause. While a timeout runs, the client asks for a tick. */
#define PAUSE_NS (20 * MS)
#define TICK_NS (10 * MS)

#define IDLE_KEEP_ALIVE_NS SECOND

/* A node may need this many leader timeouts for a handshake, if many clients connect at once. */
#define HANDSHAKE_TIMEOUTS 20

/* A read returns one TLS record, and a poll takes at most this many. */
#define MAX_READS 64

#ifndef OUTPUT_BATCH_LENGTH
#define OUTPUT_BATCH_LENGTH (64 << 10)
#endif

bool synod_links_init(synod_client_t *client)
{
    size_t output = OUTPUT_BATCH_LENGTH + request_size(client->max_length);
    /* Only the pages that a connection uses become resident. */
    size_t length = (1 + MAX_NODES) * (INPUT_CAPACITY + output);
    client->buffers = malloc(length + BACKLOG_CAPACITY);
    client->backlog = client->buffers ? client->buffers + length : NULL;
    for (size_t i = 0; client->buffers && i <= MAX_NODES; i++)
        synod_conn_init(&client->links[i].conn, &client->cluster, SERVICE_SESSION,
                        client->buffers + i * (INPUT_CAPACITY + output), output);
    client->now_ns = client->leader_lost_ns = clock_ns(CLOCK_MONOTONIC);
    client->rejected_ns = client->now_ns - REJECTION_TTL_NS;
    return client->buffers != NULL;
}

/* Returns true if the client expects a message from this node. */
static bool is_waiting(const synod_client_t *client, const struct link *link)
{
    if (link != client->leader)
        return !client->leader || link->awaits_admission;
    return client->cluster.options.on_message || client_has_requests(client);
}

static int64_t keep_alive_due_ns(const synod_client_t *client, const struct link *link)
{
    int64_t interval_ns = link->max_send_interval_ns;
    /* While the callbacks are behind, the keep-alives show whether the connection still works. */
    if (link == client->leader)
        interval_ns = MIN(interval_ns, link->conn.is_behind ? PACE_NS : IDLE_KEEP_ALIVE_NS);
    if (link->awaits_answer)
        return link->sent_ns + interval_ns;
    int64_t due_ns = MIN(link->sent_ns, link->heard_ns) + interval_ns;
    if (link->quiet_since_ns != 0)
        due_ns = MIN(due_ns, link->quiet_since_ns + client->leader_timeout_ns / 4);
    return due_ns;
}

static bool keep_alive(synod_client_t *client, struct link *link)
{
    if (!is_waiting(client, link))
        link->quiet_since_ns = 0;
    else if (link->quiet_since_ns == 0)
        link->quiet_since_ns = client->now_ns;
    if (!link->is_authenticated || client->now_ns < keep_alive_due_ns(client, link))
        return false;
    if (!link->awaits_answer)
        link->asked_ns = client->awake_ns;
    link->awaits_answer = true;
    link->sent_ns = client->now_ns;
    synod_link_keep_alive(link);
    return true;
}

/* The client never waits for TCP's timers, which back off to minutes. */
static bool has_timed_out(const synod_client_t *client, const struct link *link)
{
    int64_t timeout_ns = client->leader_timeout_ns;
    /* On a slow path, the keep-alive waits behind a long request, which must get through once. */
    if (link == client->leader)
        timeout_ns <<= client->silent_leaders;
    if (link->is_authenticated)
        return link->awaits_answer && client->awake_ns - link->asked_ns > timeout_ns * 3 / 4;
    if (link->conn.state == CONN_CONNECTING)
        return age_ns(client, link) > timeout_ns << MIN(link->failures, 3);
    /* A handshake that an earlier partition has stalled may keep the client from its only relay. */
    bool is_stale =
        !client->leader && age_ns(client, link) > client->now_ns - client->leader_lost_ns;
    return age_ns(client, link) > (is_stale ? 2 : HANDSHAKE_TIMEOUTS) * timeout_ns;
}

static void on_heard(const synod_client_t *client, struct link *link)
{
    link->heard_ns = client->now_ns;
    link->quiet_since_ns = link->linger_start_ns = 0;
    link->awaits_answer = false;
}

/*
 * Reads while the callbacks are behind, because only new bytes show that the node is alive. Returns
 * an error after the callbacks have had a part of the session's timeout for the last messages of a
 * connection that is silent or has ended. The session needs the rest for a new connection.
 */
static int read_ahead(synod_client_t *client, struct link *link)
{
    FOR_EACH_LINK (other, client)
        if (other != link && other->conn.in.data == client->backlog)
            synod_link_close(client, other);
    if (synod_conn_read_ahead(&link->conn, client->backlog))
        on_heard(client, link);
    if (link->linger_start_ns == 0 && link->awaits_answer)
        link->linger_start_ns = client->now_ns;
    if (link->linger_start_ns == 0 ||
        client->now_ns - link->linger_start_ns <= link->max_send_interval_ns)
        return 0;
    return synod_fail(&link->conn.error, E_BROKEN,
                      "closed the connection or fell silent while the callbacks were behind");
}

/* Returns the amount of work done, or the connection's error. */
static int receive(synod_client_t *client, struct link *link)
{
    if (link->conn.is_behind) {
        int result = link == client->leader ? read_ahead(client, link) : 0;
        return result < 0 ? result : synod_session_receive(client, link);
    }
    int work = 0;
    for (int reads = 0; reads < MAX_READS; reads++) {
        ssize_t length = synod_conn_read(&link->conn);
        if (length <= 0)
            return length < 0 ? (int)length : work;
        on_heard(client, link);
        int frames = synod_session_receive(client, link);
        if (frames < 0)
            return frames;
        work += MAX(frames, 1);
        if (!is_open(link) || link->conn.is_behind || !conn_has_input(&link->conn))
            break;
    }
    return work;
}

static int poll_link(synod_client_t *client, struct link *link)
{
    int work = receive(client, link);
    if (!is_open(link))
        return 1;
    if (link->conn.state == CONN_OPEN)
        synod_turn_on_answer(&link->turn, client->now_ns);
    if (work >= 0 && !link->conn.is_behind && has_timed_out(client, link)) {
        work = synod_conn_timed_out(&link->conn);
        if (link == client->leader && client_has_requests(client))
            client->silent_leaders = MIN(client->silent_leaders + 1, MAX_DOUBLINGS);
    }
    if (work < 0) {
        if (link == client->leader)
            synod_requests_on_node_lost(client, link);
        synod_link_fail(client, link, false);
        return 1;
    }
    work += keep_alive(client, link);
    synod_conn_flush(&link->conn);
    return work;
}

static int open_link(synod_client_t *client, struct link *link, struct node *node, int wanted_id)
{
    if (client->cluster.tls &&
        !synod_turn_take(&link->turn, client->leader != NULL, client->now_ns))
        return 0;
    link->opened_ns = client->awake_ns;
    link->down_ns = link->failures == 0 ? client->now_ns : link->down_ns;
    /* A read-only client prefers the nodes in the configured order, so it is more patient. */
    client->next_open_ns =
        client->now_ns +
        (client->cluster.options.read_only ? client->leader_timeout_ns : PACE_NS / 4);
    if (synod_conn_open(&link->conn, node, wanted_id) < 0)
        synod_link_fail(client, link, false);
    else
        synod_session_authenticate(client, link);
    return 1;
}

static bool is_worth_opening(synod_client_t *client, const struct link *link)
{
    if (is_open(link) || is_forwarded(client, link) || client->now_ns < link->retry_ns)
        return false;
    const struct node *node = node_of(client, link);
    const struct link *twin = synod_link_twin(client, link);
    return (node->is_seed ||
            (node->member.id && (node->member.has_state || !client->cluster.options.read_only))) &&
           (!twin || is_forwarded(client, twin));
}

/* Returns true if the link leads to a member that can become the leader. */
static bool is_standby(const synod_client_t *client, const struct link *link)
{
    const struct member *member = synod_cluster_member(&client->cluster, link->node_id);
    return !client->cluster.options.read_only && (member ? member->may_lead : link->node_id == 0);
}

/* A handshake may take longer than a session lives, so forwarding must not wait for its end. */
static bool is_unreachable(const synod_client_t *client, const struct link *link)
{
    bool hangs = is_open(link) && age_ns(client, link) >= 2 * client->leader_timeout_ns;
    return !link->is_authenticated && (link->failures > 0 || hangs) &&
           client->now_ns - link->down_ns >= client->leader_timeout_ns;
}

/* The nodes that name the leader take turns, because one of them may not reach it either. */
static int open_forwarded(synod_client_t *client, int leader_id)
{
    struct link *link = client->links;
    if (client->cluster.options.no_forwarding || is_open(link) ||
        (link->node_id == leader_id && link->failures > 0 &&
         age_ns(client, link) < client->leader_timeout_ns))
        return 0;
    for (int i = 1; i <= client->cluster.node_count; i++) {
        int index = (client->last_forwarder + i) % client->cluster.node_count;
        if (client->links[1 + index].leader_id == leader_id) {
            client->last_forwarder = index;
            link->node_id = leader_id;
            link->failures = 0;
            return open_link(client, link, &client->cluster.nodes[index], leader_id);
        }
    }
    return 0;
}

static int open_leader(synod_client_t *client, int leader_id)
{
    bool must_forward = true;
    FOR_EACH_LINK (link, client) {
        if (is_forwarded(client, link) || link->node_id != leader_id ||
            (!is_open(link) && node_of(client, link)->member.id == 0))
            continue;
        if (is_worth_opening(client, link))
            return open_link(client, link, node_of(client, link), 0);
        if (!is_unreachable(client, link))
            must_forward = false;
    }
    return must_forward ? open_forwarded(client, leader_id) : 0;
}

static bool is_useless(synod_client_t *client, const struct link *link)
{
    if (client->leader)
        return is_forwarded(client, link) || !is_standby(client, link);
    int64_t fruitless_ns = MIN(age_ns(client, link), client->now_ns - client->leader_lost_ns);
    if (fruitless_ns <= client->leader_timeout_ns)
        return false;
    /* Without forwarding, only another choice of a load balancer can lead to the leader. */
    return is_forwarded(client, link) ||
           (client->cluster.options.no_forwarding && link->leader_id != 0 &&
            node_of(client, link)->member.id == 0);
}

/* Asks a node that leads for admission, or connects to the leader that another node names. */
static int follow_leader(synod_client_t *client)
{
    int work = 0;
    FOR_EACH_LINK (link, client) {
        const struct link *leader = client->leader;
        if (!link->is_authenticated || link == leader || link->awaits_admission)
            continue;
        if (!leader && link->leader_id != 0 && link->ballot == 0 &&
            open_leader(client, link->leader_id))
            return work + 1;
        if (client->cluster.options.read_only ? !leader
                                              : link->ballot > (leader ? leader->ballot : 0)) {
            link->awaits_admission = synod_session_connect(client, link);
            synod_conn_flush(&link->conn);
            work++;
        } else if (is_useless(client, link)) {
            synod_link_close(client, link);
        }
    }
    return work;
}

/* Opens one link at a time, in turn, because every handshake is work for a node. */
static int open_next(synod_client_t *client)
{
    if (client->stop_code || client->now_ns < client->next_open_ns)
        return 0;
    FOR_EACH_LINK (link, client)
        if (link->conn.state >= CONN_GREETING && !link->is_authenticated &&
            age_ns(client, link) < 5 * PACE_NS)
            return 0;
    for (int i = 0; i < client->cluster.node_count; i++) {
        int index = (client->last_opened + i) % client->cluster.node_count;
        struct link *link = &client->links[1 + index];
        if ((!client->leader || is_standby(client, link)) && is_worth_opening(client, link)) {
            int work = open_link(client, link, node_of(client, link), 0);
            client->last_opened = work ? index + 1 : client->last_opened;
            return work;
        }
    }
    return 0;
}

int synod_links_poll(synod_client_t *client)
{
    int work = client->leader ? poll_link(client, client->leader) : 0;
    /* If the caller has slept, and the leader has not woken it, then a standby link may have. */
    bool is_woken = client->may_have_slept && work == 0;
    client->may_have_slept = false;
    if (client->leader && client->now_ns < client->next_standby_ns && !is_woken)
        return work;
    client->next_standby_ns = client->now_ns + STANDBY_INTERVAL_NS;
    FOR_EACH_LINK (link, client)
        if (link != client->leader && is_open(link))
            work += poll_link(client, link);
    if (!client->leader && !client->stop_code)
        synod_cluster_look_up(&client->cluster, client->now_ns - client->leader_lost_ns);
    work += follow_leader(client);
    return work + open_next(client);
}

void synod_links_tick(synod_client_t *client)
{
    int64_t now_ns = clock_ns(CLOCK_MONOTONIC);
    client->awake_ns += MIN(now_ns - client->now_ns, PAUSE_NS);
    client->now_ns = now_ns;
}

static int64_t link_due_ns(synod_client_t *client, const struct link *link)
{
    if (!is_open(link)) {
        bool is_wanted = !is_forwarded(client, link) && node_is_current(node_of(client, link)) &&
                         is_standby(client, link);
        return is_wanted ? client->now_ns + PACE_NS : NEVER;
    }
    if (!client->leader || !link->is_authenticated || link->awaits_answer || link->awaits_admission)
        return client->now_ns + TICK_NS;
    return keep_alive_due_ns(client, link);
}

void synod_links_interest(synod_client_t *client, synod_interest_t *interest, int64_t due_ns)
{
    if (!client->leader && !client->stop_code)
        due_ns = MIN(due_ns, client->now_ns + TICK_NS);
    FOR_EACH_LINK (link, client)
        due_ns = MIN(due_ns, link_due_ns(client, link));
    interest->count = 0;
    interest->timeout_ms = timeout_ms_until(client->stop_code ? NEVER : due_ns);
    interest->generation = client->cluster.sockets_opened;
    FOR_EACH_LINK (link, client)
        synod_conn_interest(&link->conn, interest);
    client->may_have_slept = true;
}
