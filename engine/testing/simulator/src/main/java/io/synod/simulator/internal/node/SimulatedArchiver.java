package io.synod.simulator.internal.node;

import io.synod.paxos.Replica;
import io.synod.server.internal.replica.group.LogReaders;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.SafetyChecker;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.SeededRandom;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;

/**
 * Reads the log of one incarnation of a node in bursts, and reports its progress late. Every value
 * must be the chosen one, and the node must not compact what is unread or unreported.
 */
final class SimulatedArchiver {
  private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);

  private final SimulatedNode node;
  private final ReplicaGroup group;
  private final SafetyChecker checker;
  private final SeededRandom random;
  private LogReaders.Cursor cursor;
  private long position;
  private long reported = -1;
  private long resumeNs;

  SimulatedArchiver(
      final SimulatedNode node,
      final ReplicaGroup group,
      final SafetyChecker checker,
      final SeededRandom random) {
    this.node = node;
    this.group = group;
    this.checker = checker;
    this.random = random;
  }

  /** Runs the group's slow work, which includes compaction, and then takes the reader's turn. */
  void around(final Runnable slowWork, final long nowNs) {
    final Replica replica = group.replica();
    final long before = replica.prefix().exportableAfter();
    // A snapshot may also replace corrupt records, and a full disk overrules every reader.
    final boolean mustRetain =
        replica.status().firstFaulty() == Long.MAX_VALUE
            && node.disk().outOfSpaceReason().isEmpty();
    slowWork.run();
    if (mustRetain && cursor != null) {
      checkRetained(before, cursor.position());
      checkRetained(before, reported);
    }
    if (cursor == null || (cursor.isFilled() && nowNs - resumeNs >= 0)) {
      read();
      resumeNs = nowNs + (random.chance(0.02) ? random.nextLong(MAX_PAUSE_NS) : 0);
    }
  }

  private void checkRetained(final long compactedBefore, final long neededAfter) {
    if (compactedBefore <= neededAfter
        && neededAfter < group.replica().prefix().exportableAfter()) {
      throw new SimulationFailure(
          "compacted the log that a reader needs: node=" + node.id() + " after=" + neededAfter);
    }
  }

  private void read() {
    for (int at = 0; cursor != null && at < cursor.length(); ) {
      final byte[] value = new byte[cursor.buffer().getInt(at, ByteOrder.LITTLE_ENDIAN)];
      cursor.buffer().getBytes(at + Integer.BYTES, value);
      checker.onExported(node.id(), ++position, value);
      at += Integer.BYTES + value.length;
    }
    if (cursor == null || cursor.isUnreadable()) {
      if (cursor != null) {
        cursor.close();
      }
      position = Math.max(position, group.replica().prefix().exportableAfter());
      cursor = group.logReaders().open(position, random.nextInt(1, 4096));
    }
    if (node.self().isLearner() && random.chance(0.05)) {
      reported = position;
      group.archive().report(reported, 0);
    }
    cursor.request();
  }
}
