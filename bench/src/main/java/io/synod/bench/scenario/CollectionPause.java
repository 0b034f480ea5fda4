package io.synod.bench.scenario;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One pause of a node for a garbage collection, taken from the JVM's safepoint log. Unlike the
 * collector's own report, it includes the time that the JVM needs to stop all threads.
 *
 * @param endMs the end of the pause in milliseconds since the Unix epoch.
 */
record CollectionPause(long endMs, long durationNs) {
  private static final Pattern LINE =
      Pattern.compile("\\[(\\d+)ms] Safepoint \"\\w*(?:GC|Collect)\\w*\".* Total: (\\d+) ns");

  /** Returns the flag that makes each JVM write its own log to a directory. */
  static String logFlag(final Path directory) {
    return "-Xlog:safepoint:file=" + directory.resolve("safepoints-%p.log") + ":timemillis";
  }

  /** Reads the pauses of all JVMs that were started with {@link #logFlag}. */
  static List<CollectionPause> readAll(final Path directory) throws IOException {
    final List<CollectionPause> pauses = new ArrayList<>();
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "safepoints-*.log")) {
      for (final Path log : logs) {
        final Matcher line = LINE.matcher(Files.readString(log));
        while (line.find()) {
          pauses.add(
              new CollectionPause(Long.parseLong(line.group(1)), Long.parseLong(line.group(2))));
        }
      }
    }
    return pauses;
  }
}
