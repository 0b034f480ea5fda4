package io.synod.net.tls;

import static javax.net.ssl.SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** Runs TLS handshakes in memory. */
public final class Handshakes {
  private static final int BUFFER_LENGTH = 64 * 1024;
  private static final int ROUNDS = 20;

  private Handshakes() {}

  /** Returns why one party cannot connect to another, or an empty string if it can. */
  public static String failure(final TlsContext client, final TlsContext server) {
    return failure(client.newClientEngine(), server.newServerEngine());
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
