package io.synod.server.internal.replica.membership;

import static io.synod.server.internal.config.NodeSettings.DURABILITY;
import static io.synod.server.internal.config.NodeSettings.LEASE_DRIFT_PERCENT;
import static io.synod.server.internal.config.NodeSettings.LEASE_MS;
import static io.synod.server.internal.config.NodeSettings.MAX_COMMAND_LENGTH;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.synod.codec.peer.Durability;
import io.synod.paxos.AgreedSettings;
import io.synod.paxos.LeaseSettings;
import io.synod.server.internal.config.Capabilities;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;

/** Converts between {@link AgreedSettings} and the names and values that a settings file uses. */
final class AgreedSettingNames {
  private AgreedSettingNames() {}

  static Map<String, String> of(final AgreedSettings agreed) {
    return Map.of(
        LEASE_MS.name(), Long.toString(NANOSECONDS.toMillis(agreed.lease().durationNs())),
        LEASE_DRIFT_PERCENT.name(), Integer.toString(agreed.lease().driftPercent()),
        DURABILITY.name(), agreed.durability().name().toLowerCase(Locale.ROOT),
        MAX_COMMAND_LENGTH.name(), Integer.toString(agreed.maxCommandLength()));
  }

  /**
   * Returns the settings with one setting changed.
   *
   * @throws IllegalArgumentException if the name or the value is invalid.
   */
  static AgreedSettings with(final AgreedSettings agreed, final String name, final String value) {
    final LeaseSettings lease = agreed.lease();
    if (name.equals(LEASE_MS.name())) {
      return agreed.withLease(
          new LeaseSettings(MILLISECONDS.toNanos(LEASE_MS.parse(value)), lease.driftPercent()));
    }
    if (name.equals(LEASE_DRIFT_PERCENT.name())) {
      return agreed.withLease(
          new LeaseSettings(lease.durationNs(), LEASE_DRIFT_PERCENT.parse(value).intValue()));
    }
    if (name.equals(MAX_COMMAND_LENGTH.name())) {
      return Capabilities.withMaxCommandLength(agreed, MAX_COMMAND_LENGTH.parse(value).intValue());
    }
    if (!name.equals(DURABILITY.name())) {
      throw new IllegalArgumentException(
          name
              + " is not one of the agreed settings "
              + new TreeSet<>(of(agreed).keySet())
              + ": change a local setting in each node's file, and restart one node at a time");
    }
    return agreed.withDurability(Durability.valueOf(DURABILITY.parse(value).name()));
  }
}
