package io.synod.net.tls;

import java.nio.ByteBuffer;
import java.security.Provider;
import java.security.ProviderException;
import java.security.Security;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/**
 * Interrupts the JDK's work on a TLS record that holds many key updates. OpenSSL refuses such a
 * record by itself.
 *
 * <p>A record's type is encrypted, and one call of {@link SSLEngine#unwrap} both decrypts a record
 * and performs the thousands of key updates that it can hold. The engine has no callback for them,
 * but it asks the security providers for a cipher for each new key. This provider offers nothing.
 * It counts those requests during {@link #unwrap}, and ignores all others.
 *
 * <p>A provider is global, so only the owner of the JVM installs it. Without it, a node detects the
 * same records, but only after the engine has done their work.
 */
public final class KeyUpdateLimit extends Provider {
  private static final long serialVersionUID = 1;

  /** The JDK asks for a cipher under four names. The end of a handshake takes up to 12 ciphers. */
  private static final int MAX_REQUESTS = 64;

  private static final String REASON = "the peer sends too many key updates in one record";

  /** The requests in this thread's call of {@link #unwrap}, or -1 outside of it. */
  private static final ThreadLocal<int[]> REQUESTS = ThreadLocal.withInitial(() -> new int[] {-1});

  private KeyUpdateLimit() {
    super("SynodKeyUpdateLimit", "1", "Limits the TLS key updates of Synod's connections");
  }

  /** Makes this the JVM's first provider, unless it is installed already. */
  public static void install() {
    Security.insertProviderAt(new KeyUpdateLimit(), 1);
  }

  /** Calls {@link SSLEngine#unwrap}, under the limit if it is installed. */
  public static SSLEngineResult unwrap(
      final SSLEngine engine, final ByteBuffer in, final ByteBuffer target) throws SSLException {
    final int[] requests = REQUESTS.get();
    requests[0] = 0;
    try {
      return engine.unwrap(in, target);
    } catch (final SSLException e) {
      throw requests[0] > MAX_REQUESTS ? new SSLException(REASON, e) : e;
    } finally {
      requests[0] = -1;
    }
  }

  @Override
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // The state belongs to the thread.
  public Service getService(final String type, final String algorithm) {
    if (type.equals("Cipher")) {
      final int[] requests = REQUESTS.get();
      if (requests[0] >= 0 && ++requests[0] > MAX_REQUESTS) {
        throw new ProviderException(REASON);
      }
    }
    return null;
  }
}
