/* Finds the leader, and keeps the connections alive. */
#ifndef SYNOD_LINKS_H
#define SYNOD_LINKS_H

#include "client.h"

bool synod_links_init(synod_client_t *client);
void synod_links_tick(synod_client_t *client);
int synod_links_poll(synod_client_t *client);
void synod_links_interest(synod_client_t *client, synod_interest_t *interest, int64_t due_ns);

#endif
