package io.synod.server.internal.statemachine;

import io.synod.api.Declaration;
import io.synod.server.internal.runtime.LogLimiter;
import java.util.function.Consumer;

/**
 * Decides whether the state machine may set another timer, and reports each refusal. The answer
 * affects results, so the limit is replicated state: each new leader writes its declared number to
 * the log. Format version 1 has no such entry, and uses each node's own declaration.
 */
public final class TimerLimit {
  private static final int FIRST_FORMAT_VERSION = 2;

  private final LogLimiter lines = new LogLimiter();
  private final Timers timers;
  private final Declaration declaration;
  private Consumer<String> logger = text -> {};
  private boolean isReplicated;
  private long refusals;
  private volatile String warning = "";

  TimerLimit(final Timers timers, final Declaration declaration) {
    this.timers = timers;
    this.declaration = declaration;
  }

  /** Sets the listener for refusals, which hears only a few of a long series. */
  public void logger(final Consumer<String> listener) {
    logger = listener;
  }

  /** Returns the limit as of the last applied entry. */
  public int value() {
    return isReplicated ? timers.limit() : Timers.reserved(declaration);
  }

  /** Returns the number of refusals since the process started. */
  public long refusals() {
    return refusals;
  }

  /** Describes the refusals under the current limit, or is empty. Any thread may call this. */
  public String warning() {
    return warning;
  }

  /** Sets the declared limit without a log entry, for a harness, which has no other replica. */
  public void useDeclared() {
    onEntry(declaration.maxTimers());
  }

  /** Adds this node's limit to a batch, if the cluster has another. Returns false if it is full. */
  boolean propose(final BatchBuilder batch) {
    return !isReplicated
        || timers.limit() == declaration.maxTimers()
        || batch.appendTimerLimit(declaration.maxTimers());
  }

  void onFormatVersion(final int version) {
    final int before = value();
    isReplicated = version >= FIRST_FORMAT_VERSION;
    endWarningAbove(before);
  }

  void onEntry(final int limit) {
    final int before = value();
    timers.limit(limit);
    endWarningAbove(before);
  }

  /** Returns true if a timer may be set, which it may if it replaces another. */
  boolean admits(final long timerId, final long clusterTimeNs) {
    if (timers.size() < value() || timers.isSet(timerId)) {
      return true;
    }
    refusals++;
    if (lines.tryAcquire(clusterTimeNs) || warning.isEmpty()) {
      warning =
          "has refused to set a timer, because the cluster's limit of "
              + value()
              + " was reached: "
              + (isReplicated ? "" : "activate format version 2, and then ")
              + "raise it with Declaration.withMaxTimers, or let one timer serve many deadlines";
      logger.accept(warning + "; timerId=" + timerId + " occurrences=" + refusals);
    }
    return false;
  }

  private void endWarningAbove(final int earlierLimit) {
    if (value() > earlierLimit) {
      warning = "";
    }
  }
}
