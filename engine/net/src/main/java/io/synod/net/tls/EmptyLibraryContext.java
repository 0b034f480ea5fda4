package io.synod.net.tls;

import javax.net.ssl.SSLException;

/**
 * An {@code OSSL_LIB_CTX} without algorithms, which is the calling thread's default until it is
 * closed. Meanwhile OpenSSL parses certificates on that thread without decoding their keys.
 *
 * <p>Each use has a context of its own, because OpenSSL 3.2 and later remember every type of key
 * that a context has been asked for, and a peer can invent any number of types.
 */
final class EmptyLibraryContext implements AutoCloseable {
  /** The numbers of the key types EC and SM2, whose curves the sender may design. */
  private static final int[] CURVE_KEY_TYPES = {408, 1172};

  private final OpenSsl library;
  private final long context;
  private final long provider;
  private final long previous;

  EmptyLibraryContext(final OpenSsl library) {
    this.library = library;
    context = library.OSSL_LIB_CTX_new();
    // A context without any provider would load the default one.
    provider = context == 0 ? 0 : library.OSSL_PROVIDER_load(context, "null");
    previous = library.OSSL_LIB_CTX_set0_default(context);
  }

  /** Throws if OpenSSL has an {@code ENGINE} that would decode keys in any library context. */
  static void checkEffective(final OpenSsl library) throws SSLException {
    try {
      for (final int type : CURVE_KEY_TYPES) {
        final long engine = library.ENGINE_get_pkey_meth_engine(type);
        if (engine != 0) {
          library.ENGINE_finish(engine);
          throw new SSLException(
              "OpenSSL has an engine for elliptic curves, with which any caller could stall the"
                  + " handshakes: remove it from openssl.cnf, or set OPENSSL_CONF to another file");
        }
      }
    } catch (final UnsatisfiedLinkError ignored) {
      // This OpenSSL was built without engines.
    }
  }

  @Override
  public void close() {
    library.OSSL_LIB_CTX_set0_default(previous);
    if (provider != 0) {
      library.OSSL_PROVIDER_unload(provider);
    }
    library.OSSL_LIB_CTX_free(context);
  }
}
