package io.synod.aeron;

import static io.synod.test.Await.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.aeron.cluster.client.EgressListener;
import io.aeron.cluster.codecs.EventCode;
import io.aeron.logbuffer.Header;
import java.util.ArrayDeque;
import java.util.Queue;
import org.agrona.DirectBuffer;

/** Collects a client's messages and events as text, with one character for each byte. */
public final class Inbox implements EgressListener {
  public final Queue<String> messages = new ArrayDeque<>();
  public final Queue<String> events = new ArrayDeque<>();
  public int newLeaders;

  /** Polls until there is a message, and removes it. */
  public String next(final Runnable poll) {
    await(
        () -> {
          poll.run();
          return !messages.isEmpty();
        });
    return messages.remove();
  }

  @Override
  public void onMessage(
      final long sessionId,
      final long timestamp,
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final Header header) {
    final byte[] bytes = new byte[length];
    buffer.getBytes(offset, bytes);
    messages.add(new String(bytes, ISO_8859_1));
  }

  @Override
  public void onSessionEvent(
      final long correlationId,
      final long sessionId,
      final long termId,
      final int leaderId,
      final EventCode code,
      final String detail) {
    events.add(code + " " + correlationId + " " + detail);
  }

  @Override
  public void onNewLeader(
      final long sessionId, final long termId, final int leaderId, final String endpoints) {
    newLeaders++;
  }
}
