package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.cli.internal.JvmFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Generates the command-line reference from picocli's model, and checks that it is up to date. The
 * test is in this module because only its class path has all commands.
 *
 * <p>The page does not use picocli's help renderer, whose output depends on the terminal. Commands
 * and options are sorted, because their order depends on the class path and on reflection.
 */
class CliReferenceTest {
  private static final String UPDATE = "synod.docs.update";
  private static final String INTRODUCTION =
      """
      # Command line

      <!-- Generated from the picocli annotations. To update, run CliReferenceTest with -Dsynod.docs.update=true. -->

      In a source checkout, run these commands with `./ops/synod`. The commands that are marked *checkout only* are not in
      the [release archive](../operations/install.md).

      Every command accepts these options:

      """;

  @Test
  void shouldKeepTheReferencePageUpToDate() throws IOException {
    final Path file = Path.of(System.getProperty("synod.project"), "engine/doc/reference/cli.md");
    if (Boolean.getBoolean(UPDATE)) {
      Files.writeString(file, page());
    }
    assertEquals(page(), Files.readString(file), "run this test with -D" + UPDATE + "=true");
  }

  /** Fails if a help text shows a default that is computed from the host, such as its cores. */
  @Test
  @Tag("slow")
  @Timeout(120)
  void shouldGenerateTheSamePageOnAnotherHost(@TempDir final Path directory) throws Exception {
    final Path file = directory.resolve("cli.md");
    final List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JvmFlags.current());
    command.addAll(
        List.of(
            "-XX:ActiveProcessorCount=" + (Runtime.getRuntime().availableProcessors() + 5),
            "-Xmx300m",
            "-Duser.language=tr",
            "-Duser.home=" + directory,
            "-Djava.io.tmpdir=" + directory,
            "-Dpicocli.ansi=true",
            "-Dpicocli.usage.width=60",
            "-cp",
            System.getProperty("java.class.path"),
            CliReferenceTest.class.getName(),
            file.toString()));
    final ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile());
    builder.environment().put("SYNOD_TOKEN_FILE", "token");

    assertEquals(0, builder.start().waitFor(), Files.readString(directory.resolve("log")));
    assertEquals(page(), Files.readString(file));
  }

  /** Writes the page to the file that the argument names. */
  public static void main(final String[] arguments) throws IOException {
    Files.writeString(Path.of(arguments[0]), page());
  }

  private static String page() {
    final CommandSpec root = Synod.commandLine().getCommandSpec();
    final StringBuilder page = new StringBuilder(INTRODUCTION);
    page.append(table(options(root).toList()));
    page.append("\nUnless a command says otherwise, its exit codes are: ").append(exitCodes(root));
    page.append("\n\n| command | purpose |\n| --- | --- |\n");
    for (final CommandSpec command : children(root)) {
      final String summary = text(command.usageMessage().description()[0]).split("(?<=\\.) ", 2)[0];
      page.append("| [`" + command.name() + "`](#synod-" + command.name() + ") | " + summary);
      final boolean isInArchive = isProduction(command) || command.name().equals("bench");
      page.append(isInArchive ? "" : " *Checkout only.*").append(" |\n");
    }
    children(root).forEach(command -> appendSection(command, "##", page));
    return page.toString();
  }

  private static void appendSection(
      final CommandSpec command, final String heading, final StringBuilder page) {
    final List<ArgSpec> arguments =
        Stream.concat(command.positionalParameters().stream(), options(command))
            .filter(argument -> !argument.hidden() && !isCommon(argument, command.root()))
            .toList();
    page.append('\n').append(heading).append(' ').append(command.qualifiedName()).append('\n');
    page.append("\n```text\n").append(synopsis(command, arguments)).append("\n```\n");
    for (final String paragraph : command.usageMessage().description()) {
      page.append('\n').append(text(paragraph)).append('\n');
    }
    if (!arguments.isEmpty()) {
      page.append('\n').append(table(arguments));
    }
    if (!exitCodes(command).isEmpty() && !exitCodes(command).equals(exitCodes(command.root()))) {
      page.append("\nExit codes: ").append(exitCodes(command)).append('\n');
    }
    children(command).forEach(child -> appendSection(child, heading + "#", page));
  }

  private static String synopsis(final CommandSpec command, final List<ArgSpec> arguments) {
    final StringBuilder line = new StringBuilder(command.qualifiedName());
    if (arguments.stream().anyMatch(ArgSpec::isOption)) {
      line.append(" [OPTIONS]");
    }
    for (final ArgSpec argument : arguments) {
      final boolean isRequired = argument.required() && argument.group() == null;
      if (isRequired || argument.isPositional()) {
        line.append(' ').append(isRequired ? label(argument) : "[" + label(argument) + "]");
      }
    }
    if (!children(command).isEmpty()) {
      line.append(' ').append(command.usageMessage().synopsisSubcommandLabel());
    }
    return line.toString();
  }

  private static String table(final List<? extends ArgSpec> arguments) {
    final StringBuilder table = new StringBuilder("| argument | description |\n| --- | --- |\n");
    for (final ArgSpec argument : arguments) {
      table.append("| `").append(label(argument).replace("|", "\\|")).append("` | ");
      table.append(text(String.join(" ", argument.description()))).append(" |\n");
    }
    return table.toString();
  }

  private static String label(final ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      final String value = option.arity().max() == 0 ? "" : "=" + option.paramLabel();
      return String.join(", ", option.names()) + value;
    }
    return argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
  }

  private static String exitCodes(final CommandSpec command) {
    final Map<String, String> codes = command.usageMessage().exitCodeList();
    return codes.entrySet().stream()
        .map(code -> "**" + code.getKey() + "** " + text(code.getValue()) + ".")
        .collect(Collectors.joining(" "));
  }

  private static Stream<OptionSpec> options(final CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden())
        .sorted(Comparator.comparing(OptionSpec::longestName));
  }

  private static List<CommandSpec> children(final CommandSpec command) {
    return command.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .filter(child -> !child.usageMessage().hidden() && !child.helpCommand())
        .distinct()
        .sorted(Comparator.comparing(CommandSpec::name))
        .toList();
  }

  private static boolean isCommon(final ArgSpec argument, final CommandSpec root) {
    return argument instanceof OptionSpec option && root.findOption(option.longestName()) != null;
  }

  private static boolean isProduction(final CommandSpec command) {
    return command.userObject().getClass().getName().startsWith("io.synod.cli.");
  }

  /** Converts a help text, which may have picocli's format specifiers, to one line of Markdown. */
  private static String text(final String help) {
    final String plain = help.replace("%n", " ").replace("%%", "%");
    return plain.strip().replaceAll("\\s+", " ").replaceAll("[\\\\|*<\\[]", "\\\\$0");
  }
}
