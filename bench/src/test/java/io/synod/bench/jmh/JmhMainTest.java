package io.synod.bench.jmh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
    final Path result = directory.resolve("result.json");
    final String options =
        " -f 1 -wi 0 -i 1 -r 10ms -bm sample -foe true JournalBenchmark.append -rf json -rff";
    run(main + options, result);
    assertTrue(JmhSummary.read(result).latencies().get("append a vote").getTotalCount() > 0);
  }

  @Tag("slow")
  @Test
  @Timeout(value = 3, unit = TimeUnit.MINUTES)
  void shouldEndASuiteWithItsTableAndItsFiles() throws Exception {
    final Path result = directory.resolve("result.json");
    final String main = "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED io.synod.cli.Synod";
    final String output = run(main + " bench sessions --smoke --json", result);
    assertTrue(
        output.matches("(?s).*ETA [^\\n]*new command, 1 session.*\\nbenchmark +mean.*"), output);
    assertTrue(output.strip().endsWith(result.toString()), output);
    assertFalse(output.contains("SessionBenchmark"), output);
  }

  /** Runs a JVM whose last argument is the result file, and returns its output. */
  private String run(final String arguments, final Path result) throws Exception {
    final Path log = directory.resolve("jmh.log");
    final List<String> command = new ArrayList<>();
    command.add(ChildJvm.executable());
    // JMH's lock file is in the temporary directory.
    command.add("-Djava.io.tmpdir=" + directory);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(arguments.split(" ", -1)));
    command.add(result.toString());

    final Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertEquals(0, process.waitFor(), Files.readString(log));
    } finally {
      process.destroyForcibly();
    }
    return Files.readString(log);
  }
}
