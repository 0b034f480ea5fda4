package io.synod.cli.doctor;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads the files in {@code /proc} and {@code /sys} that describe the host's configuration. */
final class SystemFiles {
  private static final int MAX_BYTES = 1 << 20;
  private static final Pattern ALLOWED = Pattern.compile("Cpus_allowed_list:\\s*([\\d,-]+)");
  private static final Pattern RANGE = Pattern.compile("(\\d{1,5})(?:-(\\d{1,5}))?");

  private final Path root;

  /** Reads below a root directory, which is {@code /} except in tests. */
  SystemFiles(final Path root) {
    this.root = root;
  }

  /** Returns a file's content, or nothing if it cannot be read. */
  Optional<String> text(final String path) {
    // Use one large read, because some kernel files report EOF after the first read, however short
    // it was.
    try (InputStream file = Files.newInputStream(root.resolve(path))) {
      return Optional.of(new String(file.readNBytes(MAX_BYTES), StandardCharsets.UTF_8).strip());
    } catch (final IOException ex) {
      return Optional.empty();
    }
  }

  /** Returns a file's content if it is a number. */
  Optional<Long> number(final String path) {
    return text(path).filter(text -> text.matches("-?\\d{1,18}")).map(Long::valueOf);
  }

  /**
   * Returns the CPUs that a file lists, such as {@code 2-5,7}, or none if there is no such file.
   */
  Set<Integer> processors(final String path) {
    return processorsIn(text(path).orElse(""));
  }

  /** Returns the cores that this process may use, or none if they are not reported. */
  Set<Integer> allowed() {
    final Matcher own = ALLOWED.matcher(text("proc/self/status").orElse(""));
    return processorsIn(own.find() ? own.group(1) : "");
  }

  /**
   * Returns the number of cores that a node can use. The given count omits isolated cores, which
   * are not in the default affinity.
   */
  int cores(final int given) {
    final Set<Integer> others = processors("sys/devices/system/cpu/isolated");
    others.removeAll(allowed());
    return given + others.size();
  }

  static Set<Integer> processorsIn(final String list) {
    final Set<Integer> processors = new TreeSet<>();
    final Matcher ranges = RANGE.matcher(list);
    while (ranges.find()) {
      final int first = Integer.parseInt(ranges.group(1));
      final int last = ranges.group(2) == null ? first : Integer.parseInt(ranges.group(2));
      IntStream.rangeClosed(first, last).forEach(processors::add);
    }
    return processors;
  }

  /** Returns the files below a directory whose paths match a regular expression. */
  List<String> like(final String directory, final String pattern) {
    try (Stream<Path> paths = Files.walk(root.resolve(directory), 3)) {
      return paths
          .map(path -> root.relativize(path).toString())
          .filter(path -> path.matches(pattern))
          .sorted()
          .toList();
    } catch (final IOException | UncheckedIOException ex) {
      return List.of();
    }
  }
}
