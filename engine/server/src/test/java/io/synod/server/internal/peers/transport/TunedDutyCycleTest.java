package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.synod.server.internal.config.NetworkTap;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a driver that sends to itself. The caller's clock is frozen unless a test advances it. */
@Timeout(60)
class TunedDutyCycleTest implements Agent {
  private static final String CHANNEL =
      "aeron:udp?endpoint=127.0.0.1:" + TestPorts.reserve(1) + "|term-length=1m";
  private static final int LENGTH = 1200;

  private final UnsafeBuffer message = new UnsafeBuffer(new byte[LENGTH]);
  private long frozenNs = System.nanoTime();
  private MediaDriver driver;
  private Aeron aeron;
  private TunedDutyCycle invoked;
  private Publication publication;
  private Subscription subscription;
  private int fullCycles;
  private int received;

  @BeforeEach
  void connect(@TempDir final Path directory) throws ReflectiveOperationException {
    // This bypasses DriverTuning, so that the test also runs if the tuning is switched off.
    final DriverGuard guard = new DriverGuard(1 << 20, null, NetworkTap.NONE);
    final TunedSockets sockets = new TunedSockets(guard);
    driver =
        MediaDriver.launch(
            guard
                .configure(new MediaDriver.Context())
                .threadingMode(ThreadingMode.INVOKER)
                .sendToStatusMessagePollRatio(1)
                .sendChannelEndpointSupplier(sockets::newSendEndpoint)
                .receiveChannelEndpointSupplier(sockets::newPolledEndpoint)
                .aeronDirectoryName(directory.resolve("aeron").toString()));
    aeron =
        Aeron.connect(
            new Aeron.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .useConductorAgentInvoker(true)
                .driverAgentInvoker(driver.sharedAgentInvoker()));
    final AgentInvoker client = new AgentInvoker(Throwable::printStackTrace, null, this);
    client.start();
    invoked =
        new TunedDutyCycle(
            driver,
            sockets,
            new StockDutyCycle(null, new InvokedAgent(client, Throwable::printStackTrace), 16));
    subscription = aeron.addSubscription(CHANNEL, 1);
    publication = aeron.addExclusivePublication(CHANNEL, 1);
    await(() -> publication.offer(message) > 0);
    await(() -> received == 1);
    fullCycles = 0;
    await(() -> fullCycles == 2);
    fullCycles = 0;
    received = 0;
  }

  @AfterEach
  void close() {
    CloseHelper.closeAll(aeron, driver);
  }

  /**
   * An allocation test would notice this only if the JIT compiler failed to remove the iterators.
   */
  @Test
  void shouldMakeTheDriverReuseItsSocketIterators() throws Exception {
    assertOneIterator(DriverTuningTest.socketLists(driver).get(0));
    assertOneIterator(DriverTuningTest.socketLists(driver).get(1));
  }

  private static void assertOneIterator(final List<?> sockets) {
    assertEquals(1, sockets.size());
    assertSame(sockets.iterator(), sockets.iterator());
  }

  @Test
  void shouldSendAnnouncedMessagesWithoutAFullCycle() {
    final long before = bytesSent();
    offer(10);

    for (int i = 0; i < 10; i++) {
      invoked.doWork(frozenNs, i == 0);
    }

    assertTrue(bytesSent() - before > 10 * LENGTH);
    assertEquals(0, fullCycles);
    await(() -> received == 10);
  }

  @Test
  void shouldSendUnannouncedMessagesAfterSomeCycles() {
    final long before = bytesSent();
    offer(1);

    for (int i = 0; i < TunedDutyCycle.MAX_CYCLES; i++) {
      invoked.doWork(frozenNs, false);
    }

    assertTrue(bytesSent() - before > LENGTH);
    assertEquals(1, fullCycles);
  }

  @Test
  void shouldRunAFullCycleAfterALongCycle() {
    invoked.doWork(System.nanoTime() + TunedDutyCycle.MAX_NS, false);

    assertEquals(1, fullCycles);
  }

  @Test
  void shouldRunAFullCycleBeforeAWindowIsUsedUp() {
    for (int sent = 0; sent < TunedDutyCycle.MAX_BYTES; sent += LENGTH) {
      offer(1);
      invoked.send();
    }

    invoked.doWork(frozenNs, false);

    assertEquals(1, fullCycles);
  }

  @Test
  void shouldRunFewerFullCyclesDuringRequestResponseTraffic() {
    settle();

    exchangeMessages(2 * TunedDutyCycle.MAX_CYCLES);
    assertEquals(0, fullCycles);

    exchangeMessages(TunedDutyCycle.REQUEST_RESPONSE_MULTIPLIER * TunedDutyCycle.MAX_CYCLES);
    assertEquals(1, fullCycles);
  }

  @Test
  void shouldCheckForLossSoonAfterRequestResponseTrafficStops() {
    settle();
    exchangeMessages(2 * TunedDutyCycle.MAX_CYCLES);

    for (int i = 0; i <= TunedDutyCycle.MAX_CYCLES; i++) {
      invoked.doWork(frozenNs, false);
    }

    assertEquals(1, fullCycles);
  }

  @Test
  void shouldRunFullCyclesAtTheNormalRateAfterABurst() {
    settle();
    offer(TunedDutyCycle.MAX_BYTES / LENGTH + 1);
    invoked.send();
    await(() -> received > TunedDutyCycle.MAX_BYTES / LENGTH);
    fullCycles = 0;

    exchangeMessages(2 * TunedDutyCycle.MAX_CYCLES);

    assertTrue(fullCycles >= 2, "wholeTurns=" + fullCycles);
  }

  @Test
  void shouldBeQuietOnlyWithoutADatagramOrAFullCycle() {
    invoked.doWork(frozenNs, false);
    assertTrue(invoked.isQuiet());
    for (int i = 0; i < 4 * TunedDutyCycle.MAX_CYCLES; i++) {
      final int turns = fullCycles;
      offer(i % 10 == 0 ? 1 : 0);
      invoked.doWork(frozenNs, true);
      final int polled = subscription.poll((buffer, offset, length, header) -> {}, 1);
      assertTrue(!invoked.isQuiet() || (polled == 0 && turns == fullCycles));
    }
  }

  /** Advances the clock until the streams no longer count as new. */
  private void settle() {
    frozenNs = System.nanoTime() + TunedDutyCycle.UNSETTLED_NS;
    invoked.doWork(frozenNs, false);
    fullCycles = 0;
  }

  /** Sends a short message in every fourth cycle, which counts as request/response traffic. */
  private void exchangeMessages(final int cycles) {
    for (int i = 0; i < cycles; i++) {
      assertTrue(i % 4 != 0 || publication.offer(message, 0, Long.BYTES) > 0);
      invoked.doWork(frozenNs, true);
    }
  }

  @Override
  public int doWork() {
    fullCycles++;
    aeron.conductorAgentInvoker().invoke();
    return 0;
  }

  @Override
  public String roleName() {
    return "client";
  }

  private void offer(final int count) {
    for (int i = 0; i < count; i++) {
      assertTrue(publication.offer(message) > 0);
    }
  }

  private long bytesSent() {
    return aeron.countersReader().getCounterValue(SystemCounterDescriptor.BYTES_SENT.id());
  }

  private void await(final BooleanSupplier condition) {
    while (!condition.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
      invoked.doWork(frozenNs, false);
      received += subscription.poll((buffer, offset, length, header) -> {}, Integer.MAX_VALUE);
    }
  }
}
