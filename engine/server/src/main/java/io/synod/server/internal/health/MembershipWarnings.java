package io.synod.server.internal.health;

import io.synod.paxos.internal.Configuration;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.OverruledSettings;
import io.synod.server.internal.membership.MembershipWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Describes the conditions of a node's membership that an operator should know about. */
public final class MembershipWarnings {
  private final NodeConfig config;
  private final List<String> overruledAtStart;

  /** Logs the settings that the cluster overrules. */
  public MembershipWarnings(final NodeConfig config, final Consumer<String> log) {
    this.config = config;
    overruledAtStart = OverruledSettings.find(config, config.latestConfiguration());
    overruledAtStart.forEach(log);
  }

  /** Returns the current warnings. Any thread may call this. */
  public List<String> of(final MembershipWatch.View view) {
    final int id = config.nodeId();
    final Configuration latest = view.latest();
    if (latest.hasRemoved(id)) {
      return List.of(
          "was removed from the cluster, and ends once the remaining members have chosen a value");
    }
    // A change through the log does not make the settings of running nodes worth a warning.
    final List<String> warnings = new ArrayList<>(OverruledSettings.find(config, latest));
    warnings.retainAll(overruledAtStart);
    if (view.effective().indexOf(id) < 0) {
      warnings.add("is joining: it is fetching the log up to the change that added it");
    }
    if (view.hasForeignDisk()) {
      warnings.add(MembershipWatch.describeForeignDisk(id));
    }
    final String own = config.self().endpoint().toString();
    if (latest.indexOf(id) >= 0 && !latest.member(id).address().equalsIgnoreCase(own)) {
      warnings.add(
          "runs on "
              + own
              + ", but the cluster lists it at "
              + latest.member(id).address()
              + ": restart it there with --address, or run synod members move "
              + id
              + " "
              + own);
    }
    return warnings;
  }
}
