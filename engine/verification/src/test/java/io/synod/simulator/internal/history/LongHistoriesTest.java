package io.synod.simulator.internal.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.StateMachine;
import io.synod.simulator.internal.history.SearchResult.Verdict;
import io.synod.verification.workload.KeyValueMachine;
import io.synod.verification.workload.KeyValueModel;
import io.synod.verification.workload.OrderBookMachine;
import io.synod.verification.workload.OrderBookMachine.Limits;
import io.synod.verification.workload.OrderBookModel;
import io.synod.verification.workload.RegisterMachine;
import io.synod.verification.workload.RegisterModel;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks histories of thousands of operations by a few clients, some with unknown outcome. The
 * search's work must grow linearly with the history, both if it is linearizable and if one late
 * reply is wrong.
 */
class LongHistoriesTest {
  private static final Limits LIMITS = new Limits(3, 8192, 64);
  private static final int CLIENTS = 4;
  private static final int SHORTER = 5_000;
  private static final int LONGER = 10_000;
  private static final int MAX_STEPS_PER_OPERATION = 8;
  private static final byte[] WRONG = Text.encode("never");

  /**
   * The object under test, the share of its replies that is lost, and the longest history in which
   * the search must find a violation.
   */
  private record Subject(
      String name,
      double loss,
      int maxRefuted,
      Supplier<Model<?>> model,
      Supplier<StateMachine> machine,
      Supplier<Function<SplittableRandom, byte[]>> commands) {
    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<Arguments> histories() {
    final List<Subject> subjects =
        List.of(
            new Subject(
                "register",
                0.02,
                LONGER,
                RegisterModel::new,
                RegisterMachine::new,
                Commands::register),
            new Subject(
                "map",
                0.02,
                LONGER,
                KeyValueModel::new,
                KeyValueMachine::new,
                () -> Commands.keyValue(4)),
            new Subject(
                "order books",
                // An order of unknown outcome may affect all later ones. With ten times this loss,
                // 10,000 operations are undecided.
                0.002,
                SHORTER,
                () -> new OrderBookModel(LIMITS),
                () -> new OrderBookMachine(LIMITS),
                () -> Commands.orderBook(3)));
    return subjects.stream()
        .flatMap(
            subject -> Stream.of(Arguments.of(subject, SHORTER), Arguments.of(subject, LONGER)));
  }

  @ParameterizedTest(name = "{0}, {1} operations")
  @MethodSource("histories")
  void shouldDecideInWorkThatGrowsWithTheHistory(final Subject subject, final int operations) {
    final Script script =
        new RandomClients(operations, CLIENTS, subject.machine.get(), subject.commands.get())
            .loss(subject.loss)
            .run(operations);
    final long unknown =
        script.history.operations().stream().filter(each -> !each.isCompleted()).count();
    assertTrue(unknown > operations * subject.loss / 2, "unknown=" + unknown);

    final SearchResult good = search(subject, script.history, "good");
    assertEquals(Verdict.LINEARIZABLE, good.verdict(), () -> "" + good.violation());

    if (operations > subject.maxRefuted) {
      return;
    }
    final Operation late =
        script.history.operations().stream()
            .filter(each -> each.isCompleted() && each.number() > operations * 9 / 10)
            .findFirst()
            .orElseThrow();
    final SearchResult bad =
        search(subject, Script.withReply(script.history, late.number(), WRONG), "bad");
    assertEquals(Verdict.VIOLATION, bad.verdict());
    assertTrue(
        bad.violation().operations().stream().anyMatch(each -> each.number() == late.number()));
  }

  private static SearchResult search(
      final Subject subject, final History history, final String kind) {
    final long startNs = System.nanoTime();
    final SearchResult result = new LinearizabilitySearch<>(subject.model.get()).search(history);
    System.out.printf(
        Locale.ROOT,
        "%s, %s: %,d operations, %,d steps, %.2f s%n",
        subject.name,
        kind,
        history.size(),
        result.steps(),
        (System.nanoTime() - startNs) / 1e9);
    assertTrue(
        result.steps() < (long) MAX_STEPS_PER_OPERATION * history.size(),
        () -> "steps=" + result.steps());
    return result;
  }
}
