package io.synod.bench.compare;

import io.synod.cli.Json;
import io.synod.cli.Termination;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Runs one node of Aeron Cluster or of the baseline. {@link LocalNodes} starts it. */
@Command(
    name = "bench-node",
    hidden = true,
    description = "Runs one node of Aeron Cluster or of the baseline.")
public final class ReferenceNodeCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "FILE", description = "The deployment, as JSON.")
  private Path file;

  @Parameters(index = "1", paramLabel = "INDEX", description = "The node, from 0 to 2.")
  private int index;

  @Override
  @SuppressWarnings("try") // The node runs while it is open.
  public Integer call() throws Exception {
    final Deployment deployment = Json.read(file, Deployment.class);
    return Termination.guard(
        () -> {
          try (AutoCloseable node = deployment.startNode(index, file.getParent())) {
            new CountDownLatch(1).await();
          } catch (final InterruptedException stopped) {
            // SIGTERM is the normal way to end.
          }
          return 0;
        });
  }
}
