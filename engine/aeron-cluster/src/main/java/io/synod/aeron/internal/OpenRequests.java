package io.synod.aeron.internal;

import io.synod.aeron.internal.RequestList.Kind;
import io.synod.api.EventContext;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The timers and the own messages that a service has requested and that the recorded log has not
 * delivered. It follows a replay as Aeron's consensus module does.
 */
public final class OpenRequests implements CallListener {
  private final Map<Long, Long> deadlines = new LinkedHashMap<>();
  private final Queue<byte[]> messages = new ArrayDeque<>();
  private long unrequested;
  private volatile String unsupported;

  public int timerCount() {
    return deadlines.size();
  }

  public int messageCount() {
    return messages.size();
  }

  /**
   * Returns how many timers and own messages the log has delivered although this replay has not
   * requested them.
   */
  public long unrequested() {
    return unrequested;
  }

  @Override
  public void onCall(final RecordedEvent event, final long position) {
    if (event.type() == RecordedEvent.Type.TIMER) {
      // The service may have set the timer again while its expiry was on the way through the log.
      if (deadlines.getOrDefault(event.id(), Long.MAX_VALUE) <= event.time()) {
        deadlines.remove(event.id());
      } else {
        unrequested++;
      }
    } else if (event.type() == RecordedEvent.Type.MESSAGE && event.id() < 0) {
      final byte[] offered = messages.poll();
      if (offered == null || !new UnsafeBuffer(offered).equals(event.payload())) {
        unrequested++;
      }
    }
  }

  @Override
  public void onUnsupported(final String problem) {
    unsupported = problem;
  }

  @Override
  public void onReturn(final RequestList requests, final RuntimeException failure) {
    for (long at = requests.head(); at < requests.tail(); at = requests.next(at)) {
      switch (requests.kind(at)) {
        case SCHEDULE_TIMER -> addTimer(requests.id(at), requests.value(at));
        case CANCEL_TIMER -> deadlines.remove(requests.id(at));
        case MESSAGE ->
            addMessage(requests.buffer(), requests.payloadOffset(at), requests.payloadLength(at));
        default -> {
          // All sessions end with the import anyway.
        }
      }
    }
  }

  void addTimer(final long id, final long deadline) {
    deadlines.put(id, deadline);
  }

  void addMessage(final DirectBuffer buffer, final int offset, final int length) {
    final byte[] message = new byte[length];
    buffer.getBytes(offset, message);
    messages.add(message);
  }

  /**
   * Returns the requests for the first leader. They also end each open session, whose client cannot
   * return.
   *
   * @throws IllegalArgumentException if Synod cannot continue what the service has done.
   */
  RequestList toList(final ContainerState state) {
    if (unsupported != null) {
      throw new IllegalArgumentException(
          "the service has made an unsupported call, so its state may be wrong: " + unsupported);
    }
    if (timerCount() > EventContext.MAX_TIMERS) {
      throw new IllegalArgumentException(
          "the service has more than " + EventContext.MAX_TIMERS + " timers: cancel some first");
    }
    final RequestList list = new RequestList();
    final long position = state.logPosition;
    messages.forEach(
        each -> list.add(position, Kind.MESSAGE, new UnsafeBuffer(each), 0, each.length));
    // Overdue timers fire in the order of their requests.
    deadlines.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .forEach(each -> list.add(position, Kind.SCHEDULE_TIMER, each.getKey(), each.getValue()));
    state.sessions.keySet().forEach(id -> list.add(position, Kind.EXPIRE_SESSION, id, 0));
    return list;
  }
}
