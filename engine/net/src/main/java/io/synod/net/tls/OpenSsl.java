package io.synod.net.tls;

import javax.net.ssl.SSLException;
import jnr.ffi.LibraryLoader;
import jnr.ffi.LibraryOption;
import jnr.ffi.Pointer;
import jnr.ffi.annotations.Delegate;
import jnr.ffi.annotations.In;
import jnr.ffi.annotations.Out;
import jnr.ffi.byref.PointerByReference;

/**
 * The functions of the host's OpenSSL 3, which the C and Python clients also use. JNR binds them by
 * name. Pointers are passed as numbers, so that a call allocates nothing.
 */
public interface OpenSsl {
  /** The callback of {@code SSL_CTX_set_cert_verify_callback}. */
  interface ChainVerifier {
    @Delegate
    int verify(long store, long argument);
  }

  /** The callback of {@code SSL_CTX_set_alpn_select_cb}. */
  interface ProtocolSelector {
    @Delegate
    int select(
        long ssl, Pointer name, Pointer nameLength, Pointer offer, int length, long argument);
  }

  /** The callback of {@code SSL_set_msg_callback}. */
  interface MessageObserver {
    @Delegate
    void onMessage(
        int isSent, int version, int type, Pointer message, long length, long ssl, long argument);
  }

  /** Loads the library once for the process. */
  final class Loader {
    /** Other threads may still encrypt while the process exits, so OpenSSL must not clean up. */
    private static final long INIT_NO_ATEXIT = 0x80000;

    private static OpenSsl library;

    private Loader() {}

    /**
     * Returns the library.
     *
     * @throws SSLException if the library or JNR cannot be loaded. The message names the remedy.
     */
    public static synchronized OpenSsl load() throws SSLException {
      try {
        if (library == null) {
          library = bind();
        }
        return library;
      } catch (final NoClassDefFoundError e) {
        throw new SSLException("JNR cannot be loaded: add com.github.jnr:jnr-ffi", e);
      } catch (final LinkageError e) {
        final String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        final String problem =
            reason.contains("libssl")
                ? "OpenSSL 3 cannot be loaded: install libssl.so.3"
                : "JNR cannot load its own library: allow programs to run from java.io.tmpdir";
        throw new SSLException(problem + "; reason=" + reason, e);
      }
    }

    private static OpenSsl bind() {
      final OpenSsl bound =
          LibraryLoader.create(OpenSsl.class)
              .option(LibraryOption.IgnoreError, true)
              .failImmediately()
              .load("libssl.so.3");
      bound.OPENSSL_init_crypto(INIT_NO_ATEXIT, 0);
      return bound;
    }
  }

  int OPENSSL_init_crypto(long options, long settings);

  String OpenSSL_version(int kind);

  long OSSL_LIB_CTX_new();

  void OSSL_LIB_CTX_free(long context);

  long OSSL_LIB_CTX_set0_default(long context);

  long OSSL_PROVIDER_load(long context, String name);

  int OSSL_PROVIDER_unload(long provider);

  long ENGINE_get_pkey_meth_engine(int keyType);

  int ENGINE_finish(long engine);

  int OPENSSL_sk_num(long stack);

  long OPENSSL_sk_value(long stack, int index);

  long ERR_peek_error();

  String ERR_reason_error_string(long error);

  void ERR_clear_error();

  long BIO_s_mem();

  long BIO_new(long method);

  int BIO_free(long bio);

  int BIO_write(long bio, long source, int length);

  int BIO_write(long bio, @In byte[] source, int length);

  int BIO_read(long bio, long target, int length);

  int BIO_read(long bio, @Out byte[] target, int length);

  long BIO_ctrl_pending(long bio);

  long d2i_X509_bio(long bio, long reused);

  int i2d_X509_bio(long bio, long certificate);

  void X509_free(long certificate);

  long X509_STORE_CTX_get0_untrusted(long store);

  long d2i_PrivateKey_bio(long bio, long reused);

  void EVP_PKEY_free(long key);

  long TLS_method();

  long SSL_CTX_new(long method);

  void SSL_CTX_free(long context);

  long SSL_CTX_ctrl(long context, int command, long number, long pointer);

  long SSL_CTX_ctrl(long context, int command, long number, String text);

  long SSL_CTX_set_options(long context, long options);

  int SSL_CTX_set_num_tickets(long context, long count);

  int SSL_CTX_set_ciphersuites(long context, String names);

  int SSL_CTX_use_certificate(long context, long certificate);

  int SSL_CTX_use_PrivateKey(long context, long key);

  int SSL_CTX_add_client_CA(long context, long certificate);

  void SSL_CTX_set_verify(long context, int mode, long callback);

  void SSL_CTX_set_cert_verify_callback(long context, ChainVerifier callback, long argument);

  void SSL_CTX_set_alpn_select_cb(long context, ProtocolSelector callback, long argument);

  long SSL_new(long context);

  void SSL_free(long ssl);

  void SSL_set_bio(long ssl, long input, long output);

  void SSL_set_msg_callback(long ssl, MessageObserver callback);

  void SSL_set_msg_callback(long ssl, long callback);

  void SSL_set_accept_state(long ssl);

  void SSL_set_connect_state(long ssl);

  int SSL_set_alpn_protos(long ssl, @In byte[] names, int length);

  void SSL_get0_alpn_selected(long ssl, @Out PointerByReference name, @Out int[] length);

  int SSL_do_handshake(long ssl);

  int SSL_read(long ssl, long target, int length);

  int SSL_write(long ssl, long source, int length);

  int SSL_key_update(long ssl, int kind);

  int SSL_shutdown(long ssl);

  int SSL_get_error(long ssl, int result);

  long EVP_aes_256_gcm();

  long EVP_CIPHER_CTX_new();

  void EVP_CIPHER_CTX_free(long context);

  int EVP_CIPHER_CTX_ctrl(long context, int command, int number, long pointer);

  int EVP_EncryptInit_ex(long context, long cipher, long engine, @In byte[] key, long nonce);

  int EVP_EncryptInit_ex(long context, long cipher, long engine, long key, long nonce);

  int EVP_DecryptInit_ex(long context, long cipher, long engine, long key, long nonce);

  int EVP_CipherUpdate(long context, long target, long targetLength, long source, int length);

  int EVP_CipherFinal_ex(long context, long target, long targetLength);
}
