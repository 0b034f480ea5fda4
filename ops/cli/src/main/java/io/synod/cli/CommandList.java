package io.synod.cli;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Renders the commands in {@code synod --help}, grouped by the user's task. */
final class CommandList {
  private record Task(String heading, String... commands) {}

  private static final List<Task> TASKS =
      List.of(
          new Task("Try Synod", "demo", "trace", "exchange"),
          new Task("Write a service", "new", "dev"),
          new Task("Set up a cluster", "init", "cert", "doctor", "node", "bootstrap"),
          new Task("Move from Aeron Cluster", "trial", "import"),
          new Task("Observe a cluster", "status", "latency", "feed", "journal"),
          new Task("Change a cluster", "members", "leader", "settings", "version"),
          new Task(
              "Back up and recover", "snapshot", "backup", "archive", "restore", "unsafe-recover"),
          new Task("Measure", "bench", "load"),
          new Task("Test", "simulate", "chaos", "conformance", "book"));

  private static final int INDENT = 2;

  private CommandList() {}

  /** Omits the commands that are not installed, and lists those of applications last. */
  static String render(final Help help) {
    final Map<String, Help> unlisted = new TreeMap<>(help.subcommands());
    final StringBuilder text = new StringBuilder();
    for (final Task task : TASKS) {
      text.append(section(help, task, unlisted));
    }
    final Task other = new Task("Other commands", unlisted.keySet().toArray(String[]::new));
    return text.append(section(help, other, unlisted)).toString();
  }

  private static String section(
      final Help help, final Task task, final Map<String, Help> unlisted) {
    final TextTable table = newTable(help);
    for (final String name : task.commands()) {
      final Help command = unlisted.remove(name);
      if (command != null) {
        table.addRowValues(name, firstSentence(command));
      }
    }
    return table.rowCount() == 0 ? "" : help.createHeading("%n%s:%n", task.heading()) + table;
  }

  private static TextTable newTable(final Help help) {
    final int width = help.commandSpec().usageMessage().width();
    final int nameWidth = width / 5;
    final TextTable table =
        TextTable.forColumns(
            help.colorScheme(),
            new Column(nameWidth, INDENT, Column.Overflow.SPAN),
            new Column(width - nameWidth, INDENT, Column.Overflow.WRAP));
    table.indentWrappedLines = 0;
    return table;
  }

  private static String firstSentence(final Help command) {
    final UsageMessageSpec usage = command.commandSpec().usageMessage();
    final String[] paragraphs = usage.header().length > 0 ? usage.header() : usage.description();
    return paragraphs.length == 0
        ? ""
        : paragraphs[0].replace("%n", " ").split("(?<=\\.)\\s", 2)[0];
  }
}
