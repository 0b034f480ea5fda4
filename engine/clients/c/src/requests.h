/* Sends commands and queries, and reports their outcomes. */
#ifndef SYNOD_REQUESTS_H
#define SYNOD_REQUESTS_H

#include "client.h"

/* Gives up the queries that may be why the admitted node has failed or been replaced unannounced.
 */
void synod_requests_on_node_lost(synod_client_t *client, const struct link *link);
/* Starts again with the oldest requests. */
void synod_requests_on_admitted(synod_client_t *client);
int synod_requests_send(synod_client_t *client);
/* Fails the requests whose deadlines have passed, and sends tail-loss probes. */
int synod_requests_check(synod_client_t *client);
/* Returns the time at which one of the two functions above has work to do. */
int64_t synod_requests_due_ns(synod_client_t *client);
/* Returns false if the frame is malformed. If it sets is_behind, pass the frame again later. */
bool synod_requests_on_replies(synod_client_t *client, const struct frame *frame);
void synod_requests_fail_all(synod_client_t *client);
/* Stops the client if a command is too long that the session's previous client may have sent. */
void synod_requests_stop_replay(synod_client_t *client);

#endif
