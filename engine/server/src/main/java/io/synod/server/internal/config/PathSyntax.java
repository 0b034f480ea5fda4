package io.synod.server.internal.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Refuses a path that is written as for a shell. Such a path is not expanded, because the node and
 * the tools may run as different users, and would then disagree about the data directory.
 */
final class PathSyntax {
  /** A pattern for one name of a path, and what to do about it. */
  private record Slip(Pattern pattern, String problem) {
    Slip(final String regex, final String problem) {
      this(Pattern.compile(regex), problem);
    }
  }

  private static final List<Slip> SLIPS =
      List.of(
          new Slip("^[\"'`\\p{Pi}\\p{Pf}]|\"$", "has quotes: remove them"),
          new Slip("\\h([#;]|$)", "has a comment or a stray space: give a comment its own line"),
          new Slip("^~", "has a ~, which is not expanded: write the full path"),
          new Slip(
              "^\\$|\\$([{(]|[A-Z_]{2})",
              "has a variable, which is not expanded: write the full path"));

  private PathSyntax() {}

  /**
   * Returns what is wrong with a path, or null. A name that exists is taken literally, so that any
   * directory can be used, and a node keeps the one that it has.
   */
  static String check(final String path) {
    if (path.indexOf('\0') >= 0) {
      return "must not contain a NUL character";
    }
    final List<String> names = Arrays.asList(path.split("/", -1));
    for (int i = 0; i < names.size(); i++) {
      for (final Slip slip : SLIPS) {
        if (slip.pattern.matcher(names.get(i)).find()
            && Files.notExists(Path.of(String.join("/", names.subList(0, i + 1))))) {
          return slip.problem + ", or create " + names.get(i) + " if that is really its name";
        }
      }
    }
    return null;
  }
}
