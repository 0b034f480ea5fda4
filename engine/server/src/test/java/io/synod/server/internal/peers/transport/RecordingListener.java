package io.synod.server.internal.peers.transport;

import io.synod.server.internal.runtime.ErrorLogger;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records warnings and errors. */
public final class RecordingListener implements ErrorLogger {
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final List<String> errors = new CopyOnWriteArrayList<>();

  List<String> warnings() {
    return warnings;
  }

  public List<String> errors() {
    return errors;
  }

  @Override
  public void onWarning(final String words) {
    warnings.add(words);
  }

  @Override
  public void onError(final String words, final Throwable cause) {
    errors.add(words);
  }
}
