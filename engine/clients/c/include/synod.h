/*
 * The Synod client for C.
 *
 * A client has each of its commands applied exactly once and in order, also across failovers. A
 * feed delivers the cluster's events exactly once and in order. Both do all their work inside their
 * poll function, start no threads, raise no signals, and allocate their memory when they are
 * opened. One thread at a time may use a handle. Different handles share only a limit on the TLS
 * handshakes that run at once, so any threads may use them.
 */
#ifndef SYNOD_H
#define SYNOD_H

#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

#ifdef __cplusplus
extern "C" {
#endif

#define SYNOD_API __attribute__((visibility("default")))

/** The most addresses that a handle knows, and so the most descriptors that it has. */
#define SYNOD_MAX_FDS 32

/** The size of a session's token, including its terminating zero. */
#define SYNOD_TOKEN_SIZE 80

typedef struct synod_client synod_client_t;
typedef struct synod_feed synod_feed_t;

/** Functions return these negative codes, and a reply has one as its status. */
enum synod_code {
    SYNOD_OK = 0,

    SYNOD_E_INVALID = -1,  /**< An argument, an option or the client directory is invalid. */
    SYNOD_E_SYSTEM = -2,   /**< The system has no memory or no random numbers. */
    SYNOD_E_FULL = -3,     /**< The window or the buffer is full. Poll, and try again. */
    SYNOD_E_TOO_LONG = -4, /**< The request is longer than the client or the cluster allows. */

    /* After one of these, the handle has stopped for good. */
    SYNOD_E_REFUSED = -5,       /**< No node admits this client, or it refuses them. */
    SYNOD_E_SESSION_ENDED = -6, /**< The session has expired, or another client owns it. */
    SYNOD_E_LOST = -7,          /**< Events are lost, and there is no on_lost callback. */

    /* These are the outcomes of requests. */
    SYNOD_E_NOT_SENT = -8,  /**< The command will never be applied. It is safe to send it again. */
    SYNOD_E_UNKNOWN = -9,   /**< The command may be applied. Do not send it again. */
    SYNOD_E_REJECTED = -10, /**< The request was rejected, and has had no effect. */
    SYNOD_E_EVICTED = -11,  /**< The command has run, but its outcome is no longer cached. */
    SYNOD_E_REPLY_TOO_LONG = -12, /**< The command was applied, but its reply is too long. */
    SYNOD_E_TIMEOUT = -13,        /**< The query has no result, and has had no effect. */
    SYNOD_E_FAILED = -14, /**< The state machine threw, so the command may be applied in part. */

    /** The feed has stopped for good, because the cluster cannot vouch for its earlier events. */
    SYNOD_E_HISTORY = -15
};

/** Returns a constant text that describes a code and its remedy. */
SYNOD_API const char *synod_strerror(int code);

/** Receives the reason why a handle could not be opened. */
typedef struct synod_error {
    int code;
    char message[512];
} synod_error_t;

typedef enum synod_consistency {
    SYNOD_LINEARIZABLE = 1, /**< Reflects every completed command, as confirmed by a quorum. */
    SYNOD_LEASE = 2,        /**< The same, without a round trip if the leader holds a lease. */
    SYNOD_STALE = 3         /**< Reflects the state of one node, which may be out of date. */
} synod_consistency_t;

/** The outcome of a command or a query. It is valid only during the callback. */
typedef struct synod_reply {
    uint64_t tag;     /**< The caller's tag of the request. */
    int status;       /**< SYNOD_OK, or one of the outcomes in synod_code. */
    bool is_query;    /**< False for a command. */
    int64_t sequence; /**< The command's number in its session, or 0 if it has none yet. */
    int64_t instance; /**< The position in the log that the reply reflects, or 0. */
    const void *data; /**< The reply. After a failure, it is the cause as unterminated text. */
    size_t length;
} synod_reply_t;

/** A push or an event. It is valid only during the callback. */
typedef struct synod_message {
    int64_t number;   /**< From 1, in the session for a push, and in the cluster for an event. */
    int64_t instance; /**< The position in the log that caused a push. */
    int64_t time_ns;  /**< The cluster time of an event, since 1970. */
    const void *data;
    size_t length;
} synod_message_t;

/**
 * The options of a client or a feed. Zero selects the default of every field, so start from `{0}`.
 * The library keeps none of the strings.
 *
 * Callbacks run inside poll, close and detach. They may send requests, but must not poll, close or
 * detach their own handle.
 */
typedef struct synod_options {
    /** The client directory that `synod init` or `synod cert issue` has written. */
    const char *directory;
    /** HOST:PORT for each node, separated by commas. It replaces the directory's addresses. */
    const char *members;
    /**
     * The client's principal in a cluster without TLS: up to 64 characters of A-Z a-z 0-9 . _ @ -,
     * starting with a letter or a digit. With TLS, nodes refuse any name but the certificate's.
     */
    const char *name;
    /** The id of a cluster without TLS, if there is no directory. */
    int64_t cluster_id;

    /** The most commands without a reply, a power of two. Queries have their own. Default 1,024. */
    uint32_t window;
    /** The longest command or query in bytes. The default is 64 KiB, and the maximum 1 MiB. */
    uint32_t max_request_length;
    /** The bytes for commands without a reply. Queries have their own. The default is 4 MiB. */
    uint32_t buffer_length;
    /** A connection is replaced if its node is silent for this long. The default is 400. */
    uint32_t leader_timeout_ms;
    /** The timeout of a query that is given none. The default is 10,000. */
    uint32_t query_timeout_ms;
    /** The handle stops if no node admits it in this time. Default 10,000; negative for never. */
    int32_t connect_timeout_ms;
    /** The client has no session, and sends only queries, to any node. */
    bool read_only;
    /** Never reach a node through another one. */
    bool no_forwarding;

    /** The token of a session to resume. The client continues after its last applied command. */
    const char *resume;
    /**
     * Makes a resuming client start at this sequence instead. Send the same commands again from
     * there, and skip none. Those that were already applied get their original replies.
     */
    int64_t resume_from;

    /** The first argument of every callback. */
    void *user;
    /**
     * Called exactly once for each accepted request. The cluster replies to commands in their
     * order, and keeps each reply until a later poll confirms it.
     */
    void (*on_reply)(void *user, const synod_reply_t *reply);
    /** Called if the outcome of a command arrives after on_reply has reported SYNOD_E_UNKNOWN. */
    void (*on_late_reply)(void *user, const synod_reply_t *reply);
    /** Called for each push or event. A client without this callback accepts no pushes. */
    void (*on_message)(void *user, const synod_message_t *message);
    /** Called for pushes or events that will never arrive. A feed without this callback stops. */
    void (*on_lost)(void *user, int64_t first, int64_t count);
    /**
     * Writes the addresses of a host name, and returns their count, or 0 if they are not known yet.
     * It is called for every connection to a name, and must not block. The library sets the port.
     *
     * The default is getaddrinfo, which blocks. It is called only while no connection works.
     */
    int (*resolve)(void *user, const char *host, struct sockaddr_storage *addresses, int capacity);
} synod_options_t;

/** What a handle waits for. It is valid until the next request or poll. */
typedef struct synod_interest {
    struct pollfd fds[SYNOD_MAX_FDS]; /**< Wait for these level-triggered, and never close them. */
    nfds_t count;
    int timeout_ms; /**< Poll after this time at the latest. It is 0 if there is work to do. */
    /** Changes if a socket was opened. Register the descriptors again, as numbers are reused. */
    uint64_t generation;
} synod_interest_t;

typedef struct synod_status {
    bool is_connected;      /**< A node has admitted the client, and has not failed since. */
    bool is_forwarded;      /**< The connection leads through another node. */
    int node_id;            /**< The connected node, or 0. */
    int64_t first_sequence; /**< Of this client's first command. 0 until it is first connected. */
    uint64_t pending;       /**< The requests for which on_reply has not been called yet. */
    uint64_t connections;   /**< How often the client has been admitted. */
    uint64_t probes;        /**< The tail-loss probes that it has sent. */
} synod_status_t;

/**
 * Creates a client, which connects while it is polled.
 *
 * @param error may be NULL.
 * @return 0, SYNOD_E_INVALID or SYNOD_E_SYSTEM.
 */
SYNOD_API int synod_client_open(synod_client_t **client, const synod_options_t *options,
                                synod_error_t *error);

/** Fails the pending requests, ends the session and frees the client, which may be NULL. */
SYNOD_API void synod_client_close(synod_client_t *client);

/**
 * Fails the pending requests and frees the client, but leaves the session for another client.
 *
 * @param token receives the same as from synod_client_token. It may be NULL.
 */
SYNOD_API void synod_client_detach(synod_client_t *client, char token[SYNOD_TOKEN_SIZE]);

/**
 * Copies a command, which the next poll sends if the client is connected.
 *
 * @param tag any value. It is returned in the reply.
 * @param timeout_ms after this time, the command fails with SYNOD_E_NOT_SENT if it could be
 * withdrawn, and otherwise with SYNOD_E_UNKNOWN. With 0, it waits as long as the session lasts.
 * @return 0, SYNOD_E_FULL, SYNOD_E_TOO_LONG, SYNOD_E_INVALID for a read-only client, or the code
 * that has stopped the client. Unless it is 0, the command is not sent, and gets no callback.
 */
SYNOD_API int synod_client_command(synod_client_t *client, const void *data, size_t length,
                                   uint64_t tag, uint32_t timeout_ms);

/**
 * Provides space in which to encode a command without a copy. It is aligned to 8 bytes. A claim
 * that is not committed before the next command, claim or poll is abandoned.
 *
 * @return the same as synod_client_command.
 */
SYNOD_API int synod_client_claim(synod_client_t *client, size_t capacity, void **buffer);

/** Accepts the first bytes of the claim as a command. Returns 0 or SYNOD_E_INVALID. */
SYNOD_API int synod_client_commit(synod_client_t *client, size_t length, uint64_t tag,
                                  uint32_t timeout_ms);

/**
 * Like synod_client_command, for a query. A timeout of 0 selects query_timeout_ms. The query fails
 * with SYNOD_E_TIMEOUT after that time, or earlier if it may have stopped its node.
 */
SYNOD_API int synod_client_query(synod_client_t *client, synod_consistency_t consistency,
                                 const void *data, size_t length, uint64_t tag,
                                 uint32_t timeout_ms);

/**
 * Like synod_client_query with SYNOD_STALE, but the node holds the query until it has applied an
 * instance. The query fails with SYNOD_E_REJECTED if the cluster has not reached that instance.
 *
 * @param min_instance the instance of a reply that the result must reflect, or 0 for any.
 */
SYNOD_API int synod_client_stale_query(synod_client_t *client, int64_t min_instance,
                                       const void *data, size_t length, uint64_t tag,
                                       uint32_t timeout_ms);

/**
 * Sends the new requests, runs the callbacks, and maintains the connections. The session expires if
 * the client is not polled for the cluster's `session.timeout.ms`. If the callbacks take more than
 * about 50 ms, the remaining ones wait for the next poll.
 *
 * @return the amount of work done, or the code that has stopped the client.
 */
SYNOD_API int synod_client_poll(synod_client_t *client);

/** Tells an event loop when to poll again. Call it each time before the loop sleeps. */
SYNOD_API void synod_client_interest(synod_client_t *client, synod_interest_t *interest);

/** Sleeps until there is work, but at most this long unless it is negative. Then it polls. */
SYNOD_API int synod_client_wait(synod_client_t *client, int timeout_ms);

/** Says why the client is not connected or has stopped. The text is valid until the next poll. */
SYNOD_API const char *synod_client_problem(const synod_client_t *client);

SYNOD_API synod_status_t synod_client_status(const synod_client_t *client);

/** Writes the secret that resumes the session. Without a session, it is empty, and this fails. */
SYNOD_API bool synod_client_token(const synod_client_t *client, char token[SYNOD_TOKEN_SIZE]);

/**
 * Creates a subscriber in the cluster's current history, which connects while it is polled.
 *
 * @param from the number of the first event, from 1, or 0 for the next one that is published.
 * @return the same as synod_client_open.
 */
SYNOD_API int synod_feed_open(synod_feed_t **feed, const synod_options_t *options, int64_t from,
                              synod_error_t *error);

/**
 * Like synod_feed_open, but continues at a saved position. Unless the cluster still has the events
 * before that position, a poll fails with SYNOD_E_HISTORY.
 *
 * @param history the result of synod_feed_history, or 0 to accept the current history.
 * @param from the result of synod_feed_next at the same time.
 */
SYNOD_API int synod_feed_resume(synod_feed_t **feed, const synod_options_t *options,
                                int64_t history, int64_t from, synod_error_t *error);

/** Returns the number of the next event, or 0 while it is unknown. Save it to continue later. */
SYNOD_API int64_t synod_feed_next(const synod_feed_t *feed);

/**
 * Returns the id of the history to which the events belong, or 0 while it is unknown. Save it with
 * the event number, because every bootstrap, restore and unsafe recovery begins another history.
 */
SYNOD_API int64_t synod_feed_history(const synod_feed_t *feed);

/**
 * After SYNOD_E_HISTORY, returns the last event that is the same in the cluster's current history,
 * or 0 if none is. Discard what you have derived from later ones, and resume after it.
 *
 * @param history receives the id of the current history, unless it is NULL.
 * @return -1 if the feed has not stopped with that code.
 */
SYNOD_API int64_t synod_feed_last_safe(const synod_feed_t *feed, int64_t *history);

/* These work like the client's functions with the same names. */
SYNOD_API void synod_feed_close(synod_feed_t *feed);
SYNOD_API int synod_feed_poll(synod_feed_t *feed);
SYNOD_API void synod_feed_interest(synod_feed_t *feed, synod_interest_t *interest);
SYNOD_API int synod_feed_wait(synod_feed_t *feed, int timeout_ms);
SYNOD_API const char *synod_feed_problem(const synod_feed_t *feed);

#ifdef __cplusplus
}
#endif

#endif
