package io.synod.acceptance.simulation;

import io.synod.cli.FileProblem;
import io.synod.cli.UserException;
import io.synod.simulator.internal.flows.Flow;
import io.synod.simulator.internal.report.SequenceDiagram.Format;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code synod trace} command, which runs protocol flows on the production core and prints
 * their messages.
 */
@Command(
    name = "trace",
    description = {
      "Runs a protocol flow in the simulator and prints its messages as a sequence diagram.",
      "b is the ballot (round.node, or configuration:round.node after a change), and I is the instance."
    })
public final class TraceCommand implements Callable<Integer> {
  private static final String ALL = "all";

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "FLOW",
      completionCandidates = Flows.class,
      description = "One of: ${COMPLETION-CANDIDATES}.")
  private String flow;

  @Option(
      names = "--format",
      paramLabel = "text|mermaid|svg",
      defaultValue = "text",
      description = "The output format (default: ${DEFAULT-VALUE}).")
  private Format format;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Write one file for each flow into this directory instead of printing.")
  private Path out;

  @Override
  public Integer call() {
    final List<Flow> flows =
        Arrays.stream(Flow.values())
            .filter(each -> flow.equals(ALL) || flow.equals(each.label()))
            .toList();
    if (flows.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "unknown flow '" + flow + "': choose one of " + String.join(", ", new Flows()));
    }
    if (flows.size() > 1 && format != Format.TEXT && out == null) {
      throw new ParameterException(
          spec.commandLine(),
          "--format="
              + format.name().toLowerCase(Locale.ROOT)
              + " writes one file per flow: name one flow, or give --out=DIR");
    }
    final PrintWriter terminal = spec.commandLine().getOut();
    for (final Flow each : flows) {
      final String diagram = each.run().render(format);
      if (out == null) {
        terminal.println(diagram);
      } else {
        terminal.println(write(each, diagram));
      }
    }
    return 0;
  }

  private Path write(final Flow traced, final String diagram) {
    final String extension =
        switch (format) {
          case TEXT -> ".txt";
          case MERMAID -> ".mmd";
          case SVG -> ".svg";
        };
    try {
      Files.createDirectories(out);
      return Files.writeString(out.resolve(traced.label() + extension), diagram);
    } catch (final IOException ex) {
      throw new UserException(
          "--out=" + out + " cannot be written: " + FileProblem.describe(ex), ex);
    }
  }

  /** The names of all flows, for help and completion. */
  static final class Flows implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.concat(Arrays.stream(Flow.values()).map(Flow::label), Stream.of(ALL))
          .iterator();
    }
  }
}
