package io.synod.server.internal.peers.wire;

import io.synod.codec.peer.Durability;
import io.synod.codec.peer.Fitness;
import io.synod.paxos.Member;

/**
 * A node's answer to a probe: its progress, its health and what it supports. The leader checks a
 * configuration change against these reports before it proposes the change.
 *
 * @param diskId identifies the node's data directory; not 0.
 * @param configuration the number of the node's effective configuration.
 * @param storedThrough the instance through which the node holds the log without a gap.
 * @param isRecovering whether the node must fetch something before it is ready. For a voter these
 *     are votes that it may have lost. For an observer they are the events that other nodes have
 *     stored, which would be lost if a promotion were followed by the removal of those nodes.
 * @param fitness whether its storage and threads work, and whether it is ready.
 * @param hasForeignDisk whether the node may vote or lead only with another data directory.
 * @param canLead whether the node has a state machine that is not being saved or loaded, and whose
 *     answers are not known to differ.
 * @param minApplicationVersion the oldest version of the state machine; 0 if there is none.
 * @param maxApplicationVersion the newest version of the state machine; 0 if there is none.
 * @param maxFormatVersion the highest format version that the node's build supports.
 * @param durability the level at which the node stores its votes.
 * @param maxCommandLength the length of the longest command that its buffers hold, in bytes.
 * @param maxValueLength the length of the longest value that its buffers hold, in bytes.
 * @param disconnectedSlots a bit mask of the slots of the other members to which it cannot send.
 * @param slownessPercent the share of the last seconds in which its thread was held up.
 * @param backoffSeconds the delay that its last transfer adds to the next one.
 */
public record MemberReport(
    long diskId,
    int configuration,
    long storedThrough,
    long appliedThrough,
    boolean isRecovering,
    Fitness fitness,
    boolean hasForeignDisk,
    boolean canLead,
    int minApplicationVersion,
    int maxApplicationVersion,
    int maxFormatVersion,
    Durability durability,
    int maxCommandLength,
    int maxValueLength,
    long electionTimeoutNs,
    int disconnectedSlots,
    int slownessPercent,
    int backoffSeconds) {
  /** Returns true if the node cannot serve clients. */
  public boolean isHandicapped() {
    return fitness == Fitness.FAULTY || fitness == Fitness.UNREACHABLE;
  }

  /** Returns true if the node can send to a member. */
  public boolean reaches(final Member member) {
    return (disconnectedSlots & 1 << member.slot()) == 0;
  }
}
