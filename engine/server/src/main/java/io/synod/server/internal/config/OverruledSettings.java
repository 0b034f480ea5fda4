package io.synod.server.internal.config;

import io.synod.paxos.Configuration;
import io.synod.paxos.LeaseSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Finds the settings that have no effect, because the cluster has agreed on other values. An
 * operator who edits one of them and restarts the node would otherwise believe that it has changed.
 */
public final class OverruledSettings {
  private static final String QUORUMS = "synod members quorums";
  private static final String SETTINGS = "synod settings set";

  private final NodeConfig config;
  private final List<String> warnings = new ArrayList<>();

  private OverruledSettings(final NodeConfig config) {
    this.config = config;
  }

  /** Returns one line for each setting that disagrees with a configuration. */
  public static List<String> find(final NodeConfig config, final Configuration latest) {
    final OverruledSettings found = new OverruledSettings(config);
    final LeaseSettings lease = latest.agreed().lease();
    found.compare(
        NodeSettings.LEASE_MS, TimeUnit.NANOSECONDS.toMillis(lease.durationNs()), SETTINGS);
    if (lease.durationNs() > 0) {
      found.compare(NodeSettings.LEASE_DRIFT_PERCENT, lease.driftPercent(), SETTINGS);
    }
    if (config.get(NodeSettings.QUORUM_PHASE1) + config.get(NodeSettings.QUORUM_PHASE2) > 0) {
      found.compare(NodeSettings.QUORUM_PHASE1, latest.quorums().phase1(), QUORUMS);
      found.compare(NodeSettings.QUORUM_PHASE2, latest.quorums().phase2(), QUORUMS);
    }
    config.listedMembers().forEach(listed -> found.compare(listed, latest));
    return found.warnings;
  }

  /**
   * Returns a function that finds the settings which were overruled at the node's start and still
   * are. A change through the log does not make the settings of running nodes worth a warning.
   */
  public static Function<Configuration, List<String>> sinceStart(final NodeConfig config) {
    final List<String> atStart = find(config, config.latestConfiguration());
    return latest -> find(config, latest).stream().filter(atStart::contains).toList();
  }

  private void compare(final Setting<Long> setting, final long agreed, final String command) {
    if (config.isStated(setting) && config.get(setting) != agreed) {
      warnings.add(
          setting.name()
              + "="
              + config.get(setting)
              + " has no effect, because the cluster has agreed on "
              + agreed
              + ": change that with "
              + command
              + ", or delete the setting");
    }
  }

  private void compare(final ClusterMember listed, final Configuration latest) {
    final int id = listed.member().id();
    if (id > latest.highestId()) {
      warnings.add(
          "members lists node "
              + id
              + ", which the cluster does not know: add nodes with synod members add");
    } else if (latest.indexOf(id) >= 0
        && config.overrideOf(id) == null
        && !config.endpointOf(latest.member(id)).equals(listed.endpoint())) {
      warnings.add(
          "members lists node "
              + id
              + " at "
              + listed.endpoint()
              + ", but its address is "
              + config.endpointOf(latest.member(id))
              + ": change that with synod members move, or correct members");
    }
  }
}
