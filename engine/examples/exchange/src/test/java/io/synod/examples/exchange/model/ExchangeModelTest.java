package io.synod.examples.exchange.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.synod.examples.exchange.ExchangeFormatter;
import io.synod.examples.exchange.codec.AccountStateEncoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.model.RandomMessages.Style;
import io.synod.testkit.StateMachineHarness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares every reply, report and ITCH message with those of {@link NaiveExchange}. */
class ExchangeModelTest {
  private static final long HEAP_BYTES = 16 << 20;
  private static final int COMMANDS_PER_RUN = 1_000;

  /** These seeds have one style each. */
  @ParameterizedTest
  @ValueSource(longs = {1, 5, 20})
  void shouldAgreeOnOneRun(final long seed) {
    assertFalse(new Run(seed).run().events.isEmpty());
  }

  @Test
  @Tag("thorough")
  void shouldAgreeWithTheNaiveExchange() {
    compare(1, 40);
  }

  @Test
  @Tag("slow")
  void shouldAgreeOnMillionsOfCommands() {
    compare(1_000, Integer.getInteger("synod.test.exchangeModelRuns", 3_000));
  }

  private static void compare(final long firstSeed, final int runs) {
    // The runs are too short to use up a budget. BoundedStepsTest covers that.
    final Set<Reason> missing =
        EnumSet.complementOf(EnumSet.of(Reason.NULL_VAL, Reason.SWEEP_LIMIT));
    long trades = 0;
    for (long seed = firstSeed; seed < firstSeed + runs; seed++) {
      final NaiveMarket market = new Run(seed).run();
      missing.removeAll(market.reasons);
      trades += market.trades;
    }
    assertEquals(Set.of(), missing, "the commands never cause these reasons");
    assertTrue(trades > (long) runs * COMMANDS_PER_RUN / 25, "trades=" + trades);
  }

  private record Session(String principal, long id) {}

  private static final class Run {
    private final StateMachineHarness<ExchangeMachine> harness =
        StateMachineHarness.of(() -> new ExchangeMachine(HEAP_BYTES));
    private final NaiveExchange model = new NaiveExchange();
    private final NaiveQueries queries = new NaiveQueries(model);
    private final List<Session> traders = new ArrayList<>();
    private final long seed;
    private final SplittableRandom random;
    private final RandomMessages messages;
    private final Session operator;
    private final Session stranger;
    private int commands;

    Run(final long seed) {
      this.seed = seed;
      random = new SplittableRandom(seed);
      final Style style = seed % 20 == 0 ? Style.DEEP : seed % 5 == 0 ? Style.HUGE : Style.TIGHT;
      messages = new RandomMessages(random, model.market, style);
      model.market.nowNs = harness.clusterTimeNs();
      operator = open(ExchangeMachine.OPERATOR);
      stranger = open("mallory");
    }

    NaiveMarket run() {
      messages.opening().forEach(definition -> send(operator, definition));
      RandomMessages.TRADERS.forEach(name -> traders.add(open(name)));
      traders.add(open(messages.trader()));
      while (commands < COMMANDS_PER_RUN) {
        step(traders.get(random.nextInt(traders.size())), random.nextInt(1_000));
      }
      compareAll("event", model.market.events, harness.events());
      List.copyOf(traders).forEach(this::close);
      close(operator);
      close(stranger);
      assertEquals(model.market.select(NaiveOrder::isGoodTillDate).size(), harness.timerCount());
      return model.market;
    }

    private void step(final Session trader, final int kind) {
      final Session any = kind % 10 == 0 ? (random.nextBoolean() ? operator : stranger) : trader;
      if (kind < 2) {
        harness.snapshotRoundTrip();
      } else if (kind < 7) {
        close(trader);
        traders.set(traders.indexOf(trader), open(trader.principal));
      } else if (kind < 50) {
        passTime();
      } else if (kind < 65) {
        send(kind % 5 == 0 ? trader : operator, messages.operatorCommand());
      } else if (kind < 140) {
        final byte[] query = messages.query(any.principal);
        compare(
            "result",
            query,
            queries.answer(any.principal, query),
            withoutEstimate(harness.query(any.id, query)));
      } else {
        final Session sender = kind < 200 ? any : trader;
        send(sender, messages.traderCommand(sender.principal));
      }
    }

    /** The model does not account for memory, so it cannot estimate the remaining ids. */
    private static DirectBuffer withoutEstimate(final DirectBuffer result) {
      final UnsafeBuffer copy = new UnsafeBuffer(result.byteArray().clone());
      if (new MessageHeaderDecoder().wrap(copy, 0).templateId()
          == AccountStateEncoder.TEMPLATE_ID) {
        new AccountStateEncoder().wrap(copy, MessageHeaderDecoder.ENCODED_LENGTH).remainingIds(0);
      }
      return copy;
    }

    private void passTime() {
      final boolean isJump = random.nextInt(4) == 0;
      final Duration duration =
          Duration.ofNanos(random.nextLong(random.nextInt(20) == 0 ? 2_000_000_000 : 1_000_000));
      if (isJump) {
        harness.jumpTime(duration);
      } else if (harness.timerCount() > 0 && random.nextInt(4) == 0) {
        harness.fireNextTimer();
      } else {
        harness.advanceTime(duration);
      }
      model.moveTime(harness.clusterTimeNs(), isJump);
    }

    private Session open(final String principal) {
      final Session session = new Session(principal, harness.openSession(principal));
      model.openSession(session.id);
      return session;
    }

    private void close(final Session session) {
      harness.closeSession(session.id);
      compareAll("push", model.market.pushes.get(session.id), harness.pushes(session.id));
      model.closeSession(session.id);
    }

    private void send(final Session session, final byte[] command) {
      commands++;
      final byte[] expected = model.command(session.principal, session.id, command);
      compare("reply", command, expected, harness.command(session.id, command));
    }

    private void compareAll(
        final String kind, final List<byte[]> expected, final List<DirectBuffer> actual) {
      for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
        compare(kind, null, expected.get(i), actual.get(i));
      }
      assertEquals(expected.size(), actual.size(), () -> kind + " count: seed=" + seed);
    }

    private void compare(
        final String kind, final byte[] request, final byte[] expected, final DirectBuffer actual) {
      if (!Arrays.equals(expected, actual.byteArray())) {
        fail(
            "the %s differs: seed=%d commands=%d%nrequest: %s%nmodel:   %s%nengine:  %s"
                .formatted(
                    kind, seed, commands, show(request), show(expected), show(actual.byteArray())));
      }
    }

    private static String show(final byte[] message) {
      return message == null
          ? "none"
          : new ExchangeFormatter().format(message) + " " + HexFormat.of().formatHex(message);
    }
  }
}
