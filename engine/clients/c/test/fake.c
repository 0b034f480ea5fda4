/* The build renames the library's calls, such as recv to fake_recv. */
#undef malloc
#undef calloc
#undef realloc

#include "fake.h"

#include "base.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdarg.h>

#if __has_include(<sanitizer/asan_interface.h>)
#include <sanitizer/asan_interface.h>
#else
#define ASAN_POISON_MEMORY_REGION(address, size)
#define ASAN_UNPOISON_MEMORY_REGION(address, size)
#endif

#pragma GCC diagnostic ignored "-Wunused-parameter"

#define FIRST_FD 1000
#define SESSION_SCHEMA 7002

struct fake fake;

void fake_reset(void)
{
    memset(&fake, 0, sizeof fake);
    fake.now_ns = 1000 * SECOND;
    fake.ipv4 = INADDR_LOOPBACK;
}

void *fake_malloc(size_t size)
{
    fake.allocations++;
    return malloc(size);
}

void *fake_calloc(size_t count, size_t size)
{
    fake.allocations++;
    return calloc(count, size);
}

void *fake_realloc(void *memory, size_t size)
{
    fake.allocations++;
    return realloc(memory, size);
}

int fake_clock_gettime(clockid_t clock, struct timespec *time)
{
    *time = (struct timespec){.tv_sec = fake.now_ns / SECOND, .tv_nsec = fake.now_ns % SECOND};
    return 0;
}

int fake_getaddrinfo(const char *host, const char *service, const struct addrinfo *hints,
                     struct addrinfo **results)
{
    static struct sockaddr_in address = {.sin_family = AF_INET};
    static struct addrinfo result = {.ai_addr = (struct sockaddr *)&address};
    fake.lookups++;
    address.sin_addr.s_addr = htonl(fake.ipv4);
    *results = &result;
    return 0;
}

void fake_freeaddrinfo(struct addrinfo *results) {}

static struct peer *peer_of(int fd)
{
    CHECK(fd >= FIRST_FD && fd < FIRST_FD + FAKE_SOCKETS && fake.sockets[fd - FIRST_FD].is_open);
    return &fake.sockets[fd - FIRST_FD];
}

int fake_socket(int family, int type, int protocol)
{
    int index = 0;
    while (fake.sockets[index].is_open)
        CHECK(++index < FAKE_SOCKETS);
    memset(&fake.sockets[index], 0, offsetof(struct peer, sent));
    fake.sockets[index].is_open = true;
    fake.sockets[index].write_limit = SIZE_MAX;
    fake.sockets_opened++;
    return FIRST_FD + index;
}

int fake_setsockopt(int fd, int level, int name, const void *value, socklen_t length)
{
    return 0;
}

int fake_connect(int fd, const struct sockaddr *address, socklen_t length)
{
    struct sockaddr_in v4;
    memcpy(&v4, address, sizeof v4);
    peer_of(fd)->ipv4 = ntohl(v4.sin_addr.s_addr);
    peer_of(fd)->port = ntohs(v4.sin_port);
    errno = EINPROGRESS;
    return -1;
}

int fake_close(int fd)
{
    ASAN_UNPOISON_MEMORY_REGION(peer_of(fd)->buffer, peer_of(fd)->buffer_capacity);
    peer_of(fd)->is_open = false;
    return 0;
}

ssize_t fake_send(int fd, const void *data, size_t length, int flags)
{
    struct peer *peer = peer_of(fd);
    CHECK(flags & MSG_NOSIGNAL);
    peer->writes++;
    length = MIN(length, peer->write_limit);
    size_t kept = MIN(length, sizeof peer->sent - peer->sent_length);
    memcpy(peer->sent + peer->sent_length, data, kept);
    peer->sent_length += kept;
    errno = peer->has_ended ? EPIPE : EAGAIN;
    return length == 0 || peer->has_ended ? -1 : (ssize_t)length;
}

ssize_t fake_recv(int fd, void *data, size_t capacity, int flags)
{
    struct peer *peer = peer_of(fd);
    peer->reads++;
    peer->buffer = data;
    peer->buffer_capacity = capacity;
    size_t length = MIN(capacity, peer->inbound_length);
    /* Otherwise the sanitizer would not notice a read beyond the received bytes. */
    ASAN_UNPOISON_MEMORY_REGION(data, length);
    ASAN_POISON_MEMORY_REGION((char *)data + length, capacity - length);
    memcpy(data, peer->inbound, length);
    memmove(peer->inbound, peer->inbound + length, peer->inbound_length -= length);
    errno = EAGAIN;
    return length > 0 || peer->has_ended ? (ssize_t)length : -1;
}

struct peer *fake_peer(int port)
{
    for (struct peer *peer = fake.sockets; peer < fake.sockets + FAKE_SOCKETS; peer++)
        if (peer->is_open && peer->port == port)
            return peer;
    return NULL;
}

void fake_bytes(struct peer *peer, const void *data, size_t length)
{
    length = MIN(length, sizeof peer->inbound - peer->inbound_length);
    memcpy(peer->inbound + peer->inbound_length, data, length);
    peer->inbound_length += length;
}

void fake_welcome(struct peer *peer, int node_id)
{
    char welcome[24] = {'S', 'Y', 'N', 'D', 1, 1, (char)node_id, 0, FAKE_CLUSTER_ID, [16] = 5};
    fake_bytes(peer, welcome, sizeof welcome);
}

void fake_frame(struct peer *peer, int schema_id, int template_id, const char *layout, ...)
{
    char frame[512] = {0};
    size_t length = 12, block_length = 0;
    va_list arguments;
    va_start(arguments, layout);
    for (const char *field = layout; *field; field++) {
        if (*field == 's') {
            struct span text = span_of(va_arg(arguments, const char *));
            store_le(frame + length, 4, text.length);
            memcpy(frame + length + 4, text.data, text.length);
            length += 4 + text.length;
        } else if (*field != '|') {
            store_le(frame + length, *field - '0', (uint64_t)va_arg(arguments, int64_t));
            length += (size_t)(*field - '0');
        }
        if (field < layout + strcspn(layout, "|s"))
            block_length = length - 12;
    }
    va_end(arguments);
    store_le(frame, 4, length - 4);
    store_le(frame + 4, 2, block_length);
    store_le(frame + 6, 2, (uint64_t)template_id);
    store_le(frame + 8, 2, (uint64_t)schema_id);
    fake_bytes(peer, frame, length);
}

void fake_cluster(struct peer *peer, int node_id, const char *members)
{
    int64_t timeout_ms = 10000, configuration = 1, ballot = node_id == 1, leader_id = 1;
    fake_welcome(peer, node_id);
    fake_frame(peer, SESSION_SCHEMA, 12, "442s", timeout_ms, configuration, (int64_t)node_id,
               members);
    fake_frame(peer, SESSION_SCHEMA, 13, "82", ballot, leader_id);
}

void fake_connected(struct peer *peer, int64_t applied_through)
{
    int64_t session_id = 9, ballot = 1, none = 0, max_length = 100, window = 16, durability = 1;
    fake_frame(peer, SESSION_SCHEMA, 14, "88888441", session_id, ballot, applied_through, none,
               none, max_length, window, durability);
}

void fake_reply(struct peer *peer, int kind, int64_t number)
{
    int64_t instance = 5, count = 1;
    fake_frame(peer, SESSION_SCHEMA, 15, "844|8s", instance, count, (int64_t)kind, number, "okay");
}
