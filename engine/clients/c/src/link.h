/* Records what happens to a link, and which link is the admitted one. */
#ifndef SYNOD_LINK_H
#define SYNOD_LINK_H

#include "client.h"

/* The unit of the delays between connection attempts. */
#define PACE_NS (100 * MS)

/* For this long, a rejection is reported in preference to less informative problems. */
#define REJECTION_TTL_NS (2 * SECOND)

/* Of a delay or a timeout, after consecutive failures. */
#define MAX_DOUBLINGS 5

#define FOR_EACH_LINK(each, client)                                                                \
    for (struct link *each = (client)->links;                                                      \
         each <= (client)->links + (client)->cluster.node_count; each++)

static inline bool is_open(const struct link *link)
{
    return link->conn.state != CONN_CLOSED;
}

static inline bool is_forwarded(const synod_client_t *client, const struct link *link)
{
    return link == client->links;
}

/* The link must not be the forwarded one. */
static inline struct node *node_of(synod_client_t *client, const struct link *link)
{
    return &client->cluster.nodes[link - client->links - 1];
}

static inline int64_t age_ns(const synod_client_t *client, const struct link *link)
{
    return client->awake_ns - link->opened_ns;
}

/* Stops the client for good, with the message that is in client->problem. */
void synod_client_stop(synod_client_t *client, int code);

void synod_link_close(synod_client_t *client, struct link *link);
void synod_links_close(synod_client_t *client);
void synod_link_on_authenticated(synod_client_t *client, struct link *link);
void synod_link_on_leader(synod_client_t *client, struct link *link, int leader_id, int64_t ballot);
/* Returns false if the client has a better link already. */
bool synod_link_on_admitted(synod_client_t *client, struct link *link, int64_t ballot);
/* Closes a link because of its connection's error. A rejection is a node's own explanation. */
void synod_link_fail(synod_client_t *client, struct link *link, bool is_rejection);
/* Returns another authenticated link to the same node, or NULL. */
struct link *synod_link_twin(synod_client_t *client, const struct link *link);
void synod_link_keep_alive(struct link *link);

#endif
