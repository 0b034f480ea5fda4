/* Handles the nodes' messages, and the admission to the session. */
#ifndef SYNOD_SESSION_H
#define SYNOD_SESSION_H

#include "client.h"

int synod_session_init(synod_client_t *client, synod_error_t *error);
/* Handles the complete frames of a link for one slice. Returns their count, or an error. */
int synod_session_receive(synod_client_t *client, struct link *link);
void synod_session_authenticate(synod_client_t *client, struct link *link);
bool synod_session_connect(synod_client_t *client, struct link *link);
void synod_session_disconnect(synod_client_t *client);

#endif
