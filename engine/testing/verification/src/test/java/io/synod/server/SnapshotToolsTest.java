package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.client.AsyncClient;
import io.synod.simulator.ProcessComparison;
import io.synod.simulator.Simulation;
import io.synod.simulator.SimulationFailure;
import io.synod.testkit.LocalCluster;
import io.synod.testkit.StateMachineHarness;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The test tools must accept reordered snapshots and find incomplete ones, without a state hash.
 */
class SnapshotToolsTest {
  private static final byte[] PLACE = {1};
  private static final byte[] THIN_OUT = {2};
  private static final int SEEDS = 3;

  enum Sound {
    HASH_MAP,
    AGRONA_MAP,
    SERIALISED,
    COMPRESSED;

    Book create() {
      return switch (this) {
        case HASH_MAP -> new Book(new HashMap<>());
        case AGRONA_MAP -> new Book(new Long2LongHashMap(-1));
        case SERIALISED, COMPRESSED -> new SerialisedBook(this == COMPRESSED);
      };
    }
  }

  enum Flaw {
    EMPTY,
    FIELD_RESET,
    FIELD_IGNORED,
    LOAD_ADDS;

    Book create() {
      return new FlawedBook(this);
    }

    void assertNamedBy(final Throwable failure) {
      final String diagnosis =
          this == LOAD_ADDS ? "does not replace the state" : "must cover every field";
      assertTrue(failure.getMessage().contains(diagnosis), failure::getMessage);
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldAcceptAReorderedSnapshotInTheHarness(final Sound kind) {
    final StateMachineHarness<Book> harness = trade(kind::create);
    final byte[] first = harness.snapshotRoundTrip();
    assertFalse(Arrays.equals(first, harness.snapshotRoundTrip()), "the order must change");
    harness.verifyReplay();

    harness.loadSnapshot(1, first);
    harness.command(harness.openSession(""), PLACE);
    harness.verifyReplay();
  }

  @ParameterizedTest
  @EnumSource
  void shouldNameAFlawInTheHarness(final Flaw flaw) {
    flaw.assertNamedBy(assertThrows(AssertionError.class, trade(flaw::create)::verifyReplay));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  @Tag("simulation")
  void shouldAcceptAReorderedSnapshotInTheSimulator(final Sound kind) {
    simulate(kind::create);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("thorough")
  void shouldNameAFlawInTheSimulator(final Flaw flaw) {
    flaw.assertNamedBy(assertThrows(SimulationFailure.class, () -> simulate(flaw::create)));
  }

  @Test
  @Tag("thorough")
  void shouldAcceptAReorderedSnapshotInALocalCluster() {
    try (LocalCluster cluster = LocalCluster.start(3, Sound.HASH_MAP::create)) {
      restartAFollower(cluster);
      cluster.awaitSameState();
    }
  }

  @Test
  @Tag("slow")
  void shouldFindAForgottenFieldInALocalCluster() {
    try (LocalCluster cluster =
        LocalCluster.start(
            3, Flaw.FIELD_IGNORED::create, node -> node.set("state.hash.interval.ms", 0))) {
      restartAFollower(cluster);
      send(cluster, PLACE);
      final AssertionError failure = assertThrows(AssertionError.class, cluster::awaitSameState);
      assertTrue(failure.getMessage().contains("incomplete snapshot"), failure::getMessage);
    }
  }

  @Test
  @Tag("slow")
  @Tag("simulation")
  void shouldAcceptAnOrderThatDependsOnTheProcess() throws IOException, InterruptedException {
    ProcessComparison.run(ProcessOrder.class, 1, 1);
  }

  /** Each JVM iterates over an immutable map in its own order. */
  public static final class ProcessOrder implements Supplier<Simulation<Book>> {
    @Override
    public Simulation<Book> get() {
      return simulation(
          () ->
              new Book(new HashMap<>()) {
                @Override
                void saveOrders(final SnapshotOutput output) {
                  new Book(Map.copyOf(orders)).saveOrders(output);
                }
              });
    }
  }

  private static StateMachineHarness<Book> trade(final Supplier<Book> books) {
    final StateMachineHarness<Book> harness = StateMachineHarness.of(books);
    final long session = harness.openSession("");
    harness.command(session, PLACE);
    harness.command(session, THIN_OUT);
    return harness;
  }

  private static Simulation<Book> simulation(final Supplier<Book> books) {
    return Simulation.of(books)
        .commands((random, client, sequence) -> sequence % 2 == 1 ? PLACE : THIN_OUT);
  }

  private static void simulate(final Supplier<Book> books) {
    LongStream.rangeClosed(1, SEEDS).forEach(simulation(books)::run);
  }

  private static void restartAFollower(final LocalCluster cluster) {
    send(cluster, PLACE, THIN_OUT);
    cluster.awaitSameState();
    final int follower = cluster.awaitLeader() % 3 + 1;
    cluster.takeSnapshot(follower);
    cluster.restart(follower);
  }

  private static void send(final LocalCluster cluster, final byte[]... commands) {
    try (AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
      for (final byte[] command : commands) {
        client.call(new UnsafeBuffer(command), 0, command.length, Duration.ofSeconds(60));
      }
    }
  }

  /** A table that has grown and then lost entries has another order than one that was loaded. */
  static class Book implements StateMachine {
    final Map<Long, Long> orders;
    long nextId = 1;

    Book(final Map<Long, Long> orders) {
      this.orders = orders;
    }

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (buffer.getByte(offset) == PLACE[0]) {
        for (int i = 0; i < 40; i++) {
          orders.put(nextId++, 100L);
        }
      } else {
        Map.copyOf(orders).keySet().stream()
            .filter(id -> id % 7 != 0 || id < nextId - 40)
            .sorted()
            .forEach(orders::remove);
      }
      final UnsafeBuffer reply = new UnsafeBuffer(new byte[2 * Long.BYTES]);
      reply.putLong(0, nextId);
      reply.putLong(Long.BYTES, orders.size());
      context.reply(reply, 0, reply.capacity());
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      output.writeLong(nextId);
      saveOrders(output);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      nextId = input.readLong();
      orders.clear();
      addOrders(input);
    }

    void saveOrders(final SnapshotOutput output) {
      output.writeInt(orders.size());
      orders.forEach(
          (id, quantity) -> {
            output.writeLong(id);
            output.writeLong(quantity);
          });
    }

    void addOrders(final SnapshotInput input) {
      for (int left = input.readInt(); left > 0; left--) {
        orders.put(input.readLong(), input.readLong());
      }
    }
  }

  private static final class SerialisedBook extends Book {
    private final boolean isCompressed;

    SerialisedBook(final boolean isCompressed) {
      super(new HashMap<>());
      this.isCompressed = isCompressed;
    }

    @Override
    void saveOrders(final SnapshotOutput output) {
      output.writeStream(
          stream -> {
            try (ObjectOutputStream objects =
                new ObjectOutputStream(isCompressed ? new GZIPOutputStream(stream) : stream)) {
              objects.writeObject(orders);
            }
          });
    }

    @Override
    void addOrders(final SnapshotInput input) {
      input.readStream(
          stream -> {
            try (ObjectInputStream objects =
                new ObjectInputStream(isCompressed ? new GZIPInputStream(stream) : stream)) {
              ((Map<?, ?>) objects.readObject())
                  .forEach((id, quantity) -> orders.put((Long) id, (Long) quantity));
            } catch (final ClassNotFoundException e) {
              throw new IOException(e);
            }
          });
    }
  }

  private static final class FlawedBook extends Book {
    private final Flaw flaw;

    FlawedBook(final Flaw flaw) {
      super(new HashMap<>());
      this.flaw = flaw;
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      if (flaw == Flaw.LOAD_ADDS) {
        super.saveSnapshot(output);
      } else if (flaw != Flaw.EMPTY) {
        saveOrders(output);
      }
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      switch (flaw) {
        case EMPTY -> {
          return;
        }
        case FIELD_RESET -> {
          nextId = 1;
          orders.clear();
        }
        case FIELD_IGNORED -> orders.clear();
        case LOAD_ADDS -> nextId = input.readLong();
      }
      addOrders(input);
    }
  }
}
