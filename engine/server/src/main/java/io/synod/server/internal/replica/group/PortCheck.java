package io.synod.server.internal.replica.group;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.clients.frontend.ClientFrontend;
import io.synod.server.internal.clients.frontend.ClientTransport;
import io.synod.server.internal.replica.ReplicaTimeouts;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.agrona.collections.Int2IntHashMap;

/**
 * Notices that a node has lost TCP although its datagrams get through. The node itself sees only
 * silence, as if it had no clients. But its clients ask other members to forward them, and a member
 * that fails to do so tells the node by datagram.
 *
 * <p>The fault may also be that member's, so it reports nothing if it receives no datagrams from
 * the node either. Only a leader begins to believe a report, and it needs those of two members if
 * it still hears a client on another host. A paused process accepts no connections either, so a
 * node ignores the reports that follow a stall of its own. A member reports only a failure that has
 * outlasted one of its probes, because it may stem from a restart or from its own pause.
 */
final class PortCheck {

  /** A report counts for this many intervals, because the next ones may be lost. */
  private static final int REPORT_INTERVALS = 4;

  /** The reports that a stall of this node causes arrive within this many intervals after it. */
  private static final int INTERVALS_AFTER_STALL = 8;

  /** This is longer than the probe that was under way when the member came back. */
  private static final int FAILING_INTERVALS = 6;

  private final ReplicaStatus replica;
  private final ClientTransport clients;
  private final ClientFrontend frontend;
  private final IntPredicate isDown;
  private final IntConsumer report;
  private final int[] intervalsLeft = new int[Configuration.MAX_MEMBERS];
  private final Int2IntHashMap failingIntervals = new Int2IntHashMap(0);
  private long checkedNs;
  private boolean hasChecked;
  private int excusedIntervals;
  private boolean isUnreachable;

  PortCheck(
      final ReplicaStatus replica,
      final ClientTransport clients,
      final ClientFrontend frontend,
      final IntPredicate isDown,
      final IntConsumer report) {
    this.replica = replica;
    this.clients = clients;
    this.frontend = frontend;
    this.isDown = isDown;
    this.report = report;
  }

  /** Handles a member's report that it cannot reach this node's port. */
  void onReport(final int from) {
    final int index = replica.configuration().indexOf(from);
    if (index >= 0 && (replica.isLeader() || isUnreachable)) {
      intervalsLeft[index] = REPORT_INTERVALS;
    }
  }

  /** Returns true if clients try to reach this node and fail. */
  boolean isUnreachable() {
    return isUnreachable;
  }

  void doSlowWork(final long nowNs) {
    if (Math.abs(nowNs - checkedNs) < ReplicaTimeouts.PORT_REPORT_INTERVAL_NS) {
      return;
    }
    final boolean hasStalled =
        hasChecked && nowNs - checkedNs >= 2 * ReplicaTimeouts.PORT_REPORT_INTERVAL_NS;
    excusedIntervals = hasStalled ? INTERVALS_AFTER_STALL : Math.max(0, excusedIntervals - 1);
    if (excusedIntervals > 0 && !isUnreachable) {
      Arrays.fill(intervalsLeft, 0);
    }
    hasChecked = true;
    checkedNs = nowNs;
    int reporters = 0;
    for (int i = 0; i < intervalsLeft.length; i++) {
      intervalsLeft[i] = Math.max(0, intervalsLeft[i] - 1);
      if (intervalsLeft[i] > 0) {
        reporters++;
      }
    }
    isUnreachable = reporters >= (frontend.hearsNoClient() ? 1 : 2);
    final List<Member> members = replica.configuration().members();
    for (int i = 0; i < members.size(); i++) {
      final int id = members.get(i).id();
      if (!clients.cannotForwardTo(id) || isDown.test(id)) {
        failingIntervals.remove(id);
      } else if (failingIntervals.get(id) < FAILING_INTERVALS) {
        failingIntervals.put(id, failingIntervals.get(id) + 1);
      } else {
        report.accept(id);
      }
    }
  }
}
