package io.synod.server.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.runtime.NodeEvent.Kind;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;

@Timeout(60)
class NodeLoggerTest {
  private static final long PATIENT_NS = TimeUnit.SECONDS.toNanos(30);

  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final CountDownLatch blocked = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);

  /** Blocks on the message "block", and throws on the message "throw". */
  private final Logger backend =
      (Logger)
          Proxy.newProxyInstance(
              Logger.class.getClassLoader(),
              new Class<?>[] {Logger.class},
              (proxy, method, arguments) -> {
                final String line = arguments[0].toString().replaceFirst(" [(]logged .*", "");
                if (line.equals("block")) {
                  blocked.countDown();
                  released.await();
                } else if (line.equals("throw")) {
                  throw new IllegalStateException("the appender is broken");
                }
                lines.add(method.getName() + " " + line);
                return null;
              });

  @Test
  void shouldListAnEventWhoseCauseCannotDescribeItself() {
    @SuppressWarnings("serial")
    final class FaultyException extends RuntimeException {
      @Override
      public String getMessage() {
        throw new AssertionError();
      }
    }
    try (NodeLogger logger = new NodeLogger(backend, PATIENT_NS)) {
      logger.onError("failed", new FaultyException());

      assertTrue(logger.events(0).get(0).message().endsWith("FaultyException"));
    }
  }

  @Test
  void shouldCountAndReportTheEventsThatABlockedBackendMisses() throws InterruptedException {
    final NodeLogger logger = new NodeLogger(backend, PATIENT_NS);
    logger.onInfo(Kind.START, "block");
    blocked.await();
    for (int i = 1; i <= EventRing.CAPACITY + 10; i++) {
      logger.onInfo(Kind.ROLE, "event {}", i);
    }
    final List<NodeEvent> events = logger.events(0);
    assertEquals(EventRing.CAPACITY, events.size());
    assertEquals("event 11", events.get(0).message());
    assertEquals(events.subList(1, events.size()), logger.events(events.get(0).number()));
    assertEquals(List.of(), logger.events(Long.MAX_VALUE - 1));

    released.countDown();
    logger.close();
    assertEquals(10, logger.dropped());
    assertTrue(lines.get(1).startsWith("warn has dropped 10 log events"), lines.get(1));
    assertEquals("info event 11", lines.get(2));
    assertEquals(EventRing.CAPACITY + 2, lines.size());
  }

  @Test
  void shouldCloseAlthoughTheBackendStaysBlocked() throws InterruptedException {
    final NodeLogger logger = new NodeLogger(backend, TimeUnit.MILLISECONDS.toNanos(1));
    logger.onWarning("block");
    blocked.await();
    logger.onError("failed", new IllegalStateException("cause"));
    logger.close();
    assertEquals(List.of(), lines);
    assertEquals(
        "failed: java.lang.IllegalStateException: cause", logger.events(1).get(0).message());
    released.countDown();
  }

  @Test
  void shouldSurviveABackendThatThrowsAndFlushSummariesOnAnInterruptedThread() {
    final NodeLogger logger = new NodeLogger(backend, PATIENT_NS);
    logger.onInfo(Kind.START, "throw");
    logger.flush();
    logger.identify(7);
    for (int i = 0; i < 20; i++) {
      logger.onWarning("{} \\{} is full: " + i);
    }
    Thread.currentThread().interrupt();
    logger.close();
    assertTrue(Thread.interrupted());
    assertEquals(1, logger.dropped());
    assertEquals(LogLimiter.BURST + 1, lines.size());
    assertEquals(
        "warn node 7: {} \\{} is full: 19 (14 similar suppressed)", lines.get(LogLimiter.BURST));
    assertFalse(logger.events(0).isEmpty());
  }
}
