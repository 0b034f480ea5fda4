package io.synod.server.internal.peers.transport;

import io.aeron.exceptions.AeronException;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.LogLimiter;
import java.util.HashMap;
import java.util.Map;
import org.agrona.ErrorHandler;

/**
 * Logs Aeron's errors. Each has its own limit, so that a repeating one does not bury the others.
 */
final class ErrorReporter implements ErrorHandler {
  private static final int MAX_DISTINCT = 256;

  private final Map<String, LogLimiter> limiters = new HashMap<>();
  private final String where;
  private final ErrorLogger listener;

  ErrorReporter(final String where, final ErrorLogger listener) {
    this.where = where;
    this.listener = listener;
  }

  @Override
  public synchronized void onError(final Throwable throwable) {
    final String words = where + ": " + reason(throwable);
    // An error can quote remote input, so all errors beyond the limit share one key.
    final String key = limiters.size() < MAX_DISTINCT || limiters.containsKey(words) ? words : "";
    final LogLimiter limiter = limiters.computeIfAbsent(key, each -> new LogLimiter());
    if (!limiter.tryAcquire(System.nanoTime())) {
      limiter.onSuppressed();
    } else if (throwable instanceof AeronException ex
        && ex.category() == AeronException.Category.WARN) {
      listener.onWarning(words + limiter.takeSuffix());
    } else {
      listener.onError(words + limiter.takeSuffix(), throwable);
    }
  }

  static String reason(final Throwable throwable) {
    final Throwable cause = throwable.getCause();
    final String text = String.valueOf(throwable.getMessage());
    if (cause != null && cause.getMessage() != null && !text.contains(cause.getMessage())) {
      return text + " (" + cause.getMessage() + ")";
    }
    return text;
  }
}
