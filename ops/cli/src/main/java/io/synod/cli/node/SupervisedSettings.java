package io.synod.cli.node;

import static io.synod.server.internal.config.NodeSettings.ADDRESS;
import static io.synod.server.internal.config.NodeSettings.BOOTSTRAP;
import static io.synod.server.internal.config.NodeSettings.CLUSTER_ID;
import static io.synod.server.internal.config.NodeSettings.DATA_DIR;
import static io.synod.server.internal.config.NodeSettings.JOIN;
import static io.synod.server.internal.config.NodeSettings.MEMBERS;
import static io.synod.server.internal.config.NodeSettings.NODE_ID;

import io.synod.api.StateMachine;
import io.synod.cli.UserException;
import io.synod.server.internal.config.ClusterMember;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.host.Standby;
import io.synod.server.internal.node.startup.ClusterBootstrap;
import io.synod.server.internal.node.startup.Discovery;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.StoredMembership;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Derives the settings of one start of {@code synod node --supervised} from settings that never
 * change. A unit file or a pod template cannot tell a first start from a lost disk, so it must not
 * contain {@code bootstrap=true}. A supervised node therefore starts as a joining node, which takes
 * its id from its data or from the cluster, unless {@code synod bootstrap} orders otherwise.
 */
public final class SupervisedSettings {
  private final NodeConfig.Builder builder;
  private final NodeConfig joining;

  /** This node's entry in members, or null if the node cannot take part in a bootstrap. */
  private final ClusterMember self;

  /**
   * Validates the settings, and changes the builder.
   *
   * @throws UserException if the settings or the data directory are invalid.
   */
  public SupervisedSettings(final NodeConfig.Builder builder) {
    this.builder = builder;
    try {
      if (builder.parse(BOOTSTRAP)) {
        throw new UserException(
            "--supervised cannot be combined with bootstrap=true, which would also apply after the"
                + " loss of a disk: delete the setting, and run synod bootstrap once");
      }
      self = builder.parse(JOIN).isEmpty() ? turnIntoJoiningNode() : null;
      joining = builder.build();
    } catch (final IllegalArgumentException | JournalException e) {
      throw new UserException(e.getMessage(), e);
    }
  }

  /** Returns the settings with which the first member would bootstrap, to validate them. */
  static NodeConfig ofFirstMember(final NodeConfig.Builder builder) {
    if (builder.get(DATA_DIR.name()) == null) {
      // An operator's settings have no data directory, and the command uses none.
      builder.set(DATA_DIR, ".");
    }
    try {
      return founding(builder.unset(ADDRESS), builder.parseMembers().get(0));
    } catch (final IllegalArgumentException e) {
      throw new UserException(e.getMessage(), e);
    }
  }

  /** Returns valid settings that do not depend on what the node will do. */
  NodeConfig preliminary() {
    return joining;
  }

  /** Returns the settings to start with. Blocks while the cluster may not have been created yet. */
  NodeConfig await(final StateMachine machine) throws InterruptedException {
    // The ids in members are only those of the bootstrap, so they must not cause warnings later.
    final String members = builder.get(MEMBERS.name());
    final NodeConfig later = SettingsOptions.build(builder.unset(MEMBERS));
    if (self == null) {
      return later;
    }
    final NodeConfig founding;
    try {
      founding = founding(builder.set(MEMBERS, members), self);
      if (founding.tls() != null && founding.tls().own().clusterId() != founding.clusterId()) {
        throw new IllegalArgumentException(
            "tls.certificate.file is for cluster "
                + founding.tls().own().clusterId()
                + ", but cluster.id="
                + founding.clusterId()
                + ", which suits only a restored cluster");
      }
    } catch (final IllegalArgumentException e) {
      // Settings that suit a running cluster need not describe a new one.
      try (NodeLogger logger = new NodeLogger()) {
        logger.onWarning(
            "can join a cluster, but cannot take part in a bootstrap: " + e.getMessage());
      }
      return later;
    }
    try {
      return Standby.awaitBootstrap(joining, founding, () -> machine) ? founding : later;
    } catch (final IllegalArgumentException | IllegalStateException | JournalException e) {
      throw new UserException(e.getMessage(), e);
    }
  }

  /**
   * Returns the settings with which this node would be restored, or null if it has data, is not in
   * members, or finds a member that has a history.
   */
  public NodeConfig founder() throws InterruptedException {
    if (self == null || ClusterBootstrap.hasBegun(joining, new Discovery(joining))) {
      return null;
    }
    try {
      return builder.unset(JOIN).set(NODE_ID, self.member().id()).build();
    } catch (final IllegalArgumentException e) {
      throw new UserException(e.getMessage(), e);
    }
  }

  /**
   * Waits for the order to bootstrap with a restored state. Returns false if the cluster exists.
   */
  public boolean awaitOrder(final NodeConfig restored) {
    try {
      return Standby.awaitBootstrap(joining, restored, null);
    } catch (final IllegalStateException | JournalException e) {
      throw new UserException(e.getMessage(), e);
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UserException("interrupted before the bootstrap", e);
    }
  }

  private ClusterMember turnIntoJoiningNode() {
    builder.parse(CLUSTER_ID);
    final List<ClusterMember> members = builder.parseMembers();
    builder.set(
        JOIN,
        members.stream()
            .map(ClusterMember::endpoint)
            .map(Object::toString)
            .collect(Collectors.joining(",")));
    final Path data = Path.of(builder.parse(DATA_DIR));
    if (StoredMembership.exists(data)) {
      // A replacement has a new id. Otherwise node.id still guards against a wrong directory.
      if (!StoredMembership.read(data).enrollment().isBootstrapped()) {
        builder.unset(NODE_ID);
      }
      return null;
    }
    final ClusterMember listed = findSelf(members);
    if (listed != null && builder.parse(ADDRESS).isEmpty()) {
      builder.set(ADDRESS, listed.endpoint().toString());
    }
    builder.unset(NODE_ID);
    return listed;
  }

  private ClusterMember findSelf(final List<ClusterMember> members) {
    final String address = builder.parse(ADDRESS);
    if (!address.isEmpty()) {
      return members.stream()
          .filter(each -> each.endpoint().toString().equalsIgnoreCase(address))
          .findFirst()
          .orElse(null);
    }
    final long id = builder.get(NODE_ID.name()) == null ? 0 : builder.parse(NODE_ID);
    return members.stream()
        .filter(each -> each.member().id() == id)
        .findFirst()
        .orElseThrow(
            () -> new UserException("--supervised needs address, or a node.id that is in members"));
  }

  private static NodeConfig founding(final NodeConfig.Builder builder, final ClusterMember member) {
    return builder.unset(JOIN).set(NODE_ID, member.member().id()).set(BOOTSTRAP, true).build();
  }
}
