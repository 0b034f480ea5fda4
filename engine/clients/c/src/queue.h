/* The commands or the queries of a client, from their acceptance until their outcome. */
#ifndef SYNOD_QUEUE_H
#define SYNOD_QUEUE_H

#include "probe.h"

#define REQUEST_HEADER_SIZE 8

enum request_state {
    REQUEST_PENDING,
    REQUEST_OVERDUE, /* The user was told that the outcome is unknown. It is still sent. */
    REQUEST_DONE,
};

struct request {
    uint64_t tag;
    /* A command gets its sequence when it is first sent, so any unsent one can be withdrawn. */
    int64_t number;
    int64_t deadline_ns;
    uint32_t offset, length; /* Of its bytes in the ring. The length is the payload's. */
    enum request_state state;
    synod_consistency_t consistency; /* 0 for a command. */
    /* The remaining fields are those of a query. */
    bool has_lost_node;
    int64_t min_instance, sent_ns;
    const char *failure; /* Why it is given up before its deadline, or NULL. */
};

/* Requests have consecutive positions from 1. Those from first to just before end are in use. */
struct queue {
    struct request *requests;
    char *ring; /* Holds the requests as they are sent. None wraps around. */
    uint32_t capacity;
    uint32_t window, count; /* Of the requests that are not done. */
    uint32_t
        slots; /* There are more, because a done request keeps its slot until it is the first. */
    int64_t first, unsent,
        end;             /* unsent is the first that the current connection has not carried. */
    uint32_t tail;       /* Where the next request starts in the ring, if it fits there. */
    uint32_t claimed;    /* Where the last claim starts. */
    int64_t deadline_ns; /* No request expires before this time. */
    struct probe_timer probe;
};

/* The queue must be zeroed, and must be destroyed in any case. */
bool synod_queue_init(struct queue *queue, uint32_t window, uint32_t capacity);
void synod_queue_destroy(struct queue *queue);

/* Returns the space for the next payload, or NULL if the queue is full. */
char *synod_queue_claim(struct queue *queue, size_t length);

/* Appends the first bytes of the last claim. */
struct request *synod_queue_commit(struct queue *queue, size_t length, uint64_t tag,
                                   uint32_t timeout_ms);

/* Marks a request as done. Its space is free when all earlier ones are done too. */
void synod_queue_release(struct queue *queue, struct request *request);

/* Starts again with the oldest request, for a new connection. */
void synod_queue_rewind(struct queue *queue);

static inline struct request *queue_at(const struct queue *queue, int64_t position)
{
    return &queue->requests[(uint64_t)position & (queue->slots - 1)];
}

static inline bool queue_is_empty(const struct queue *queue)
{
    return queue->first == queue->end;
}

/* Returns the bytes that a request takes in the ring and in a frame. */
static inline size_t request_size(size_t length)
{
    return REQUEST_HEADER_SIZE + ALIGN(length, 8);
}

#endif
