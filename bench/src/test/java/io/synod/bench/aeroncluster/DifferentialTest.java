package io.synod.bench.aeroncluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.service.ClusteredService;
import io.aeron.samples.cluster.tutorial.BasicAuctionClusteredService;
import io.synod.aeron.HabitualService;
import io.synod.aeron.LeadingAuctionHouse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the same services and operations on three members of Aeron Cluster and on Synod. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class DifferentialTest {
  @TempDir private Path directory;

  @Test
  void shouldAnswerAsAeronClusterDoesForItsOwnSample() {
    final List<String> answers =
        compare(
            BasicAuctionClusteredService::new,
            engine -> {
              engine.call(bid(1, 100), 1);
              engine.call(bid(2, 90), 1);
              engine.restartFollowersFromASnapshot();
              engine.call(bid(3, 95), 1);
              engine.failOver();
              engine.call(bid(4, 99), 1);
              engine.call(bid(5, 101), 1);
            });

    assertEquals(
        List.of(1, 0, 0, 0, 1), answers.stream().map(each -> (int) each.charAt(24)).toList());
  }

  @Test
  void shouldAnswerAsAeronClusterDoesWithTimersAndRoles() {
    final List<String> answers =
        compare(
            LeadingAuctionHouse::new,
            engine -> {
              engine.call("open 1 3600000", 1);
              engine.call("bid 1 70", 1);
              engine.call("open 2 100", 2);
              engine.call("open 3 3600000", 1);
              engine.restartFollowersFromASnapshot();
              engine.call("withdraw 3", 1);
              engine.failOver();
              engine.call("bid 1 60", 1);
              engine.call("open 4 0", 2);
              engine.call("list", 2);
              engine.call("sessions", 1);
              engine.call("leave", 1);
            });

    assertEquals(
        "opened 1; best 70; opened 2; sold 2 for 0; opened 3; withdrawn 0; best 70; opened 4;"
            + " sold 4 for 0; open {1=70}; settled {2=1, 4=1}; 1 open, {opened=1}; goodbye",
        String.join("; ", answers));
  }

  @Test
  void shouldTakeNoSnapshotUnasked() {
    final List<String> lives =
        compareLives(
            HabitualService.WithoutSnapshot::new,
            engine -> {
              engine.call("deposit 100", 1);
              for (int i = 0; i < 1_200; i++) {
                engine.call("nothing " + ".".repeat(32_000), 0);
              }
              engine.call("deposit 1", 1);
              engine.restartFollowers();
              engine.underOtherLeaders(() -> engine.call("deposit 1", 1));
            });

    assertEquals(List.of("[start, terminate]"), lives);
  }

  @Test
  void shouldKeepOneInstanceOnOneThreadThroughSnapshots() {
    final List<String> lives =
        compareLives(
            HabitualService::new,
            engine -> {
              engine.call("deposit 100", 1);
              engine.snapshot();
              engine.underOtherLeaders(() -> engine.call("announce", 1));
              engine.call("deposit 10", 1);
              engine.restartFollowersFromASnapshot();
              engine.underOtherLeaders(() -> engine.call("deposit 1", 1));
            });

    assertTrue(lives.contains("[load, terminate]"), lives::toString);
    lives.forEach(life -> assertTrue(life.matches("\\[(start|load), (save, )*terminate]"), life));
  }

  @Test
  void shouldDeliverLongMessagesBurstsAndAnswersBeforeAnException() {
    compare(
        HabitualService::new,
        engine -> {
          engine.call("withdraw", 1);
          engine.call("list 1 20000", 1);
          engine.call("list 100000 100", 100_000);
          engine.call("deposit 1", 1);
          assertEquals(List.of(), List.copyOf(engine.inbox.events));
        });
  }

  /**
   * Compares the answers, and returns the distinct sequences of calls that any instance has seen.
   */
  private List<String> compareLives(
      final Supplier<HabitualService> services, final Consumer<EngineUnderTest> script) {
    final List<HabitualService> all = new ArrayList<>();
    compare(
        () -> {
          all.add(services.get());
          return all.get(all.size() - 1);
        },
        script);
    return all.stream().map(each -> each.calls.toString()).distinct().toList();
  }

  private List<String> compare(
      final Supplier<ClusteredService> services, final Consumer<EngineUnderTest> script) {
    final List<String> expected;
    try (EngineUnderTest aeron = new OnAeron(directory, services)) {
      script.accept(aeron);
      expected = aeron.answers;
    }
    try (EngineUnderTest synod = new OnSynod(services)) {
      script.accept(synod);
      assertIterableEquals(expected, synod.answers);
    }
    return expected;
  }

  private static String bid(final long customer, final long price) {
    final ByteBuffer bid = ByteBuffer.allocate(24).order(ByteOrder.LITTLE_ENDIAN);
    return new String(bid.putLong(customer).putLong(customer).putLong(price).array(), ISO_8859_1);
  }
}
