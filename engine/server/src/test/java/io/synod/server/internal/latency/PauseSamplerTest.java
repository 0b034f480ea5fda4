package io.synod.server.internal.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.synod.server.internal.latency.LatencyEvent.Kind;
import io.synod.server.internal.runtime.LogLimiter;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.Callback;
import io.synod.server.internal.statemachine.CallbackGate;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Plays both the node's thread and the sampling one, on a clock of its own. */
class PauseSamplerTest implements PauseSampler.Probe {
  private static final long MS = 1_000_000;
  private static final long INTERVAL_NS = 5 * MS;

  private long nowNs;
  private long cpuNs;
  private long collectorNs;
  private long runQueueNs;
  private long samplerRunQueueNs;
  private long syncStartNs = Long.MAX_VALUE;
  private Kind blocker;
  private final CallbackGate gate = new CallbackGate();
  private final NodeLogger logger = NodeLogger.silent();
  private final LatencyEventRing events = new LatencyEventRing(1, logger);
  private PauseSampler sampler = newSampler(this);

  @AfterEach
  void close() {
    logger.close();
  }

  @Test
  void shouldNameTheCallThatTookMostOfTheCycle() {
    query("alice", 10);
    query("bob", 600);
    assertEquals("a query", sampler.currentCause());
    query("carol", 10);
    assertEvents("CALLBACK 620");
    assertEquals("a query (principal=bob)", events.after(0).get(0).description());
    assertEquals(List.of("was paused for 620 ms by a query (principal=bob)"), log());
  }

  @Test
  void shouldNotBlameACallbackThatTheHostHasStopped() {
    gate.enter(Callback.COMMAND, "alice");
    nowNs += 300 * MS;
    sampler.sample();
    pass(5);
    gate.reclaim();
    assertEvents("HOST 305");
  }

  @Test
  void shouldDistrustASampleThatIsLate() {
    gate.enter(Callback.COMMAND, "alice");
    nowNs += 7 * MS;
    sampler.sample();
    gate.reclaim();
    assertEvents("UNSAMPLED 7");
  }

  @Test
  void shouldNotBlameACallbackThatWaitedForACore() {
    query("alice", 100);
    runQueueNs += 99 * MS;
    assertEvents("HOST 100");
  }

  /** On shared cores, the short cycles between two samples also wait for a core. */
  @Test
  void shouldNotBlameTheHostForAShortPauseInWhichTheThreadWasRunning() {
    for (int i = 0; i < 30; i++) {
      nowNs += MS / 10;
      runQueueNs += MS / 10;
      sampler.onCycle(nowNs);
    }
    nowNs += 2 * MS;
    cpuNs += 2 * MS;
    assertEvents("UNSAMPLED 2");
  }

  @Test
  void shouldBlameTheCollectorOnceIfTheNodeResumesBeforeTheSampler() {
    nowNs += 2000 * MS;
    collectorNs += 1990 * MS;
    sampler.onCycle(nowNs);
    query("alice", 100);
    assertEvents("GC 2000", "CALLBACK 100");
  }

  @Test
  void shouldCoverAWholePauseWithItsShares() {
    nowNs += 100 * MS;
    collectorNs += 100 * MS;
    query("alice", 100);
    assertEvents("CALLBACK 99", "GC 100");
    final List<LatencyEvent> shares = events.after(0);

    final long gapUs = shares.get(1).startUs() - shares.get(0).startUs();
    assertEquals(100, Math.round(gapUs / 1e3));
  }

  @Test
  void shouldNotBlameTheHostIfOnlyTheSamplerWaitedForACore() {
    nowNs += 400 * MS;
    samplerRunQueueNs += 400 * MS;
    query("alice", 100);
    assertEvents("CALLBACK 500");
  }

  @Test
  void shouldReportTwoLargeCausesSeparately() {
    nowNs += 400 * MS;
    collectorNs += 400 * MS;
    query("alice", 600);
    assertEvents("GC 400", "CALLBACK 600");
  }

  @Test
  void shouldForgetLostTimeThatCausedNoPause() {
    runQueueNs += 900 * MS;
    assertEvents();
    query("alice", 100);
    assertEvents("CALLBACK 100");
  }

  @Test
  void shouldTellWaitsFromWork() {
    pass(60);
    assertEvents("ENGINE 60");
    blocker = Kind.DISK;
    pass(70);
    assertEvents("ENGINE 60", "DISK 70");
    blocker = Kind.ALLOCATION;
    query("alice", 80);
    assertEvents("ENGINE 60", "DISK 70", "ALLOCATION 80");
  }

  @Test
  void shouldTimeAnFsyncWithoutAStopOfTheProcess() {
    syncStartNs = nowNs;
    nowNs += 500 * MS;
    for (int cycle = 1; cycle <= 1000; cycle++) {
      nowNs += MS / 10;
      sampler.onCycle(nowNs);
      if (nowNs % INTERVAL_NS == 0) {
        sampler.sample();
      }
    }
    syncStartNs = Long.MAX_VALUE;
    assertEvents("HOST 500", "FSYNC 100");
  }

  @Test
  void shouldCountAFloodOfPausesButLogOnlyAFewAndTheWorst() {
    for (int i = 0; i < 100; i++) {
      query("client" + i, 60);
      sampler.onCycle(nowNs);
    }
    query("bob", 900);
    sampler.onCycle(nowNs);
    sampler.sample();
    assertEquals(
        "was paused for 900 ms by a query (principal=bob) (95 similar suppressed)",
        log().get(LogLimiter.BURST));
    final Metrics metrics = new Metrics();
    events.registerMetrics(metrics);
    assertEquals(101, metrics.values().get(Metric.LONG_PAUSES.key("callback")));
    assertEquals(6900 * MS, metrics.values().get(Metric.PAUSE_NANOSECONDS.key("callback")));

    events.add(Kind.CALLBACK, nowNs + LogLimiter.INTERVAL_NS, 60 * MS, 0);
    assertEquals(LogLimiter.BURST + 2, log().size());
  }

  @Test
  void shouldLogEveryPauseOfASecond() {
    for (int i = 0; i < 2 * LogLimiter.BURST; i++) {
      events.add(Kind.HOST, i * 1000L * MS, 1000 * MS, 0);
    }
    assertEquals(2 * LogLimiter.BURST, log().size());
  }

  @Test
  @Timeout(60)
  void shouldSeeTheCollectionsOfThisJvm() {
    final HeapMeter heap = new HeapMeter();
    final long beforeNs = heap.pausedNs();
    while (heap.pausedNs() == beforeNs) {
      System.gc();
    }
    heap.update();
    final Metrics metrics = new Metrics();
    heap.registerMetrics(metrics);
    assertTrue(metrics.values().get(Metric.HEAP_RETAINED_BYTES.key()) > 0);
  }

  @Test
  void shouldSampleARealThreadWithoutAllocating() {
    final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    final HeapMeter heap = new HeapMeter();
    try (ThreadProbe probe = new ThreadProbe(heap)) {
      sampler = newSampler(probe);
      long least = Long.MAX_VALUE;
      for (int attempt = 0; attempt < 10; attempt++) {
        final long before = threads.getCurrentThreadAllocatedBytes();
        query("alice", 20);
        sampler.onCycle(nowNs);
        heap.update();
        least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
      }
      assertEquals(0, least);
    }
  }

  @Override
  public long cpuNs() {
    return cpuNs;
  }

  @Override
  public long collectorNs() {
    return collectorNs;
  }

  @Override
  public long runQueueNs() {
    return runQueueNs;
  }

  @Override
  public long samplerRunQueueNs() {
    return samplerRunQueueNs;
  }

  @Override
  public Kind blocker() {
    return blocker;
  }

  private PauseSampler newSampler(final PauseSampler.Probe probe) {
    return new PauseSampler(
        MS / 2,
        INTERVAL_NS,
        () -> nowNs,
        probe,
        gate,
        () -> Math.max(0, nowNs - syncStartNs),
        events);
  }

  private void query(final String principal, final long durationMs) {
    gate.enter(Callback.QUERY, principal);
    pass(durationMs);
    gate.reclaim();
  }

  private void pass(final long durationMs) {
    final long endNs = nowNs + durationMs * MS;
    while (nowNs < endNs) {
      nowNs += INTERVAL_NS;
      sampler.sample();
    }
  }

  /** Ends the cycle, and compares the kind and the milliseconds of all events so far. */
  private void assertEvents(final String... expected) {
    sampler.onCycle(nowNs);
    sampler.sample();
    assertEquals(
        List.of(expected),
        events.after(0).stream()
            .map(each -> each.kind() + " " + each.durationUs() / 1000)
            .toList());
  }

  private List<String> log() {
    return logger.events(0).stream().map(NodeEvent::message).toList();
  }
}
