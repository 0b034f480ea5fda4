package io.synod.bench.compare;

import io.synod.bench.load.Connection;
import io.synod.bench.load.RoundRobinConnection;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/** Keeps sessions that send no commands alive, from a thread that sleeps between its polls. */
final class IdlePoller implements AutoCloseable {
  private static final Connection.ReplyHandler IGNORE = (sequence, buffer, offset, length) -> {};

  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final AgentRunner runner;

  /** Starts the thread. No other thread may use the connection until {@link #close}. */
  IdlePoller(final Connection connection, final int sessions, final long intervalMs) {
    final Agent agent =
        new Agent() {
          @Override
          public int doWork() {
            pollAll(connection, sessions);
            return 0;
          }

          @Override
          public String roleName() {
            return "idle-sessions";
          }
        };
    runner =
        new AgentRunner(
            new SleepingMillisIdleStrategy(intervalMs),
            error -> failure.compareAndSet(null, error),
            null,
            agent);
    AgentRunner.startOnThread(runner);
  }

  /** Polls a connection often enough to reach each of its sessions. Returns the work count. */
  static int pollAll(final Connection connection, final int sessions) {
    int work = 0;
    for (int polled = 0; polled < sessions; polled += RoundRobinConnection.MAX_POLLED) {
      work += connection.poll(IGNORE);
    }
    return work;
  }

  /** Throws an {@link IllegalStateException} if a session has failed. */
  void checkFailure() {
    final Throwable cause = failure.get();
    if (cause != null) {
      throw new IllegalStateException("an idle session has failed: " + cause.getMessage(), cause);
    }
  }

  @Override
  public void close() {
    runner.close();
  }
}
