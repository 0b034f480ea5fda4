package io.synod.bench.compare;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the programs of a source checkout that are not on the class path. A missing program is left
 * out of the comparison, with a message that says how to build it.
 */
final class CheckoutPrograms {
  private static final String PROJECT = "synod.project";

  private CheckoutPrograms() {}

  /** Returns the flags with which a child JVM finds the same checkout. */
  static List<String> jvmFlags() {
    final String project = System.getProperty(PROJECT);
    return project == null ? List.of() : List.of("-D" + PROJECT + "=" + project);
  }

  /**
   * Returns the commands that load a cluster through the C and Python clients, by their names. Each
   * takes a client directory, a command's length, a window, and the milliseconds of a warm-up and
   * of a measurement. It prints the commands per second.
   */
  static Map<String, List<String>> clients() {
    final Map<String, List<String>> programs = new LinkedHashMap<>();
    find("engine/clients/c/target/release/synod-rate", "C", "engine/clients/c/check")
        .ifPresent(file -> programs.put("C", List.of(file.toString())));
    find("engine/clients/python/tests/rate.py", "Python", "this comparison")
        .ifPresent(
            file -> {
              programs.put("Python", List.of("python3", file.toString(), "threads"));
              programs.put("Python's asyncio", List.of("python3", file.toString(), "asyncio"));
            });
    return programs;
  }

  static Optional<KafkaCopy> kafka() {
    return find("ops/kafka/runtime/target/classpath", "Kafka", "mvn package -DskipTests -Pkafka")
        .map(file -> new KafkaCopy(file, file.resolveSibling("../../target").normalize()));
  }

  private static Optional<Path> find(final String file, final String name, final String command) {
    final Optional<Path> found =
        Optional.ofNullable(System.getProperty(PROJECT))
            .map(project -> Path.of(project, file))
            .filter(Files::exists);
    if (found.isEmpty()) {
      SituationTrial.progress("to include " + name + ", run " + command + " in a source checkout");
    }
    return found;
  }
}
