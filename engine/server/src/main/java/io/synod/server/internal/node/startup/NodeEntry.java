package io.synod.server.internal.node.startup;

import io.synod.net.protocol.Endpoint;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.common.NodeRemovedException;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeIdentity;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.config.Remedies;
import io.synod.server.internal.peers.control.ControlMessage.Describe;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import io.synod.server.internal.peers.control.ControlMessage.Unlisted;
import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.SafetyStop;
import io.synod.server.internal.storage.datadir.StoredMembership;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Determines a starting node's place in its cluster, before anything is written. A node that has
 * data reads it from its directory. A joining node waits until the cluster lists its address. Any
 * other node takes it from the settings of the bootstrap.
 */
public final class NodeEntry {
  /** The longest delay of a bootstrap. It applies only if a member's host drops packets. */
  private static final long BOOTSTRAP_TIMEOUT_MS = 500;

  private static final long JOIN_TIMEOUT_MS = 1_000;
  private static final long JOIN_INTERVAL_MS = 200;
  private static final long REMINDER_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

  private final NodeConfig config;
  private final Consumer<String> logger;
  private String reported = "";
  private long reportedNs;

  private NodeEntry(final NodeConfig config, final Consumer<String> logger) {
    this.config = config;
    this.logger = logger;
  }

  /**
   * Returns the settings with the node's identity and the cluster's agreed settings.
   *
   * @param logger is told what a joining node is waiting for, as a phrase that follows the node's
   *     name.
   * @throws NodeRemovedException if the directory records the node's removal.
   * @throws IllegalArgumentException if the settings contradict the cluster.
   * @throws IllegalStateException if the thread is interrupted, or the node must not bootstrap.
   */
  public static NodeConfig resolve(final NodeConfig config, final Consumer<String> logger) {
    SafetyStop.check(config.dataDirectory());
    if (StoredMembership.exists(config.dataDirectory())) {
      // The journal refuses a second bootstrap.
      return config.bootstrap() ? config : restart(config);
    }
    try {
      if (config.isJoining()) {
        return new NodeEntry(config, logger).join();
      }
      if (config.bootstrap()) {
        checkBootstrap(config);
        return config;
      }
      return config.self().member().takesPart() ? config : new NodeEntry(config, logger).rejoin();
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting to enter the cluster", e);
    }
  }

  /**
   * Returns a node's settings with the identity in its data directory, or unchanged if it has none.
   *
   * @throws JournalException if the directory is corrupt, or belongs to another cluster or node.
   */
  public static NodeConfig withStoredIdentity(final NodeConfig config) {
    final Path directory = config.dataDirectory();
    return StoredMembership.exists(directory)
        ? withIdentity(config, StoredMembership.read(directory))
        : config;
  }

  private static NodeConfig withIdentity(final NodeConfig config, final StoredMembership stored) {
    DataDirectory.checkOwner(
        config.dataDirectory(),
        stored.clusterId(),
        stored.nodeId(),
        Objects.requireNonNullElse(config.get(NodeSettings.CLUSTER_ID), stored.clusterId()),
        Objects.requireNonNullElse(config.get(NodeSettings.NODE_ID), (long) stored.nodeId()));
    return config.withIdentity(
        new NodeIdentity(stored.clusterId(), stored.self(), stored.origin(), stored.latest()));
  }

  /** Tells an operator that a node was removed. The text follows the node's name. */
  public static String describeRemoval(final NodeConfig config) {
    return "was removed from cluster "
        + config.clusterId()
        + " and no longer runs; nothing in "
        + config.dataDirectory()
        + " was deleted. To use this host again, run synod members add, and start it on an empty"
        + " data directory with synod node --join";
  }

  private static NodeConfig restart(final NodeConfig config) {
    final StoredMembership stored = StoredMembership.read(config.dataDirectory());
    final NodeConfig resolved = withIdentity(config, stored);
    // If the seal does not even list the node as just removed, its removal has long been settled.
    if (stored.isRemoved() || Configuration.indexOf(stored.latest().peers(), stored.nodeId()) < 0) {
      throw new NodeRemovedException("node " + resolved.nodeId() + " " + describeRemoval(resolved));
    }
    return resolved.supporting(stored.latest());
  }

  /** Refuses to create a second directory for a founder whose history has begun. */
  private static void checkBootstrap(final NodeConfig config) throws InterruptedException {
    final Member self = config.self().member();
    if (!self.takesPart()) {
      return;
    }
    final Discovery discovery = new Discovery(config);
    final Describe request = new Describe(self.id(), "", 0);
    for (final Discovery.Answer answer :
        discovery.ask(discovery.nodes(null), request, BOOTSTRAP_TIMEOUT_MS)) {
      final Description description = answer.description();
      if (answer.message() instanceof Unlisted unlisted && !unlisted.isRemoved()) {
        throw new IllegalStateException(
            "bootstrap=true, but the node at " + answer.node() + " runs, and " + answer.problem());
      }
      if (answer.hasHistory()) {
        throw new IllegalStateException(
            "bootstrap=true, but the node at "
                + answer.node()
                + " shows that cluster "
                + config.clusterId()
                + " has already run with node "
                + self.id()
                + ". A node that lost its disk must not vote again under the same id: "
                + (description == null || description.latest().hasRemoved(self.id())
                    ? "run synod members add, and start the new node with synod node --join"
                    : Remedies.replace(self.id()))
                + ". For a new cluster, stop all members and move their data away first");
      }
    }
  }

  /**
   * Lets a non-voting node start on an empty directory although its settings no longer yield the
   * cluster's first configuration, as happens after an upgrade of the state machine or a change of
   * the durability, and in a restored cluster. The node then takes its identity from a member, like
   * a joining node. This must never precede a bootstrap, whose directory could vote in that first
   * configuration.
   */
  private NodeConfig rejoin() throws InterruptedException {
    final Description description =
        Discovery.newest(
                awaitDescriptions().stream()
                    .filter(each -> each.clusterId() == config.clusterId())
                    .filter(each -> each.application().equals(config.applicationName())))
            .orElse(null);
    if (description == null
        || Discovery.isOfCluster(description, config)
        || description.latest().indexOf(config.nodeId()) < 0) {
      return config;
    }
    final Member self = description.latest().member(config.nodeId());
    return self.isLearner() == config.self().member().isLearner()
        ? enrol(config, description, self)
        : config;
  }

  /** An identity that is guessed from the settings would be stored for good, so the node waits. */
  private List<Description> awaitDescriptions() throws InterruptedException {
    final Discovery discovery = new Discovery(config);
    final Set<Endpoint> nodes = discovery.nodes(null);
    while (true) {
      final List<Description> descriptions =
          Discovery.descriptions(discovery.ask(nodes, Describe.ANONYMOUS, JOIN_TIMEOUT_MS))
              .toList();
      if (!descriptions.isEmpty() || nodes.isEmpty()) {
        return descriptions;
      }
      report(
          "has no data and waits for another node in members: start one, or"
              + " start this node with synod node --join, or with bootstrap=true in a new cluster");
      Thread.sleep(JOIN_INTERVAL_MS);
    }
  }

  private static NodeConfig enrol(
      final NodeConfig config, final Description description, final Member self) {
    return config
        .withIdentity(
            new NodeIdentity(
                description.clusterId(), self, description.origin(), description.latest()))
        .supporting(description.latest());
  }

  private NodeConfig join() throws InterruptedException {
    final Discovery discovery = new Discovery(config);
    Description newest = null;
    while (true) {
      // A seed may be out of date, so the members that it names are asked before it is believed.
      final Set<Endpoint> nodes = discovery.nodes(newest == null ? null : newest.latest());
      final List<Discovery.Answer> answers =
          discovery.ask(nodes, Describe.ANONYMOUS, JOIN_TIMEOUT_MS);
      final Description found = newest(answers, newest);
      if (found == null) {
        report(
            "waits for a seed: "
                + answers.stream()
                    .map(answer -> answer.node() + ": " + answer.problem())
                    .collect(Collectors.joining("; ")));
      } else if (newest == null || found.latest().number() > newest.latest().number()) {
        newest = found;
        continue;
      } else {
        final Member self = findSelf(newest.latest());
        if (self != null) {
          return enrol(config, newest, self);
        }
      }
      Thread.sleep(JOIN_INTERVAL_MS);
    }
  }

  /**
   * Returns the newest description of the seeds' cluster, or null if none of its nodes has
   * answered.
   */
  private Description newest(final List<Discovery.Answer> answers, final Description earlier) {
    Description first = earlier;
    for (final Discovery.Answer answer : answers) {
      if (answer.isOfOtherCluster(config) && config.seeds().contains(answer.node())) {
        throw new IllegalArgumentException(
            "the seed "
                + answer.node()
                + " belongs to cluster "
                + answer.welcome().clusterId()
                + ", but cluster.id or this node's certificate names another: correct that, or join");
      }
      if (answer.description() != null && config.seeds().contains(answer.node())) {
        if (first == null) {
          first = answer.description();
        }
        checkSeed(answer, first);
      }
    }
    final Description cluster = first;
    return cluster == null
        ? null
        : Discovery.newest(
                Discovery.descriptions(answers)
                    .filter(description -> isSameCluster(description, cluster)))
            .orElse(null);
  }

  private void checkSeed(final Discovery.Answer seed, final Description first) {
    final Description description = seed.description();
    final String prefix = "the seed " + seed.node();
    if (!description.application().equals(config.applicationName())) {
      throw new IllegalArgumentException(
          prefix
              + " runs application "
              + description.application()
              + ", but this node runs "
              + config.applicationName()
              + ": run the same application with the same application.name");
    }
    if (!isSameCluster(description, first)) {
      throw new IllegalArgumentException(
          prefix
              + " belongs to another cluster, bootstrap or restore than an earlier seed: correct join, or stop the node that is left over");
    }
  }

  private static boolean isSameCluster(final Description one, final Description other) {
    final long history = Founding.historyId(one.origin());
    final long otherHistory = Founding.historyId(other.origin());
    return one.clusterId() == other.clusterId()
        && Discovery.fingerprint(one) == Discovery.fingerprint(other)
        && (history == otherHistory
            || history == Founding.NO_HISTORY
            || otherHistory == Founding.NO_HISTORY);
  }

  /** Returns the member whose id this node may take, or else reports why it waits. */
  private Member findSelf(final Configuration latest) {
    final String address = config.address().toString();
    final Member self =
        latest.members().stream()
            .filter(member -> member.address().equalsIgnoreCase(address))
            .findFirst()
            .orElse(null);
    if (self == null) {
      report(
          "waits until the cluster lists its address: run synod members add "
              + address
              + ", or synod members replace ID if it takes the place of a node");
      return null;
    }
    if (self.takesPart()) {
      report(
          "waits, because its address belongs to node "
              + self.id()
              + ", whose promises and votes are not in "
              + config.dataDirectory()
              + ": if that node has lost its disk, run synod members replace "
              + self.id());
      return null;
    }
    final Long nodeId = config.get(NodeSettings.NODE_ID);
    if (nodeId != null && nodeId != self.id()) {
      throw new IllegalArgumentException(
          "the cluster lists "
              + address
              + " as node "
              + self.id()
              + ", but node.id="
              + nodeId
              + ": delete node.id, because a joining node gets its id from the cluster");
    }
    return self;
  }

  private void report(final String text) {
    final long nowNs = System.nanoTime();
    if (!text.equals(reported) || nowNs - reportedNs >= REMINDER_INTERVAL_NS) {
      reported = text;
      reportedNs = nowNs;
      logger.accept(text);
    }
  }
}
