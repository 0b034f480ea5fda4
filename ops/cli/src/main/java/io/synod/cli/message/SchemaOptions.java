package io.synod.cli.message;

import io.synod.api.ApplicationFormatter;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.Arguments;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that select the SBE schemas by which a command prints messages. */
public final class SchemaOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--schema",
      paramLabel = "FILE",
      description =
          "The XML file of an SBE schema, by which messages are printed unless the application's"
              + " formatter recognises them. May be repeated (default: the schemas on --class-path).")
  private List<Path> files = new ArrayList<>();

  @Option(names = "--no-schema", description = "Print hex instead of using an SBE schema.")
  private boolean isOff;

  /**
   * Reads the files that the user has named, so that a mistake ends the command before it prints or
   * waits. The result creates the printer once the application's formatter is known.
   */
  public Function<ApplicationFormatter, MessagePrinter> open(final ApplicationLoader loader) {
    Arguments.check(spec, !isOff || files.isEmpty(), "give only one of --schema and --no-schema");
    final PrintWriter err = spec.commandLine().getErr();
    if (files.isEmpty() && !isOff) {
      return formatter -> MessagePrinter.of(formatter, loader, err);
    }
    final SchemaDecoder schemas = new SchemaDecoder(SchemaFiles.read(files));
    return formatter -> new MessagePrinter(formatter, () -> schemas, err);
  }
}
