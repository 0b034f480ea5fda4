package io.synod.server.internal.replica.membership;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.peers.wire.PeerNetwork;
import io.synod.server.internal.replica.ReplicaTimeouts;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Tells the network which nodes to connect to. These are the members of the latest configuration,
 * and for a while the members that it has removed. A removed member serves the log until the new
 * configuration is settled, and must then learn that it may exit.
 */
public final class PeerSelection {

  private final UnaryOperator<Member> locator;
  private final int nodeId;
  private final ReplicaStatus replica;
  private final PeerNetwork network;
  private Configuration connected;
  private boolean isLingering;
  private long unsettledNs;

  public PeerSelection(
      final int nodeId,
      final UnaryOperator<Member> locator,
      final ReplicaStatus replica,
      final PeerNetwork network) {
    this.locator = locator;
    this.nodeId = nodeId;
    this.replica = replica;
    this.network = network;
  }

  /** Follows a new latest configuration. This must not be called while the network is polled. */
  public void doWork(final long nowNs) {
    final Configuration latest = replica.latestConfiguration();
    if (!latest.equals(connected)) {
      // A restart must not let a member back in that has already been released.
      isLingering = !latest.removed().isEmpty() && (connected != null || !replica.isSettled());
      connected = latest;
      unsettledNs = nowNs;
      connect();
    }
  }

  /** Disconnects the removed members once they are no longer needed. */
  public void doSlowWork(final long nowNs) {
    if (!replica.isSettled()) {
      unsettledNs = nowNs;
    } else if (isLingering && nowNs - unsettledNs >= ReplicaTimeouts.REMOVED_LINGER_NS) {
      isLingering = false;
      connect();
    }
  }

  /** Returns a bit mask of the slots of the other members that are not connected. */
  public int disconnectedSlots() {
    return replica.latestConfiguration().members().stream()
        .filter(member -> member.id() != nodeId && !network.isConnected(member.id()))
        .mapToInt(member -> 1 << member.slot())
        .sum();
  }

  private void connect() {
    final List<String> addresses = connected.members().stream().map(Member::address).toList();
    // A removed member whose address has a new owner is dead.
    final Stream<Member> removed =
        connected.removed().stream()
            .filter(member -> isLingering && !addresses.contains(member.address()));
    network.connect(
        Stream.concat(connected.members().stream(), removed)
            .filter(member -> member.id() != nodeId)
            .map(locator)
            .toList());
  }
}
