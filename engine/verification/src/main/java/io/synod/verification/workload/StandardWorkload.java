package io.synod.verification.workload;

import io.synod.api.StateMachine;
import io.synod.simulator.CommandSource;
import io.synod.simulator.internal.history.LinearizabilitySearch;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.plan.Workload;
import io.synod.verification.workload.OrderBookMachine.Limits;
import java.nio.charset.StandardCharsets;

/** The workloads with which Synod verifies itself. */
public enum StandardWorkload implements Workload {
  /** One register, which all clients read, write and swap. */
  REGISTER {
    @Override
    public CommandSource queries() {
      return (random, client, sequence) -> "read".getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public StateMachine machine() {
      return new RegisterMachine();
    }

    @Override
    public CommandSource commands(final int clients, final int padding) {
      return new RegisterCommands(clients, padding);
    }

    @Override
    public LinearizabilitySearch<?> search(final int commands) {
      return new LinearizabilitySearch<>(new RegisterModel(), steps(SEARCH_STEPS, commands));
    }
  },
  /** A map with a few keys. */
  KEY_VALUE {
    @Override
    public CommandSource queries() {
      return (random, client, sequence) ->
          ("get k" + random.nextInt(KEYS)).getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public StateMachine machine() {
      return new KeyValueMachine();
    }

    @Override
    public CommandSource commands(final int clients, final int padding) {
      return new KeyValueCommands(KEYS, clients, padding);
    }

    @Override
    public LinearizabilitySearch<?> search(final int commands) {
      return new LinearizabilitySearch<>(new KeyValueModel(), steps(SEARCH_STEPS, commands));
    }
  },
  /** Order books of a few symbols. */
  ORDER_BOOK {
    @Override
    public CommandSource queries() {
      return new OrderCommands(BOOKS.symbols(), 1)::query;
    }

    @Override
    public StateMachine machine() {
      return new OrderBookMachine(BOOKS);
    }

    @Override
    public CommandSource commands(final int clients, final int padding) {
      return new OrderCommands(BOOKS.symbols(), clients);
    }

    @Override
    public LinearizabilitySearch<?> search(final int commands) {
      // Each step saves and loads whole books, so allow fewer steps.
      return new LinearizabilitySearch<>(
          new OrderBookModel(BOOKS), steps(SEARCH_STEPS / 10, commands));
    }

    @Override
    public String text(final byte[] bytes) {
      return OrderBookModel.text(bytes);
    }
  };

  private static final int KEYS = 4;
  private static final Limits BOOKS = new Limits(2, 64, 8);
  private static final long SEARCH_STEPS = 50_000;
  private static final int STEPS_PER_COMMAND = 4;

  /** Returns the plan of a seed, including one of these workloads. */
  public static SimulationPlan plan(final long seed) {
    final SeededRandom random = new SeededRandom(SeededRandom.mix(seed ^ 0xB00C));
    return SimulationPlan.draw(seed).withWorkload(values()[random.nextInt(values().length)]);
  }

  private static long steps(final long least, final int commands) {
    return Math.max(least, (long) STEPS_PER_COMMAND * commands);
  }
}
