package io.synod.bench.jmh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.JvmFlags;
import io.synod.test.ChildJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openjdk.jmh.annotations.Fork;

class JmhMainTest {
  @TempDir private Path directory;

  @Test
  void shouldGiveEveryBenchmarkTheLaunchersModuleFlags() {
    final List<String> expected =
        JvmFlags.current().stream().filter(flag -> flag.startsWith("--add-")).toList();
    for (final JmhSuite suite : JmhSuite.values()) {
      assertEquals(
          expected,
          List.of(suite.benchmark().getAnnotation(Fork.class).jvmArgsPrepend()),
          suite::name);
    }
  }

  /** The journal benchmark fails unless its fork has the module flags. */
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"org.openjdk.jmh.Main", "io.synod.cli.Synod bench jmh --"})
  @Timeout(value = 3, unit = TimeUnit.MINUTES)
  void shouldRunWithJmhOptionsFromAJvmWithoutFlags(final String main) throws Exception {
    final Path log = directory.resolve("jmh.log");
    final Path result = directory.resolve("result.json");
    final List<String> command = new ArrayList<>();
    command.add(ChildJvm.executable());
    // JMH's lock file is in the temporary directory.
    command.add("-Djava.io.tmpdir=" + directory);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of((main + " -f 1 -wi 0 -i 1 -r 10ms -bm avgt -foe true").split(" ", -1)));
    command.addAll(List.of("-rf", "json", "-rff", result.toString(), "JournalBenchmark.append"));

    final Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertEquals(0, process.waitFor(), Files.readString(log));
    } finally {
      process.destroyForcibly();
    }
    assertTrue(JmhResults.read(result).get("JournalBenchmark.append").time().mean() > 0);
  }
}
