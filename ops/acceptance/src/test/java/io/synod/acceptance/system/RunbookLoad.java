package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.status.ClusterView;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.server.common.Membership;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client that deposits one dollar at a time into the example account, in a single session. Each
 * reply must show exactly as many dollars as there were deposits, so a lost or repeated command
 * fails the load, and so does the end of the session.
 */
final class RunbookLoad implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long PAUSE_MS = 5;
  private static final Pattern REPLY =
      Pattern.compile("version=([0-9]+) (?:dollars=([0-9]+)|cents=([0-9]+) fees=([0-9]+))");

  private final AtomicLong deposits = new AtomicLong();
  private volatile boolean isRunning;
  private volatile int version;
  private FutureTask<Void> task;

  /** Waits for a command that is sent after this call. A load that is stopped starts a session. */
  void awaitProgress(final RunbookHosts hosts) throws InterruptedException, ExecutionException {
    if (task == null) {
      final ClusterView cluster = hosts.cluster();
      isRunning = true;
      task = new FutureTask<>(() -> deposit(cluster));
      new Thread(task, "runbook-load").start();
    }
    final long target = deposits.get() + 2;
    while (deposits.get() < target) {
      if (task.isDone()) {
        stop();
      }
      Thread.sleep(PAUSE_MS);
    }
  }

  void assertVersion(final int expected) {
    assertEquals(expected, version);
  }

  /** Ends the session, and throws if the load has failed. */
  void stop() throws InterruptedException, ExecutionException {
    final FutureTask<Void> running = task;
    task = null;
    isRunning = false;
    if (running != null) {
      running.get();
    }
  }

  @Override
  public void close() throws ExecutionException {
    try {
      stop();
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Void deposit(final ClusterView cluster) throws InterruptedException {
    final UnsafeBuffer dollar = new UnsafeBuffer(new byte[Long.BYTES]);
    dollar.putLong(0, 1);
    final String[] endpoints =
        cluster.membership().members().stream()
            .map(Membership.Member::address)
            .toArray(String[]::new);
    try (AsyncClient client =
        AsyncClient.launch(
            new ClientContext().clusterId(cluster.clusterId()).ingressEndpoints(endpoints))) {
      while (isRunning) {
        check(client.call(dollar, 0, Long.BYTES, TIMEOUT));
        Thread.sleep(PAUSE_MS);
      }
    }
    return null;
  }

  private void check(final DirectBuffer reply) {
    final String text = reply.getStringWithoutLengthAscii(0, reply.capacity());
    final Matcher fields = REPLY.matcher(text);
    assertTrue(fields.matches(), text);
    final long cents =
        fields.group(2) == null
            ? Long.parseLong(fields.group(3)) + Long.parseLong(fields.group(4))
            : 100 * Long.parseLong(fields.group(2));
    assertEquals(100 * (deposits.get() + 1), cents, text);
    version = Integer.parseInt(fields.group(1));
    deposits.incrementAndGet();
  }
}
