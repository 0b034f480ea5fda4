package io.synod.server.internal.replica.rsm;

import io.synod.api.EventContext;
import io.synod.codec.frame.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;

/**
 * Records the calls that a state machine makes on its context, so that the {@link
 * DeterminismChecker} can compare two runs. Only the calls of the first run take effect.
 */
final class RecordedCalls extends ForwardingContext {
  private record Call(
      String name, List<Long> numbers, byte[] bytes, boolean answer, RuntimeException thrown) {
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
  private Exception failure;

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

  /** Runs a callback with this context. An exception counts as its last call. */
  void run(final Consumer<RecordedCalls> callback) {
    try {
      callback.accept(this);
    } catch (final Exception e) {
      failure = e;
      calls.add(new Call("throw " + e.getClass().getName(), List.of(), EMPTY, false, null));
    }
  }

  void rethrowFailure() {
    if (failure != null) {
      LangUtil.rethrowUnchecked(failure);
    }
  }

  @Override
  public void reply(final DirectBuffer buffer, final int offset, final int length) {
    add(
        "reply",
        List.of(),
        copyIfValid(buffer, offset, length),
        () -> super.reply(buffer, offset, length));
  }

  @Override
  public boolean schedule(final long timerId, final long deadlineNs, final long intervalNs) {
    return ask(
        "schedule",
        List.of(timerId, deadlineNs, intervalNs),
        EMPTY,
        () -> super.schedule(timerId, deadlineNs, intervalNs));
  }

  @Override
  public void cancel(final long timerId) {
    add("cancel", List.of(timerId), EMPTY, () -> super.cancel(timerId));
  }

  @Override
  public void push(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
    add(
        "push",
        List.of(sessionId),
        copyIfValid(buffer, offset, length),
        () -> super.push(sessionId, buffer, offset, length));
  }

  @Override
  public boolean publish(final DirectBuffer buffer, final int offset, final int length) {
    return ask(
        "publish",
        List.of(),
        copyIfValid(buffer, offset, length),
        () -> super.publish(buffer, offset, length));
  }

  @Override
  public void closeSession(final long sessionId) {
    add("closeSession", List.of(sessionId), EMPTY, () -> super.closeSession(sessionId));
  }

  /** The real context must judge false bounds, as it does on the nodes that make no check. */
  private static byte[] copyIfValid(final DirectBuffer buffer, final int offset, final int length) {
    final boolean isValid = offset >= 0 && length >= 0 && length <= buffer.capacity() - offset;
    return isValid ? Bytes.copy(buffer, offset, length) : EMPTY;
  }

  private void add(
      final String name, final List<Long> numbers, final byte[] bytes, final Runnable forward) {
    ask(
        name,
        numbers,
        bytes,
        () -> {
          forward.run();
          return true;
        });
  }

  private boolean ask(
      final String name,
      final List<Long> numbers,
      final byte[] bytes,
      final BooleanSupplier forward) {
    try {
      final boolean answer =
          first == null ? forward.getAsBoolean() : first.repeatAnswer(calls.size());
      calls.add(new Call(name, numbers, bytes, answer, null));
      return answer;
    } catch (final RuntimeException e) {
      calls.add(new Call(name, numbers, bytes, false, e));
      throw e;
    }
  }

  private boolean repeatAnswer(final int index) {
    if (index < calls.size() && calls.get(index).thrown != null) {
      throw calls.get(index).thrown;
    }
    return index >= calls.size() || calls.get(index).answer;
  }

  private String at(final int index) {
    return index < calls.size() ? calls.get(index).toString() : "nothing";
  }
}
