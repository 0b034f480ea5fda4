/*
 * Non-blocking TCP sockets. Here and in the layers above, the message of a connection's error
 * continues the words "the node at HOST:PORT".
 */
#ifndef SYNOD_SOCKET_H
#define SYNOD_SOCKET_H

#include "base.h"

#include <sys/types.h>

/* The connection has failed, but another one may work. The user never sees this code. */
#define E_BROKEN (-100)

/* Starts to connect. Returns the descriptor, or an error. */
int synod_socket_open(const struct sockaddr *address, synod_error_t *error);

/* Sends the first few bytes. Returns 1 if it has, 0 if the socket is still connecting, or an error.
 */
int synod_socket_greet(int fd, const char *data, size_t length, synod_error_t *error);

/* Returns the bytes that were read, which may be none, or an error. */
ssize_t synod_socket_read(int fd, char *data, size_t capacity, synod_error_t *error);

/* Returns the bytes that were written. A later read reports a failure, after the node's last words.
 */
size_t synod_socket_write(int fd, const char *data, size_t length);

/* Returns true if the connection has been reset, even if it still has unread input. */
bool synod_socket_is_reset(int fd);

#endif
