package io.synod.simulator;

import io.synod.server.internal.runtime.ComparedJvm;
import io.synod.simulator.internal.run.SimulationRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Runs the same seeds of a {@link Simulation} in six JVMs and compares every reply and state.
 *
 * <p>All nodes of one simulation share a JVM, so it cannot detect a dependency on something that
 * differs between processes. Examples are the iteration order of {@code Set.of} and {@code Map.of},
 * the order of a {@code HashMap} whose keys are enums or use identity hash codes, the process id,
 * and the default locale and time zone.
 */
public final class ProcessComparison {
  /** A set of two elements has two possible orders, so six processes all agree once in 32 times. */
  private static final int PROCESSES = 6;

  private static final String[] LOCALES = {"en", "tr", "ar"};
  private static final String[] ZONES = {"UTC", "Pacific/Chatham"};
  private static final String FAILED = " failed: ";

  private record Child(Process process, Path account, Path output) {}

  private ProcessComparison() {}

  /**
   * Runs the seeds in each process, and waits for all processes to end. The processes inherit the
   * class path and the flags of this JVM.
   *
   * @param simulation a public class that supplies the simulation and has a public constructor
   *     without arguments.
   * @param firstSeed the first of the consecutive seeds.
   * @param seeds the number of seeds.
   * @throws SimulationFailure if two processes differ, or if a run fails in the same way in all of
   *     them. A difference is reported with the seed, the instance and both values.
   * @throws IllegalStateException if a process exits with an error. The message contains its
   *     output.
   * @throws IOException if a process cannot be started.
   * @throws InterruptedException if the caller is interrupted. The processes are killed.
   */
  public static void run(
      final Class<? extends Supplier<? extends Simulation<?>>> simulation,
      final long firstSeed,
      final int seeds)
      throws IOException, InterruptedException {
    final Path directory = Files.createTempDirectory("synod-comparison-");
    final List<Child> children = new ArrayList<>();
    try {
      for (int i = 0; i < PROCESSES; i++) {
        children.add(start(directory, i, simulation.getName(), firstSeed, seeds));
      }
      final List<String> first = account(children.get(0));
      for (final Child other : children.subList(1, PROCESSES)) {
        compare(first, account(other));
      }
      first.stream()
          .filter(line -> line.contains(FAILED))
          .findFirst()
          .ifPresent(
              line -> {
                throw new SimulationFailure(line);
              });
    } finally {
      for (final Child child : children) {
        child.process().destroyForcibly().waitFor();
        Files.deleteIfExists(child.account());
        Files.deleteIfExists(child.output());
      }
      Files.delete(directory);
    }
  }

  private static Child start(
      final Path directory, final int number, final String type, final long first, final int seeds)
      throws IOException {
    final Path account = directory.resolve("account-" + number);
    final Path output = directory.resolve("output-" + number);
    final List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Each child gets its own locale and time zone.
    ComparedJvm.inheritedFlags().stream()
        .filter(flag -> !flag.startsWith("-Duser."))
        .forEach(command::add);
    // The process is too short-lived to benefit from the optimising compiler.
    command.add("-XX:TieredStopAtLevel=1");
    command.add("-Duser.language=" + LOCALES[number % LOCALES.length]);
    command.add("-Duser.timezone=" + ZONES[number % ZONES.length]);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add(Main.class.getName());
    command.addAll(List.of(account.toString(), Integer.toString(number), type));
    command.addAll(List.of(Long.toString(first), Integer.toString(seeds)));
    final Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    return new Child(process, account, output);
  }

  private static List<String> account(final Child child) throws IOException, InterruptedException {
    final int code = child.process().waitFor();
    if (code != 0) {
      throw new IllegalStateException(
          "a simulation process ended with exit code "
              + code
              + ":\n"
              + Files.readString(child.output()));
    }
    return Files.readAllLines(child.account());
  }

  private static void compare(final List<String> one, final List<String> other) {
    for (int i = 0; i < one.size(); i++) {
      if (i == other.size() || !one.get(i).equals(other.get(i))) {
        throw new SimulationFailure(
            "the state machine is not deterministic: it depends on the process, such as on the order"
                + " of a hash table, the locale or the time zone\n  in one process: "
                + one.get(i)
                + "\n  in another:     "
                + (i == other.size() ? "nothing" : other.get(i)));
      }
    }
  }

  /** One of the compared processes. */
  static final class Main {
    private Main() {}

    /**
     * The arguments are the output file, the process number, the class, the first seed and the
     * number of seeds.
     */
    public static void main(final String[] args) throws ReflectiveOperationException, IOException {
      ComparedJvm.varyIdentityHashes(Integer.parseInt(args[1]));
      final Supplier<?> type =
          Class.forName(args[2]).asSubclass(Supplier.class).getDeclaredConstructor().newInstance();
      final Simulation<?> simulation = (Simulation<?>) type.get();
      final long first = Long.parseLong(args[3]);
      final List<String> lines = new ArrayList<>();
      for (long seed = first; seed < first + Long.parseLong(args[4]); seed++) {
        final SimulationRun run = simulation.prepare(simulation.draw(seed));
        String end = "";
        try {
          run.run();
        } catch (final SimulationFailure ex) {
          end = FAILED + ex.getMessage();
        }
        for (final String line : run.account()) {
          lines.add("seed=" + seed + " " + line);
        }
        lines.add("seed=" + seed + end.replace('\n', ' '));
      }
      Files.write(Path.of(args[0]), lines);
    }
  }
}
