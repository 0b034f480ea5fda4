package io.synod.simulator.internal.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.history.SearchResult.Verdict;
import io.synod.verification.workload.KeyValueMachine;
import io.synod.verification.workload.KeyValueModel;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the search with the definition of linearizability on many tiny random histories. */
class SearchAgainstBruteForceTest {
  private static final int HISTORIES = 3000;
  private static final int MAX_OPERATIONS = 6;

  @Test
  @Tag("thorough")
  void shouldAgreeOnOneKeyWhenHistoriesAreRandom() {
    final String[] commands = {
      "get r",
      "read r 0",
      "read r 1",
      "put r 1",
      "put r 2",
      "put r 12",
      "delete r",
      "cas r nil 1",
      "cas r 1 2",
      "cas r 2 1"
    };
    final LinearizabilitySearch<?> search = new LinearizabilitySearch<>(new KeyValueModel());
    int good = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      good += agree(new MachineModel(), search, random(seed, commands), seed);
    }
    assertBothKinds(good);
  }

  @Test
  void shouldAgreeOnMapsWhenHistoriesAreRandom() {
    final String[] commands = {
      "get a", "get b", "put a 1", "put a 2", "put b 1", "delete a", "delete b", "cas a nil 2"
    };
    final LinearizabilitySearch<?> whole = new LinearizabilitySearch<>(new MachineModel());
    final KeyValueModel model = new KeyValueModel();
    int good = 0;
    for (int seed = 0; seed < HISTORIES; seed++) {
      final History history = random(seed, commands);
      good += agree(model, whole, history, seed);
      final Verdict verdict = whole.search(history).verdict();
      assertEquals(
          verdict, new LinearizabilitySearch<>(model).search(history).verdict(), "seed=" + seed);
    }
    assertBothKinds(good);
  }

  private static <S> int agree(
      final Model<?> model,
      final LinearizabilitySearch<S> search,
      final History history,
      final int seed) {
    final SearchResult result = search.search(history);
    final long end = BruteForce.smallestPrefix(model, history);
    final String where = "seed=" + seed + " " + history.operations();
    if (end < 0) {
      assertEquals(Verdict.LINEARIZABLE, result.verdict(), where);
      return 1;
    }
    assertEquals(Verdict.VIOLATION, result.verdict(), where);
    assertEquals(
        history.operations().stream().filter(o -> o.invokedAt() <= end).toList(),
        result.violation().operations(),
        where);
    final Operation last =
        history.operations().stream().filter(o -> o.returnedAt() == end).findFirst().orElseThrow();
    assertTrue(
        result.violation().text().contains("ends with the return of\n  " + last + "\n"),
        () -> where + " " + result.violation());
    return 0;
  }

  private static void assertBothKinds(final int good) {
    assertTrue(good > HISTORIES / 8 && good < HISTORIES * 7 / 8, "good=" + good);
  }

  /**
   * Generates random commands at random moments. Most replies are those that a real object would
   * give.
   */
  private static History random(final int seed, final String[] commands) {
    final SplittableRandom random = new SplittableRandom(seed);
    final Replies replies = new Replies();
    final Script script = new Script();
    final int clients = 1 + random.nextInt(4);
    final boolean[] isOpen = new boolean[clients];
    final String[] pending = new String[clients];
    for (int i = 0; i < 3 * MAX_OPERATIONS; i++) {
      final int client = random.nextInt(clients);
      if (isOpen[client]) {
        if (random.nextInt(8) > 0) {
          final String reply = replies.reply(pending[client]);
          script.reply(client, random.nextInt(12) == 0 ? replies.any(random) : reply);
          isOpen[client] = false;
        }
      } else if (script.history.size() < MAX_OPERATIONS) {
        pending[client] = commands[random.nextInt(commands.length)];
        script.call(client, pending[client]);
        isOpen[client] = true;
      }
    }
    return script.history;
  }

  /**
   * The state machine as its own specification, without partitions or hints for the search. A state
   * is the list of operations that led to it.
   */
  private static final class MachineModel implements Model<List<Operation>> {
    @Override
    public List<Operation> initial() {
      return List.of();
    }

    @Override
    public List<Operation> step(
        final List<Operation> state, final Operation operation, final boolean isReplyKnown) {
      final KeyValueMachine machine = new KeyValueMachine();
      state.forEach(earlier -> machine.execute(earlier.command()));
      final String reply = machine.execute(operation.command());
      if (isReplyKnown
          && operation.isCompleted()
          && !reply.equals(Text.decode(operation.reply()))) {
        return null;
      }
      return Stream.concat(state.stream(), Stream.of(operation)).toList();
    }
  }

  /** An object on which each operation takes effect when it returns. */
  private static final class Replies {
    private static final String[] ANY = {"ok", "no", "nil", "1", "2"};
    private final KeyValueMachine machine = new KeyValueMachine();

    String reply(final String command) {
      return machine.execute(Text.encode(command));
    }

    String any(final SplittableRandom random) {
      return ANY[random.nextInt(ANY.length)];
    }
  }
}
