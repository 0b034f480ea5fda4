package io.synod.net.tls;

import static javax.net.ssl.SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** Runs TLS handshakes in memory. */
public final class Handshakes {
  private static final int BUFFER_LENGTH = 64 * 1024;
  private static final int HEADER_LENGTH = 5;
  private static final int ROUNDS = 20;

  private Handshakes() {}

  /**
   * Returns why one party cannot connect to another, or an empty string if it can. The answer must
   * not depend on the library of either side.
   */
  public static String failure(final TlsContext client, final TlsContext server) {
    final String expected =
        withoutAlert(failure(client.newClientEngine(), server.newServerEngine()));
    for (int libraries = 0; libraries < 4; libraries++) {
      try {
        final boolean isClientNative = libraries % 2 == 1;
        final String actual =
            failure(
                engine(client, true, isClientNative, "test"),
                engine(server, false, libraries / 2 == 1, "test"));
        // Only the JDK withholds a certificate whose authority the node has not named.
        if (expected.startsWith("Empty client certificate chain")) {
          assertNotEquals("", actual);
        } else {
          assertEquals(expected, withoutAlert(actual));
        }
      } catch (final SSLException e) {
        throw new AssertionError(e);
      }
    }
    return expected;
  }

  /** JDK 25 puts the name of the alert before the reason. */
  private static String withoutAlert(final String failure) {
    return failure.replaceFirst("^\\([a-z_]+\\) ", "");
  }

  /** Returns an engine of the JDK, or of OpenSSL if that is wanted and installed. */
  public static TlsEngine engine(
      final TlsContext party, final boolean isClient, final boolean isNative, final String protocol)
      throws SSLException {
    if (!isNative) {
      return new JdkEngine(isClient ? party.newClientEngine() : party.newServerEngine(), protocol);
    }
    party.preferOpenSsl();
    return party.newEngine(isClient, protocol);
  }

  /** Makes a party use OpenSSL, or skips the test. */
  public static void assumeOpenSsl(final TlsContext party) {
    party.preferOpenSsl();
    assumeTrue(party.openSsl() != null, "OpenSSL 3 is not installed");
  }

  /** Returns a server of OpenSSL that changes its key early. */
  public static TlsEngine server(final TlsContext party, final long bytesPerKey)
      throws SSLException {
    assumeOpenSsl(party);
    return party.openSsl().newEngine(false, "test", bytesPerKey);
  }

  /** Returns an engine of OpenSSL that appends copies of the authority's certificate to its own. */
  public static TlsEngine padded(final Path files, final boolean isClient, final int copies)
      throws IOException, GeneralSecurityException {
    final Certificate authority =
        Pem.certificates(files.resolve(TlsContext.AUTHORITIES_FILE)).get(0);
    return appending(files, isClient, Collections.nCopies(copies, authority));
  }

  /**
   * Returns an engine of OpenSSL that has decoded a slow certificate, and appends it to its own.
   */
  public static TlsEngine withExplicitCurve(final Path files, final boolean isClient)
      throws IOException, GeneralSecurityException {
    return appending(files, isClient, List.of(new ExplicitCurveCertificate()));
  }

  private static TlsEngine appending(
      final Path files, final boolean isClient, final List<Certificate> further)
      throws IOException, GeneralSecurityException {
    final List<X509Certificate> authorities =
        Pem.certificates(files.resolve(TlsContext.AUTHORITIES_FILE));
    final X509Certificate own = Pem.certificates(files.resolve(TlsContext.CERTIFICATE_FILE)).get(0);
    final List<Certificate> chain = new ArrayList<>(List.of(own));
    chain.addAll(further);
    return new OpenSslContext(
            Pem.privateKey(files.resolve(TlsContext.KEY_FILE), own.getPublicKey()),
            chain,
            authorities,
            new PeerVerifier(Identity.of(own).clusterId(), authorities, new Revocations()))
        .newEngine(isClient, "test", Long.MAX_VALUE);
  }

  /** Returns a server of the JDK that fails as its parser does for a deeply nested certificate. */
  public static TlsEngine overflowing(final TlsContext party) throws SSLException {
    final SSLEngine engine = party.newServerEngine();
    engine.setHandshakeApplicationProtocolSelector(
        (self, offer) -> {
          throw new StackOverflowError();
        });
    return new JdkEngine(engine, "test");
  }

  /** Decrypts all records before the position of a buffer, and returns their number. */
  public static int decryptAll(
      final TlsEngine engine, final ByteBuffer records, final ByteBuffer data) throws IOException {
    int count = 0;
    for (records.flip(); records.hasRemaining(); count++) {
      engine.decrypt(records, HEADER_LENGTH + records.getShort(records.position() + 3), data);
    }
    records.clear();
    return count;
  }

  public static String failure(final TlsEngine client, final TlsEngine server) {
    final ByteBuffer toServer = ByteBuffer.allocateDirect(BUFFER_LENGTH);
    final ByteBuffer toClient = ByteBuffer.allocateDirect(BUFFER_LENGTH);
    try {
      for (int i = 0; i < ROUNDS; i++) {
        step(client, toClient.flip(), toServer);
        step(server, toServer.flip(), toClient);
      }
      return client.isHandshaking() || server.isHandshaking() ? "the handshake is stuck" : "";
    } catch (final IOException e) {
      return e.getMessage();
    }
  }

  private static void step(final TlsEngine engine, final ByteBuffer input, final ByteBuffer output)
      throws IOException {
    engine.respond(output);
    if (input.hasRemaining()) {
      final int length = HEADER_LENGTH + input.getShort(input.position() + 3);
      engine.decrypt(input, length, ByteBuffer.allocate(BUFFER_LENGTH));
      engine.respond(output);
    }
    input.compact();
  }

  public static String failure(final SSLEngine client, final SSLEngine server) {
    final ByteBuffer toServer = ByteBuffer.allocate(BUFFER_LENGTH);
    final ByteBuffer toClient = ByteBuffer.allocate(BUFFER_LENGTH);
    try {
      client.beginHandshake();
      server.beginHandshake();
      for (int i = 0; i < ROUNDS; i++) {
        step(client, toClient, toServer);
        step(server, toServer, toClient);
      }
      final boolean isDone =
          client.getHandshakeStatus() == NOT_HANDSHAKING
              && server.getHandshakeStatus() == NOT_HANDSHAKING;
      return isDone ? "" : "the handshake is stuck";
    } catch (final SSLException e) {
      return e.getMessage();
    }
  }

  private static void step(final SSLEngine engine, final ByteBuffer input, final ByteBuffer output)
      throws SSLException {
    engine.unwrap(input.flip(), ByteBuffer.allocate(BUFFER_LENGTH));
    input.compact();
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
    engine.wrap(ByteBuffer.allocate(0), output);
  }
}
