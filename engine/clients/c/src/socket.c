#include "socket.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <unistd.h>

static bool must_retry(void)
{
    return errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR;
}

static int fail_to_connect(synod_error_t *error)
{
    return synod_fail_errno(error, E_BROKEN, errno,
                            "cannot be reached; check the address, and that the node is running");
}

int synod_socket_open(const struct sockaddr *address, synod_error_t *error)
{
    int fd = socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return synod_fail_errno(error, E_BROKEN, errno, "cannot be reached without a socket");
    int on = 1;
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    socklen_t length =
        address->sa_family == AF_INET ? sizeof(struct sockaddr_in) : sizeof(struct sockaddr_in6);
    if (connect(fd, address, length) == 0 || errno == EINPROGRESS || errno == EINTR)
        return fd;
    fail_to_connect(error);
    close(fd);
    return error->code;
}

int synod_socket_greet(int fd, const char *data, size_t length, synod_error_t *error)
{
    ssize_t sent = send(fd, data, length, MSG_NOSIGNAL);
    if (sent == (ssize_t)length)
        return 1;
    return sent < 0 && (must_retry() || errno == ENOTCONN) ? 0 : fail_to_connect(error);
}

ssize_t synod_socket_read(int fd, char *data, size_t capacity, synod_error_t *error)
{
    ssize_t length = recv(fd, data, capacity, 0);
    if (length > 0)
        return length;
    if (length == 0)
        return synod_fail(error, E_BROKEN, "closed the connection");
    return must_retry() ? 0 : synod_fail_errno(error, E_BROKEN, errno, "lost the connection");
}

size_t synod_socket_write(int fd, const char *data, size_t length)
{
    ssize_t sent = send(fd, data, length, MSG_NOSIGNAL);
    return sent > 0 ? (size_t)sent : 0;
}

bool synod_socket_is_reset(int fd)
{
    return send(fd, "", 0, MSG_NOSIGNAL) < 0 && !must_retry();
}
