/* Mutual TLS on a connected socket. The build selects tls_openssl.c or tls_none.c. */
#ifndef SYNOD_TLS_H
#define SYNOD_TLS_H

#include "socket.h"

/* Holds the name of an application protocol, with its terminating zero. */
#define PROTOCOL_SIZE 64

struct tls_context;
struct tls;

int synod_tls_load(struct tls_context **context, const char *certificate_file, const char *key_file,
                   const char *ca_file, synod_error_t *error);
void synod_tls_unload(struct tls_context *context);

/*
 * Returns NULL if there is no memory. The caller keeps the socket. The node must confirm its
 * greeting by selecting `protocol` with ALPN.
 */
struct tls *synod_tls_open(struct tls_context *context, int fd, const char *protocol);
void synod_tls_close(struct tls *tls);

/*
 * Like synod_socket_read. It also advances the handshake, and fails with SYNOD_E_REFUSED if another
 * attempt would fail too.
 */
ssize_t synod_tls_read(struct tls *tls, char *data, size_t capacity, synod_error_t *error);

/* Like synod_socket_write. It takes no data until the node has proved to be a member. */
size_t synod_tls_write(struct tls *tls, const char *data, size_t length);

/* Returns true if a read has work to do although the socket may not be readable. */
bool synod_tls_has_input(const struct tls *tls);

/* Returns true if a write has work to do. */
bool synod_tls_has_output(const struct tls *tls, bool has_plaintext);

#endif
