package io.synod.archive;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A chunk in an archive, as its name describes it. Names sort by the first instance. A folder holds
 * a million instances and no chunk crosses its end, so one folder's listing finds an instance.
 *
 * @param length the length of the values before compression.
 */
record ChunkEntry(long first, long last, int length, long clusterId, String checksum) {
  static final String FOLDER = "log/";
  static final long FOLDER_INSTANCES = 1_000_000;

  private static final Pattern NAME =
      Pattern.compile(".*/(0\\d{18})-(0\\d{18})-(\\d{1,9})-(\\d{1,19})-([0-9a-f]{16})");

  /** Returns null if the name is not a chunk's. */
  static ChunkEntry parse(final String name) {
    final Matcher m = NAME.matcher(name);
    if (!m.matches()) {
      return null;
    }
    final ChunkEntry entry =
        new ChunkEntry(
            Long.parseLong(m.group(1)),
            Long.parseLong(m.group(2)),
            Integer.parseInt(m.group(3)),
            Long.parseUnsignedLong(m.group(4)),
            m.group(5));
    return entry.name().equals(name) ? entry : null;
  }

  static String folderOf(final long instance) {
    final long folder = instance / FOLDER_INSTANCES;
    return String.format(Locale.ROOT, "%s%010d/%03d/", FOLDER, folder / 1000, folder % 1000);
  }

  String name() {
    return String.format(
        Locale.ROOT,
        "%s%019d-%019d-%d-%d-%s",
        folderOf(first),
        first,
        last,
        length,
        clusterId,
        checksum);
  }
}
