package io.synod.cli.leader;

import picocli.CommandLine.Command;

/** {@code synod leader}: the parent of the commands that control leadership. */
@Command(
    name = "leader",
    synopsisSubcommandLabel = "COMMAND",
    description = "Transfers leadership.",
    subcommands = TransferCommand.class)
public final class LeaderCommand {}
