package io.synod.bench.compare;

import java.util.EnumSet;
import java.util.Set;

/** What happens to a system while a trial measures it. */
enum Situation {
  /**
   * Nothing happens. This is the only situation that covers all setups and loads, and other hosts.
   */
  STEADY("Steady load", ""),

  FAILOVER(
      "Failover",
      """
      The client keeps one command in flight, and its wait is the longest gap between two replies. \
      Both systems have Synod's default heartbeat interval and election timeout. A frozen leader \
      gives no crash hint."""),

  MANY_CLIENTS(
      "Many clients",
      """
      Each of Synod's sessions has a connection to every node, and the default timeout. Aeron \
      Cluster's sessions share one media driver. A busy session has 256 commands in flight. An active one has one, unless its row says \
      otherwise. The CPU time is that of the leader's whole process."""),

  READS(
      "Reads",
      """
      Each node that is read from has one read-only client. For the throughput, each client has a \
      thread and 256 reads in flight. For the latency, one read is in flight in total, and the \
      clients take turns. The nodes have leases of 200 ms, under which only the leader answers. \
      The commands come from a further client, in an open loop. Aeron Cluster has no reads outside \
      its log."""),

  LARGE_STATE(
      "Large state",
      """
      Both systems run the same map of orders with the same heap and collector, under an open \
      loop. A gap is the time between two replies. Synod takes a snapshot on one follower, and \
      Aeron Cluster on all members at once; its commercial standby snapshots avoid that. Aeron \
      Cluster keeps its default election timeout of 10 s, and has no command that replaces a member. Synod \
      plans one election for a transfer of leadership, and one for each of the two \
      configurations of a replacement. A restart lasts from the start of the process until its \
      service has caught up. Its *rest* excludes the start of the JVM, the engine's start on an \
      empty node, and the replay."""),
  INTERFACES(
      "Interfaces",
      """
      Each row names an interface and, after the slash, the baseline that was measured beside it. \
      A speed above 1 means that the interface is the faster one. The cluster has TLS, except for \
      the `ClusteredService`. The tools work on the exchange's log, and their times include the \
      start of their JVM, as does that of the bare subscriber.""");

  final String title;
  final String method;

  Situation(final String title, final String method) {
    this.title = title;
    this.method = method;
  }

  /** Returns the systems that can be measured in this situation. */
  Set<SystemUnderTest> systems() {
    return switch (this) {
      case STEADY -> EnumSet.complementOf(EnumSet.of(SystemUnderTest.TCP_ECHO));
      case MANY_CLIENTS ->
          EnumSet.of(
              SystemUnderTest.AERON_CLUSTER,
              SystemUnderTest.SYNOD_TLS,
              SystemUnderTest.SYNOD,
              SystemUnderTest.TCP_ECHO);
      case READS -> EnumSet.of(SystemUnderTest.SYNOD_TLS, SystemUnderTest.SYNOD);
      case INTERFACES -> EnumSet.of(SystemUnderTest.SYNOD_TLS);
      default ->
          EnumSet.of(
              SystemUnderTest.AERON_CLUSTER, SystemUnderTest.SYNOD_TLS, SystemUnderTest.SYNOD);
    };
  }
}
