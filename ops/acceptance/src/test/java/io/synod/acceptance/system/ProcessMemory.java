package io.synod.acceptance.system;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Searches the memory of another process for bytes, through Linux's {@code /proc} files. */
final class ProcessMemory {
  /** Matches a writable mapping: its start, its end, and its file if it has one. */
  private static final Pattern MAP = Pattern.compile("(\\w+)-(\\w+) rw\\S+ \\S+ \\S+ \\S+ *(.*)");

  private static final int CHUNK = 1 << 20;

  private final byte[] wanted;

  /**
   * The skip table of the search, indexed by the byte found at the position of the pattern's last
   * byte.
   */
  private final int[] steps = new int[256];

  private final byte[] chunk;
  private final List<String> places = new ArrayList<>();

  private ProcessMemory(final byte[] wanted) {
    this.wanted = wanted;
    chunk = new byte[CHUNK + wanted.length - 1];
    Arrays.fill(steps, wanted.length);
    for (int i = 0; i < wanted.length - 1; i++) {
      steps[wanted[i] & 0xFF] = wanted.length - 1 - i;
    }
  }

  /**
   * Returns true if this process may read the other's memory. Some systems forbid it even for child
   * processes.
   */
  static boolean isReadable(final long pid) {
    try (RandomAccessFile memory = new RandomAccessFile("/proc/" + pid + "/mem", "r")) {
      return memory.getFilePointer() == 0;
    } catch (final IOException e) {
      return false;
    }
  }

  /**
   * Returns one entry for each occurrence: the path of the mapped file, or an empty string for
   * anonymous memory.
   */
  static List<String> find(final long pid, final byte[] wanted) throws IOException {
    final ProcessMemory search = new ProcessMemory(wanted);
    final Path process = Path.of("/proc", Long.toString(pid));
    final Set<String> files = new HashSet<>();
    try (RandomAccessFile memory = new RandomAccessFile(process.resolve("mem").toFile(), "r")) {
      for (final String line : Files.readAllLines(process.resolve("maps"))) {
        final Matcher map = MAP.matcher(line);
        if (!map.matches()) {
          continue;
        }
        final String name = map.group(3);
        if (!Files.isRegularFile(Path.of(name))) {
          final long begin = Long.parseUnsignedLong(map.group(1), 16);
          search.scan(memory, begin, Long.parseUnsignedLong(map.group(2), 16), "");
        } else if (files.add(name)) {
          // A file that is mapped twice counts only once.
          try (RandomAccessFile file = new RandomAccessFile(name, "r")) {
            search.scan(file, 0, file.length(), name);
          }
        }
      }
    }
    return search.places;
  }

  private void scan(
      final RandomAccessFile from, final long begin, final long end, final String name)
      throws IOException {
    for (long at = begin; at < end; at += CHUNK) {
      final int length = read(from, at, (int) Math.min(chunk.length, end - at));
      int last = wanted.length - 1;
      while (last < length) {
        if (Arrays.equals(chunk, last + 1 - wanted.length, last + 1, wanted, 0, wanted.length)) {
          places.add(name);
        }
        last += steps[chunk[last] & 0xFF];
      }
    }
  }

  private int read(final RandomAccessFile from, final long at, final int most) throws IOException {
    from.seek(at);
    int length = 0;
    try {
      int count = 0;
      while (length < most && count >= 0) {
        length += count;
        count = from.read(chunk, length, most - length);
      }
    } catch (final IOException e) {
      // The rest of the range has been unmapped.
    }
    return length;
  }
}
