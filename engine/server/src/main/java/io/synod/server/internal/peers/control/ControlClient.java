package io.synod.server.internal.peers.control;

import io.synod.net.socket.BlockingStream;
import io.synod.server.internal.peers.control.ControlMessage.Refusal;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/** The caller's side of a connection to the service for members. */
public final class ControlClient {
  /** The limit for each step: the greeting, the request and the answer. */
  public static final long TIMEOUT_MS = 2_000;

  private ControlClient() {}

  /**
   * Sends a request and waits for its answer.
   *
   * @throws ProtocolException if the node refuses the request, or if its answer is invalid.
   */
  public static ControlMessage exchange(final BlockingStream stream, final ControlMessage request)
      throws IOException {
    stream.awaitOpen(TIMEOUT_MS);
    stream.write(ControlCodec.encode(request), TIMEOUT_MS);
    final long startNs = System.nanoTime();
    final ByteBuffer received = ByteBuffer.allocate(ControlCodec.MAX_ANSWER_LENGTH);
    ControlMessage answer = null;
    while (answer == null) {
      stream.read(
          received, TIMEOUT_MS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
      try {
        answer = ControlCodec.decode(received);
      } catch (final IllegalArgumentException e) {
        throw new ProtocolException("its answer is not valid: " + e.getMessage());
      }
    }
    if (answer instanceof Refusal refusal) {
      throw new ProtocolException(refusal.reason());
    }
    return answer;
  }
}
