#include "link.h"

#include "session/keepAlive.h"

/* Attempts that fail in quick succession back off exponentially. The delay varies by up to half,
 * so that the clients of a node that has restarted do not return in waves. */
void synod_link_close(synod_client_t *client, struct link *link)
{
    if (!is_open(link))
        return;
    synod_conn_close(&link->conn);
    synod_turn_release(&link->turn);
    if (link->is_authenticated) {
        link->down_ns = client->now_ns;
        link->failures = age_ns(client, link) > PACE_NS ? 0 : link->failures;
    }
    int64_t half_ns = PACE_NS / 32 << link->failures;
    int64_t jitter_ns = ((client->token.client_id ^ client->now_ns) & INT64_MAX) % half_ns;
    link->retry_ns = client->now_ns + (link->failures ? half_ns + jitter_ns : 0);
    link->failures = MIN(link->failures + 1, MAX_DOUBLINGS);
    link->is_authenticated = link->awaits_admission = link->awaits_answer = false;
    link->leader_id = 0;
    link->ballot = link->linger_start_ns = 0;
}

void synod_links_close(synod_client_t *client)
{
    client->leader = NULL;
    FOR_EACH_LINK (link, client)
        synod_link_close(client, link);
}

/* The pending requests fail at the end of a poll, because the caller may be a callback. */
void synod_client_stop(synod_client_t *client, int code)
{
    client->stop_code = client->stop_code ? client->stop_code : code;
    client->has_claim = false;
    synod_links_close(client);
}

/* The link has stopped being useful for the reason in its connection's error. */
static void note_problem(synod_client_t *client, struct link *link, bool is_rejection)
{
    if (link == client->leader) {
        client->leader = NULL;
        client->leader_lost_ns = client->now_ns;
        client->rejected_ns = client->now_ns - REJECTION_TTL_NS;
    }
    if (client->leader || client->stop_code)
        return;
    client->next_open_ns = client->now_ns;
    if (is_rejection)
        client->rejected_ns = client->now_ns;
    if (is_rejection || client->now_ns - client->rejected_ns >= REJECTION_TTL_NS)
        synod_conn_describe(&link->conn, &client->problem);
}

/* One node's address may have been reused, which says nothing about the cluster. */
static bool are_all_refused(synod_client_t *client)
{
    FOR_EACH_LINK (link, client)
        if (!is_forwarded(client, link) && node_is_current(node_of(client, link)) &&
            !link->is_refused)
            return false;
    return true;
}

void synod_link_fail(synod_client_t *client, struct link *link, bool is_rejection)
{
    link->is_refused = link->conn.error.code == SYNOD_E_REFUSED;
    synod_link_close(client, link);
    note_problem(client, link, is_rejection || link->is_refused);
    /* After an admission a refusal may pass, as when a certificate is renewed. */
    if (link->is_refused && client->admissions == 0 && are_all_refused(client))
        synod_client_stop(client, SYNOD_E_REFUSED);
}

struct link *synod_link_twin(synod_client_t *client, const struct link *link)
{
    FOR_EACH_LINK (other, client)
        if (other != link && other->is_authenticated && other->node_id == link->node_id)
            return other;
    return NULL;
}

void synod_link_on_authenticated(synod_client_t *client, struct link *link)
{
    if (!link->is_authenticated)
        link->sent_ns = client->now_ns;
    synod_turn_release(&link->turn);
    link->is_authenticated = true;
    link->is_refused = false;
    FOR_EACH_LINK (other, client)
        if (!is_open(other) && !is_forwarded(client, other) && node_of(client, other)->member.id)
            other->node_id = node_of(client, other)->member.id;
    struct link *twin = synod_link_twin(client, link);
    struct link *spare = twin && is_forwarded(client, twin) ? twin : link;
    if (twin && spare == client->leader) {
        synod_fail(&spare->conn.error, E_BROKEN, "is about to be reached directly");
        synod_link_fail(client, spare, false);
    } else if (twin) {
        synod_link_close(client, spare);
    }
}

void synod_link_on_leader(synod_client_t *client, struct link *link, int leader_id, int64_t ballot)
{
    link->leader_id = leader_id;
    link->ballot = ballot;
    link->awaits_admission = false;
    if (ballot != 0)
        synod_fail(&link->conn.error, E_BROKEN, "leads, but has not admitted the client yet");
    else if (leader_id != 0)
        synod_fail(&link->conn.error, E_BROKEN, "names node %d as the leader", leader_id);
    else
        synod_fail(&link->conn.error, E_BROKEN,
                   "knows no leader; check that a majority of the nodes is running");
    note_problem(client, link, false);
}

bool synod_link_on_admitted(synod_client_t *client, struct link *link, int64_t ballot)
{
    struct link *leader = client->leader;
    link->failures = 0;
    link->awaits_admission = false;
    link->ballot = ballot;
    if (leader && leader != link &&
        (client->cluster.options.read_only || ballot < leader->ballot)) {
        synod_link_close(client, link);
        return false;
    }
    client->leader = link;
    /* Standby connections wait, so that they do not delay the first connections of other clients.
     */
    client->next_open_ns = client->now_ns + PACE_NS;
    return true;
}

/* If the buffer is full, the node gets other frames instead, or says that it holds them back. */
void synod_link_keep_alive(struct link *link)
{
    struct session_keepAlive message;
    (void)ENCODE(session_keepAlive, &message, &link->conn, 0);
}
