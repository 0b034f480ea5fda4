package io.synod.cli.snapshot;

import picocli.CommandLine.Command;

/** {@code synod snapshot}: the parent of the snapshot commands. */
@Command(
    name = "snapshot",
    synopsisSubcommandLabel = "COMMAND",
    description = "Takes, lists and verifies snapshots.",
    subcommands = {TakeCommand.class, ListSnapshotsCommand.class, VerifySnapshotCommand.class})
public final class SnapshotCommand {}
