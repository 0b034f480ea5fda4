package io.synod.cli.journal;

import picocli.CommandLine.Command;

/** {@code synod journal}: the parent of the commands that read a node's journal. */
@Command(
    name = "journal",
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Prints, verifies or replays the journal in a node's data directory. Print and replay also read an archive.",
      "These commands only read, so the node may be running."
    },
    subcommands = {DumpCommand.class, VerifyCommand.class, PrintCommand.class, ReplayCommand.class})
public final class JournalCommand {}
