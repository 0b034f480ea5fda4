package io.synod.bench.compare;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Connection;
import io.synod.bench.load.Idle;
import io.synod.bench.load.Pacing;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class MeasurementTest {
  private final Echo echo = new Echo();
  private int readings;

  @Test
  void shouldShowAStallAtTheEndInTheLastWindow() throws InterruptedException {
    final Measurement.Result<Integer> result =
        new Measurement(Idle.BACK_OFF, 12, 120)
            .run(echo, CommandSupplier.echo(8), Pacing.open(1000), this::stallAtTheSecondReading);

    final double p99Us = result.report().latencies().getValueAtPercentile(99) / 1e3;
    assertTrue(
        result.windows().stream().anyMatch(each -> each.endS() > 0 && each.p99Us() >= p99Us),
        () -> "no window reaches the p99 of " + p99Us + " µs: " + result.windows());
  }

  private int stallAtTheSecondReading() {
    if (++readings == 2) {
      echo.isStalled = true;
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
      echo.isStalled = false;
    }
    return readings;
  }

  private static final class Echo implements Connection {
    private final DirectBuffer reply = new UnsafeBuffer(new byte[8]);
    private volatile boolean isStalled;
    private long sent;
    private long replied;

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
      return ++sent;
    }

    @Override
    public int poll(final ReplyHandler handler) {
      if (isStalled || replied == sent) {
        return 0;
      }
      handler.onReply(++replied, reply, 0, reply.capacity());
      return 1;
    }

    @Override
    public void close() {}
  }
}
