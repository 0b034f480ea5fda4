package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.server.internal.runtime.ErrorLogger;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ErrorReporterTest {
  @Test
  void shouldReportEachDistinctErrorOnce() {
    final List<String> errors = new ArrayList<>();
    final ErrorReporter reporter =
        new ErrorReporter(
            "driver",
            new ErrorLogger() {
              @Override
              public void onWarning(final String message) {}

              @Override
              public void onError(final String message, final Throwable cause) {
                errors.add(message);
              }
            });

    reporter.onError(new IllegalStateException("first"));
    reporter.onError(new IllegalStateException("first"));
    reporter.onError(new IllegalStateException("other"));

    assertEquals(List.of("driver: first", "driver: other"), errors);
  }
}
