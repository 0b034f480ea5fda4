package io.synod.cli.archive;

import io.synod.cli.Arguments;
import io.synod.cli.ClusterOptions;
import io.synod.cli.IdentityOption;
import io.synod.cli.JvmSetup;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.tls.Identity;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.node.export.ExportClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of the commands that read a cluster's log and snapshots. */
final class ExportOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description =
          "The cluster's id (default: that of the settings or --identity, or else the nodes').")
  private Long clusterId;

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      defaultValue = "${sys:java.io.tmpdir}",
      description = "A directory with room for one snapshot (default: the temporary directory).")
  private Path workDirectory;

  ExportClient subscribe(
      final ClusterOptions cluster, final IdentityOption identity, final Consumer<String> logger) {
    final List<Endpoint> seeds = cluster.endpoints();
    final long id =
        clusterId != null || cluster.hasClusterId()
            ? cluster.clusterId(clusterId)
            : Greeting.ANY_CLUSTER;
    final TlsContext tls = identity.tls(cluster.config());
    if (tls != null
        && tls.own().role() != Identity.Role.ARCHIVER
        && tls.own().role() != Identity.Role.OPERATOR) {
      throw new UserException(
          "this certificate does not allow reading the log: name an archiver's or an operator's directory with --identity");
    }
    return new ExportClient(seeds, id, tls, logger);
  }

  Path workDirectory() {
    Arguments.check(
        spec,
        Files.isDirectory(workDirectory) && Files.isWritable(workDirectory),
        "--work-dir=" + workDirectory + " is not a writable directory");
    JvmSetup.allowNativeLibrariesIn(workDirectory);
    return workDirectory;
  }
}
