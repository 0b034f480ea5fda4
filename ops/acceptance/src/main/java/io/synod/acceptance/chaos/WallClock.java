package io.synod.acceptance.chaos;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A host's wall clock, stepped through libfaketime. The monotonic clock is not affected. */
final class WallClock {
  private final Path file;

  WallClock(final Path file) throws IOException {
    this.file = file;
    setOffset(0);
  }

  /** Finds the thread-safe libfaketime where Debian, Fedora or a source build installs it. */
  static Optional<Path> library() {
    final File[] multiarch = new File("/usr/lib").listFiles((parent, n) -> n.contains("-linux-"));
    return Stream.concat(
            Stream.of(multiarch == null ? new File[0] : multiarch).map(File::getPath),
            Stream.of("/usr/lib64", "/usr/lib", "/usr/local/lib"))
        .map(directory -> Path.of(directory, "faketime", "libfaketimeMT.so.1"))
        .filter(Files::exists)
        .findFirst();
  }

  /** The command prefix that makes a process use this clock; empty without libfaketime. */
  List<String> launcher() {
    return library()
        .map(
            library ->
                List.of(
                    "env",
                    "LD_PRELOAD=" + library,
                    "FAKETIME_TIMESTAMP_FILE=" + file,
                    "FAKETIME_CACHE_DURATION=1",
                    "FAKETIME_DONT_FAKE_MONOTONIC=1",
                    // This workaround for glibc makes all timed waits of a JVM return at once.
                    "FAKETIME_FORCE_MONOTONIC_FIX=0",
                    "NO_FAKE_STAT=1"))
        .orElse(List.of());
  }

  /** Sets the offset from the real time. Processes notice it within two seconds. */
  void setOffset(final long seconds) throws IOException {
    final Path next = file.resolveSibling(file.getFileName() + ".next");
    Files.writeString(next, (seconds < 0 ? "" : "+") + seconds + "\n");
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
