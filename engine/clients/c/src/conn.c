#include "conn.h"

#include "session/messageHeader.h"

#include <stdio.h>
#include <unistd.h>

#define MAGIC "SYND"
#define VERSION 1
#define GREETING_SIZE 24

enum welcome_status {
    CLEAR = 1,
    TLS,
    WRONG_VERSION,
    OTHER_CLUSTER,
    BUSY,
    STARTING,
    UNREACHABLE,
    NOT_OFFERED
};

static void compact(struct buffer *buffer)
{
    if (buffer->start > 0) {
        memmove(buffer->data, buffer->data + buffer->start, buffer->end - buffer->start);
        buffer->end -= buffer->start;
        buffer->start = 0;
    }
}

void synod_conn_init(struct conn *conn, struct cluster *cluster, enum service service, char *memory,
                     size_t output_capacity)
{
    *conn = (struct conn){
        .fd = -1,
        .in = {.data = memory, .capacity = INPUT_CAPACITY},
        .out = {.data = memory + INPUT_CAPACITY, .capacity = output_capacity},
        .cluster = cluster,
        .service = service,
    };
}

int synod_conn_open(struct conn *conn, struct node *node, int wanted_id)
{
    conn->state = CONN_CONNECTING;
    conn->node = node;
    conn->wanted_id = wanted_id;
    conn->lacks_service = false;
    node->connections++;
    const union address *address = synod_cluster_address(conn->cluster, node);
    if (!address)
        return synod_fail(&conn->error, E_BROKEN,
                          "has a name that does not resolve; check the name and DNS");
    conn->fd = synod_socket_open(&address->any, &conn->error);
    conn->cluster->sockets_opened++;
    return MIN(conn->fd, 0);
}

void synod_conn_close(struct conn *conn)
{
    if (conn->state == CONN_CLOSED)
        return;
    conn->node->connections--;
    conn->node->failures += conn->state != CONN_OPEN;
    conn->node->is_stale = true;
    synod_tls_close(conn->tls);
    if (conn->fd >= 0)
        close(conn->fd);
    conn->state = CONN_CLOSED;
    conn->fd = -1;
    conn->tls = NULL;
    conn->is_behind = false;
    conn->in = (struct buffer){.data = conn->out.data - INPUT_CAPACITY, .capacity = INPUT_CAPACITY};
    conn->out.start = conn->out.end = 0;
}

static int send_hello(struct conn *conn)
{
    char hello[GREETING_SIZE] = MAGIC;
    hello[4] = VERSION;
    hello[5] = (char)conn->service;
    store_le(hello + 6, 2, (uint64_t)conn->wanted_id);
    store_le(hello + 8, 8, (uint64_t)conn->cluster->id);
    store_le(hello + 16, 8, (uint64_t)conn->cluster->history);
    int result = synod_socket_greet(conn->fd, hello, sizeof hello, &conn->error);
    if (result > 0)
        conn->state = CONN_GREETING;
    return result;
}

static int check_history(struct conn *conn)
{
    if (conn->cluster->history == 0 || conn->history == conn->cluster->history)
        return 0;
    conn->lacks_service = true;
    return synod_fail(&conn->error, SYNOD_E_REFUSED,
                      "belongs to another history of the cluster, which was bootstrapped or "
                      "restored again with the same id; restart this client");
}

static int check_welcome(struct conn *conn, const char *welcome)
{
    synod_error_t *error = &conn->error;
    int version = (uint8_t)welcome[4], status = (uint8_t)welcome[5];
    int node_id = (int)load_le(welcome + 6, 2);
    int64_t cluster_id = (int64_t)load_le(welcome + 8, 8);
    if (version != VERSION || status == WRONG_VERSION || status < CLEAR || status > NOT_OFFERED)
        return synod_fail(
            error, SYNOD_E_REFUSED,
            "speaks protocol version %d (status %d), and this client version %d; use a "
            "client of the node's release",
            version, status, VERSION);
    if (status == BUSY)
        return synod_fail(error, E_BROKEN, "is busy: it has reached a limit on connections");
    if (status == STARTING)
        return synod_fail(error, E_BROKEN, "is still starting");
    if (status == UNREACHABLE)
        return synod_fail(error, E_BROKEN, "cannot forward to node %d", conn->wanted_id);
    conn->history = (int64_t)load_le(welcome + 16, 8);
    if (cluster_id == conn->cluster->id && status != NOT_OFFERED && check_history(conn) < 0)
        return error->code;
    conn->lacks_service = status > TLS || cluster_id != conn->cluster->id;
    if (status == NOT_OFFERED)
        return synod_fail(error, SYNOD_E_REFUSED, "%s",
                          conn->service == SERVICE_FEED
                              ? "does not offer the event feed; set feed.max.bytes on the nodes"
                              : "does not offer sessions; use the address of a server");
    if (conn->lacks_service)
        return synod_fail(error, SYNOD_E_REFUSED,
                          "belongs to cluster %" PRId64 ", and not to cluster %" PRId64
                          "; check the address and cluster.id",
                          cluster_id, conn->cluster->id);
    if (conn->wanted_id != 0 && node_id != conn->wanted_id)
        return synod_fail(error, E_BROKEN, "leads to node %d, and not to node %d", node_id,
                          conn->wanted_id);
    if (status == TLS && !conn->cluster->tls)
        return synod_fail(
            error, SYNOD_E_REFUSED,
            "requires TLS; use a directory with a certificate from `synod cert issue`");
    if (status == CLEAR && conn->cluster->tls)
        return synod_fail(error, SYNOD_E_REFUSED,
                          "does not use TLS, but this client has a certificate; check the address");
    return 0;
}

/* Reads no more than the welcome, because TLS records may follow it. */
static ssize_t read_welcome(struct conn *conn)
{
    struct buffer *in = &conn->in;
    ssize_t length =
        synod_socket_read(conn->fd, in->data + in->end, GREETING_SIZE - in->end, &conn->error);
    if (length < 0)
        return synod_fail(&conn->error, E_BROKEN,
                          "%s before its welcome; check that it is a Synod node",
                          conn->error.message);
    in->end += (size_t)length;
    if (memcmp(in->data, MAGIC, MIN(in->end, strlen(MAGIC))) != 0)
        return synod_fail(&conn->error, SYNOD_E_REFUSED,
                          "is not a Synod node; check the address and the port");
    if (in->end < GREETING_SIZE)
        return length;
    in->end = 0;
    if (check_welcome(conn, in->data) < 0)
        return conn->error.code;
    char protocol[PROTOCOL_SIZE];
    snprintf(protocol, sizeof protocol, "synod/%d/%d/%d/%" PRId64 "/%" PRId64, VERSION,
             (int)conn->service, (int)load_le(in->data + 6, 2), conn->cluster->id, conn->history);
    if (conn->cluster->tls && !(conn->tls = synod_tls_open(conn->cluster->tls, conn->fd, protocol)))
        return synod_fail(&conn->error, E_BROKEN, "cannot be reached without memory for TLS");
    conn->state = CONN_OPEN;
    return length;
}

ssize_t synod_conn_read(struct conn *conn)
{
    if (conn->state == CONN_CONNECTING)
        return send_hello(conn);
    if (conn->state == CONN_GREETING)
        return read_welcome(conn);
    struct buffer *in = &conn->in;
    compact(in);
    char *space = in->data + in->end;
    size_t capacity = in->capacity - in->end;
    if (capacity == 0)
        return 0;
    ssize_t length = conn->tls ? synod_tls_read(conn->tls, space, capacity, &conn->error)
                               : synod_socket_read(conn->fd, space, capacity, &conn->error);
    if (length <= 0)
        return length;
    /* The first bytes prove the welcome. Another connection may have been faster. */
    if (check_history(conn) < 0)
        return conn->error.code;
    conn->cluster->history = conn->history;
    in->end += (size_t)length;
    return length;
}

bool synod_conn_read_ahead(struct conn *conn, char *backlog)
{
    struct buffer *in = &conn->in;
    size_t waiting = in->end - in->start;
    memmove(backlog, in->data + in->start, waiting);
    *in = (struct buffer){.data = backlog, .end = waiting, .capacity = BACKLOG_CAPACITY};
    while (synod_conn_read(conn) > 0)
        continue;
    /* If there is no room for the node's bytes, only a write shows that it has gone. */
    return in->end == in->capacity ? !synod_socket_is_reset(conn->fd) : in->end > waiting;
}

int synod_conn_peek(struct conn *conn, uint16_t schema_id, struct frame *frame)
{
    char *data = conn->in.data + conn->in.start;
    size_t available = conn->in.end - conn->in.start;
    if (conn->state != CONN_OPEN || available < LENGTH_SIZE)
        return 0;
    size_t length = load_le(data, LENGTH_SIZE);
    if (length < HEADER_SIZE || length > MAX_FRAME_LENGTH)
        return synod_conn_malformed(conn);
    struct session_messageHeader header;
    if (available < LENGTH_SIZE + length ||
        !session_messageHeader_wrap(&header, data, LENGTH_SIZE, 0, available))
        return 0;
    *frame = (struct frame){
        .template_id = session_messageHeader_templateId(&header),
        .block_length = session_messageHeader_blockLength(&header),
        .version = session_messageHeader_version(&header),
        .body = data + LENGTH_SIZE + HEADER_SIZE,
        .length = length - HEADER_SIZE,
    };
    return session_messageHeader_schemaId(&header) == schema_id ? 1 : synod_conn_malformed(conn);
}

bool synod_frame_data(const struct frame *frame, struct span *data)
{
    size_t offset = (size_t)frame->block_length + LENGTH_SIZE;
    if (offset > frame->length)
        return false;
    *data = (struct span){frame->body + offset,
                          load_le(frame->body + frame->block_length, LENGTH_SIZE)};
    return data->length <= frame->length - offset;
}

int synod_conn_malformed(struct conn *conn)
{
    return synod_fail(&conn->error, E_BROKEN, "sent a malformed frame");
}

int synod_conn_timed_out(struct conn *conn)
{
    return synod_fail(&conn->error, E_BROKEN,
                      "does not answer; check that it is running, and that this TCP port is open");
}

void synod_conn_describe(const struct conn *conn, synod_error_t *problem)
{
    synod_fail(problem, conn->error.code, "the node %s %s %s",
               conn->wanted_id ? "reached through" : "at", conn->node->name, conn->error.message);
}

size_t synod_conn_room(struct conn *conn)
{
    compact(&conn->out);
    return conn->out.capacity - conn->out.end;
}

bool synod_conn_append(struct conn *conn, uint16_t schema_id, uint16_t template_id,
                       uint16_t version, uint16_t block_length, size_t extra)
{
    size_t length = HEADER_SIZE + block_length + extra;
    if (synod_conn_room(conn) < LENGTH_SIZE + length)
        return false;
    char *data = conn->out.data + conn->out.end;
    struct session_messageHeader header;
    if (!session_messageHeader_wrap(&header, data, LENGTH_SIZE, 0, LENGTH_SIZE + length))
        return false;
    store_le(data, LENGTH_SIZE, length);
    session_messageHeader_set_blockLength(&header, block_length);
    session_messageHeader_set_templateId(&header, template_id);
    session_messageHeader_set_schemaId(&header, schema_id);
    session_messageHeader_set_version(&header, version);
    memset(data + LENGTH_SIZE + HEADER_SIZE, 0, block_length);
    conn->out.end += LENGTH_SIZE + length;
    return true;
}

static bool has_output(const struct conn *conn)
{
    bool has_frames = conn->state == CONN_OPEN && conn->out.start < conn->out.end;
    return conn->tls ? synod_tls_has_output(conn->tls, has_frames) : has_frames;
}

void synod_conn_flush(struct conn *conn)
{
    if (!has_output(conn))
        return;
    const char *data = conn->out.data + conn->out.start;
    size_t length = conn->out.end - conn->out.start;
    conn->out.start += conn->tls ? synod_tls_write(conn->tls, data, length)
                                 : synod_socket_write(conn->fd, data, length);
}

void synod_conn_interest(const struct conn *conn, synod_interest_t *interest)
{
    if (conn->state == CONN_CLOSED)
        return;
    bool must_write = conn->state == CONN_CONNECTING || has_output(conn);
    interest->fds[interest->count++] =
        (struct pollfd){.fd = conn->fd, .events = must_write ? POLLIN | POLLOUT : POLLIN};
    if (conn->is_behind || conn_has_input(conn))
        interest->timeout_ms = 0;
}
