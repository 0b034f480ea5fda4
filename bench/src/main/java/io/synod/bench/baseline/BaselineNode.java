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
  /** The ways in which a node stores a message before it acknowledges it. */
  public enum Storage {
    NONE,
    /** Appends it to Synod's journal without fsync, as at REPLICATED. */
    JOURNAL,
    /** Writes it to a file with fsync. */
    SYNCED
  }

  private final BaselineSettings settings;
  private final Storage storage;
  private final Thread thread;

  /**
   * Starts a node. A failure ends its thread, whose uncaught exception handler prints it.
   *
   * @param index 0 for the leader; 1 or 2 for a follower.
   * @param path the file or directory that the storage creates.
   */
  public BaselineNode(
      final BaselineSettings settings, final int index, final Storage storage, final Path path) {
    this(
        settings,
        index,
        storage,
        path,
        (aeron, log) ->
            index == 0
                ? new BaselineLeaderAgent(settings, aeron, log)
                : new BaselineFollowerAgent(settings, aeron, index - 1, log));
  }

  private BaselineNode(
      final BaselineSettings settings,
      final int index,
      final Storage storage,
      final Path path,
      final BiFunction<Aeron, BaselineLog, Agent> role) {
    this.settings = settings;
    this.storage = storage;
    thread = new Thread(() -> run(index, path, role), "baseline-" + index);
    thread.start();
  }

  /** Starts a node that takes the leader's place, has no followers, and replies at once. */
  public static BaselineNode echo(final BaselineSettings settings) {
    return new BaselineNode(
        settings, 0, Storage.NONE, null, (aeron, log) -> new BaselineEchoAgent(settings, aeron));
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
        + "\nstorage="
        + storage;
  }

  private void run(
      final int index, final Path path, final BiFunction<Aeron, BaselineLog, Agent> role) {
    try (BaselineLog log =
            switch (storage) {
              case NONE -> null;
              case JOURNAL -> new BaselineJournal(path, settings.messageLength());
              case SYNCED -> new BaselineSyncer(path, settings.messageLength());
            };
        BaselineTransport transport = new BaselineTransport(settings)) {
      transport.run(role.apply(transport.aeron(), log));
    } catch (final Exception e) {
      throw new IllegalStateException("baseline node " + index + " has failed", e);
    }
  }
}
