package io.synod.bench.compare;

import io.synod.bench.report.PauseMeter;
import io.synod.bench.report.StealTime;
import io.synod.bench.run.WorkDirectory;
import io.synod.warmup.internal.CompilerActivity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.agrona.CloseHelper;

/** The node that an agent runs for one trial, with its data and the meters of its host. */
final class AgentNode implements AutoCloseable {
  private final WorkDirectory directory;
  private final LocalNodes node;
  private final PauseMeter pauseMeter;
  private StealTime steal = StealTime.now();

  /** Starts a node in a temporary directory below {@code data}. */
  AgentNode(final AgentApi.Start start, final Path data) throws IOException, InterruptedException {
    directory = WorkDirectory.onIdleDisk(data);
    try {
      node = new LocalNodes(start.deployment(), List.of(start.id()), directory.path(), Map.of());
    } catch (final IOException | RuntimeException e) {
      directory.close();
      throw e;
    }
    pauseMeter = PauseMeter.start();
  }

  void checkAlive() {
    node.checkAlive();
  }

  long compilingNs() {
    return node.processes().pids().stream().mapToLong(CompilerActivity::busyNs).sum();
  }

  Usage usage() {
    final StealTime before = steal;
    steal = StealTime.now();
    return new Usage(node.usage().cpuNs(), steal.shareSince(before), pauseMeter.take());
  }

  String settings() throws IOException {
    return node.settings();
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(pauseMeter, node, directory);
  }
}
