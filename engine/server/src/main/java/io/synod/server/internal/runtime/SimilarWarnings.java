package io.synod.server.internal.runtime;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Gives each kind of warning its own {@link LogLimiter}. This class is thread-safe.
 *
 * <p>Two messages are of one kind if they begin with the same text, ignoring numbers. The latest
 * message over the limit is held and logged later, so that the end of a flood is not lost.
 */
final class SimilarWarnings {
  static final int MAX_KINDS = 64;

  private static final int PREFIX_LENGTH = 40;
  private static final Pattern NUMBER = Pattern.compile("[0-9]+");

  private static final class Kind {
    private final LogLimiter limiter = new LogLimiter();

    /** The message that waits to be logged, or null. */
    private String held;

    private Consumer<String> sink;

    void logIfAllowed(final long nowNs) {
      if (held != null && limiter.tryAcquire(nowNs)) {
        logHeld();
      }
    }

    void logHeld() {
      if (held != null) {
        sink.accept(held + limiter.takeSuffix());
        held = null;
      }
    }
  }

  private final Map<String, Kind> kinds = new HashMap<>();
  private volatile boolean isActive;
  private volatile long nextSweepNs;

  /** Passes a message to the sink, either now or as part of a later summary. */
  synchronized void log(final String message, final Consumer<String> sink, final long nowNs) {
    doWork(nowNs);
    if (!isActive) {
      nextSweepNs = nowNs + LogLimiter.INTERVAL_NS;
      isActive = true;
    }
    final Kind kind = kinds.computeIfAbsent(keyOf(message), key -> new Kind());
    if (kind.held != null) {
      kind.limiter.onSuppressed();
    }
    kind.held = message;
    kind.sink = sink;
    kind.logIfAllowed(nowNs);
  }

  /** Logs held messages once in an interval. Otherwise it neither locks nor allocates. */
  void doWork(final long nowNs) {
    if (isActive && nowNs - nextSweepNs >= 0) {
      sweep(nowNs);
    }
  }

  /** Logs all held messages, whatever the limit. */
  synchronized void flush() {
    kinds.values().forEach(Kind::logHeld);
  }

  private synchronized void sweep(final long nowNs) {
    kinds.values().forEach(kind -> kind.logIfAllowed(nowNs));
    kinds.values().removeIf(kind -> kind.limiter.isRested(nowNs));
    nextSweepNs = nowNs + LogLimiter.INTERVAL_NS;
    isActive = !kinds.isEmpty();
  }

  /** Messages can contain remote input, so all kinds beyond the limit share one key. */
  private String keyOf(final String message) {
    final String text = NUMBER.matcher(message).replaceAll("");
    final String key = text.substring(0, Math.min(text.length(), PREFIX_LENGTH));
    return kinds.size() < MAX_KINDS || kinds.containsKey(key) ? key : "";
  }
}
