package io.synod.paxos;

import java.util.HexFormat;

/**
 * Says how a node got its state, which helps to explain why two states differ.
 *
 * @param snapshot the instance of the snapshot that the node has loaded, or 0 if it has applied the
 *     whole log.
 * @param build a checksum of the service's classes, or 0 if it is unknown.
 * @param isFromReplay whether the node has rebuilt its state, and has not served it yet.
 */
public record StateOrigin(long snapshot, int build, boolean isFromReplay) {
  /** Creates the origin of a state that is in use. */
  public StateOrigin(final long snapshot, final int build) {
    this(snapshot, build, false);
  }

  /** Names the likely causes of a difference between the states of two origins. */
  public String suspects(final StateOrigin other) {
    final StringBuilder text = new StringBuilder();
    if (build != other.build) {
      text.append("changed code without a new application version, because the builds differ; ");
    }
    if (snapshot != other.snapshot) {
      text.append("a fault in the snapshot of instance ")
          .append(Math.max(snapshot, other.snapshot))
          .append(
              ", such as a missing field, because the other side has applied more of the log; ");
    }
    return text + "state that outlives the process; or a state machine that is not deterministic";
  }

  @Override
  public String toString() {
    return (build == 0 ? "an unknown build" : "build " + HexFormat.of().toHexDigits(build))
        + (snapshot == 0
            ? " from the beginning of the log"
            : " from the snapshot of instance " + snapshot);
  }
}
