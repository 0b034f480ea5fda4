package io.synod.server.internal.runtime;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Limits the rate of repeated log messages. This class is thread-safe.
 *
 * <p>Two messages are similar if they begin with the same text, ignoring numbers. The first few
 * similar messages are logged at once. After that, only the latest one is logged once per interval,
 * together with the number that were suppressed. The limit is lifted after a quiet interval.
 */
final class LoggingThrottle {
  static final int BURST = 5;
  static final int MAX_KINDS = 64;
  static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

  private static final int PREFIX_LENGTH = 40;
  private static final Pattern NUMBER = Pattern.compile("[0-9]+");

  private static final class Kind {
    private long count;
    private String latest;
    private Consumer<String> sink;
  }

  private final Map<String, Kind> kinds = new HashMap<>();
  private volatile boolean isActive;
  private volatile long intervalEndNs;

  /** Passes a message to the sink, either now or as part of a later summary. */
  synchronized void log(final String message, final Consumer<String> sink, final long nowNs) {
    doWork(nowNs);
    if (!isActive) {
      intervalEndNs = nowNs + INTERVAL_NS;
      isActive = true;
    }
    final Kind kind = kinds.computeIfAbsent(keyOf(message), key -> new Kind());
    if (++kind.count <= BURST) {
      sink.accept(message);
    } else {
      kind.latest = message;
      kind.sink = sink;
    }
  }

  /** Logs the summaries if the interval has ended. Otherwise it neither locks nor allocates. */
  void doWork(final long nowNs) {
    if (isActive && nowNs - intervalEndNs >= 0) {
      flush(nowNs);
    }
  }

  /** Logs the summaries and starts a new interval. */
  synchronized void flush(final long nowNs) {
    kinds.values().removeIf(kind -> kind.count <= BURST);
    for (final Kind kind : kinds.values()) {
      final long suppressed = kind.count - BURST - 1;
      kind.sink.accept(
          kind.latest + (suppressed == 0 ? "" : " (" + suppressed + " similar suppressed)"));
      kind.count = BURST;
    }
    intervalEndNs = nowNs + INTERVAL_NS;
    isActive = !kinds.isEmpty();
  }

  /** Messages can contain remote input, so all kinds beyond the limit share one key. */
  private String keyOf(final String message) {
    final String text = NUMBER.matcher(message).replaceAll("");
    final String key = text.substring(0, Math.min(text.length(), PREFIX_LENGTH));
    return kinds.size() < MAX_KINDS || kinds.containsKey(key) ? key : "";
  }
}
