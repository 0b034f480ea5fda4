package io.synod.bench.book;

import io.synod.cli.Arguments;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code synod book} command group. */
@Command(
    name = "book",
    synopsisSubcommandLabel = "COMMAND",
    description = "Checks the exchange's matching against a recorded book.",
    subcommands = BookCommand.Check.class)
public final class BookCommand {

  /** Replays a message file and compares the book with the matching order-book file. */
  @Command(
      name = "check",
      description = {
        "Replays a LOBSTER message file through the exchange and compares the result with"
            + " the matching order-book file.",
        "Row 1 of the order-book file is the opening depth. The replay starts at message 2.",
        "Exits with 1 if a known price level or execution differs."
      })
  static final class Check implements Callable<Integer> {
    private static final int DIFFERENT = 1;

    @Spec private CommandSpec spec;

    @Option(names = "--messages", required = true, paramLabel = "FILE", description = "Messages.")
    private Path messages;

    @Option(
        names = "--book",
        required = true,
        paramLabel = "FILE",
        description = "The matching LOBSTER order-book file.")
    private Path book;

    @Option(
        names = "--differences",
        paramLabel = "N",
        defaultValue = "10",
        description = "Maximum number of differences to print (default: ${DEFAULT-VALUE}).")
    private int differences;

    @Override
    public Integer call() {
      Arguments.check(spec, differences >= 0, "--differences=" + differences + " is less than 0");
      final PrintWriter out = spec.commandLine().getOut();
      final BookCheck.Report report = BookCheck.run(messages, book, differences);
      report.print(out);
      return report.isEqual() ? 0 : DIFFERENT;
    }
  }
}
