/*
 * OpenSSL works on a pair of memory buffers, and this file moves the ciphertext. Several records
 * therefore share a system call, an idle poll does not enter OpenSSL, and no write raises SIGPIPE.
 */
#include "tls.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <sys/stat.h>

/* Holds the records of a full output buffer, so that they take one system call. */
#define CIPHERTEXT_LENGTH (68 << 10)
/* Holds a client's synod: URI, and the start of a member's. */
#define IDENTITY_SIZE 128

enum {
    CERTIFICATE,
    KEY,
    AUTHORITIES,
    FILES
};

struct tls_context {
    SSL_CTX *ssl;
    char *files[FILES];
    int64_t stamps[FILES][3]; /* Of the files that were loaded. */
};

struct tls {
    const struct tls_context *context;
    int fd;
    SSL *ssl;
    BIO *network;
    bool is_verified; /* The handshake has ended, and the node is a member. */
    bool is_accepted; /* The node has sent data, so it has accepted our certificate. */
    bool has_input;   /* OpenSSL can make progress without more ciphertext. */
};

/* Returns the first cause in OpenSSL's queue of errors, and empties the queue. */
static const char *take_reason(void)
{
    unsigned long code = ERR_get_error();
    ERR_clear_error();
    if (ERR_SYSTEM_ERROR(code))
        return "the file is missing or is not readable";
    const char *reason = ERR_reason_error_string(code);
    return reason ? reason : "no reason is given";
}

static int fail_to_load(synod_error_t *error, const char *what, const char *file)
{
    return synod_fail(error, SYNOD_E_INVALID,
                      "cannot load the TLS %s %s (%s); get a new directory with `synod cert issue`",
                      what, file, take_reason());
}

/* Only the owner may have access, except that the group may read a file of root. */
static bool is_private(const char *file)
{
    struct stat status;
    return stat(file, &status) == 0 && (status.st_mode & (status.st_uid == 0 ? 0037 : 0077)) == 0;
}

static int configure(SSL_CTX *ssl, const char *certificate_file, const char *key_file,
                     const char *ca_file, synod_error_t *error)
{
    SSL_CTX_set_min_proto_version(ssl, TLS1_3_VERSION);
    SSL_CTX_set_ciphersuites(ssl, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:"
                                  "TLS_CHACHA20_POLY1305_SHA256");
    SSL_CTX_set_verify(ssl, SSL_VERIFY_PEER, NULL);
    /* An authority in ca.crt is trusted even if it is not a root, as it is by the nodes. */
    X509_STORE_set_flags(SSL_CTX_get_cert_store(ssl), X509_V_FLAG_PARTIAL_CHAIN);
    SSL_CTX_set_mode(ssl, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    /* Without a password, OpenSSL would ask for that of an encrypted key on the terminal. */
    SSL_CTX_set_default_passwd_cb_userdata(ssl, "");
    if (SSL_CTX_use_certificate_chain_file(ssl, certificate_file) != 1)
        return fail_to_load(error, "certificate", certificate_file);
    if (SSL_CTX_use_PrivateKey_file(ssl, key_file, SSL_FILETYPE_PEM) != 1 ||
        SSL_CTX_check_private_key(ssl) != 1)
        return fail_to_load(error, "certificate's key", key_file);
    if (!is_private(key_file))
        return synod_fail(error, SYNOD_E_INVALID,
                          "other users can access the TLS key %s; run `chmod 600` on it", key_file);
    if (SSL_CTX_load_verify_file(ssl, ca_file) != 1)
        return fail_to_load(error, "certificate authorities", ca_file);
    return 0;
}

/* Copies a certificate's synod: URI. Returns false unless it has exactly one. */
static bool read_identity(const X509 *certificate, char identity[IDENTITY_SIZE])
{
    int identities = 0;
    GENERAL_NAMES *names = X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
    for (int i = 0; i < sk_GENERAL_NAME_num(names); i++) {
        const GENERAL_NAME *name = sk_GENERAL_NAME_value(names, i);
        if (name->type != GEN_URI)
            continue;
        const char *uri = (const char *)ASN1_STRING_get0_data(name->d.uniformResourceIdentifier);
        int length = ASN1_STRING_length(name->d.uniformResourceIdentifier);
        if (length >= 6 && OPENSSL_strncasecmp(uri, "synod:", 6) == 0 && identities++ == 0)
            snprintf(identity, IDENTITY_SIZE, "%.*s", length, uri);
    }
    GENERAL_NAMES_free(names);
    return identities == 1;
}

static bool is_issued_by_our_authority(SSL_CTX *ssl)
{
    STACK_OF(X509) *chain = NULL;
    SSL_CTX_get0_chain_certs(ssl, &chain);
    X509_STORE_CTX *store = X509_STORE_CTX_new();
    bool is_issued = !store ||
                     !X509_STORE_CTX_init(store, SSL_CTX_get_cert_store(ssl),
                                          SSL_CTX_get0_certificate(ssl), chain) ||
                     !X509_STORE_CTX_set_purpose(store, X509_PURPOSE_SSL_CLIENT) ||
                     X509_verify_cert(store) == 1;
    X509_STORE_CTX_free(store);
    ERR_clear_error();
    return is_issued;
}

/* Returns why a node would refuse our certificate, or NULL. A node cannot choose its alert. */
static const char *own_fault(SSL_CTX *ssl)
{
    const X509 *certificate = SSL_CTX_get0_certificate(ssl);
    if (X509_cmp_current_time(X509_get0_notAfter(certificate)) < 0)
        return "has expired; run `synod cert renew`, or correct the clock";
    if (X509_cmp_current_time(X509_get0_notBefore(certificate)) > 0)
        return "is not yet valid; correct the clock";
    if (!is_issued_by_our_authority(ssl))
        return "is from an unknown authority; give the client and the nodes the current files";
    return NULL;
}

static bool may_replace(SSL_CTX *former, SSL_CTX *next)
{
    char before[IDENTITY_SIZE], after[IDENTITY_SIZE];
    return read_identity(SSL_CTX_get0_certificate(former), before) &&
           read_identity(SSL_CTX_get0_certificate(next), after) && strcmp(before, after) == 0 &&
           (!own_fault(next) || own_fault(former));
}

/* Loads the files if they have changed. The former ones stay if the new ones are worse. */
static int refresh(struct tls_context *context, synod_error_t *error)
{
    char **files = context->files;
    int64_t stamps[FILES][3] = {{0}};
    for (int i = 0; i < FILES; i++) {
        struct stat file;
        if (stat(files[i], &file) == 0) {
            stamps[i][0] = (int64_t)file.st_ino;
            stamps[i][1] = file.st_size;
            stamps[i][2] = file.st_ctime;
        }
    }
    if (context->ssl && memcmp(stamps, context->stamps, sizeof stamps) == 0)
        return 0;
    ERR_clear_error();
    SSL_CTX *ssl = SSL_CTX_new(TLS_client_method());
    if (!ssl)
        return synod_fail(error, SYNOD_E_SYSTEM, "cannot set up TLS (%s)", take_reason());
    int result = configure(ssl, files[CERTIFICATE], files[KEY], files[AUTHORITIES], error);
    if (result == 0 && context->ssl && !may_replace(context->ssl, ssl))
        result = SYNOD_E_INVALID;
    SSL_CTX_free(result == 0 ? context->ssl : ssl); /* Open connections hold references. */
    if (result == 0) {
        context->ssl = ssl;
        memcpy(context->stamps, stamps, sizeof stamps);
    }
    return result;
}

int synod_tls_load(struct tls_context **context, const char *certificate_file, const char *key_file,
                   const char *ca_file, synod_error_t *error)
{
    struct tls_context *created = *context = OPENSSL_zalloc(sizeof **context);
    if (!created || !(created->files[CERTIFICATE] = OPENSSL_strdup(certificate_file)) ||
        !(created->files[KEY] = OPENSSL_strdup(key_file)) ||
        !(created->files[AUTHORITIES] = OPENSSL_strdup(ca_file)))
        return synod_fail(error, SYNOD_E_SYSTEM, "there is no memory for TLS");
    return refresh(created, error);
}

void synod_tls_unload(struct tls_context *context)
{
    if (!context)
        return;
    SSL_CTX_free(context->ssl);
    for (int i = 0; i < FILES; i++)
        OPENSSL_free(context->files[i]);
    OPENSSL_free(context);
}

struct tls *synod_tls_open(struct tls_context *context, int fd, const char *protocol)
{
    refresh(context, &(synod_error_t){0});
    char protocols[1 + PROTOCOL_SIZE];
    int length = snprintf(protocols, sizeof protocols, "%c%s", (int)strlen(protocol), protocol);
    struct tls *tls = OPENSSL_zalloc(sizeof *tls);
    BIO *inner;
    if (!tls || !(tls->ssl = SSL_new(context->ssl)) ||
        SSL_set_alpn_protos(tls->ssl, (unsigned char *)protocols, (unsigned)length) != 0 ||
        !BIO_new_bio_pair(&inner, CIPHERTEXT_LENGTH, &tls->network, CIPHERTEXT_LENGTH)) {
        synod_tls_close(tls);
        return NULL;
    }
    SSL_set_bio(tls->ssl, inner, inner);
    SSL_set_connect_state(tls->ssl);
    tls->context = context;
    tls->fd = fd;
    tls->has_input = true; /* The first read starts the handshake. */
    return tls;
}

void synod_tls_close(struct tls *tls)
{
    if (tls) {
        SSL_free(tls->ssl);
        BIO_free(tls->network);
    }
    OPENSSL_free(tls);
}

/* Uses the cluster id in our own certificate, because a restored cluster keeps its certificates. */
static bool is_peer_a_member(const SSL *ssl)
{
    const X509 *certificate = SSL_get0_peer_certificate(ssl);
    char own[IDENTITY_SIZE], peer[IDENTITY_SIZE];
    int length = 0;
    if (!certificate || !read_identity(certificate, peer) ||
        !read_identity(SSL_CTX_get0_certificate(SSL_get_SSL_CTX(ssl)), own))
        return false;
    sscanf(own, "synod://cluster-%*19[0-9]/%n", &length);
    return length > 0 && strncmp(own, peer, (size_t)length) == 0 &&
           strncmp(peer + length, "member/", 7) == 0;
}

/* Replaces the error if our certificate explains why the connection has ended. */
static int explain(const struct tls *tls, synod_error_t *error)
{
    const char *fault = tls->is_verified && !tls->is_accepted ? own_fault(tls->context->ssl) : NULL;
    if (fault)
        synod_fail(error, SYNOD_E_REFUSED, "rejects this client's TLS certificate, which %s",
                   fault);
    return error->code;
}

static int fail_unconfirmed(synod_error_t *error)
{
    return synod_fail(error, SYNOD_E_REFUSED,
                      "does not confirm its greeting in TLS, so it may belong to another cluster; "
                      "check the proxies on the path");
}

static int describe_failure(const struct tls *tls, synod_error_t *error)
{
    long verification = SSL_get_verify_result(tls->ssl);
    int alert = ERR_GET_REASON(ERR_peek_error()) - SSL_AD_REASON_OFFSET;
    const char *reason = take_reason();
    if (verification != X509_V_OK)
        return synod_fail(error, SYNOD_E_REFUSED,
                          "has a TLS certificate that this client does not trust (%s); check the "
                          "clock, and that the client's ca.crt is this cluster's",
                          X509_verify_cert_error_string(verification));
    if (alert == SSL_AD_NO_APPLICATION_PROTOCOL)
        return fail_unconfirmed(error);
    if ((SSL_get_shutdown(tls->ssl) & SSL_RECEIVED_SHUTDOWN) && alert < 0)
        return synod_fail(error, E_BROKEN, "closed the connection");
    if (!tls->is_accepted && alert == SSL_AD_CERTIFICATE_UNKNOWN)
        return synod_fail(error, SYNOD_E_REFUSED,
                          "rejects this client's TLS certificate, which is revoked unless the "
                          "node's log names another cause; run `synod cert renew`");
    if (!tls->is_accepted && ((alert >= SSL_AD_BAD_CERTIFICATE && alert <= SSL_AD_UNKNOWN_CA) ||
                              alert == SSL_AD_CERTIFICATE_REQUIRED))
        return synod_fail(error, SYNOD_E_REFUSED,
                          "rejects this client's TLS certificate (%s); give the client and the "
                          "nodes the current files",
                          reason);
    return synod_fail(error, E_BROKEN, "has broken the TLS connection (%s)", reason);
}

/* Handles a call that has made no progress. Returns 0 if it only waits for the socket. */
static int on_stalled(struct tls *tls, int result, synod_error_t *error)
{
    int cause = SSL_get_error(tls->ssl, result);
    tls->has_input = false;
    if (cause == SSL_ERROR_WANT_READ || cause == SSL_ERROR_WANT_WRITE)
        return 0;
    describe_failure(tls, error);
    return explain(tls, error);
}

static void send_ciphertext(struct tls *tls)
{
    while (BIO_ctrl_pending(tls->network) > 0) {
        char *data;
        size_t length = (size_t)BIO_nread0(tls->network, &data);
        size_t sent = synod_socket_write(tls->fd, data, length);
        BIO_nread(tls->network, &data, (int)sent);
        if (sent < length)
            return;
    }
}

static int receive_ciphertext(struct tls *tls, synod_error_t *error)
{
    char *space;
    int capacity = BIO_nwrite0(tls->network, &space);
    ssize_t length = capacity > 0 ? synod_socket_read(tls->fd, space, (size_t)capacity, error) : 0;
    if (length < 0)
        return explain(tls, error);
    if (length > 0)
        BIO_nwrite(tls->network, &space, (int)length);
    tls->has_input = length > 0 || capacity <= 0;
    return 0;
}

static int shake_hands(struct tls *tls, synod_error_t *error)
{
    int result = SSL_do_handshake(tls->ssl);
    if (result != 1) {
        result = on_stalled(tls, result, error);
        send_ciphertext(tls);
        return result;
    }
    if (!is_peer_a_member(tls->ssl))
        return synod_fail(error, SYNOD_E_REFUSED,
                          "has a TLS certificate that is not that of a member of the cluster in "
                          "this client's certificate; use the files and addresses of one cluster");
    /* OpenSSL accepts no other protocol than the one that we have offered. */
    const unsigned char *protocol;
    unsigned length;
    SSL_get0_alpn_selected(tls->ssl, &protocol, &length);
    if (length == 0)
        return fail_unconfirmed(error);
    tls->is_verified = true;
    return 0;
}

ssize_t synod_tls_read(struct tls *tls, char *data, size_t capacity, synod_error_t *error)
{
    if (!tls->has_input && receive_ciphertext(tls, error) < 0)
        return error->code;
    if (!tls->has_input)
        return 0;
    ERR_clear_error();
    if (!tls->is_verified)
        return shake_hands(tls, error);
    size_t length;
    if (!SSL_read_ex(tls->ssl, data, capacity, &length))
        return on_stalled(tls, 0, error);
    tls->is_accepted = true;
    tls->has_input = SSL_has_pending(tls->ssl) || BIO_ctrl_wpending(tls->network) > 0;
    return (ssize_t)length;
}

size_t synod_tls_write(struct tls *tls, const char *data, size_t length)
{
    size_t total = 0, written;
    while (tls->is_verified && total < length &&
           SSL_write_ex(tls->ssl, data + total, length - total, &written))
        total += written;
    send_ciphertext(tls);
    return total;
}

bool synod_tls_has_input(const struct tls *tls)
{
    return tls->has_input;
}

bool synod_tls_has_output(const struct tls *tls, bool has_plaintext)
{
    return (has_plaintext && tls->is_verified) || BIO_ctrl_pending(tls->network) > 0;
}
