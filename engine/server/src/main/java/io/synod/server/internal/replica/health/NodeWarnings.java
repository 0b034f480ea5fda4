package io.synod.server.internal.replica.health;

import io.synod.paxos.Configuration;
import io.synod.server.internal.replica.membership.MembershipWatch;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.datadir.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The one list of the conditions that need an operator's attention. Each text follows the node's
 * name. Any thread may call this class.
 */
public final class NodeWarnings {
  /** The memory budget allows 80%. */
  private static final int FULL_HEAP_PERCENT = 85;

  private final HealthSettings settings;
  private final NodeHealth health;
  private final MembershipWatch membership;
  private final ToLongFunction<Metric> metrics;
  private final List<Supplier<List<String>>> parts;

  /**
   * Creates the list of a running node.
   *
   * @param metrics returns the published value of a metric.
   * @param parts the parts of the node that describe their own problems. Empty texts are ignored.
   */
  public NodeWarnings(
      final HealthSettings settings,
      final NodeHealth health,
      final MembershipWatch membership,
      final ToLongFunction<Metric> metrics,
      final List<Supplier<List<String>>> parts) {
    this.settings = settings;
    this.health = health;
    this.membership = membership;
    this.metrics = metrics;
    this.parts = parts;
  }

  /** Returns the warnings about the settings and the host, which are known before the start. */
  public static List<String> atStart(final HealthSettings settings) {
    final List<String> warnings = new ArrayList<>();
    if (settings.isDataOpen().getAsBoolean()) {
      warnings.add(
          "other users have access to data.dir, which holds the whole state: chmod 700 "
              + settings.dataDirectory());
    }
    if (!settings.isBootIdKnown()) {
      warnings.add(
          Host.BOOT_ID_FILE
              + " cannot be read, so this node treats every unclean stop as a crash of its host;"
              + " make the file visible (with systemd, remove ProcSubset=pid)");
    }
    return warnings;
  }

  /**
   * Returns the current warnings.
   *
   * @param hasHistory false while the node waits for the other founders, and so has no links.
   * @param links the transport's warnings about the links to other nodes.
   * @param isExplained tells by id whether those warnings already say that a member is down.
   */
  public List<String> list(
      final HostState host,
      final boolean hasHistory,
      final List<String> links,
      final IntPredicate isExplained) {
    final List<String> warnings = atStart(settings);
    addResources(warnings);
    if (host.phase() == HostState.Phase.REMOVED) {
      warnings.add(settings.removal());
    } else {
      addMembership(warnings, membership.view());

      if (host.failure() == null && hasHistory) {
        warnings.addAll(health.readiness().warnings(isExplained));
      }
    }
    warnings.addAll(links);
    parts.forEach(part -> warnings.addAll(part.get()));
    warnings.removeIf(String::isEmpty);
    return warnings;
  }

  private void addResources(final List<String> warnings) {
    final long firstCorrupt = metrics.applyAsLong(Metric.FIRST_CORRUPT_INSTANCE);
    if (firstCorrupt > 0) {
      warnings.add(NodeHealth.describeCorruption(firstCorrupt));
    }
    final long cacheLimit = metrics.applyAsLong(Metric.REPLY_CACHE_LIMIT_BYTES);
    final long sessions = metrics.applyAsLong(Metric.SESSIONS);
    if (sessions > 0 && cacheLimit > settings.replyCacheBytes()) {
      warnings.add(exceedsSetting("reply.cache.bytes", cacheLimit));
    }
    if (sessions > settings.sessionLimit()) {
      warnings.add(exceedsSetting("session.limit", sessions));
    }
    final long refusedEvents = metrics.applyAsLong(Metric.EVENTS_REFUSED);
    if (refusedEvents > 0) {
      warnings.add(
          "has refused to publish an event of more than 1 MiB: split such events; occurrences="
              + refusedEvents);
    }
    warnings.add(
        describeHeap(
            metrics.applyAsLong(Metric.HEAP_RETAINED_BYTES),
            metrics.applyAsLong(Metric.HEAP_MAX_BYTES)));
    warnings.add(
        describeArchiveRoom(
            metrics.applyAsLong(Metric.ARCHIVE_ROOM_BYTES),
            metrics.applyAsLong(Metric.JOURNAL_SIZE_BYTES)));
    warnings.add(health.readiness().storageFault());
    final String outOfSpaceReason = health.outOfSpaceReason();
    if (!outOfSpaceReason.isEmpty()) {
      warnings.add("cannot create the next journal segment: " + outOfSpaceReason);
    }
  }

  private void addMembership(final List<String> warnings, final MembershipWatch.View view) {
    final int id = settings.nodeId();
    final Configuration latest = view.latest();
    if (latest.hasRemoved(id)) {
      warnings.add(
          "was removed from the cluster, and ends once the remaining members have chosen a value");
      return;
    }
    warnings.addAll(settings.overruled().apply(latest));
    if (view.effective().indexOf(id) < 0) {
      warnings.add(Readiness.State.JOINING.text);
    }
    if (view.hasForeignDisk()) {
      warnings.add(MembershipWatch.describeForeignDisk(id));
    }
    final String own = settings.address();
    if (latest.indexOf(id) >= 0 && !latest.member(id).address().equalsIgnoreCase(own)) {
      warnings.add(
          String.format(
              Locale.ROOT,
              "runs on %s, but the cluster lists it at %s: restart it there with --address, or run"
                  + " synod members move %d %1$s",
              own,
              latest.member(id).address(),
              id));
    }
  }

  static String describeHeap(final long retainedBytes, final long maxBytes) {
    final long percent = 100 * retainedBytes / Math.max(1, maxBytes);
    return percent < FULL_HEAP_PERCENT
        ? ""
        : "uses " + percent + "% of its heap even after a collection: raise -Xmx on every node";
  }

  /** The room is 0 if the journal keeps nothing for the archive. */
  static String describeArchiveRoom(final long roomBytes, final long journalBytes) {
    return roomBytes == 0 || roomBytes >= journalBytes
        ? ""
        : "has used half of its room for log that is not archived, and drops that log after another "
            + (roomBytes >> 20)
            + " MiB: repair the archiver or its store, or enlarge the disk";
  }

  private static String exceedsSetting(final String name, final long value) {
    return "a leader has allowed "
        + name
        + "="
        + value
        + ", which exceeds this node's memory budget: use the same value on every node";
  }
}
