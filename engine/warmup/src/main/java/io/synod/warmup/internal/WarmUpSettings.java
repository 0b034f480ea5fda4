package io.synod.warmup.internal;

import io.synod.client.ClientContext;
import io.synod.server.common.DriverMode;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.config.Profile;
import io.synod.server.internal.config.Setting;
import io.synod.server.internal.runtime.HostLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.agrona.BitUtil;

/**
 * The settings of the temporary cluster of a warm-up. It uses the production classes, including
 * Aeron and the journal, because the JIT compiler would discard code that was compiled for
 * substitutes. It shares no file, port or key with the real node.
 */
final class WarmUpSettings {

  private static final long MIB = 1 << 20;

  /** The space for the journals and the media drivers, with a margin. */
  private static final long BASE_BYTES = 128 * MIB;

  /** Six streams have three terms at each end, and a segment is at least as long as a term. */
  private static final int TERM_COUNT = 64;

  /** Short, because every round waits for an election. */
  private static final long ELECTION_TIMEOUT_MS = 100;

  /** The settings that select the code of a commit or a failover. */
  private static final List<Setting<?>> INHERITED =
      List.of(
          NodeSettings.MTU,
          NodeSettings.WINDOW_INSTANCES,
          NodeSettings.MAX_COMMAND_LENGTH,
          NodeSettings.DRIVER_TUNING,
          NodeSettings.CRASH_HINTS);

  private final NodeConfig model;
  private final long termLength;

  /**
   * Derives the settings.
   *
   * @param model the settings of the real node.
   */
  WarmUpSettings(final NodeConfig model) {
    this.model = model;
    termLength = Math.max(MIB, BitUtil.findNextPositivePowerOfTwo(9L * model.maxValueLength()));
  }

  /** Returns the directory in which the cluster has space for its files. */
  Path parentDirectory() throws IOException {
    final long neededBytes = BASE_BYTES + TERM_COUNT * termLength;
    final Path parent = HostLimits.parentWithSpace(neededBytes);
    // A write to a mapped file on a full file system would crash the JVM.
    if (HostLimits.usableBytes(parent) < neededBytes) {
      throw new IOException(
          "it needs " + neededBytes / MIB + " MiB in /dev/shm or in the temporary directory");
    }
    return parent;
  }

  /** Completes the settings of the client. */
  ClientContext client(final ClientContext context) {
    return context
        .maxCommandLength(model.maxCommandLength())
        .keepAliveIntervalMs(ELECTION_TIMEOUT_MS / 2)
        .leaderTimeoutMs(2 * ELECTION_TIMEOUT_MS)
        // The warm-up has its own time limit.
        .queryTimeoutMs(Long.MAX_VALUE);
  }

  /**
   * Small files and intervals make every round roll segments, take snapshots and compare hashes.
   */
  NodeConfig.Builder node(final int id, final Path directory) {
    final NodeConfig.Builder builder = NodeConfig.builder();
    INHERITED.forEach(setting -> inherit(builder, setting));
    return builder
        .set(NodeSettings.PROFILE, Profile.SMALL)
        .set(NodeSettings.APPLICATION_NAME, "warm-up")
        .set(NodeSettings.AERON_DIR, directory.resolve("aeron-" + id).toString())
        .set(NodeSettings.HTTP_PORT, NodeSettings.OFF)
        .set(NodeSettings.DURABILITY, model.durability())
        // With driver threads, every message would wait for one of them to wake up.
        .set(NodeSettings.DRIVER_MODE, DriverMode.INVOKER)
        .set(NodeSettings.IDLE_STRATEGY.name(), "back-off")
        .set(NodeSettings.ELECTION_TIMEOUT_MS, ELECTION_TIMEOUT_MS)
        .set(NodeSettings.LEASE_MS, Math.min(model.leaseMs(), ELECTION_TIMEOUT_MS))
        .set(NodeSettings.TERM_LENGTH, termLength)
        .set(NodeSettings.SEGMENT_LENGTH, Math.max(4 * MIB, termLength))
        .set(NodeSettings.SNAPSHOT_INTERVAL_BYTES, 8 * MIB)
        .set(NodeSettings.HISTORY_MAX_BYTES, "0")
        .set(NodeSettings.FEED_MAX_BYTES, "0")
        .set(NodeSettings.STATE_HASH_INTERVAL_MS, 50)
        .set(NodeSettings.SESSION_TIMEOUT_MS, model.warmUpTimeoutMs() + 60_000);
  }

  private <T> void inherit(final NodeConfig.Builder builder, final Setting<T> setting) {
    builder.set(setting, model.get(setting));
  }
}
