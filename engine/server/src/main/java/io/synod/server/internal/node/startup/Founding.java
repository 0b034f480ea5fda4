package io.synod.server.internal.node.startup;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.config.Remedies;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.ToLongFunction;

/**
 * Gives each bootstrap and each restore a history id of its own, even if the operator repeats the
 * cluster id. Nodes, clients and archives refuse to continue with another history.
 *
 * <p>The founders are the members of the first configuration that vote or lead. Each has a new data
 * directory with a random disk id. A node enters the history after it has heard the disk ids of all
 * founders, and records them in its first configuration. Until then it has no links and no clients.
 * A directory that is left from another history, or is created later, can never be among them.
 *
 * <p>One thread supplies the answers of the other nodes, and the node's thread records the result.
 * Any thread may call the other methods.
 */
public final class Founding {
  /** The history id of a node that has not entered a history. */
  public static final long NO_HISTORY = 0;

  private final int nodeId;
  private final boolean isFounder;
  private volatile Configuration origin;
  private volatile Configuration complete;
  private volatile long historyId;
  private volatile String obstacle = "waits for the other members of the new cluster";

  /**
   * Begins with the first configuration that a data directory records. The caller must record the
   * {@link #origin} if that differs.
   *
   * @param newDiskId a random number other than 0, which a founder takes at its first start. A
   *     restored directory may have been copied before that.
   */
  public Founding(final int nodeId, final Configuration recorded, final long newDiskId) {
    this.nodeId = nodeId;
    isFounder = Configuration.indexOf(founders(recorded), nodeId) >= 0;
    historyId = historyId(recorded);
    final long recordedDiskId = isFounder ? recorded.member(nodeId).diskId() : newDiskId;
    final long ownDiskId = recordedDiskId == Member.BOOTSTRAP_DISK ? newDiskId : recordedDiskId;
    origin =
        historyId != NO_HISTORY
            ? recorded
            : withDisks(recorded, each -> each.id() == nodeId ? ownDiskId : Member.BOOTSTRAP_DISK);
    complete = historyId(origin) == NO_HISTORY ? null : origin;
  }

  /**
   * Returns the positive id that a first configuration gives its history, or {@link #NO_HISTORY}.
   */
  public static long historyId(final Configuration origin) {
    final List<Member> founders = founders(origin);
    if (founders.stream().anyMatch(each -> each.diskId() == Member.BOOTSTRAP_DISK)) {
      return NO_HISTORY;
    }
    final ByteBuffer disks = ByteBuffer.allocate(founders.size() * Long.BYTES);
    founders.stream().mapToLong(Member::diskId).sorted().forEach(disks::putLong);
    // The version bits of a UUID keep the id from being 0.
    return UUID.nameUUIDFromBytes(disks.array()).getMostSignificantBits() >>> 1;
  }

  /** Returns the id of the history that this node has entered, or {@link #NO_HISTORY}. */
  public long historyId() {
    return historyId;
  }

  /** Returns the first configuration, with all disk ids or with only this node's own. */
  public Configuration origin() {
    return origin;
  }

  /**
   * Returns what the node waits for, as a phrase that follows its name, while it has no history.
   */
  public String obstacle() {
    return obstacle;
  }

  /** Returns the first configuration that the node must record now, or null. */
  public Configuration toRecord() {
    return historyId == NO_HISTORY ? complete : null;
  }

  /** Enters the history after the result of {@link #toRecord} is on stable storage. */
  public void onRecorded() {
    origin = complete;
    historyId = historyId(complete);
  }

  /**
   * Handles one round of answers. Earlier rounds do not count, because a founder that had no
   * history then may have entered one since.
   *
   * @param origins by node id, the {@link #origin} of trusted nodes with the same fingerprint.
   */
  void onAnswers(final Map<Integer, Configuration> origins) {
    if (complete != null) {
      return;
    }
    final List<Configuration> histories =
        origins.values().stream().filter(each -> historyId(each) != NO_HISTORY).toList();
    final Configuration own = histories.stream().filter(this::admits).findFirst().orElse(null);
    final List<String> absent =
        founders(origin).stream()
            .filter(each -> each.id() != nodeId && !origins.containsKey(each.id()))
            .map(each -> "node " + each.id() + " at " + each.address())
            .toList();
    if (own != null && (isFounder || isUnanimous(origins))) {
      complete = withDisks(origin, each -> own.member(each.id()).diskId());
    } else if (isFounder && !histories.isEmpty()) {
      obstacle =
          "takes no part, because the other members have begun a cluster with another data directory"
              + " of this node. If that is the right cluster, "
              + Remedies.replace(nodeId)
              + ". Otherwise create it again on all members";
    } else if (!absent.isEmpty()) {
      obstacle =
          "waits for "
              + String.join(" and ", absent)
              + ", because a new cluster begins only after all its voters have started with the"
              + " same settings and state";
    } else if (isFounder) {
      final Configuration all =
          withDisks(
              origin, each -> origins.getOrDefault(each.id(), origin).member(each.id()).diskId());
      complete = historyId(all) == NO_HISTORY ? null : all;
    }
  }

  /** A node that is no founder has no disk id by which to tell the right history. */
  private boolean isUnanimous(final Map<Integer, Configuration> origins) {
    return origins.entrySet().stream()
            .filter(
                each ->
                    Configuration.indexOf(founders(origin), each.getKey()) >= 0
                        || historyId(each.getValue()) != NO_HISTORY)
            .map(each -> historyId(each.getValue()))
            .distinct()
            .count()
        == 1;
  }

  private boolean admits(final Configuration history) {
    return !isFounder || history.member(nodeId).diskId() == origin.member(nodeId).diskId();
  }

  private static List<Member> founders(final Configuration origin) {
    return origin.members().stream().filter(Member::takesPart).toList();
  }

  private static Configuration withDisks(
      final Configuration origin, final ToLongFunction<Member> diskIdOf) {
    return origin.withMembers(
        origin.members().stream()
            .map(each -> each.takesPart() ? each.withDiskId(diskIdOf.applyAsLong(each)) : each)
            .toList());
  }
}
