package io.synod.acceptance.chaos;

import io.synod.api.Application;
import io.synod.api.StateMachine;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.node.NodeCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code synod node} with a {@link RecordingMachine}. */
@Command(name = "chaos-node", hidden = true)
public final class ChaosNodeCommand extends NodeCommand {
  @Option(names = "--applied", required = true)
  private Path applied;

  /** A file that holds the release of the state machine, as if that code were installed. */
  @Option(names = "--release", required = true)
  private Path release;

  @Option(names = "--sync-delay")
  private Path syncDelay;

  /** The number of entries in the {@link BulkState}. */
  @Option(names = "--bulk-entries")
  private int bulkEntries;

  @Override
  protected Application application(final ApplicationLoader loader, final String configuredName) {
    if (syncDelay != null) {
      new SyncDelay(syncDelay).install();
    }
    return new Application() {
      @Override
      public String name() {
        return "chaos";
      }

      @Override
      public StateMachine createStateMachine() {
        try {
          return new RecordingMachine(
              new LineFile.Writer(applied),
              Integer.parseInt(Files.readString(release)),
              new BulkState(bulkEntries));
        } catch (final IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    };
  }
}
