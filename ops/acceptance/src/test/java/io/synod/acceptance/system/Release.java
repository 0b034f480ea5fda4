package io.synod.acceptance.system;

import io.synod.acceptance.conformance.Adapter;
import io.synod.cli.ChildProcess;
import io.synod.cli.CommandRun;
import io.synod.cli.Synod;
import io.synod.test.ChildJvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The programs of one of the two builds that {@link ReleaseUpgradeTest} combines. */
enum Release {
  /** The built checkout that the property {@code synod.test.earlier} names. */
  EARLIER("synod.test.earlier.adapters") {
    @Override
    List<String> command(final List<String> arguments) {
      final String flags = String.join(" ", JVM);
      final List<String> command =
          new ArrayList<>(List.of("env", "SYNOD_JAVA_OPTS=" + flags, "SYNOD_TOOL_OPTS=" + flags));
      command.add(earlierCheckout().resolve("ops/synod").toString());
      command.addAll(arguments);
      command.add(Synod.EXIT_WITH_PARENT);
      return command;
    }

    @Override
    CommandRun run(final List<String> arguments) throws IOException, InterruptedException {
      final Path errors = Files.createTempFile("synod", ".log");
      try (ChildProcess child = ChildProcess.piped("synod", errors, command(arguments))) {
        final byte[] out = child.process().getInputStream().readAllBytes();
        return new CommandRun(
            child.process().waitFor(),
            new String(out, StandardCharsets.UTF_8),
            Files.readString(errors));
      } finally {
        Files.delete(errors);
      }
    }

    @Override
    List<String> javaAdapter() {
      final List<String> command = new ArrayList<>(List.of(ChildJvm.executable()));
      command.addAll(ChildJvm.flags());
      command.addAll(JVM);
      command.addAll(List.of("-cp", earlierJars() + "/*"));
      command.add("io.synod.acceptance.conformance.JavaAdapter");
      return command;
    }
  },

  /** The class path of this test. */
  CURRENT("synod.test.adapters") {
    @Override
    List<String> command(final List<String> arguments) {
      return ChildProcess.command(List.of(), JVM, arguments);
    }

    @Override
    CommandRun run(final List<String> arguments) {
      return CommandRun.of(arguments.toArray(String[]::new));
    }

    @Override
    List<String> javaAdapter() {
      return Adapter.javaCommand();
    }
  };

  private static final List<String> JVM =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m");

  private final String adaptersProperty;

  Release(final String adaptersProperty) {
    this.adaptersProperty = adaptersProperty;
  }

  static Path earlierJars() {
    return earlierCheckout().resolve("ops/target/lib");
  }

  private static Path earlierCheckout() {
    return Path.of(System.getProperty("synod.test.earlier"));
  }

  /** Returns the command line of a {@code synod} command that cannot outlive this JVM. */
  abstract List<String> command(List<String> arguments);

  /** Runs a {@code synod} command to its end. */
  abstract CommandRun run(List<String> arguments) throws IOException, InterruptedException;

  abstract List<String> javaAdapter();

  /** Returns the adapter of the Java client, and those that a property lists between commas. */
  List<List<String>> adapters() {
    return Stream.concat(
            Stream.of(javaAdapter()),
            Stream.of(System.getProperty(adaptersProperty, "").split(","))
                .filter(command -> !command.isEmpty())
                .map(command -> List.of(command.split(" "))))
        .toList();
  }
}
