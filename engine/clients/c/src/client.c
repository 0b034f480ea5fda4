#include "link.h"
#include "links.h"
#include "requests.h"
#include "session.h"

#include <stdlib.h>

#define MAX_WINDOW (1u << 20)
#define MAX_REQUEST_LENGTH (1u << 20)
#define MAX_BUFFER_LENGTH (1u << 30)

static int complete_options(synod_options_t *options, synod_error_t *error)
{
    options->window = options->window ? options->window : 1024;
    options->max_request_length =
        options->max_request_length ? options->max_request_length : 64 << 10;
    options->buffer_length = options->buffer_length ? options->buffer_length : 4 << 20;
    options->leader_timeout_ms = options->leader_timeout_ms ? options->leader_timeout_ms : 400;
    options->query_timeout_ms = options->query_timeout_ms ? options->query_timeout_ms : 10000;
    const char *fault = NULL;
    if (options->window > MAX_WINDOW || (options->window & (options->window - 1)) != 0)
        fault = "window must be a power of two, and at most 1,048,576";
    else if (options->max_request_length > MAX_REQUEST_LENGTH)
        fault = "max_request_length must be at most 1 MiB";
    else if (options->buffer_length < request_size(options->max_request_length) ||
             options->buffer_length > MAX_BUFFER_LENGTH)
        fault = "buffer_length must exceed max_request_length by 16 bytes, and be at most 1 GiB";
    else if (options->resume_from < 0 || (options->resume_from > 0 && !options->resume))
        fault = "resume_from must be positive, and needs a token in resume";
    else if (options->read_only && options->resume)
        fault = "a read_only client has no session, and cannot resume one";
    return fault ? synod_fail(error, SYNOD_E_INVALID, "%s", fault) : 0;
}

static int init(synod_client_t *client, synod_options_t options, synod_error_t *error)
{
    if (complete_options(&options, error) < 0 ||
        synod_cluster_init(&client->cluster, &options, error) < 0 ||
        synod_session_init(client, error) < 0)
        return error->code;
    client->max_length = options.max_request_length;
    client->leader_timeout_ns = options.leader_timeout_ms * MS;
    if (!synod_links_init(client) ||
        !synod_queue_init(&client->commands, options.window, options.buffer_length) ||
        !synod_queue_init(&client->queries, options.window, options.buffer_length))
        return synod_fail(error, SYNOD_E_SYSTEM,
                          "there is no memory for the buffers; lower buffer_length");
    synod_fail(&client->problem, 0,
               "no node has answered yet, such as %s; check the addresses, and that the nodes run",
               client->cluster.nodes[0].name);
    return 0;
}

static void destroy(synod_client_t *client)
{
    synod_queue_destroy(&client->commands);
    synod_queue_destroy(&client->queries);
    synod_cluster_destroy(&client->cluster);
    free(client->buffers);
    free(client);
}

int synod_client_open(synod_client_t **client, const synod_options_t *options, synod_error_t *error)
{
    synod_error_t ignored;
    error = error ? error : &ignored;
    *client = calloc(1, sizeof **client);
    if (!*client)
        return synod_fail(error, SYNOD_E_SYSTEM, "there is no memory for the client");
    int result = init(*client, *options, error);
    if (result < 0) {
        destroy(*client);
        *client = NULL;
    }
    return result;
}

void synod_client_detach(synod_client_t *client, char token[SYNOD_TOKEN_SIZE])
{
    if (token)
        synod_client_token(client, token);
    if (!client->stop_code)
        synod_fail(&client->problem, 0, "the client was closed");
    synod_client_stop(client, SYNOD_E_SESSION_ENDED);
    client->is_polling = true;
    synod_requests_fail_all(client);
    destroy(client);
}

void synod_client_close(synod_client_t *client)
{
    if (client) {
        synod_session_disconnect(client);
        synod_client_detach(client, NULL);
    }
}

static int claim(synod_client_t *client, struct queue *queue, size_t length, void **buffer)
{
    if (client->stop_code)
        return client->stop_code;
    if (length > client->max_length)
        return SYNOD_E_TOO_LONG;
    *buffer = synod_queue_claim(queue, length);
    return *buffer ? 0 : SYNOD_E_FULL;
}

int synod_client_claim(synod_client_t *client, size_t capacity, void **buffer)
{
    struct queue *queue = &client->commands;
    int result = client->cluster.options.read_only ? SYNOD_E_INVALID
                                                   : claim(client, queue, capacity, buffer);
    if (result == SYNOD_E_TOO_LONG &&
        client_is_replay(client, client->confirmed_through + 1 + queue->count))
        synod_requests_stop_replay(client);
    client->has_claim = result == 0;
    client->claim_capacity = capacity;
    return result;
}

int synod_client_commit(synod_client_t *client, size_t length, uint64_t tag, uint32_t timeout_ms)
{
    if (!client->has_claim || length > client->claim_capacity)
        return SYNOD_E_INVALID;
    client->has_claim = false;
    synod_queue_commit(&client->commands, length, tag, timeout_ms);
    client->pending++;
    return 0;
}

int synod_client_command(synod_client_t *client, const void *data, size_t length, uint64_t tag,
                         uint32_t timeout_ms)
{
    void *buffer;
    int result = synod_client_claim(client, length, &buffer);
    if (result != 0)
        return result;
    if (length > 0)
        memcpy(buffer, data, length);
    return synod_client_commit(client, length, tag, timeout_ms);
}

static int add_query(synod_client_t *client, synod_consistency_t consistency, int64_t min_instance,
                     const void *data, size_t length, uint64_t tag, uint32_t timeout_ms)
{
    if (consistency < SYNOD_LINEARIZABLE || consistency > SYNOD_STALE || min_instance < 0)
        return SYNOD_E_INVALID;
    void *buffer;
    int result = claim(client, &client->queries, length, &buffer);
    if (result != 0)
        return result;
    if (length > 0)
        memcpy(buffer, data, length);
    timeout_ms = timeout_ms ? timeout_ms : client->cluster.options.query_timeout_ms;
    struct request *query = synod_queue_commit(&client->queries, length, tag, timeout_ms);
    query->number = client->queries.end - 1;
    query->consistency = consistency;
    query->min_instance = min_instance;
    client->pending++;
    return 0;
}

int synod_client_query(synod_client_t *client, synod_consistency_t consistency, const void *data,
                       size_t length, uint64_t tag, uint32_t timeout_ms)
{
    return add_query(client, consistency, 0, data, length, tag, timeout_ms);
}

int synod_client_stale_query(synod_client_t *client, int64_t min_instance, const void *data,
                             size_t length, uint64_t tag, uint32_t timeout_ms)
{
    /* A node of release 0.1 ignores the instance, but its linearizable result is recent enough. */
    synod_consistency_t consistency = min_instance > 0 ? SYNOD_LINEARIZABLE : SYNOD_STALE;
    return add_query(client, consistency, min_instance, data, length, tag, timeout_ms);
}

int synod_client_poll(synod_client_t *client)
{
    if (client->is_polling)
        return SYNOD_E_INVALID;
    client->is_polling = true;
    client->has_claim = false;
    synod_links_tick(client);
    int work = synod_requests_send(client);
    work += synod_links_poll(client);
    if (client->admissions == 0 && !client->stop_code &&
        cluster_is_overdue(&client->cluster, client->awake_ns))
        synod_client_stop(client, SYNOD_E_REFUSED);
    work += synod_requests_check(client);
    if (client->stop_code && client->pending > 0)
        synod_requests_fail_all(client);
    client->is_polling = false;
    return client->stop_code ? client->stop_code : work;
}

void synod_client_interest(synod_client_t *client, synod_interest_t *interest)
{
    synod_links_interest(client, interest, synod_requests_due_ns(client));
    if (client->stop_code && client->pending > 0)
        interest->timeout_ms = 0;
}

int synod_client_wait(synod_client_t *client, int timeout_ms)
{
    synod_interest_t interest;
    synod_client_interest(client, &interest);
    synod_sleep(&interest, client->stop_code ? 0 : timeout_ms);
    return synod_client_poll(client);
}

const char *synod_client_problem(const synod_client_t *client)
{
    return client->leader ? "" : client->problem.message;
}

synod_status_t synod_client_status(const synod_client_t *client)
{
    const struct link *leader = client->leader;
    return (synod_status_t){
        .is_connected = leader != NULL,
        .is_forwarded = leader && leader->conn.wanted_id != 0,
        .node_id = leader ? leader->node_id : 0,
        .first_sequence = client->first_sequence,
        .pending = client->pending,
        .connections = client->admissions,
        .probes = client->probes,
    };
}

bool synod_client_token(const synod_client_t *client, char token[SYNOD_TOKEN_SIZE])
{
    token[0] = '\0';
    if (client->token.session_id != 0)
        synod_format_token(&client->token, token);
    return token[0] != '\0';
}
