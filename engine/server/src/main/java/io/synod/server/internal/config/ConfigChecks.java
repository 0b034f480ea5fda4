package io.synod.server.internal.config;

import io.synod.codec.frame.ValueMessages;
import io.synod.net.protocol.Endpoint;
import io.synod.paxos.Member;
import io.synod.server.common.DriverMode;
import io.synod.server.common.IdleStrategyType;
import java.util.List;
import java.util.Locale;

/** Checks the constraints between settings, and adds a line to a list for each violation. */
final class ConfigChecks {
  /** A heartbeat and its answer can wait for three sleeps of 15 ms, and for half the timeout. */
  private static final long MIN_SLEEPING_ELECTION_TIMEOUT_MS = 100;

  private static final int MAX_PORT = 0xFFFF;

  private final NodeConfig config;
  private final List<String> problems;

  ConfigChecks(final NodeConfig config, final List<String> problems) {
    this.config = config;
    this.problems = problems;
  }

  /** Checks the settings that only the first start of a node uses. */
  void checkFirstStart() {
    if (config.isJoining()) {
      if (config.get(NodeSettings.ADDRESS).isEmpty()) {
        problems.add("join needs address, the host:port under which this node is added");
      }
    } else if (!config.listedMembers().isEmpty()) {
      checkRoles();
      checkQuorums();
      checkPorts();
    }
  }

  void checkAll() {
    if (config.isJoining() && config.bootstrap()) {
      problems.add(
          "bootstrap=true creates a new cluster, but join enters an existing one: set only one of them");
    }
    checkTimeouts();
    checkLengths();
    // The volume and the state machine may still lower a default, so the start checks this again.
    if (config.isStated(NodeSettings.SNAPSHOT_INTERVAL_BYTES)
        && config.isStated(NodeSettings.SEGMENT_LENGTH)) {
      checkJournalLimit();
    }
    checkAdminApi();
    if (config.bootstrapFormatVersion() > config.capabilities().formatVersion()) {
      report(
          "format.version=%d is newer than this build supports: use at most %d, or upgrade Synod",
          config.bootstrapFormatVersion(), config.capabilities().formatVersion());
    }
    if (config.driverMode() == DriverMode.EXTERNAL && config.aeronDirectory().isEmpty()) {
      problems.add("driver.mode=external needs aeron.dir, the directory of that driver");
    }
    if (config.driverMode() == DriverMode.EXTERNAL && config.encryptsDatagrams()) {
      problems.add(
          "driver.mode=external cannot encrypt the datagrams between members, which TLS promises: use another driver.mode, or set network.encrypted=true on every node if the network does that");
    }
  }

  private void checkRoles() {
    final List<Member> members = config.protocolMembers();
    final Long nodeId = config.get(NodeSettings.NODE_ID);
    if (nodeId != null && members.stream().noneMatch(member -> member.id() == nodeId)) {
      report(
          "node.id=%d is not among members=%s: a node must be a member", nodeId, config.members());
    }
    final String preferred = config.get(NodeSettings.PREFERRED_LEADERS);
    if (NodeSettings.PREFERRED_LEADERS.check().apply(preferred) == null) {
      for (final int id : config.preferredLeaders()) {
        if (members.stream().noneMatch(member -> member.id() == id && member.isServer())) {
          report("preferred.leaders=%s names %d, which is not a server", preferred, id);
        }
      }
    }
    if (members.stream().noneMatch(Member::isProposer)) {
      report("members=%s has no server and no proposer: no node could lead", config.members());
    }
  }

  private void checkQuorums() {
    final int acceptors = config.acceptorCount();
    if (acceptors == 0) {
      report("members=%s has no server and no witness: no node could vote", config.members());
      return;
    }
    final int phase1 = config.quorum(NodeSettings.QUORUM_PHASE1);
    final int phase2 = config.quorum(NodeSettings.QUORUM_PHASE2);
    if (phase1 > acceptors) {
      report("quorum.phase1=%d is more than the %d voting members", phase1, acceptors);
    }
    if (phase2 > acceptors) {
      report("quorum.phase2=%d is more than the %d voting members", phase2, acceptors);
    }
    if (phase1 + phase2 <= acceptors) {
      report(
          "quorum.phase1=%d and quorum.phase2=%d need not intersect among %d voting members, so two"
              + " values could be chosen: their sum must be above %3$d",
          phase1, phase2, acceptors);
    }
  }

  private void checkPorts() {
    final List<ClusterMember> members = config.listedMembers();
    for (int i = 0; i < members.size(); i++) {
      final int id = members.get(i).member().id();
      final Endpoint base = members.get(i).endpoint();
      if (base.port() + ClusterMember.PORTS - 1 > MAX_PORT) {
        report(
            "members: node %d needs the ports %s, past 65535: choose a lower one",
            id, portRange(base));
      }
      for (final ClusterMember other : members.subList(0, i)) {
        if (other.endpoint().host().equalsIgnoreCase(base.host())
            && Math.abs(other.endpoint().port() - base.port()) < ClusterMember.PORTS) {
          report(
              "members: nodes %d and %d share ports of host %s: %s and %s; put them %d apart",
              other.member().id(),
              id,
              base.host(),
              portRange(other.endpoint()),
              portRange(base),
              ClusterMember.PORTS);
        }
      }
    }
  }

  private static String portRange(final Endpoint base) {
    return base.port() + "-" + (base.port() + ClusterMember.PORTS - 1);
  }

  private void checkTimeouts() {

    if (config.idleStrategy() == IdleStrategyType.SLEEP
        && config.electionTimeoutMs() < MIN_SLEEPING_ELECTION_TIMEOUT_MS) {
      report(
          "election.timeout.ms=%d must be at least %d with idle.strategy=sleep, because a sleeping"
              + " node answers late: raise it, or set idle.strategy=back-off",
          config.electionTimeoutMs(), MIN_SLEEPING_ELECTION_TIMEOUT_MS);
    }
    if (config.leaseMs() > config.electionTimeoutMs()) {
      report(
          "lease.ms=%d must be at most election.timeout.ms=%d: a longer lease would delay failover",
          config.leaseMs(), config.electionTimeoutMs());
    }
  }

  void checkLengths() {
    final int longest = config.maxValueLength() + ValueMessages.MAX_HEAD_LENGTH;
    if (config.termLength() / NodeSettings.MESSAGES_PER_TERM < longest) {
      report(
          "a message with a value takes up to %d bytes and a term must hold %d of them: raise"
              + " term.length=%d, or lower max.command.length and mtu, which allow values of %d"
              + " bytes",
          longest, NodeSettings.MESSAGES_PER_TERM, config.termLength(), config.maxValueLength());
    }
  }

  /** With a smaller journal, all nodes would stop voting before a snapshot lets them compact it. */
  void checkJournalLimit() {
    final double minJournalBytes =
        (config.keptSnapshots() + 1.0) * config.snapshotIntervalBytes()
            + 2.0 * config.segmentLength();
    if (config.journalMaxBytes() > 0 && config.journalMaxBytes() < minJournalBytes) {
      report(
          "journal.max.bytes=%d must be at least %d, or 0: the journal must hold"
              + " %d times snapshot.interval.bytes, and two segments",
          config.journalMaxBytes(), (long) minJournalBytes, config.keptSnapshots() + 1);
    }
  }

  private void checkAdminApi() {
    if (config.readToken() != null && config.readToken().equals(config.adminToken())) {
      report("admin.read.token.file holds the admin token: give each file its own token");
    }
  }

  @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency.
  private void report(final String format, final Object... arguments) {
    problems.add(String.format(Locale.ROOT, format, arguments));
  }
}
