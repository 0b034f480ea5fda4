package io.synod.cli.snapshot;

import io.synod.cli.AdminClient;
import io.synod.cli.AdminOptions;
import io.synod.cli.ClusterOptions;
import io.synod.cli.IdentityOption;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code synod snapshot take}: makes a running node take a snapshot. */
@Command(
    name = "take",
    description = "Makes a running node take a snapshot, and waits until it is on disk.")
final class TakeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private AdminOptions admin;

  @Parameters(paramLabel = "HOST:PORT", description = "The address of a follower.")
  private String node;

  @Override
  public Integer call() throws InterruptedException {
    final Endpoint endpoint = admin.adminApis(List.of(node)).get(0);
    try {
      final long instance =
          admin.client(settingsFor(endpoint)).takeSnapshot(endpoint, spec.commandLine().getErr());
      spec.commandLine().getOut().println("snapshot of instance " + instance + " is on disk");
      return 0;
    } catch (final IOException e) {
      throw new UserException(endpoint + " took no snapshot: " + AdminClient.describe(e), e);
    }
  }

  /** Returns the implied settings only for their own cluster, which alone may see their tokens. */
  private Path settingsFor(final Endpoint endpoint) {
    try {
      final Path implied = IdentityOption.impliedSettings(spec);
      return implied != null && ClusterOptions.of(implied).adminEndpoints().contains(endpoint)
          ? implied
          : null;
    } catch (final UserException e) {
      // The node may belong to another cluster. If not, it explains what is missing.
      return null;
    }
  }
}
