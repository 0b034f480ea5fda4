package io.synod.simulator.internal.run;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.QueryContext;
import io.synod.simulator.Simulation;
import io.synod.simulator.SimulationFailure;
import io.synod.test.CounterMachine;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a user's queries in simulated clusters. */
class SimulatedQueriesTest {
  private static final int SEEDS = 30;

  /** Answers every query with its count. */
  private static class QueryableMachine extends CounterMachine {
    private final UnsafeBuffer answer = new UnsafeBuffer(new byte[Long.BYTES]);

    long told() {
      return count;
    }

    @Override
    public void onQuery(
        final QueryContext context, final DirectBuffer query, final int offset, final int length) {
      answer.putLong(0, told());
      context.reply(answer, 0, Long.BYTES);
    }
  }

  @Test
  @Tag("slow")
  @Tag("simulation")
  void shouldHaveQueriesAnswered() {
    final AtomicInteger asked = new AtomicInteger();
    final Simulation<QueryableMachine> simulation =
        simulation(
            () ->
                new QueryableMachine() {
                  @Override
                  long told() {
                    asked.incrementAndGet();
                    return count;
                  }
                });
    for (long seed = 1; seed <= SEEDS; seed++) {
      simulation.run(seed);
    }
    assertTrue(asked.get() > 10 * SEEDS, () -> "asked=" + asked);
  }

  @Test
  void shouldFindAWrongQueryResultAndShowItsMessages() {
    final AtomicInteger asked = new AtomicInteger();
    final String message =
        failure(
            () ->
                new QueryableMachine() {
                  @Override
                  long told() {
                    return asked.incrementAndGet() % 2 == 0 ? count + 1000 : count;
                  }
                });

    final Matcher named =
        Pattern.compile("OTHER_REPLY: operation=(\\d+) client=(\\d+) session=-[12]")
            .matcher(message);
    assertTrue(named.find(), message);
    assertTrue(message.contains("query " + named.group(1) + ": "), message);
    assertTrue(message.contains("query " + named.group(1) + " -> "), message);
    assertTrue(message.contains("Client " + named.group(2) + " "), message);
  }

  @Test
  void shouldFindAQueryThatChangesTheState() {
    final String message =
        failure(
            () ->
                new QueryableMachine() {
                  @Override
                  long told() {
                    return ++count;
                  }
                });
    assertTrue(
        message.matches("(?s)a query changed the state: node=\\d+ instance=\\d+ \\[\"how many\".*"),
        message);
  }

  @Test
  void shouldSayThatAStateMachineAnswersNoQueries() {
    final Simulation<CounterMachine> simulation =
        Simulation.of(CounterMachine::new)
            .commands((random, client, sequence) -> new byte[1])
            .queries((random, client, sequence) -> new byte[1]);
    final String message =
        assertThrows(SimulationFailure.class, () -> simulation.run(1)).getMessage();
    assertTrue(
        message.contains("does not implement onQuery, so it answers no queries: node="), message);
  }

  private static String failure(final Supplier<QueryableMachine> machines) {
    return assertThrows(SimulationFailure.class, () -> simulation(machines).run(1)).getMessage();
  }

  private static Simulation<QueryableMachine> simulation(
      final Supplier<QueryableMachine> machines) {
    return Simulation.<QueryableMachine>of(machines)
        .commands((random, client, sequence) -> new byte[1])
        .queries((random, client, sequence) -> "how many".getBytes(US_ASCII));
  }
}
