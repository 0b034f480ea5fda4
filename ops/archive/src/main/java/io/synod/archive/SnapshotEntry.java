package io.synod.archive;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A snapshot in an archive, as its name describes it. The object is the node's snapshot file. */
public record SnapshotEntry(
    long instance, long clusterTimeNs, long bytes, long clusterId, String checksum) {
  static final String FOLDER = "snapshots/";

  private static final Pattern NAME =
      Pattern.compile("(0\\d{18})-(\\d{1,19})-(\\d{1,18})-(\\d{1,19})-([0-9a-f]{16})");

  /** Returns null if the text is not a snapshot's {@link #id()}. */
  static SnapshotEntry parse(final String id) {
    final Matcher m = NAME.matcher(id);
    return m.matches()
        ? new SnapshotEntry(
            Long.parseLong(m.group(1)),
            Long.parseUnsignedLong(m.group(2)),
            Long.parseLong(m.group(3)),
            Long.parseUnsignedLong(m.group(4)),
            m.group(5))
        : null;
  }

  String id() {
    return String.format(
        Locale.ROOT, "%019d-%d-%d-%d-%s", instance, clusterTimeNs, bytes, clusterId, checksum);
  }

  public String name() {
    return FOLDER + id();
  }
}
