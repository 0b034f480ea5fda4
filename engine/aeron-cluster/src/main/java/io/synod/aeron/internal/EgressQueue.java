package io.synod.aeron.internal;

import io.aeron.Aeron;
import io.aeron.cluster.client.EgressListener;
import io.aeron.cluster.codecs.EventCode;
import io.aeron.logbuffer.Header;
import io.aeron.protocol.DataHeaderFlyweight;
import io.synod.client.ConnectionListener;
import io.synod.client.PushListener;
import io.synod.client.ReplyListener;
import io.synod.client.SynodClient;
import java.util.ArrayDeque;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/** Keeps what Synod's client receives, in order, until the application polls for it. */
public final class EgressQueue implements ReplyListener, PushListener, ConnectionListener {
  private static final int FULL_LENGTH = 64 << 20;

  /** An event follows the messages before a position of the queue. */
  private record Event(long position, Runnable call) {}

  private final EgressListener listener;
  private final Supplier<SynodClient> client;
  private final MessageQueue messages = new MessageQueue();
  private final ArrayDeque<Event> events = new ArrayDeque<>();
  private final Header header =
      new Header(0, 0).buffer(DataHeaderFlyweight.createDefaultHeader(0, 0, 0));
  private long sessionId = Aeron.NULL_VALUE;
  private long ballot;
  private int leaderId;
  private boolean isDelivering;

  /** The commands before this sequence were offered to an earlier leader. */
  private long resentBefore;

  public EgressQueue(final EgressListener listener, final Supplier<SynodClient> client) {
    this.listener = listener;
    this.client = client;
  }

  /** Calls the listener for everything in the queue, unless the listener itself is the caller. */
  public int deliver() {
    if (isDelivering) {
      return 0;
    }
    int count = 0;
    isDelivering = true;
    try {
      for (final long end = messages.tail(); deliverNext(end); ) {
        count++;
      }
    } finally {
      isDelivering = false;
    }
    return count;
  }

  /** Returns true if the application must poll before more may be received. */
  public boolean isFull() {
    return messages.tail() - messages.head() >= FULL_LENGTH;
  }

  /** Adds a session event. */
  public void addEvent(final long correlationId, final EventCode code, final String detail) {
    add(() -> listener.onSessionEvent(correlationId, sessionId, ballot, leaderId, code, detail));
  }

  public void sessionId(final long id) {
    sessionId = id;
  }

  public long sessionId() {
    return sessionId;
  }

  public long ballot() {
    return ballot;
  }

  public int leaderId() {
    return leaderId;
  }

  @Override
  public void onReply(
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (length > 0) {
      onPush(instance, buffer, offset, length);
    } else if (sequence < resentBefore) {
      addEvent(
          sequence,
          EventCode.ERROR,
          "the command was applied, but any answer that only the former leader had is lost");
    }
  }

  @Override
  public void onPush(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    messages.buffer().putBytes(messages.add(length), buffer, offset, length);
  }

  @Override
  public void onMissed(final long count) {
    addEvent(
        Aeron.NULL_VALUE,
        EventCode.ERROR,
        count
            + " messages were lost in a failover, or because this client fell further behind than reply.buffer.length allows");
  }

  @Override
  public void onRejected(final long sequence, final String reason) {
    addEvent(sequence, EventCode.ERROR, "the command was rejected: " + reason);
  }

  @Override
  public void onFailed(final long sequence, final long instance, final String exception) {
    addEvent(sequence, EventCode.ERROR, "the service threw an exception: " + exception);
  }

  @Override
  public void onReplyEvicted(final long sequence) {
    addEvent(sequence, EventCode.ERROR, "the command was applied, but its reply was evicted");
  }

  @Override
  public void onReplyTooLong(final long sequence, final int maxLength) {
    addEvent(
        sequence,
        EventCode.ERROR,
        "the command was applied, but its reply exceeds " + maxLength + " bytes");
  }

  @Override
  public void onConnected(final int newLeaderId, final long newBallot) {
    if (ballot != 0 && newBallot != ballot) {
      final String endpoints = String.join(",", client.get().endpoints());
      add(() -> listener.onNewLeader(sessionId, newBallot, newLeaderId, endpoints));
      resentBefore = client.get().nextSequence();
    }
    ballot = newBallot;
    leaderId = newLeaderId;
  }

  @Override
  public void onDisconnected(final String reason) {
    // Aeron Cluster has no such event. Offers return NOT_CONNECTED meanwhile.
  }

  private void add(final Runnable call) {
    events.add(new Event(messages.tail(), call));
  }

  private boolean deliverNext(final long end) {
    final long head = messages.head();
    if (!events.isEmpty() && events.peek().position() == head) {
      events.remove().call().run();
      return true;
    }
    if (head == end) {
      return false;
    }
    try {
      listener.onMessage(
          sessionId,
          Aeron.NULL_VALUE,
          messages.buffer(),
          messages.offset(head),
          messages.length(head),
          header);
    } finally {
      messages.removeFirst();
    }
    return true;
  }
}
