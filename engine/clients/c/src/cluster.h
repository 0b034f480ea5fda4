/* What a client or a feed knows about its cluster: the id, the certificates and the addresses. */
#ifndef SYNOD_CLUSTER_H
#define SYNOD_CLUSTER_H

#include "parse.h"

#include <netinet/in.h>

#ifndef MAX_NODES
#define MAX_NODES (SYNOD_MAX_FDS - 1) /* One more connection may be forwarded. */
#endif
#define MAX_ADDRESSES 4
#define MAX_NAME_LENGTH 64

union address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

/* A host and port at which a node may answer. */
struct node {
    struct member member; /* Its id is 0 unless a current member advertises this address. */
    char name[272];       /* HOST:PORT */
    bool is_seed;         /* The user has configured it. It may be a load balancer's. */
    bool is_numeric;
    int connections;
    union address addresses[MAX_ADDRESSES];
    unsigned address_count;
    unsigned failures;    /* Attempts that got no welcome. This selects the next address. */
    bool is_stale;        /* An attempt has failed since the last lookup. */
    int64_t looked_up_ns; /* 0 before the first lookup. */
};

struct cluster {
    synod_options_t options;
    int64_t id;
    int64_t history; /* That of the first node that has answered, or 0. */
    char name[MAX_NAME_LENGTH];
    uint32_t name_length;
    struct tls_context *tls; /* NULL without TLS. */
    int32_t configuration;
    uint64_t sockets_opened;
    int node_count; /* The slots that have ever been used. */
    struct node nodes[MAX_NODES];
};

/* Loads the client directory. The cluster must be zeroed, and must be destroyed in any case. */
int synod_cluster_init(struct cluster *cluster, const synod_options_t *options,
                       synod_error_t *error);
void synod_cluster_destroy(struct cluster *cluster);

/* Adopts the members if their configuration is newer. Returns false if the list is malformed. */
bool synod_cluster_update(struct cluster *cluster, int32_t configuration, struct span members);

/* Returns the member with this id, or NULL. */
const struct member *synod_cluster_member(const struct cluster *cluster, int id);

/* Looks up the names that need it. This blocks, so call it only while no connection works. */
void synod_cluster_look_up(struct cluster *cluster, int64_t outage_ns);

/* Returns the address for the next attempt without blocking, or NULL if there is none. */
const union address *synod_cluster_address(struct cluster *cluster, struct node *node);

static inline bool node_is_current(const struct node *node)
{
    return node->is_seed || node->member.id != 0;
}

/* Returns true if a handle that no node has admitted yet has waited for long enough. */
static inline bool cluster_is_overdue(const struct cluster *cluster, int64_t awake_ns)
{
    int64_t timeout_ms = cluster->options.connect_timeout_ms;
    return timeout_ms >= 0 && awake_ns > (timeout_ms ? timeout_ms : 10000) * MS;
}

#endif
