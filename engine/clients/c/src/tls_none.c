/* A build without TLS. No context can be loaded, so the functions of a connection are never called.
 */
#include "tls.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

int synod_tls_load(struct tls_context **context, const char *certificate_file, const char *key_file,
                   const char *ca_file, synod_error_t *error)
{
    return synod_fail(error, SYNOD_E_INVALID,
                      "the directory has the certificate %s, but this library was built without "
                      "TLS; build it with OpenSSL 3 and -DSYNOD_TLS=ON",
                      certificate_file);
}

// clang-format off
void synod_tls_unload(struct tls_context *context) {}
struct tls *synod_tls_open(struct tls_context *context, int fd, const char *protocol) { return NULL; }
void synod_tls_close(struct tls *tls) {}
ssize_t synod_tls_read(struct tls *tls, char *data, size_t size, synod_error_t *error) { return 0; }
size_t synod_tls_write(struct tls *tls, const char *data, size_t length) { return 0; }
bool synod_tls_has_input(const struct tls *tls) { return false; }
bool synod_tls_has_output(const struct tls *tls, bool has_plaintext) { return false; }
