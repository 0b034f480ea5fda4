/* The formats that are text: lists of members, cluster.properties, and a session's token. */
#ifndef SYNOD_PARSE_H
#define SYNOD_PARSE_H

#include "base.h"

struct member {
    char host[256]; /* An IPv6 address has no brackets here. */
    uint16_t port;
    uint16_t id; /* 0 if the entry has none. */
    bool may_lead;
    bool has_state;
};

struct properties {
    int64_t cluster_id;
    struct span members, certificate_file, key_file, ca_file;
};

struct token {
    int64_t cluster_id, client_id, nonce, session_id;
    uint32_t generation;
};

/* Takes the first [ID=]HOST:PORT[/ROLE] from a list. Returns false if it is malformed. */
bool synod_parse_member(struct span *list, struct member *member);

/* The results point into the text. Returns NULL, or what is wrong. */
const char *synod_parse_properties(struct span text, struct properties *properties);

bool synod_parse_token(struct span text, struct token *token);
void synod_format_token(const struct token *token, char text[SYNOD_TOKEN_SIZE]);

#endif
