/* The adapter for `synod conformance`, as specified in engine/docs/reference/conformance.md. */
#include <synod.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define MS INT64_C(1000000)

/* A request from the input. Its address is the tag. */
struct request {
    struct request *next;
    synod_consistency_t consistency; /* 0 for a command. */
    int64_t min_instance;            /* 0 for none. */
    int64_t deadline_ns;             /* INT64_MAX for none. */
    char *id;
    size_t length;
    char data[];
};

/* The requests that the client has not accepted yet. */
struct backlog {
    struct request *head, **tail;
    int64_t deadline_ns; /* None expires earlier. */
};

struct adapter {
    synod_client_t *client;
    synod_feed_t *feed;
    synod_error_t error; /* Its code is not 0 after `error` has been printed. */
    bool is_announced;
    int slow_ms;
    struct backlog commands, queries;
};

static int64_t now_ns(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000 * MS + time.tv_nsec;
}

static void *checked(void *memory)
{
    if (!memory)
        abort();
    return memory;
}

static char *next_field(char **line)
{
    char *field = *line;
    *line += strcspn(field, " ");
    if (**line)
        *(*line)++ = '\0';
    return field;
}

static int64_t next_number(char **line)
{
    return strtoll(next_field(line), NULL, 10);
}

static size_t parse_bytes(const char *hex, char *bytes, size_t capacity)
{
    size_t length = 0;
    for (; hex[0] && hex[1] && length < capacity; hex += 2) {
        int high = (hex[0] & 15) + (hex[0] > '9' ? 9 : 0),
            low = (hex[1] & 15) + (hex[1] > '9' ? 9 : 0);
        bytes[length++] = (char)(high << 4 | low);
    }
    return length;
}

static void print_bytes(const void *data, size_t length)
{
    for (const uint8_t *byte = data; byte < (const uint8_t *)data + length; byte++) {
        putchar_unlocked("0123456789abcdef"[*byte >> 4]);
        putchar_unlocked("0123456789abcdef"[*byte & 15]);
    }
    puts(length ? "" : "-");
}

static void print_text(const char *text, size_t length)
{
    for (size_t i = 0; i < length; i++)
        putchar(text[i] >= ' ' && text[i] <= '~' ? text[i] : '?');
    putchar('\n');
}

static void announce(struct adapter *adapter)
{
    if (adapter->is_announced || !adapter->client)
        return;
    synod_status_t status = synod_client_status(adapter->client);
    char token[SYNOD_TOKEN_SIZE];
    adapter->is_announced = status.connections > 0;
    if (adapter->is_announced)
        printf("connected %s %" PRId64 "\n",
               synod_client_token(adapter->client, token) ? token : "-", status.first_sequence);
}

static void print_failure(struct request *request, int status, const char *text, size_t length)
{
    const char *kind = status == SYNOD_E_UNKNOWN          ? "unknown"
                       : status == SYNOD_E_REJECTED       ? "rejected"
                       : status == SYNOD_E_FAILED         ? "threw"
                       : status == SYNOD_E_EVICTED        ? "evicted"
                       : status == SYNOD_E_REPLY_TOO_LONG ? "too-long"
                       : !request->consistency            ? "not-sent"
                       : status == SYNOD_E_TOO_LONG       ? "rejected"
                                                          : "timeout";
    printf("failed %s %s ", request->id, kind);
    print_text(text, length);
}

static void block(const struct adapter *adapter)
{
    if (adapter->slow_ms > 0)
        poll(NULL, 0, adapter->slow_ms);
}

static void on_reply(void *user, const synod_reply_t *reply)
{
    struct adapter *adapter = user;
    struct request *request = (struct request *)(uintptr_t)reply->tag;
    announce(adapter);
    if (reply->status == SYNOD_OK) {
        printf("reply %s %" PRId64 " ", request->id, reply->instance);
        print_bytes(reply->data, reply->length);
    } else {
        print_failure(request, reply->status, reply->data, reply->length);
    }
    free(request);
    block(adapter);
}

static void on_message(void *user, const synod_message_t *message)
{
    struct adapter *adapter = user;
    announce(adapter);
    if (adapter->feed)
        printf("event %" PRId64 " %" PRId64 " ", message->number, message->time_ns);
    else
        printf("push %" PRId64 " ", message->number);
    print_bytes(message->data, message->length);
    block(adapter);
}

static void on_lost(void *user, int64_t first, int64_t count)
{
    struct adapter *adapter = user;
    announce(adapter);
    printf("%s %" PRId64 " %" PRId64 "\n", adapter->feed ? "lost" : "missed", first, count);
}

static void print_error(struct adapter *adapter)
{
    printf("error ");
    print_text(adapter->error.message, strlen(adapter->error.message));
}

static void start(struct adapter *adapter, char *line, bool is_feed)
{
    synod_options_t options = {
        .directory = next_field(&line),
        .connect_timeout_ms = -1,
        .user = adapter,
        .on_reply = on_reply,
        .on_message = is_feed ? on_message : NULL,
        .on_lost = on_lost,
    };
    int64_t from = is_feed ? next_number(&line) : 0, history = 0;
    while (*line) {
        char *option = next_field(&line), *value = option + strcspn(option, "=");
        if (*value)
            *value++ = '\0';
        if (strcmp(option, "window") == 0) {
            options.window = (uint32_t)next_number(&value);
        } else if (strcmp(option, "read-only") == 0) {
            options.read_only = true;
        } else if (strcmp(option, "pushes") == 0) {
            options.on_message = on_message;
        } else if (strcmp(option, "resume") == 0) {
            options.resume = value;
        } else if (strcmp(option, "resume-from") == 0) {
            options.resume_from = next_number(&value);
        } else if (strcmp(option, "slow") == 0) {
            adapter->slow_ms = (int)next_number(&value);
        } else if (strcmp(option, "name") == 0) {
            options.name = value;
        } else if (strcmp(option, "history") == 0) {
            history = next_number(&value);
        }
    }
    if (is_feed ? synod_feed_resume(&adapter->feed, &options, history, from, &adapter->error)
                : synod_client_open(&adapter->client, &options, &adapter->error))
        print_error(adapter);
}

static void enqueue(struct backlog *backlog, char *line, bool is_query)
{
    const char *id = next_field(&line);
    int64_t timeout_ms = next_number(&line);
    const char *consistency = is_query ? next_field(&line) : NULL;
    size_t length = strlen(line) / 2;
    struct request *request = checked(calloc(1, sizeof *request + length + strlen(id) + 1));
    if (is_query)
        request->consistency = strcmp(consistency, "stale") == 0   ? SYNOD_STALE
                               : strcmp(consistency, "lease") == 0 ? SYNOD_LEASE
                                                                   : SYNOD_LINEARIZABLE;
    if (is_query && strncmp(consistency, "stale:", 6) == 0)
        request->min_instance = strtoll(consistency + 6, NULL, 10);
    request->deadline_ns = timeout_ms ? now_ns() + timeout_ms * MS : INT64_MAX;
    request->length = parse_bytes(line, request->data, length);
    request->id = strcpy(request->data + length, id);
    *backlog->tail = request;
    backlog->tail = &request->next;
    if (request->deadline_ns < backlog->deadline_ns)
        backlog->deadline_ns = request->deadline_ns;
}

static struct request *unlink_request(struct backlog *backlog, struct request **link)
{
    struct request *request = *link;
    if (!(*link = request->next))
        backlog->tail = link;
    return request;
}

static void refuse(struct adapter *adapter, struct request *request, int code)
{
    const char *text =
        adapter->client ? synod_client_problem(adapter->client) : adapter->error.message;
    if (code == SYNOD_E_TOO_LONG || !*text)
        text = synod_strerror(code);
    print_failure(request, code, text, strlen(text));
    free(request);
}

static void expire(struct adapter *adapter, struct backlog *backlog, int64_t limit_ns)
{
    if (limit_ns < backlog->deadline_ns)
        return;
    backlog->deadline_ns = INT64_MAX;
    for (struct request **link = &backlog->head; *link;) {
        if ((*link)->deadline_ns <= limit_ns) {
            refuse(adapter, unlink_request(backlog, link), SYNOD_E_FULL);
            continue;
        }
        if ((*link)->deadline_ns < backlog->deadline_ns)
            backlog->deadline_ns = (*link)->deadline_ns;
        link = &(*link)->next;
    }
}

static int offer(synod_client_t *client, const struct request *request, uint64_t tag,
                 uint32_t timeout_ms)
{
    if (request->min_instance)
        return synod_client_stale_query(client, request->min_instance, request->data,
                                        request->length, tag, timeout_ms);
    if (request->consistency)
        return synod_client_query(client, request->consistency, request->data, request->length, tag,
                                  timeout_ms);
    return synod_client_command(client, request->data, request->length, tag, timeout_ms);
}

static void submit(struct adapter *adapter, struct backlog *backlog)
{
    int64_t now = now_ns();
    expire(adapter, backlog, adapter->client ? now : INT64_MAX);
    while (backlog->head) {
        struct request *request = backlog->head;
        uint64_t tag = (uintptr_t)request;
        uint32_t timeout_ms = request->deadline_ns == INT64_MAX
                                  ? 0
                                  : (uint32_t)((request->deadline_ns - now + MS - 1) / MS);
        int result = offer(adapter->client, request, tag, timeout_ms);
        if (result == SYNOD_E_FULL)
            return;
        unlink_request(backlog, &backlog->head);
        if (result < 0)
            refuse(adapter, request, result);
    }
}

/* The output is flushed before the next poll can confirm a reply. */
static void poll_once(struct adapter *adapter)
{
    int result = adapter->client ? synod_client_poll(adapter->client)
                 : adapter->feed ? synod_feed_poll(adapter->feed)
                                 : 0;
    announce(adapter);
    if (result < 0 && adapter->error.code == 0) {
        adapter->error.code = result;
        snprintf(adapter->error.message, sizeof adapter->error.message, "%s",
                 adapter->client ? synod_client_problem(adapter->client)
                                 : synod_feed_problem(adapter->feed));
        if (result == SYNOD_E_HISTORY) {
            int64_t history, last_safe = synod_feed_last_safe(adapter->feed, &history);
            printf("unsafe %" PRId64 " %" PRId64 "\n", last_safe, history);
        }
        print_error(adapter);
    }
    submit(adapter, &adapter->commands);
    submit(adapter, &adapter->queries);
    fflush(stdout);
}

static void finish(struct adapter *adapter, const char *verb)
{
    char token[SYNOD_TOKEN_SIZE] = "";
    expire(adapter, &adapter->commands, INT64_MAX);
    expire(adapter, &adapter->queries, INT64_MAX);
    if (strcmp(verb, "close") == 0)
        synod_client_close(adapter->client);
    else if (adapter->client)
        synod_client_detach(adapter->client, token);
    synod_feed_close(adapter->feed);
    if (strcmp(verb, "detach") == 0)
        printf("detached %s\n", *token ? token : "-");
}

/* Returns false if the adapter must exit. */
static bool execute(struct adapter *adapter, char *line)
{
    const char *verb = next_field(&line);
    if (strcmp(verb, "command") == 0) {
        enqueue(&adapter->commands, line, false);
    } else if (strcmp(verb, "query") == 0) {
        enqueue(&adapter->queries, line, true);
    } else if (strcmp(verb, "connect") == 0 || strcmp(verb, "subscribe") == 0) {
        start(adapter, line, strcmp(verb, "subscribe") == 0);
    } else if (strcmp(verb, "probes") == 0) {
        printf("probes %" PRIu64 "\n",
               adapter->client ? synod_client_status(adapter->client).probes : 0);
    } else if (strcmp(verb, "close") == 0 || strcmp(verb, "detach") == 0) {
        finish(adapter, verb);
        return false;
    } else {
        fprintf(stderr, "unknown input: %s\n", verb);
    }
    return true;
}

/* Sleeps until the library has work or there is input. Returns true if there is input. */
static bool await_input(struct adapter *adapter)
{
    synod_interest_t interest = {.timeout_ms = 1000};
    if (adapter->client)
        synod_client_interest(adapter->client, &interest);
    else if (adapter->feed)
        synod_feed_interest(adapter->feed, &interest);
    if ((adapter->commands.head || adapter->queries.head) && interest.timeout_ms > 10)
        interest.timeout_ms = 10;
    struct pollfd fds[1 + SYNOD_MAX_FDS] = {{.fd = STDIN_FILENO, .events = POLLIN}};
    memcpy(fds + 1, interest.fds, interest.count * sizeof *fds);
    return poll(fds, 1 + interest.count, interest.timeout_ms) > 0 && fds[0].revents != 0;
}

int main(void)
{
    static char input[8 << 20];
    size_t length = 0;
    struct adapter adapter = {
        .commands = {.tail = &adapter.commands.head},
        .queries = {.tail = &adapter.queries.head},
    };
    for (;; poll_once(&adapter)) {
        if (!await_input(&adapter))
            continue;
        ssize_t received = read(STDIN_FILENO, input + length, sizeof input - length);
        if (received <= 0) {
            finish(&adapter, "");
            return 0;
        }
        char *line = input, *end = input + length + received;
        for (char *newline; (newline = memchr(line, '\n', (size_t)(end - line)));
             line = newline + 1) {
            *newline = '\0';
            if (!execute(&adapter, line))
                return 0;
        }
        length = (size_t)(end - line);
        memmove(input, line, length);
        submit(&adapter, &adapter.commands);
        submit(&adapter, &adapter.queries);
    }
}
