/* The system as the library sees it in tests, and the means to play the nodes. */
#ifndef SYNOD_FAKE_H
#define SYNOD_FAKE_H

#include <synod.h>

#include <stdio.h>
#include <stdlib.h>

#ifdef __cplusplus
extern "C" {
#endif

#define CHECK(condition)                                                                           \
    ((condition)                                                                                   \
         ? (void)0                                                                                 \
         : (fprintf(stderr, "%s:%d: failed: %s\n", __FILE__, __LINE__, #condition), abort()))

#define FAKE_SOCKETS 8
#define FAKE_CLUSTER_ID 7

struct peer {
    bool is_open;
    bool has_ended; /* The node has closed it. */
    uint32_t ipv4;  /* In host order. */
    int port;
    size_t write_limit; /* For each call. */
    int reads, writes;
    void *buffer; /* Of the last read. */
    size_t buffer_capacity;
    size_t sent_length, inbound_length;
    char sent[2048];    /* By the client. What does not fit is dropped. */
    char inbound[2048]; /* For the client. */
};

struct fake {
    int64_t now_ns;
    uint32_t ipv4; /* Of every name. */
    int allocations, lookups, sockets_opened;
    struct peer sockets[FAKE_SOCKETS];
};

extern struct fake fake;

void fake_reset(void);

/* Returns the open socket to this port, or NULL. */
struct peer *fake_peer(int port);

void fake_bytes(struct peer *peer, const void *data, size_t length);
void fake_welcome(struct peer *peer, int node_id);

/*
 * Sends a frame. A digit in the layout is a fixed field of that many bytes, for an int64_t
 * argument. The fixed block ends at '|' or 's'. An 's' is a string, which is sent after its length.
 */
void fake_frame(struct peer *peer, int schema_id, int template_id, const char *layout, ...);

/* These send the session's messages. Node N has the port N, and node 1 leads. */
void fake_cluster(struct peer *peer, int node_id, const char *members);
void fake_connected(struct peer *peer, int64_t applied_through);
void fake_reply(struct peer *peer, int kind, int64_t number);

#ifdef __cplusplus
}
#endif

#endif
