package io.synod.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.bench.load.Await;
import io.synod.bench.process.Hosts;
import io.synod.bench.process.Shell;
import io.synod.cli.JvmFlags;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalNodesTest {
  /** Runs the launcher of {@code synod node} with {@code echo} in the place of the JVM. */
  private static final String LAUNCHER =
      """
      unset SYNOD_JAVA_OPTS SYNOD_PROFILE JDK_JAVA_OPTIONS JAVA_TOOL_OPTIONS
      . "$1/ops/dist/src/lib/launcher.sh"
      java=echo release=$3
      launch "$2" lib -cp node
      """;

  @Test
  void shouldGiveANodeExactlyTheFlagsOfTheLauncher(@TempDir final Path directory) throws Exception {
    assumeTrue(Files.isDirectory(Path.of("/proc/self")), "this system has no /proc");
    final Path properties = directory.resolve("jvm.properties");
    try (InputStream stream = JvmFlags.class.getResourceAsStream("jvm.properties")) {
      Files.copy(stream, properties);
    }
    final String shipped =
        Shell.run(
            LAUNCHER, System.getProperty("synod.project"), properties, Runtime.version().feature());
    final Deployment deployment =
        new Deployment(
            SystemUnderTest.SYNOD,
            Trials.SETUP,
            Trials.TUNING,
            TestPorts.cluster(),
            Hosts.LOOPBACK);

    try (LocalNodes nodes = new LocalNodes(deployment, List.of(1), directory, Map.of())) {
      final Path commandLine = Path.of("/proc/" + nodes.processes().pid(1) + "/cmdline");
      Await.until("the node's JVM", 60, () -> read(commandLine).contains("-cp"));
      assertEquals(flags(shipped), flags(read(commandLine)));
      nodes.processes().kill(1);
    }
  }

  private static String read(final Path commandLine) {
    try {
      return Files.readString(commandLine);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> flags(final String commandLine) {
    return Stream.of(commandLine.split("[ \0]"))
        .dropWhile(word -> !word.startsWith("-"))
        .takeWhile(word -> !word.equals("-cp"))
        .toList();
  }
}
