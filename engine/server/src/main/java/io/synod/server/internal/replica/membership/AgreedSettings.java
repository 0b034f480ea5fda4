package io.synod.server.internal.replica.membership;

import static io.synod.server.internal.node.config.NodeSettings.DURABILITY;
import static io.synod.server.internal.node.config.NodeSettings.LEASE_DRIFT_PERCENT;
import static io.synod.server.internal.node.config.NodeSettings.LEASE_MS;
import static io.synod.server.internal.node.config.NodeSettings.MAX_COMMAND_LENGTH;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.synod.codec.peer.Durability;
import io.synod.paxos.ClusterTerms;
import io.synod.paxos.LeaseTerms;
import io.synod.server.internal.node.config.Capabilities;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;

/** Converts between {@link ClusterTerms} and the names and values that a settings file uses. */
final class AgreedSettings {
  private AgreedSettings() {}

  static Map<String, String> of(final ClusterTerms terms) {
    return Map.of(
        LEASE_MS.name(), Long.toString(NANOSECONDS.toMillis(terms.lease().durationNs())),
        LEASE_DRIFT_PERCENT.name(), Integer.toString(terms.lease().driftPercent()),
        DURABILITY.name(), terms.durability().name().toLowerCase(Locale.ROOT),
        MAX_COMMAND_LENGTH.name(), Integer.toString(terms.maxCommandLength()));
  }

  /**
   * Returns the terms with one setting changed.
   *
   * @throws IllegalArgumentException if the name or the value is invalid.
   */
  static ClusterTerms with(final ClusterTerms terms, final String name, final String value) {
    final LeaseTerms lease = terms.lease();
    if (name.equals(LEASE_MS.name())) {
      return terms.withLease(
          new LeaseTerms(MILLISECONDS.toNanos(LEASE_MS.parse(value)), lease.driftPercent()));
    }
    if (name.equals(LEASE_DRIFT_PERCENT.name())) {
      return terms.withLease(
          new LeaseTerms(lease.durationNs(), LEASE_DRIFT_PERCENT.parse(value).intValue()));
    }
    if (name.equals(MAX_COMMAND_LENGTH.name())) {
      return Capabilities.withMaxCommandLength(terms, MAX_COMMAND_LENGTH.parse(value).intValue());
    }
    if (!name.equals(DURABILITY.name())) {
      throw new IllegalArgumentException(
          name
              + " is not one of the agreed settings "
              + new TreeSet<>(of(terms).keySet())
              + ": change a local setting in each node's file, and restart one node at a time");
    }
    return terms.withDurability(Durability.valueOf(DURABILITY.parse(value).name()));
  }
}
