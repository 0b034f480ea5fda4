#include "cluster.h"

#include "tls.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>

#define MAX_PROPERTIES_LENGTH (64 << 10)
#define MAX_PATH 4096

/* A failover ends within this time, so a lookup does not delay it. */
#define LOOKUP_INTERVAL_NS (2 * SECOND)

#define DIRECTORY_REMEDY "use a client directory from `synod init` or `synod cert issue`"

static void add_address(struct node *node, const struct sockaddr *address)
{
    if (node->address_count == MAX_ADDRESSES)
        return;
    union address *added = &node->addresses[node->address_count];
    if (address->sa_family == AF_INET) {
        memcpy(added, address, sizeof added->v4);
        added->v4.sin_port = htons(node->member.port);
        node->address_count++;
    } else if (address->sa_family == AF_INET6) {
        memcpy(added, address, sizeof added->v6);
        added->v6.sin6_port = htons(node->member.port);
        node->address_count++;
    }
}

static void init_node(struct node *node, const struct member *member)
{
    *node = (struct node){.member = *member};
    snprintf(node->name, sizeof node->name, strchr(member->host, ':') ? "[%s]:%d" : "%s:%d",
             member->host, member->port);
    union address address = {.v6 = {0}};
    if (inet_pton(AF_INET, member->host, &address.v4.sin_addr) == 1)
        address.any.sa_family = AF_INET;
    else if (inet_pton(AF_INET6, member->host, &address.v6.sin6_addr) == 1)
        address.any.sa_family = AF_INET6;
    add_address(node, &address.any);
    node->is_numeric = node->address_count > 0;
}

static struct node *find_node(struct cluster *cluster, const struct member *member)
{
    for (struct node *node = cluster->nodes; node < cluster->nodes + cluster->node_count; node++)
        if (node->member.port == member->port && strcmp(node->member.host, member->host) == 0)
            return node;
    return NULL;
}

/* Returns NULL if the table is full. The slot of a former member is reused. */
static struct node *add_node(struct cluster *cluster, const struct member *member)
{
    for (int i = 0; i < MAX_NODES; i++) {
        struct node *node = &cluster->nodes[i];
        if (!node_is_current(node) && node->connections == 0) {
            init_node(node, member);
            cluster->node_count = MAX(cluster->node_count, i + 1);
            return node;
        }
    }
    return NULL;
}

static int add_seeds(struct cluster *cluster, struct span seeds, synod_error_t *error)
{
    if (seeds.length == 0)
        return synod_fail(error, SYNOD_E_INVALID, "no members are given; " DIRECTORY_REMEDY);
    for (struct span rest = seeds; rest.length > 0;) {
        struct member member;
        if (!synod_parse_member(&rest, &member))
            return synod_fail(error, SYNOD_E_INVALID,
                              "members=%.*s is invalid; write HOST:PORT for each node, separated "
                              "by commas, and an IPv6 address in brackets",
                              SPAN_ARGS(seeds));
        member.id = 0;
        struct node *node = find_node(cluster, &member);
        if (node || (node = add_node(cluster, &member)))
            node->is_seed = true;
    }
    return 0;
}

static const char *path_in(const char *directory, struct span name, char path[MAX_PATH])
{
    bool is_absolute = name.data[0] == '/';
    snprintf(path, MAX_PATH, "%s%s%.*s", is_absolute ? "" : directory, is_absolute ? "" : "/",
             (int)name.length, name.data);
    return path;
}

/* Returns the length of the file, or an error. */
static int read_properties(const char *path, char *text, synod_error_t *error)
{
    FILE *file = fopen(path, "re");
    size_t length = file ? fread(text, 1, MAX_PROPERTIES_LENGTH, file) : 0;
    int cause = !file || ferror(file) ? errno : length == MAX_PROPERTIES_LENGTH ? EFBIG : 0;
    if (file)
        fclose(file);
    if (cause)
        return synod_fail_errno(error, SYNOD_E_INVALID, cause, "cannot read %s; " DIRECTORY_REMEDY,
                                path);
    return (int)length;
}

static int load_directory(struct cluster *cluster, char *text, synod_error_t *error)
{
    const char *directory = cluster->options.directory, *members = cluster->options.members;
    char path[MAX_PATH], key[MAX_PATH], ca[MAX_PATH];
    int length =
        read_properties(path_in(directory, span_of("cluster.properties"), path), text, error);
    if (length < 0)
        return length;
    struct properties properties;
    const char *fault = synod_parse_properties((struct span){text, (size_t)length}, &properties);
    if (fault)
        return synod_fail(error, SYNOD_E_INVALID, "%s: %s; " DIRECTORY_REMEDY, path, fault);
    cluster->id = properties.cluster_id;
    if (add_seeds(cluster, members ? span_of(members) : properties.members, error) < 0)
        return members ? error->code
                       : synod_fail(error, error->code, "%s: %s", path, error->message);
    if (properties.ca_file.length == 0)
        return 0;
    return synod_tls_load(&cluster->tls, path_in(directory, properties.certificate_file, path),
                          path_in(directory, properties.key_file, key),
                          path_in(directory, properties.ca_file, ca), error);
}

static int copy_name(struct cluster *cluster, const char *name, synod_error_t *error)
{
    size_t length =
        strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._@-");
    if (name[length] != '\0' || length > MAX_NAME_LENGTH || strspn(name, "._@-") > 0)
        return synod_fail(error, SYNOD_E_INVALID,
                          "name must start with a letter or a digit, and have at most %d of the "
                          "characters A-Z a-z 0-9 . _ @ -",
                          MAX_NAME_LENGTH);
    memcpy(cluster->name, name, length);
    cluster->name_length = (uint32_t)length;
    return 0;
}

int synod_cluster_init(struct cluster *cluster, const synod_options_t *options,
                       synod_error_t *error)
{
    cluster->options = *options;
    cluster->id = options->cluster_id;
    if (options->name && copy_name(cluster, options->name, error) < 0)
        return SYNOD_E_INVALID;
    if (!options->directory)
        return add_seeds(cluster, span_of(options->members ? options->members : ""), error);
    char *text = malloc(MAX_PROPERTIES_LENGTH);
    int result = text ? load_directory(cluster, text, error)
                      : synod_fail(error, SYNOD_E_SYSTEM, "there is no memory for the directory");
    free(text);
    return result;
}

void synod_cluster_destroy(struct cluster *cluster)
{
    synod_tls_unload(cluster->tls);
}

bool synod_cluster_update(struct cluster *cluster, int32_t configuration, struct span members)
{
    struct member member;
    for (struct span rest = members; rest.length > 0;)
        if (!synod_parse_member(&rest, &member) || member.id == 0)
            return false;
    if (configuration <= cluster->configuration || members.length == 0)
        return true;
    cluster->configuration = configuration;
    for (int i = 0; i < cluster->node_count; i++)
        cluster->nodes[i].member.id = 0;
    /* The members that stay come first, so that a new one does not take their slots. */
    for (struct span rest = members; rest.length > 0 && synod_parse_member(&rest, &member);) {
        struct node *node = find_node(cluster, &member);
        if (node)
            node->member = member;
    }
    for (struct span rest = members; rest.length > 0 && synod_parse_member(&rest, &member);)
        if (!find_node(cluster, &member))
            add_node(cluster, &member);
    return true;
}

const struct member *synod_cluster_member(const struct cluster *cluster, int id)
{
    for (int i = 0; id != 0 && i < cluster->node_count; i++)
        if (cluster->nodes[i].member.id == id)
            return &cluster->nodes[i].member;
    return NULL;
}

/* If the lookup fails, the previous addresses stay. */
static void look_up(struct node *node)
{
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *results;
    if (getaddrinfo(node->member.host, NULL, &hints, &results) == 0) {
        node->address_count = 0;
        for (struct addrinfo *result = results; result; result = result->ai_next)
            add_address(node, result->ai_addr);
        freeaddrinfo(results);
    }
    node->is_stale = false;
    node->looked_up_ns = clock_ns(CLOCK_MONOTONIC);
}

void synod_cluster_look_up(struct cluster *cluster, int64_t outage_ns)
{
    for (struct node *node = cluster->nodes; node < cluster->nodes + cluster->node_count; node++) {
        if (node->is_numeric || !node_is_current(node) || cluster->options.resolve)
            continue;
        if (node->looked_up_ns == 0 ||
            (node->is_stale && outage_ns >= LOOKUP_INTERVAL_NS &&
             clock_ns(CLOCK_MONOTONIC) - node->looked_up_ns >= LOOKUP_INTERVAL_NS))
            look_up(node);
    }
}

const union address *synod_cluster_address(struct cluster *cluster, struct node *node)
{
    const synod_options_t *options = &cluster->options;
    if (!node->is_numeric && options->resolve) {
        struct sockaddr_storage results[MAX_ADDRESSES] = {{0}};
        int count = options->resolve(options->user, node->member.host, results, MAX_ADDRESSES);
        node->address_count = 0;
        for (int i = 0; i < MIN(count, MAX_ADDRESSES); i++)
            add_address(node, (const struct sockaddr *)&results[i]);
    }
    return node->address_count ? &node->addresses[node->failures % node->address_count] : NULL;
}
