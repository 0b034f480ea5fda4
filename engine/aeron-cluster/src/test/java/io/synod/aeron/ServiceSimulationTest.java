package io.synod.aeron;

import static io.synod.aeron.AuctionHouse.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.ExclusivePublication;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.logbuffer.Header;
import io.synod.simulator.Simulation;
import io.synod.simulator.SimulationFailure;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs services on simulated clusters with faults. */
class ServiceSimulationTest {
  private static final long SEEDS = Long.getLong("synod.test.seeds", 6);

  @Test
  @Tag("thorough")
  void shouldSettleEveryAuctionOnce() {
    Simulation<ClusteredServiceMachine<AuctionHouse>> simulation =
        Simulation.of(() -> ClusteredServiceMachine.forSimulation(AuctionHouse::new));
    simulation
        .commands((random, client, sequence) -> randomCommand(random))
        .invariant(
            "no auction is settled twice",
            machine -> machine.service().settled.values().stream().allMatch(n -> n == 1));
    LongStream.rangeClosed(1, SEEDS).parallel().forEach(simulation::run);
  }

  @Test
  @Tag("slow")
  @Tag("simulation")
  void shouldCompareTheRepliesOfAServiceThatActsOnItsRole() {
    run(() -> ClusteredServiceMachine.forSimulation(LeadingAuctionHouse::new));
  }

  @Test
  void shouldFindAnIncompleteSnapshot() {
    final Supplier<AuctionHouse> services =
        () ->
            new AuctionHouse() {
              @Override
              public void onTakeSnapshot(final ExclusivePublication publication) {}
            };
    final Throwable thrown =
        assertThrows(
            SimulationFailure.class,
            () -> run(() -> ClusteredServiceMachine.forSimulation(services)));
    assertTrue(thrown.getMessage().contains("snapshot is faulty"), thrown.getMessage());
  }

  /** The nodes have their real roles here, and only the leader's timers count. */
  @Test
  @Tag("slow")
  @Tag("simulation")
  void shouldAgreeIfOnlyTheLeaderSchedulesTimers() {
    final Supplier<AuctionHouse> services =
        () ->
            new AuctionHouse() {
              @Override
              protected void schedule(final long id, final long deadline) {
                if (cluster.role() == Cluster.Role.LEADER) {
                  super.schedule(id, deadline);
                }
              }
            };
    run(() -> new ClusteredServiceMachine<>(services, false, true));
  }

  /** Each request is the next number of a sequence, so a lost or repeated one shows. */
  @Test
  @Tag("slow")
  @Tag("simulation")
  void shouldDeliverEveryOwnMessageOnceAndInOrder() {
    run(() -> ClusteredServiceMachine.forSimulation(NumberingService::new));
  }

  @Test
  void shouldFindAServiceThatIsNotDeterministic() {
    final Supplier<AuctionHouse> services =
        () ->
            new AuctionHouse() {
              @Override
              protected void send(final ClientSession session, final String message) {
                super.send(session, message + System.nanoTime());
              }
            };
    final Throwable thrown =
        assertThrows(
            SimulationFailure.class,
            () -> run(() -> ClusteredServiceMachine.forSimulation(services)));
    assertTrue(thrown.getMessage().contains("is not deterministic"), thrown.getMessage());
  }

  @Test
  void shouldNameTheFactoryForSimulations() {
    final Throwable thrown =
        assertThrows(
            IllegalArgumentException.class,
            () -> Simulation.of(() -> ClusteredServiceMachine.of(AuctionHouse::new)));
    assertTrue(thrown.getMessage().contains("forSimulation"), thrown.getMessage());
  }

  private static void run(final Supplier<ClusteredServiceMachine<AuctionHouse>> machines) {
    final Simulation<?> simulation =
        Simulation.of(machines).commands((random, client, sequence) -> randomCommand(random));
    LongStream.rangeClosed(1, SEEDS).parallel().forEach(simulation::run);
  }

  private static byte[] randomCommand(final RandomGenerator random) {
    final int id = random.nextInt(40);
    return text(switch (random.nextInt(8)) {
          case 0, 1, 2 -> "open " + id + " " + random.nextInt(200);
          case 3, 4, 5 -> "bid " + id + " " + random.nextInt(1000);
          case 6 -> "list";
          default -> "sessions";
        })
        .byteArray();
  }

  /** Offers itself the next number for every command. */
  private static final class NumberingService extends AuctionHouse {
    @Override
    public void onSessionMessage(
        final ClientSession session,
        final long timestamp,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final Header header) {
      if (session == null) {
        assertEquals(
            counts.merge("received", 1L, Long::sum), buffer.parseLongAscii(offset, length));
      } else {
        final String number = counts.merge("offered", 1L, Long::sum).toString();
        cluster.offer(text(number), 0, number.length());
      }
    }
  }
}
