package io.synod.bench.compare;

import io.synod.bench.compare.HostCommand.Reading;
import io.synod.cli.UserException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/** The nodes of a deployment that run on other hosts. */
final class RemoteNodes implements Nodes {
  private final List<RemoteShell> shells = new ArrayList<>();

  /**
   * Starts the nodes, and waits until their processes exist.
   *
   * @param logins in the order of the deployment's hosts.
   * @param directory an existing directory for the logs of the remote shells.
   * @throws UserException if a node cannot be started.
   */
  RemoteNodes(
      final Deployment deployment, final List<RemoteShell.Login> logins, final Path directory) {
    try {
      // A login can take seconds, so no node starts before all have succeeded.
      for (final int id : deployment.nodeIds()) {
        shells.add(new RemoteShell(logins.get(id - 1), directory.resolve("host-" + id + ".log")));
      }
      deployment.nodeIds().forEach(id -> shells.get(id - 1).start(deployment, id));
      checkAlive();
    } catch (final RuntimeException e) {
      close();
      throw e;
    }
  }

  @Override
  public Usage usage() {
    return shells.stream()
        .map(shell -> shell.read(Reading.USAGE, Usage.class))
        .reduce(Usage::plus)
        .orElseThrow();
  }

  @Override
  public String settings() {
    return shells.get(0).read(Reading.SETTINGS, String.class);
  }

  @Override
  public void checkAlive() {
    shells.forEach(shell -> shell.read(Reading.ALIVE, Boolean.class));
  }

  @Override
  public void close() {
    CloseHelper.closeAll(shells);
  }
}
