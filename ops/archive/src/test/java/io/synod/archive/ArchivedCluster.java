package io.synod.archive;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.client.SynodClient;
import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.node.export.ExportClient;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.ReplySink;
import io.synod.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Real nodes, a client, and archivers on threads of this process. */
final class ArchivedCluster implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  final LocalCluster nodes;
  Duration snapshotInterval = Duration.ofHours(1);

  private final Path work;
  private final SynodClient client;
  private final List<Running> archivers = new ArrayList<>();
  private long commands;

  record Running(Thread thread, CompletableFuture<Void> end) {
    void stop() {
      thread.interrupt();
      end.join();
    }
  }

  /** Counts the commands for as long as they have consecutive numbers. */
  private static final class Tally implements StateMachine {
    private final UnsafeBuffer state = new UnsafeBuffer(new byte[Long.BYTES]);

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (buffer.getLong(offset) == state.getLong(0) + 1) {
        state.putLong(0, buffer.getLong(offset));
      }
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      output.write(state, 0, Long.BYTES);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      input.read(state, 0, Long.BYTES);
    }

    @Override
    public long stateHash() {
      return state.getLong(0);
    }
  }

  ArchivedCluster(final Path work, final int size) {
    this.work = work;
    nodes = LocalCluster.start(size, Tally::new, node -> node.set("history.max.bytes", 0));
    client = SynodClient.connect(nodes.clientContext());
  }

  /** Commits commands that hold their own number. */
  void commit(final int count) {
    commit(count, 64);
  }

  void commit(final int count, final int length) {
    final UnsafeBuffer command = new UnsafeBuffer(new byte[length]);
    for (int i = 0; i < count; i++) {
      command.putLong(0, ++commands);
      client.call(command, 0, command.capacity(), TIMEOUT);
    }
  }

  ExportClient subscriber() {
    return new ExportClient(
        nodes.nodeIds().stream().map(nodes::endpoint).map(Endpoint::parse).toList(),
        nodes.clusterId(),
        null,
        line -> {});
  }

  Running archiver(final Supplier<ObjectStore> store) {
    final Archiver archiver =
        new Archiver(
            store,
            subscriber(),
            new Archiver.Settings(snapshotInterval, Duration.ofMillis(500), work));
    final List<Thread> threads = new ArrayList<>();
    final CompletableFuture<Void> end =
        CompletableFuture.runAsync(archiver::run, task -> threads.add(new Thread(task)));
    final Running running = new Running(threads.get(0), end);
    running.thread().start();
    archivers.add(running);
    return running;
  }

  long applied() throws IOException {
    try (ExportClient log = subscriber()) {
      return log.cluster().appliedThrough();
    }
  }

  long awaitArchived(final Supplier<ObjectStore> stores) throws IOException {
    final long applied = applied();
    try (ObjectStore store = stores.get()) {
      await(
          () ->
              !store.page(Catalog.FOLDER, "").isEmpty()
                  && Archive.open(store).lastInstance() >= applied);
    }
    return applied;
  }

  /** Checks that the archive has every value that the nodes have chosen. */
  void assertComplete(final Supplier<ObjectStore> stores) throws IOException {
    final long applied = awaitArchived(stores);
    try (Archive archive = Archive.open(stores.get())) {
      assertEquals("0", Histories.verify(archive));
      final Tally tally = new Tally();
      final CommandApplier applier = new CommandApplier(tally, ReplySink.NONE);
      archive.read(
          0,
          applied,
          (instance, buffer, offset, length) -> {
            applier.apply(instance, buffer, offset, length);
            return true;
          });
      assertEquals(commands, tally.state.getLong(0));
    }
  }

  void await(final BooleanSupplier condition) {
    polling(50)
        .until(
            () -> {
              final boolean isDone = condition.getAsBoolean();
              if (!isDone) {
                archivers.forEach(archiver -> archiver.end().getNow(null));
              }
              return isDone;
            });
  }

  @Override
  public void close() {
    archivers.forEach(archiver -> archiver.thread().interrupt());
    archivers.forEach(archiver -> archiver.end().exceptionally(failure -> null).join());
    client.close();
    nodes.close();
  }
}
