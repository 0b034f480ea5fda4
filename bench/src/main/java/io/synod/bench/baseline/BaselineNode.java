package io.synod.bench.baseline;

import io.aeron.Aeron;
import java.nio.file.Path;
import java.util.function.BiFunction;
import org.agrona.concurrent.Agent;

/**
 * The leader or a follower of the baseline, or the peer of a bare round trip, running on its own
 * thread.
 */
public final class BaselineNode implements AutoCloseable {
  private final BaselineSettings settings;
  private final Path file;
  private final Thread thread;

  /**
   * Starts a node. A failure ends its thread, whose uncaught exception handler prints it.
   *
   * @param index 0 for the leader; 1 or 2 for a follower.
   * @param file the new file in which the node syncs each message before it counts, or null if it
   *     stores nothing.
   */
  public BaselineNode(final BaselineSettings settings, final int index, final Path file) {
    this(
        settings,
        index,
        file,
        (aeron, log) ->
            index == 0
                ? new BaselineLeaderAgent(settings, aeron, log)
                : new BaselineFollowerAgent(settings, aeron, index - 1, log));
  }

  private BaselineNode(
      final BaselineSettings settings,
      final int index,
      final Path file,
      final BiFunction<Aeron, BaselineSyncer, Agent> role) {
    this.settings = settings;
    this.file = file;
    thread = new Thread(() -> run(index, role), "baseline-" + index);
    thread.start();
  }

  /** Starts a node that takes the leader's place, has no followers, and replies at once. */
  public static BaselineNode echo(final BaselineSettings settings) {
    return new BaselineNode(
        settings, 0, null, (aeron, log) -> new BaselineEchoAgent(settings, aeron));
  }

  boolean isRunning() {
    return thread.isAlive();
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join();
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public String toString() {
    return settings
        + "\ntermLength="
        + BaselineSettings.LOG_TERM_LENGTH
        + "\nsocketBufferLength="
        + BaselineSettings.SOCKET_BUFFER_LENGTH
        + "\nfsync="
        + (file != null);
  }

  private void run(final int index, final BiFunction<Aeron, BaselineSyncer, Agent> role) {
    try (BaselineSyncer log =
            file == null ? null : new BaselineSyncer(file, settings.messageLength());
        BaselineTransport transport = new BaselineTransport(settings)) {
      transport.run(role.apply(transport.aeron(), log));
    } catch (final Exception e) {
      throw new IllegalStateException("baseline node " + index + " has failed", e);
    }
  }
}
