#include "queue.h"

#include <stdlib.h>

#define REQUEST_TYPE 2

bool synod_queue_init(struct queue *queue, uint32_t window, uint32_t capacity)
{
    queue->slots = 2 * window;
    queue->requests = malloc(queue->slots * sizeof *queue->requests);
    queue->ring = malloc(capacity);
    queue->window = window;
    queue->capacity = capacity;
    queue->first = queue->unsent = queue->end = 1;
    queue->deadline_ns = NEVER;
    return queue->requests && queue->ring;
}

void synod_queue_destroy(struct queue *queue)
{
    free(queue->requests);
    free(queue->ring);
}

char *synod_queue_claim(struct queue *queue, size_t length)
{
    if (queue->count == queue->window || queue->end - queue->first == queue->slots)
        return NULL;
    size_t size = request_size(length);
    uint32_t offset = 0; /* An empty queue starts again at 0, where the memory is in the cache. */
    if (!queue_is_empty(queue)) {
        uint32_t head = queue_at(queue, queue->first)->offset;
        bool has_wrapped = queue->tail <= head;
        if (queue->tail + size <= (has_wrapped ? head : queue->capacity))
            offset = queue->tail;
        else if (has_wrapped || size > head)
            return NULL;
    }
    queue->claimed = offset;
    return queue->ring + offset + REQUEST_HEADER_SIZE;
}

struct request *synod_queue_commit(struct queue *queue, size_t length, uint64_t tag,
                                   uint32_t timeout_ms)
{
    char *data = queue->ring + queue->claimed;
    store_le(data, 4, length);
    store_le(data + 4, 4, REQUEST_TYPE);
    memset(data + REQUEST_HEADER_SIZE + length, 0, ALIGN(length, 8) - length);
    struct request *request = queue_at(queue, queue->end++);
    *request = (struct request){
        .tag = tag,
        .deadline_ns = timeout_ms ? clock_ns(CLOCK_MONOTONIC) + timeout_ms * MS : NEVER,
        .offset = queue->claimed,
        .length = (uint32_t)length,
    };
    queue->count++;
    queue->tail = queue->claimed + (uint32_t)request_size(length);
    queue->deadline_ns = MIN(queue->deadline_ns, request->deadline_ns);
    return request;
}

void synod_queue_release(struct queue *queue, struct request *request)
{
    request->state = REQUEST_DONE;
    queue->count--;
    while (!queue_is_empty(queue) && queue_at(queue, queue->first)->state == REQUEST_DONE)
        queue->first++;
    queue->unsent = MAX(queue->unsent, queue->first);
}

void synod_queue_rewind(struct queue *queue)
{
    queue->unsent = queue->first;
    synod_probe_restart(&queue->probe, queue->first);
}
