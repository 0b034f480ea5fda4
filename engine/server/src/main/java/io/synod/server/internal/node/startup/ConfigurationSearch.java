package io.synod.server.internal.node.startup;

import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.peers.control.ControlMessage.Describe;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import io.synod.server.internal.peers.control.ControlMessage.Unlisted;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.replica.membership.MembershipWatch;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.ThreadWorker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Asks other nodes for the membership, as {@link MembershipWatch#nextToAsk} directs. A node without
 * a leader also asks the seeds in its settings. The answers also serve the {@link Founding}.
 */
public final class ConfigurationSearch implements AutoCloseable {
  private static final long TIMEOUT_MS = 1_000;

  /** A node without a history asks at this interval during its grace period. */
  private static final long FOUNDING_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

  /** The members of a new cluster rarely start together, so a shorter wait is not reported. */
  private static final long FOUNDING_GRACE_NS = TimeUnit.SECONDS.toNanos(5);

  private static final String OTHER_CLUSTER =
      ", which has another cluster id, or stems from another bootstrap or restore: correct the"
          + " address, or replace the node that is left from the wrong cluster";

  private static final String OTHER_SETTINGS =
      ", because the nodes' bootstrap settings differ: every node needs the same application.name,"
          + " application.version, format.version, members, quorum.phase1, quorum.phase2,"
          + " durability, lease.ms, lease.drift.percent and max.command.length (and mtu, if it is"
          + " larger than that), and must be restored from the same backup or from none. Correct"
          + " that, and create the odd node again in an empty directory";

  private final NodeConfig config;
  private final Founding founding;
  private final ReplicaGroup group;
  private final BooleanSupplier hasEnded;
  private final NodeLogger logger;
  private final ThreadWorker worker;

  /** The warnings about the ignored nodes. */
  private final Map<Endpoint, String> strangers = new ConcurrentHashMap<>();

  private volatile boolean isClosed;

  /** Starts the thread, which runs until the node has ended or this object is closed. */
  public ConfigurationSearch(
      final NodeConfig config,
      final Founding founding,
      final ReplicaGroup group,
      final BooleanSupplier hasEnded,
      final NodeLogger logger) {
    this.hasEnded = hasEnded;
    this.config = config;
    this.founding = founding;
    this.group = group;
    this.logger = logger;
    worker = new ThreadWorker("synod-discovery-" + config.nodeId());
    worker.start(this::run);
  }

  /** Returns what may explain the lack of a history or a leader. Any thread may call this. */
  public List<String> warnings() {
    if (!hasHistory()) {
      return Stream.concat(Stream.of(founding.obstacle()), strangers.values().stream()).toList();
    }
    return group.membership().isLost() ? List.copyOf(strangers.values()) : List.of();
  }

  @Override
  public void close() {
    isClosed = true;
    worker.close();
  }

  private boolean isRunning() {
    return !isClosed && !hasEnded.getAsBoolean();
  }

  private void run() {
    final Discovery discovery = new Discovery(config, founding::historyId);
    try {
      found(discovery);
      while (isRunning()) {
        // This must not allocate in a healthy cluster, and Thread.sleep does on newer JVMs.
        LockSupport.parkNanos(MembershipWatch.ASK_INTERVAL_NS);
        if (isClosed) {
          return;
        }
        final List<Member> members = group.membership().nextToAsk(group.health().contact().down());
        if (!members.isEmpty()) {
          search(discovery, members);
        }
      }
    } catch (final InterruptedException e) {
      // The node is closing.
    }
  }

  /** Asks for the founders' disk ids until the node has a history. */
  private void found(final Discovery discovery) throws InterruptedException {
    final long startNs = System.nanoTime();
    String reported = "";
    while (isRunning() && !hasHistory()) {
      founding.onAnswers(search(discovery, group.membership().view().latest().peers()));
      final boolean isLate = System.nanoTime() - startNs >= FOUNDING_GRACE_NS;
      if (isLate && founding.toRecord() == null && !reported.equals(founding.obstacle())) {
        reported = founding.obstacle();
        logger.onWarning(reported);
      }
      TimeUnit.NANOSECONDS.sleep(isLate ? MembershipWatch.ASK_INTERVAL_NS : FOUNDING_INTERVAL_NS);
    }
  }

  /** Returns the first configurations of the trusted nodes that have answered, by node id. */
  private Map<Integer, Configuration> search(final Discovery discovery, final List<Member> members)
      throws InterruptedException {
    final MembershipWatch membership = group.membership();
    final Map<Integer, Configuration> origins = new HashMap<>();
    final Set<Endpoint> nodes = discovery.addresses(members);
    if (membership.isLost() || !hasHistory()) {
      nodes.addAll(discovery.nodes(null));
    }
    final Describe request =
        new Describe(
            config.nodeId(),
            config.ownEndpoint().toString(),
            membership.view().confirmed().number());
    for (final Discovery.Answer answer : discovery.ask(nodes, request, TIMEOUT_MS)) {
      final Description found = answer.description();
      if (found != null && Discovery.isOfCluster(found, config)) {
        if (believe(answer, found)) {
          origins.put(answer.welcome().nodeId(), found.origin());
        }
      } else if (answer.message() instanceof Unlisted unlisted
          && unlisted.fingerprint() == config.fingerprint()) {
        if (unlisted.isRemoved() && isOfOwnHistory(answer) && isMember(answer.sender())) {
          membership.onReleased();
        }
      } else if (answer.isRunning() || isOfOtherCluster(answer)) {
        warnOnce(answer, "ignores the node at " + answer.node() + difference(answer));
      }
    }
    return origins;
  }

  private String difference(final Discovery.Answer answer) {
    final Description found = answer.description();
    if (found != null && !found.application().equals(config.applicationName())) {
      return ", which runs application "
          + found.application()
          + ", but this node runs "
          + config.applicationName()
          + ": run the same application with the same application.name";
    }
    return answer.isRunning() ? OTHER_SETTINGS : OTHER_CLUSTER;
  }

  private void warnOnce(final Discovery.Answer answer, final String warning) {
    if (!warning.equals(strangers.put(answer.node(), warning))) {
      logger.onWarning(warning);
    }
  }

  private boolean hasHistory() {
    return founding.historyId() != Founding.NO_HISTORY;
  }

  private boolean isOfOwnHistory(final Discovery.Answer answer) {
    return hasHistory() && answer.welcome().historyId() == founding.historyId();
  }

  private boolean isOfOtherCluster(final Discovery.Answer answer) {
    return answer.isOfOtherCluster(config)
        || (answer.welcome() != null && answer.welcome().isOfOtherHistory(founding.historyId()));
  }

  /** Passes a description on, and returns false if its sender is not trusted. */
  private boolean believe(final Discovery.Answer answer, final Description found) {
    final MembershipWatch membership = group.membership();
    final String sender = answer.sender() == null ? null : answer.sender().name();
    // A node without a history also gets answers from other histories.
    if (isOfOwnHistory(answer)
        ? membership.onDiscovered(sender, found.latest(), found.isSettled())
        : membership.trusts(sender, found.latest())) {
      strangers.remove(answer.node());
      return true;
    }
    if (found.latest().number() > membership.view().latest().number()) {
      warnOnce(
          answer,
          "ignores the newer configuration of "
              + sender
              + ", because no member that this node knows has vouched for that address with a"
              + " certificate that is still valid. If it is not a member, revoke its certificate."
              + " If it is, restart this node with address.overrides=ID="
              + sender
              + ", where ID is a member that is gone");
    }
    return false;
  }

  /** A removed node is still asked and has a valid certificate, but must not end this node. */
  private boolean isMember(final Identity sender) {
    return sender != null
        && group.membership().view().confirmed().members().stream()
            .anyMatch(member -> MemberService.names(sender, member, config));
  }
}
