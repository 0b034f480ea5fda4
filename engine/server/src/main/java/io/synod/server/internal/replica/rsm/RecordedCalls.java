package io.synod.server.internal.replica.rsm;

import io.synod.api.EventContext;
import io.synod.codec.frame.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Records the calls that a state machine makes on its context, so that the {@link
 * DeterminismChecker} can compare two runs. Only the calls of the first run take effect.
 */
final class RecordedCalls extends ForwardingContext {
  private record Call(String name, List<Long> numbers, byte[] bytes, boolean answer) {
    boolean isSame(final Call other) {
      return name.equals(other.name)
          && numbers.equals(other.numbers)
          && Arrays.equals(bytes, other.bytes);
    }

    @Override
    public String toString() {
      return name
          + (numbers.isEmpty() ? "" : numbers.toString())
          + (bytes.length == 0 ? "" : " with bytes=" + bytes.length);
    }
  }

  private static final byte[] EMPTY = {};

  private final RecordedCalls first;
  private final List<Call> calls = new ArrayList<>();

  /** Creates the recorder for the first run, which forwards every call. */
  RecordedCalls(final EventContext context) {
    this(context, null);
  }

  /** Creates the recorder for the second run, which repeats the results of the first. */
  RecordedCalls(final EventContext context, final RecordedCalls first) {
    forwardTo(context);
    this.first = first;
  }

  /** Describes the first difference between two recordings, or returns null if they are equal. */
  String difference(final RecordedCalls other) {
    for (int i = 0; i < Math.max(calls.size(), other.calls.size()); i++) {
      if (i >= calls.size()
          || i >= other.calls.size()
          || !calls.get(i).isSame(other.calls.get(i))) {
        final String one = at(i);
        final String another = other.at(i);
        return "first calls "
            + one
            + " and then "
            + (one.equals(another) ? "the same with different bytes" : another);
      }
    }
    return null;
  }

  @Override
  public void reply(final DirectBuffer buffer, final int offset, final int length) {
    if (first == null) {
      super.reply(buffer, offset, length);
    }
    add("reply", List.of(), Bytes.copy(buffer, offset, length), true);
  }

  @Override
  public boolean schedule(final long timerId, final long deadlineNs, final long intervalNs) {
    final boolean answer =
        first == null
            ? super.schedule(timerId, deadlineNs, intervalNs)
            : first.calls.size() <= calls.size() || first.calls.get(calls.size()).answer;
    add("schedule", List.of(timerId, deadlineNs, intervalNs), EMPTY, answer);
    return answer;
  }

  @Override
  public void cancel(final long timerId) {
    if (first == null) {
      super.cancel(timerId);
    }
    add("cancel", List.of(timerId), EMPTY, true);
  }

  @Override
  public void push(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
    if (first == null) {
      super.push(sessionId, buffer, offset, length);
    }
    add("push", List.of(sessionId), Bytes.copy(buffer, offset, length), true);
  }

  @Override
  public boolean publish(final DirectBuffer buffer, final int offset, final int length) {
    if (first == null) {
      super.publish(buffer, offset, length);
    }
    add("publish", List.of(), Bytes.copy(buffer, offset, length), true);
    return length <= MAX_EVENT_LENGTH;
  }

  @Override
  public void closeSession(final long sessionId) {
    if (first == null) {
      super.closeSession(sessionId);
    }
    add("closeSession", List.of(sessionId), EMPTY, true);
  }

  private void add(
      final String name, final List<Long> numbers, final byte[] bytes, final boolean answer) {
    calls.add(new Call(name, numbers, bytes, answer));
  }

  private String at(final int index) {
    return index < calls.size() ? calls.get(index).toString() : "nothing";
  }
}
