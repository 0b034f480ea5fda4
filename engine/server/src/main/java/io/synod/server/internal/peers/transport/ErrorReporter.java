package io.synod.server.internal.peers.transport;

import io.aeron.exceptions.AeronException;
import io.synod.server.internal.runtime.ErrorLogger;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.ErrorHandler;

/** Logs each distinct Aeron error once, so that a repeating error does not bury the others. */
final class ErrorReporter implements ErrorHandler {
  private static final int MAX_DISTINCT = 256;

  private final Set<String> seen = ConcurrentHashMap.newKeySet();
  private final String where;
  private final ErrorLogger listener;

  ErrorReporter(final String where, final ErrorLogger listener) {
    this.where = where;
    this.listener = listener;
  }

  @Override
  public void onError(final Throwable throwable) {
    final String words = where + ": " + reason(throwable);
    if (seen.size() < MAX_DISTINCT && seen.add(words)) {
      if (throwable instanceof AeronException ex && ex.category() == AeronException.Category.WARN) {
        listener.onWarning(words);
      } else {
        listener.onError(words, throwable);
      }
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
