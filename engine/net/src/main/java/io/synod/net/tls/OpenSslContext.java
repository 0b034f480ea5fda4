package io.synod.net.tls;

import java.lang.ref.Reference;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.LongUnaryOperator;
import javax.net.ssl.SSLException;

/**
 * A party's certificates and key in an {@code SSL_CTX} of OpenSSL. Its owner serialises all calls.
 */
final class OpenSslContext implements AutoCloseable {
  private static final int CTRL_MODE = 33;
  private static final int CTRL_SET_SESSION_CACHE_MODE = 44;
  private static final int CTRL_SET_MAX_CERT_LIST = 51;
  private static final int CTRL_CHAIN_CERT = 89;
  private static final int CTRL_SET_GROUPS_LIST = 92;
  private static final int CTRL_SET_MIN_PROTO_VERSION = 123;
  private static final int CTRL_SET_MAX_PROTO_VERSION = 124;
  private static final int TLS_1_3 = 0x0304;
  private static final int MODE_RELEASE_BUFFERS = 0x10;
  private static final int OP_CIPHER_SERVER_PREFERENCE = 0x400000;
  private static final long OP_NO_RX_CERTIFICATE_COMPRESSION = 1L << 34;
  private static final int VERIFY_PEER_OR_FAIL = 0x3;

  /** The JDK's default limit, in bytes. */
  private static final int MAX_CHAIN_LENGTH = 32 * 1024;

  /** The finite-field groups are left out, because anybody could make a node compute in them. */
  private static final String GROUPS = "X25519:P-256:P-384";

  private final OpenSsl library;
  private final PeerVerifier verifier;
  private final long context;
  private final NativeMemory memory;

  /**
   * Creates a context that resumes no session, so that it verifies every peer afresh.
   *
   * @throws SSLException if OpenSSL cannot be loaded, if it has an engine for elliptic curves, or
   *     if its policy refuses one of the files.
   */
  OpenSslContext(
      final PrivateKey key,
      final List<? extends Certificate> chain,
      final List<X509Certificate> authorities,
      final PeerVerifier verifier)
      throws SSLException {
    final OpenSsl openSsl = OpenSsl.Loader.load();
    EmptyLibraryContext.checkEffective(openSsl);
    final long created = openSsl.SSL_CTX_new(openSsl.TLS_method());
    library = openSsl;
    context = created;
    this.verifier = verifier;
    check(context);
    memory = new NativeMemory(this, () -> openSsl.SSL_CTX_free(created));
    try {
      configure();
      use(key, chain, authorities);
    } catch (final SSLException e) {
      memory.close();
      throw e;
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  private void configure() throws SSLException {
    check(library.SSL_CTX_ctrl(context, CTRL_SET_MIN_PROTO_VERSION, TLS_1_3, 0));
    check(library.SSL_CTX_ctrl(context, CTRL_SET_MAX_PROTO_VERSION, TLS_1_3, 0));
    check(library.SSL_CTX_set_ciphersuites(context, String.join(":", TlsContext.CIPHER_SUITES)));
    check(library.SSL_CTX_set_num_tickets(context, 0));
    library.SSL_CTX_ctrl(context, CTRL_SET_SESSION_CACHE_MODE, 0, 0);
    library.SSL_CTX_ctrl(context, CTRL_MODE, MODE_RELEASE_BUFFERS, 0);
    check(library.SSL_CTX_ctrl(context, CTRL_SET_GROUPS_LIST, 0, GROUPS));
    library.SSL_CTX_ctrl(context, CTRL_SET_MAX_CERT_LIST, MAX_CHAIN_LENGTH, 0);
    // A compressed chain would bypass the checks of CertificateMessage.
    library.SSL_CTX_set_options(
        context, OP_CIPHER_SERVER_PREFERENCE | OP_NO_RX_CERTIFICATE_COMPRESSION);
    library.SSL_CTX_set_verify(context, VERIFY_PEER_OR_FAIL, 0);
    library.SSL_CTX_set_cert_verify_callback(context, OpenSslEngine.CHAIN_VERIFIER, 0);
    library.SSL_CTX_set_alpn_select_cb(context, OpenSslEngine.PROTOCOL_SELECTOR, 0);
  }

  private void use(
      final PrivateKey key,
      final List<? extends Certificate> chain,
      final List<X509Certificate> authorities)
      throws SSLException {
    use(chain.get(0), own -> library.SSL_CTX_use_certificate(context, own));
    use(key);
    for (final Certificate issuer : chain.subList(1, chain.size())) {
      use(issuer, each -> library.SSL_CTX_ctrl(context, CTRL_CHAIN_CERT, 1, each));
    }
    for (final X509Certificate authority : authorities) {
      use(authority, each -> library.SSL_CTX_add_client_CA(context, each));
    }
  }

  /** Returns a text such as "OpenSSL 3.0.17 1 Jul 2025". */
  String version() {
    return library.OpenSSL_version(0);
  }

  /** Returns an engine that changes its key after it has encrypted {@code bytesPerKey}. */
  TlsEngine newEngine(final boolean isClient, final String protocol, final long bytesPerKey)
      throws SSLException {
    try {
      // The connection holds a counted reference to the context from now on.
      final long ssl = library.SSL_new(context);
      check(ssl);
      return new OpenSslEngine(library, ssl, verifier, isClient, protocol, bytesPerKey);
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  /** Creates no further engine. The engines that exist keep working until they are closed. */
  @Override
  public void close() {
    memory.close();
  }

  private void use(final Certificate certificate, final LongUnaryOperator call)
      throws SSLException {
    try {
      final long decoded = decode(certificate.getEncoded(), bio -> library.d2i_X509_bio(bio, 0));
      final long result = call.applyAsLong(decoded);
      library.X509_free(decoded);
      check(result);
    } catch (final CertificateEncodingException e) {
      throw new SSLException(e);
    }
  }

  private void use(final PrivateKey key) throws SSLException {
    final long decoded = decode(key.getEncoded(), bio -> library.d2i_PrivateKey_bio(bio, 0));
    final long result = library.SSL_CTX_use_PrivateKey(context, decoded);
    library.EVP_PKEY_free(decoded);
    check(result);
  }

  private long decode(final byte[] der, final LongUnaryOperator decoder) throws SSLException {
    final long bio = library.BIO_new(library.BIO_s_mem());
    check(bio);
    library.BIO_write(bio, der, der.length);
    final long decoded = decoder.applyAsLong(bio);
    library.BIO_free(bio);
    check(decoded);
    return decoded;
  }

  private void check(final long result) throws SSLException {
    if (result == 0) {
      final String reason = library.ERR_reason_error_string(library.ERR_peek_error());
      library.ERR_clear_error();
      throw new SSLException("OpenSSL reports \"" + reason + "\": check openssl.cnf and the key");
    }
  }
}
