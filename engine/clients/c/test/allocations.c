/*
 * Counts all allocations of the process while a client works with a real node over TLS. It fails if
 * any is not OpenSSL's, and prints how many are. Usage: synod-allocations CLIENT_DIRECTORY
 */
#include "fake.h"

#include <netdb.h>
#include <openssl/crypto.h>

#define COMMANDS 1000

void *__libc_malloc(size_t size);
void *__libc_calloc(size_t count, size_t size);
void *__libc_realloc(void *memory, size_t size);

static volatile long by_openssl, by_others;

void *malloc(size_t size)
{
    by_others++;
    return __libc_malloc(size);
}

void *calloc(size_t count, size_t size)
{
    by_others++;
    return __libc_calloc(count, size);
}

void *realloc(void *memory, size_t size)
{
    by_others++;
    return __libc_realloc(memory, size);
}

static void *openssl_realloc(void *memory, size_t size, const char *file, int line)
{
    (void)file, (void)line;
    by_openssl++;
    return __libc_realloc(memory, size);
}

static void *openssl_malloc(size_t size, const char *file, int line)
{
    return openssl_realloc(NULL, size, file, line);
}

static void on_reply(void *user, const synod_reply_t *reply)
{
    (void)user;
    CHECK(reply->status == SYNOD_OK);
}

/* Returns how often OpenSSL has allocated. */
static long call(synod_client_t *client, int count)
{
    long before = by_openssl;
    for (int i = 0; i < count; i++) {
        CHECK(synod_client_command(client, "", 0, 0, 30000) == 0);
        while (synod_client_status(client).pending > 0)
            CHECK(synod_client_wait(client, -1) >= 0);
    }
    return by_openssl - before;
}

static long look_up(void)
{
    long before = by_others;
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *results;
    CHECK(getaddrinfo("localhost", NULL, &hints, &results) == 0);
    freeaddrinfo(results);
    return by_others - before;
}

int main(int argc, char **argv)
{
    CHECK(argc == 2 && CRYPTO_set_mem_functions(openssl_malloc, openssl_realloc, NULL));
    synod_client_t *client;
    synod_options_t options = {.directory = argv[1], .on_reply = on_reply};
    CHECK(synod_client_open(&client, &options, NULL) == 0);
    call(client, 1);

    long connected = by_others, commands = call(client, COMMANDS);
    synod_interest_t interest;
    synod_client_interest(client, &interest);
    shutdown(interest.fds[0].fd, SHUT_RDWR); /* The next write would raise SIGPIPE. */
    long reconnection = call(client, 1);
    CHECK(synod_client_status(client).connections > 1);
    CHECK(connected > 0 && by_others == connected);

    long first_lookup = look_up(), lookup = look_up();
    printf("allocations by OpenSSL: %ld in %d round trips, %ld in a reconnection\n", commands,
           COMMANDS, reconnection);
    printf("allocations by getaddrinfo: %ld at first, then %ld\n", first_lookup, lookup);
    synod_client_close(client);
}
