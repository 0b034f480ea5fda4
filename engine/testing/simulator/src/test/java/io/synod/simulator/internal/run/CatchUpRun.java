package io.synod.simulator.internal.run;

import io.synod.paxos.Configuration;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaSettings;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.Locale;

/**
 * Node 3 of three catches up over a 100 Mbit/s link, and the transfer is interrupted once for 100
 * ms. The run fails if the node receives more than 1.3 times the bytes that it lacks, or if it
 * takes much longer than the link needs for them.
 */
public final class CatchUpRun {

  /** The number of distinct runs. Seeds from 1 enumerate them. */
  public static final int RUNS = 48;

  private static final long MILLISECOND = SimulationPlan.MILLISECOND;
  private static final long NS_PER_BYTE = 80;
  private static final long INTERRUPTION_NS = 100 * MILLISECOND;
  private static final long DEADLINE_NS = 60_000 * MILLISECOND;
  private static final int HEADER_BYTES = 100;
  private static final double MAX_AMPLIFICATION = 1.3;

  /** If the follower's own link fails, no source is abandoned, and only probes are duplicated. */
  private static final double MAX_PROBE_AMPLIFICATION = 1.05;

  private static final int FOLLOWER = 3;

  private enum Interruption {
    /** The follower's link delivers late, as Aeron does after it has retransmitted. */
    LINK_STALLS,
    /** The follower's link loses messages, as it does if Aeron gives up a stream. */
    LINK_DROPS,
    /** Only the messages of the node that serves the follower are late. */
    SOURCE_STALLS
  }

  private enum Gap {
    /** The follower lacks the end of the log. */
    AT_THE_END,
    /** The follower holds as many values after the gap as it lacks. */
    IN_THE_MIDDLE,
    /** The values are not chosen without the follower's votes, so the leader resends them. */
    NOT_CHOSEN,
    /** The follower is elected, and must fetch the votes that it has to propose again. */
    TO_PROPOSE_AGAIN
  }

  private final Interruption interruption;
  private final Gap gap;
  private final int valueLength;
  private final int values;
  private final double interruptedShare;
  private final SimulatedCluster cluster;

  private long receivedBytes;
  private long linkFreeNs;
  private long resumeNs;
  private int stalledSource;
  private long heldBytes;

  public CatchUpRun(final long seed) {
    final int run = (int) ((seed - 1) % RUNS);
    interruption = Interruption.values()[run % 3];
    gap = Gap.values()[run / 3 % 4];
    valueLength = run / 12 % 2 == 0 ? 1_300 : 60_000;
    values = valueLength == 1_300 ? 1_000 : 100;
    interruptedShare = run / 24 == 0 ? 0.3 : 0.8;
    final Configuration configuration = Configuration.servers(1, 2, 3);
    cluster =
        new SimulatedCluster(
            configuration, id -> ReplicaSettings.defaults(id, configuration), false, seed);
  }

  /** Runs, checks, and returns the measurements. */
  public String run() {
    cluster.startAll();
    cluster.elect(cluster.node(1), DEADLINE_NS);
    cluster.runFor(50 * MILLISECOND);
    final long through = createGap();
    final Replica follower = cluster.node(FOLLOWER).replica();
    final long startNs = cluster.nowNs();
    final boolean isDone =
        cluster.runUntil(() -> follower.status().chosenThrough() >= through, DEADLINE_NS);
    final long tookNs = cluster.nowNs() - startNs;
    // Requests that are still pending count too.
    cluster.runFor(3 * INTERRUPTION_NS);

    final long neededBytes = (long) values * valueLength;
    final long idealNs = (neededBytes + (long) values * HEADER_BYTES) * NS_PER_BYTE;
    final double amplification = (double) receivedBytes / neededBytes;
    final String result =
        String.format(
            Locale.ROOT,
            "received %.2f times the bytes in %d ms (link: %d ms): %s, %s at %.1f, values of %d bytes",
            amplification,
            tookNs / MILLISECOND,
            idealNs / MILLISECOND,
            gap,
            interruption,
            interruptedShare,
            valueLength);
    if (!isDone
        || resumeNs == 0
        || amplification
            > (interruption == Interruption.SOURCE_STALLS
                ? MAX_AMPLIFICATION
                : MAX_PROBE_AMPLIFICATION)
        || tookNs > MAX_AMPLIFICATION * idealNs + 4 * INTERRUPTION_NS) {
      throw new SimulationFailure(result);
    }
    return result;
  }

  /** Returns the last instance that the follower has to learn. */
  private long createGap() {
    final boolean isChosen = gap == Gap.AT_THE_END || gap == Gap.IN_THE_MIDDLE;
    cluster
        .network()
        .filter(
            (from, to, message) ->
                to != FOLLOWER && (isChosen || !(message instanceof Message.Accepted)));
    propose();
    if (gap == Gap.IN_THE_MIDDLE) {
      cluster.network().filter((from, to, message) -> from != FOLLOWER);
      propose();
    }
    final long through = cluster.node(1).replica().status().tail();
    cluster.network().filter(this::passes).clog(this::arrivalNs);
    if (gap == Gap.NOT_CHOSEN) {
      cluster.crash(2);
    } else if (gap == Gap.TO_PROPOSE_AGAIN) {
      cluster.crash(1);
      cluster.leadsOrStands(cluster.node(FOLLOWER));
    }
    return through;
  }

  private void propose() {
    for (int i = 0; i < values; i++) {
      cluster.node(1).request(new byte[valueLength]);
    }
    cluster.runFor(10 * MILLISECOND);
  }

  private boolean passes(final int from, final int to, final Message message) {
    if (resumeNs == 0 && valueBytes(message) > 0 && to == FOLLOWER) {
      if (receivedBytes >= interruptedShare * values * valueLength) {
        resumeNs = Math.max(cluster.nowNs(), linkFreeNs) + INTERRUPTION_NS;
        stalledSource = from;
      }
    }
    return interruption != Interruption.LINK_DROPS
        || (from != FOLLOWER && to != FOLLOWER)
        || cluster.nowNs() >= resumeNs;
  }

  /** All messages to the follower queue for one link. */
  private long arrivalNs(final int from, final int to, final Message message) {
    final boolean isStalled =
        cluster.nowNs() < resumeNs
            && (interruption == Interruption.LINK_STALLS || from == stalledSource);
    if (to != FOLLOWER) {
      return from == FOLLOWER && isStalled ? resumeNs : 0;
    }
    receivedBytes += valueBytes(message);
    final long bytes = (long) HEADER_BYTES + valueBytes(message);
    if (isStalled && interruption == Interruption.SOURCE_STALLS) {
      heldBytes += bytes;
      return resumeNs + heldBytes * NS_PER_BYTE;
    }
    if (heldBytes > 0 && cluster.nowNs() >= resumeNs) {
      linkFreeNs = Math.max(linkFreeNs, resumeNs) + heldBytes * NS_PER_BYTE;
      heldBytes = 0;
    }
    linkFreeNs = Math.max(linkFreeNs, isStalled ? resumeNs : cluster.nowNs()) + bytes * NS_PER_BYTE;
    return linkFreeNs;
  }

  private static int valueBytes(final Message message) {
    if (message instanceof Message.Learn learn) {
      return learn.value().length;
    }
    if (message instanceof Message.VotedValue voted) {
      return voted.value().length;
    }
    return message instanceof Message.Accept accept ? accept.value().length : 0;
  }
}
