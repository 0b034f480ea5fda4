package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.LogLimiter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ErrorReporterTest {
  @Test
  void shouldLimitARepeatingErrorAndStillReportAnother() {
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

    for (int i = 0; i < 100; i++) {
      reporter.onError(new IllegalStateException("first"));
    }
    reporter.onError(new IllegalStateException("other"));

    assertEquals("driver: first", errors.get(0));
    assertEquals(List.of("driver: other"), errors.subList(LogLimiter.BURST, errors.size()));
  }
}
