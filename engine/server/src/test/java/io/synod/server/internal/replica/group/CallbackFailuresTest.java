package io.synod.server.internal.replica.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.LogLimiter;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.Callback;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallbackFailuresTest implements ErrorLogger {
  private final List<String> lines = new ArrayList<>();
  private long nowNs;

  @Test
  void shouldCountEveryFailureButLimitTheLinesOfEachKind() {
    final Metrics metrics = new Metrics();
    final CallbackFailures failures = new CallbackFailures(() -> nowNs, this, metrics);
    for (; nowNs < 2 * LogLimiter.INTERVAL_NS; nowNs += LogLimiter.INTERVAL_NS / 500) {
      failures.onFailure(Callback.COMMAND, "a command", new IndexOutOfBoundsException());
    }
    failures.onFailure(Callback.COMMAND, "another", new ArithmeticException());

    assertEquals(LogLimiter.BURST + 2, lines.size(), lines::toString);
    assertEquals(1_001, metrics.values().get(Metric.CALLBACK_FAILURES.key("command")));
  }

  @Override
  public void onWarning(final String message) {
    lines.add(message);
  }

  @Override
  public void onError(final String message, final Throwable cause) {
    lines.add(message);
  }
}
