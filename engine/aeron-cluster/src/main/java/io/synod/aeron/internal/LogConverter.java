package io.synod.aeron.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.aeron.internal.RequestList.Kind;
import java.io.IOException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Converts a recorded log to the leader's messages that {@link ServiceRequests} accepts. The nodes
 * of the new cluster replay those like any other part of their log, so a service moves with its
 * state even if it has no snapshot.
 */
public final class LogConverter {
  /** No message is longer than this many bytes, so that it fits the log of most clusters. */
  public static final int MAX_MESSAGE_LENGTH = 8 << 10;

  /** Applies the converted messages. */
  @FunctionalInterface
  public interface Sink {
    /** Passes the message at index 0 of a buffer to the state machine before it returns. */
    void apply(long clusterTimeNs, DirectBuffer buffer, int length);
  }

  private static final int MAX_BODY_LENGTH = MAX_MESSAGE_LENGTH - ServiceRequests.HEADER_LENGTH;

  private final MemberRecording member;
  private final ContainerState state;
  private final Sink sink;
  private final RecordedEvent event = new RecordedEvent();
  private final RequestList group = new RequestList();
  private final UnsafeBuffer part = new UnsafeBuffer(new byte[MAX_MESSAGE_LENGTH]);
  private long time;

  /** Creates a converter for a state machine that has loaded its first state. */
  public LogConverter(final MemberRecording member, final RecordedCalls calls, final Sink sink) {
    this.member = member;
    this.sink = sink;
    state = calls.state;
    time = state.time;
  }

  /**
   * Converts the events that the service has not received, through the first that reaches a
   * position.
   */
  public void convertThrough(final long position) throws IOException {
    member.log().read(state.logPosition, position, this::onEvent);
    flush();
  }

  /** Ends the log with the requests that the new cluster inherits. */
  public void finish(final OpenRequests open) {
    final RequestList list = open.toList(state);
    group.add(state.logPosition, Kind.INHERITED, list.buffer(), 0, (int) list.tail());
    flush();
  }

  private void onEvent(
      final DirectBuffer buffer, final int length, final long reserved, final long position) {
    if (event.wrap(buffer, 0, length).callsService()) {
      time = Math.max(time, event.time());
      group.add(position, Kind.RECORDED, buffer, 0, length);
      if (group.tail() - group.head() >= MAX_BODY_LENGTH / 2) {
        flush();
      }
    }
  }

  /** The parts have ballot 0, which no leader has. */
  private void flush() {
    for (long at = group.head(); at < group.tail(); at += MAX_BODY_LENGTH) {
      final int length = (int) Math.min(group.tail() - at, MAX_BODY_LENGTH);
      final long through =
          at + length == group.tail() ? state.logPosition : ServiceRequests.CONTINUED;
      part.putLong(ServiceRequests.NUMBER_OFFSET, state.requests.partCount() + 1, LITTLE_ENDIAN);
      part.putLong(ServiceRequests.THROUGH_OFFSET, through, LITTLE_ENDIAN);
      part.putBytes(ServiceRequests.HEADER_LENGTH, group.buffer(), group.index(at), length);
      sink.apply(state.timeUnit.toNanos(time), part, ServiceRequests.HEADER_LENGTH + length);
    }
    group.clear();
  }
}
