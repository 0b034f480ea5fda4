/* One connection to a node: the greeting, then TLS if the cluster has it, and then frames. */
#ifndef SYNOD_CONN_H
#define SYNOD_CONN_H

#include "cluster.h"
#include "tls.h"

#define LENGTH_SIZE 4
#define HEADER_SIZE 8
#ifndef MAX_FRAME_LENGTH
#define MAX_FRAME_LENGTH 1052668
#endif
#define INPUT_CAPACITY (LENGTH_SIZE + MAX_FRAME_LENGTH)
#ifndef BACKLOG_CAPACITY
#define BACKLOG_CAPACITY (8 << 20)
#endif

enum service {
    SERVICE_SESSION = 1,
    SERVICE_FEED = 2
};

enum conn_state {
    CONN_CLOSED,
    CONN_CONNECTING,
    CONN_GREETING,
    CONN_OPEN
};

/* The bytes from start to end are waiting. */
struct buffer {
    char *data;
    size_t start, end, capacity;
};

struct conn {
    enum conn_state state;
    int fd;
    struct tls *tls;
    struct buffer in, out;
    struct cluster *cluster;
    enum service service;
    struct node *node;  /* The address of the current or the last connection. */
    int wanted_id;      /* The member to which that node forwards, or 0. */
    int64_t history;    /* From the welcome, which TLS has yet to confirm. */
    bool lacks_service; /* The welcome says that the node will not serve this cluster's clients. */
    bool is_behind;     /* The callbacks have used up the last poll, so frames may be waiting. */
    synod_error_t error;
};

/* A received message. It is valid until the next read. */
struct frame {
    uint16_t template_id, block_length, version;
    char *body; /* What follows the message header. */
    size_t length;
};

/* Wraps a generated decoder around a frame. It is false if the frame is too short. */
#define DECODE(type, decoder, frame)                                                               \
    ((frame)->block_length >= type##_sbe_block_length() &&                                         \
     type##_wrap_for_decode(decoder, (frame)->body, 0, (frame)->block_length, (frame)->version,    \
                            (frame)->length))

/*
 * Queues a frame with `extra` bytes after its fixed fields, and wraps a generated encoder around
 * it. It is false if the output buffer is full.
 */
#define ENCODE(type, encoder, conn, extra)                                                         \
    (synod_conn_append(conn, type##_sbe_schema_id(), type##_sbe_template_id(),                     \
                       type##_sbe_schema_version(), type##_sbe_block_length(), extra) &&           \
     type##_wrap_for_encode(encoder, (conn)->out.data,                                             \
                            (conn)->out.end - type##_sbe_block_length() - (extra),                 \
                            (conn)->out.end))

/* The memory must have INPUT_CAPACITY + output_capacity bytes. */
void synod_conn_init(struct conn *conn, struct cluster *cluster, enum service service, char *memory,
                     size_t output_capacity);

/* Starts to connect. Frames may be queued at once. After an error, close the connection. */
int synod_conn_open(struct conn *conn, struct node *node, int wanted_id);
void synod_conn_close(struct conn *conn);

/* Advances the connection. Returns the number of bytes received, or the code of conn->error. */
ssize_t synod_conn_read(struct conn *conn);

/*
 * Reads all that has arrived into a buffer of BACKLOG_CAPACITY bytes, which the connection keeps
 * until it is closed. Returns false if the node is silent, or if the connection has ended.
 */
bool synod_conn_read_ahead(struct conn *conn, char *backlog);

/* Returns 1 and the first frame without consuming it, 0 if it is incomplete, or an error. */
int synod_conn_peek(struct conn *conn, uint16_t schema_id, struct frame *frame);

/* Records that the node has sent a frame that makes no sense, and returns the code. */
int synod_conn_malformed(struct conn *conn);

/* Records that the node has been silent for too long, and returns the code. */
int synod_conn_timed_out(struct conn *conn);

/* Writes the connection's error as a complete sentence. */
void synod_conn_describe(const struct conn *conn, synod_error_t *problem);

/* Returns the space for more frames, in bytes. */
size_t synod_conn_room(struct conn *conn);

/* Use ENCODE instead. */
bool synod_conn_append(struct conn *conn, uint16_t schema_id, uint16_t template_id,
                       uint16_t version, uint16_t block_length, size_t extra);

/* Writes as many queued frames as the socket takes. */
void synod_conn_flush(struct conn *conn);

/* Adds the descriptor, and clears the timeout if the connection has buffered input. */
void synod_conn_interest(const struct conn *conn, synod_interest_t *interest);

/* Finds a frame's variable field. The generated decoders read its length without a bounds check. */
bool synod_frame_data(const struct frame *frame, struct span *data);

static inline void conn_consume(struct conn *conn, const struct frame *frame)
{
    conn->in.start += LENGTH_SIZE + HEADER_SIZE + frame->length;
}

static inline bool conn_has_input(const struct conn *conn)
{
    return conn->tls && synod_tls_has_input(conn->tls);
}

#endif
