package io.synod.verification.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.test.ChildJvm;
import io.synod.test.FuzzTarget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Coverage-guided fuzzing of the decoders and of recovery. System properties:
 *
 * <ul>
 *   <li>{@code synod.fuzz.seconds}: the duration of each run.
 *   <li>{@code synod.fuzz.targets}: runs separated by {@code +}, each a comma-separated list.
 *   <li>{@code synod.fuzz.seed}: the random seed; 0 chooses one.
 * </ul>
 *
 * <p>The log, the corpus and any failing input are kept in {@code target/fuzz}.
 */
class JazzerTest {
  private static final int SECONDS = Integer.getInteger("synod.fuzz.seconds", 6);
  private static final int SEED = Integer.getInteger("synod.fuzz.seed", 1);
  private static final int GRACE_SECONDS = 300;
  private static final int MAX_SHOWN_LENGTH = 8000;

  @TempDir private Path scratch;

  static String[] targets() {
    return (Fuzzer.DECODERS + "," + Fuzzer.RECOVERY).split(",", -1);
  }

  static String[] runs() {
    return System.getProperty("synod.fuzz.targets", Fuzzer.DECODERS + "+" + Fuzzer.RECOVERY)
        .split("\\+", -1);
  }

  /** Without this, a change of format could leave a target stuck at the first check. */
  @ParameterizedTest
  @MethodSource("targets")
  @Tag("thorough")
  void shouldAcceptEverySeed(final String name) throws IOException {
    final FuzzTarget target = Fuzzer.create(name, scratch);
    assertFalse(target.seeds().isEmpty());
    for (final byte[] seed : target.seeds()) {
      assertTrue(target.run(seed), () -> HexFormat.of().formatHex(seed));
    }
  }

  @ParameterizedTest
  @MethodSource("runs")
  @Tag("slow")
  @Tag("fuzz")
  @Timeout(value = 7, unit = TimeUnit.DAYS) // The test enforces a deadline that fits the duration.
  void shouldFindNothing(final String targets) throws IOException, InterruptedException {
    final Path results = Path.of("target", "fuzz", targets.replace(',', '_')).toAbsolutePath();
    final Path log = Files.createDirectories(results).resolve("log.txt");
    final Process jazzer =
        new ProcessBuilder(command(targets, results))
            .directory(results.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertTrue(jazzer.waitFor(SECONDS + (long) GRACE_SECONDS, TimeUnit.SECONDS), "see " + log);
    } finally {
      jazzer.destroyForcibly();
    }

    final String output = Files.readString(log, StandardCharsets.ISO_8859_1);
    final List<String> report =
        output.lines().filter(line -> line.startsWith(Fuzzer.REPORT_PREFIX)).toList();
    report.forEach(System.out::println);
    assertEquals(
        0,
        jazzer.exitValue(),
        () ->
            "see "
                + log
                + "\n"
                + output.substring(Math.max(0, output.length() - MAX_SHOWN_LENGTH)));
    assertEquals(targets.split(",", -1).length, report.size(), "see " + log);
  }

  private List<String> command(final String targets, final Path results) throws IOException {
    final Path corpus = Files.createDirectories(results.resolve("corpus"));
    final List<String> command = ChildJvm.java();
    command.addAll(ChildJvm.flags());
    command.addAll(
        List.of(
            "-ea",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:-OmitStackTraceInFastThrow",
            "-Djdk.attach.allowAttachSelf=true",
            "-cp",
            System.getProperty("java.class.path"),
            "com.code_intelligence.jazzer.Jazzer",
            "--target_class=" + Fuzzer.class.getName(),
            "--target_args=" + targets + " " + scratch + " " + corpus,
            "--instrumentation_includes=io.synod.**",
            "--instrumentation_excludes=io.synod.testkit.**",
            "--custom_hook_includes=io.synod.**",
            "-max_total_time=" + SECONDS,
            "-seed=" + SEED,
            "-timeout=60",
            // The peak that libFuzzer reads is inherited from this JVM. -Xmx bounds the targets.
            "-rss_limit_mb=0",
            "-len_control=0",
            "-max_len=20000",
            corpus.toString()));
    return command;
  }
}
