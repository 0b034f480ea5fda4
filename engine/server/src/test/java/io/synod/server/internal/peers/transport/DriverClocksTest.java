package io.synod.server.internal.peers.transport;

import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests real media drivers and Aeron clients whose clocks jump. */
@Timeout(60)
class DriverClocksTest {
  private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);

  @TempDir private Path directory;

  private final List<Throwable> errors = new CopyOnWriteArrayList<>();
  private final AtomicLong shiftMs = new AtomicLong();
  private final NanoClock shifted =
      () -> System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(shiftMs.get());

  @Test
  void shouldSurviveADayLongPauseOfTheProcess() {
    final EmbeddedDriverClock clock = new EmbeddedDriverClock(shifted);
    try (MediaDriver driver =
            MediaDriver.launch(
                clock.configure(driverContext().nanoClock(shifted), TimeUnit.SECONDS.toNanos(60)));
        Aeron aeron = Aeron.connect(clock.configure(clientContext(driver)))) {
      awaitHeartbeats(aeron);
      shiftMs.addAndGet(24 * HOUR_MS);
      awaitHeartbeats(aeron);
    }
  }

  @Test
  void shouldFreeAClosedClientWithoutATimeout() throws InterruptedException {
    final EmbeddedDriverClock clock = new EmbeddedDriverClock();
    try (MediaDriver driver =
            MediaDriver.launch(clock.configure(driverContext(), TimeUnit.HOURS.toNanos(1)));
        Aeron observer = Aeron.connect(clock.configure(clientContext(driver)))) {
      final Counter counter;
      try (Aeron closed = Aeron.connect(clock.configure(clientContext(driver)))) {
        counter = closed.addCounter(1001, "freed with its client");
      }
      await(
          () ->
              observer.countersReader().getCounterState(counter.id())
                  != CountersReader.RECORD_ALLOCATED);
    }
  }

  @Test
  void shouldFollowAnExternalDriverWhoseClockDiffersFromTheWallClock() throws InterruptedException {
    shiftMs.set(-HOUR_MS);
    try (MediaDriver driver =
            MediaDriver.launch(
                driverContext().epochClock(() -> System.currentTimeMillis() + shiftMs.get()));
        Aeron client =
            Aeron.connect(
                new ExternalDriverClock(directory.resolve("aeron"))
                    .configure(clientContext(driver)))) {
      awaitHeartbeats(client);
      shiftMs.addAndGet(-HOUR_MS);
      awaitHeartbeats(client);
    }
  }

  /** Runs the client for a keep-alive interval, so that each side checks the other. */
  private void awaitHeartbeats(final Aeron aeron) {
    final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(600);
    while (System.nanoTime() - endNs < 0) {
      aeron.conductorAgentInvoker().invoke();
      LockSupport.parkNanos(1_000_000);
    }
    aeron.addCounter(1001, "the driver still responds").close();
    assertEquals(List.of(), errors);
  }

  private MediaDriver.Context driverContext() {
    return new MediaDriver.Context()
        .aeronDirectoryName(directory.resolve("aeron").toString())
        .threadingMode(ThreadingMode.SHARED)
        .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(10));
  }

  private Aeron.Context clientContext(final MediaDriver driver) {
    return new Aeron.Context()
        .aeronDirectoryName(driver.aeronDirectoryName())
        .useConductorAgentInvoker(true)
        .errorHandler(errors::add);
  }
}
