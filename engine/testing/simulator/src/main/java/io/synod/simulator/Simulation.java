package io.synod.simulator;

import io.synod.api.Declaration;
import io.synod.api.StateMachine;
import io.synod.api.Throttle;
import io.synod.client.internal.ClientJvmFlags;
import io.synod.simulator.internal.cluster.SimulatedClock;
import io.synod.simulator.internal.history.Operation;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.PlanChanges;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.report.RunTrace;
import io.synod.simulator.internal.report.SequenceDiagram;
import io.synod.simulator.internal.report.Shrinker;
import io.synod.simulator.internal.run.SimulationRun;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs a state machine in simulated clusters with injected faults, such as crashes, partitions,
 * lost messages and corrupt disks. The nodes and clients run the production code on a simulated
 * network, disk and clock, so a seed always reproduces the same run. Some runs change the members.
 * If the state machine has several versions, every odd seed starts at {@link
 * Declaration#minVersion()} and activates the later ones.
 *
 * <p>A run fails if the state machine is not deterministic, if a snapshot does not restore the
 * state that was saved, if a callback throws an exception that is not {@linkplain #allowException
 * allowed}, if it throws {@linkplain #allowPartialChanges after changing the state}, or if an
 * {@linkplain #invariant invariant} is violated.
 *
 * <p>The entries of a snapshot may come back in another order, if no result depends on it.
 *
 * <p>A run uses only the calling thread. The setters return this simulation and are not
 * thread-safe.
 *
 * @param <M> the type of the state machine.
 */
public final class Simulation<M extends StateMachine> {
  /** The approximate cluster time at which every run starts. The clocks of the nodes differ. */
  public static final Instant START_TIME = Instant.ofEpochSecond(0, SimulatedClock.EPOCH_NS);

  /** The largest number of clients that send commands in a run. */
  public static final int MAX_CLIENTS = SimulationPlan.MAX_CLIENTS;

  private static final int SHOWN_CALLS = 16;

  /** The number of times that a shrunk run, which is known to fail, is repeated if it passes. */
  private static final int REPEATS = 100;

  private record Invariant<M>(String name, Predicate<M> holds) {}

  private final Class<M> type;
  private final boolean hasSeveralVersions;
  private final Supplier<M> machines;
  private final List<Invariant<M>> invariants = new ArrayList<>();
  private final Map<String, Supplier<? extends OutputInvariant>> outputInvariants =
      new LinkedHashMap<>();
  private final List<Class<? extends Throwable>> allowed = new ArrayList<>();
  private Supplier<? extends CommandSource> commands;
  private CommandSource queries;
  private boolean allowsPartialChanges;
  private Function<StateMachine, Throttle> throttles;
  private Function<byte[], String> formatter = Operation::show;

  /** Maps each shrunk plan to the seed of its original run. */
  private final Map<SimulationPlan, Long> shrunk = new ConcurrentHashMap<>();

  private Simulation(
      final Supplier<M> machines, final Class<M> type, final Declaration declaration) {
    this.machines = machines;
    this.type = type;
    hasSeveralVersions = declaration.minVersion() < declaration.maxVersion();
  }

  /**
   * Creates a simulation, which needs {@link #commands} before it can run.
   *
   * @param machines returns a new state machine in its initial state on every call.
   * @throws IllegalStateException if the JVM lacks a flag that Agrona needs.
   */
  @SuppressWarnings("unchecked")
  public static <M extends StateMachine> Simulation<M> of(final Supplier<M> machines) {
    ClientJvmFlags.check();
    final M first = Objects.requireNonNull(machines.get(), "the supplier returned null");
    if (!first.declaration().hasEqualOutput()) {
      throw new IllegalArgumentException(
          "a simulation compares the nodes' replies, but hasEqualOutput is false: supply a state"
              + " machine that answers alike in every role, such as ClusteredServiceMachine.forSimulation");
    }
    return new Simulation<>(machines, (Class<M>) first.getClass(), first.declaration());
  }

  /**
   * Returns the principal of a client in the runs that use authentication, which are about half of
   * all runs. In the other runs, every principal is empty.
   *
   * @param client the number that the {@link CommandSource} receives.
   */
  public static String principal(final int client) {
    return SimulationPlan.principal(client);
  }

  /**
   * Sets the source of the commands that all clients send. This is required.
   *
   * @param source returns commands of at most 4,096 bytes. The thread that runs the simulation
   *     calls it.
   */
  public Simulation<M> commands(final CommandSource source) {
    Objects.requireNonNull(source, "commands");
    return commands(() -> source);
  }

  /**
   * Sets a source of commands that has state, such as the orders that its clients know to be open.
   *
   * @param sources returns a new source for every run.
   */
  public Simulation<M> commands(final Supplier<? extends CommandSource> sources) {
    commands = Objects.requireNonNull(sources, "commands");
    return this;
  }

  /**
   * Sets the source of queries. Clients then query all nodes at every read consistency, and the
   * results are checked against the commands that were applied. By default no queries are sent.
   *
   * @param source returns queries of at most 256 bytes for {@link StateMachine#onQuery}. Its
   *     sequence argument is always 1.
   */
  public Simulation<M> queries(final CommandSource source) {
    queries = checked(source, "queries", SimulationPlan.MAX_QUERY_LENGTH);
    return this;
  }

  /**
   * Sets how a failure report prints commands, queries and replies. By default, a message is
   * printed as text if all its bytes are printable, and otherwise in hexadecimal.
   *
   * @param formatter describes one message in one line.
   */
  public Simulation<M> formatter(final Function<byte[], String> formatter) {
    this.formatter = formatter;
    return this;
  }

  /**
   * Adds an invariant, which is checked on every node after every instance.
   *
   * @param name describes the invariant in a failure report.
   * @param holds returns true if the state is valid. It must not change the state.
   */
  public Simulation<M> invariant(final String name, final Predicate<M> holds) {
    invariants.add(new Invariant<>(name, holds));
    return this;
  }

  /**
   * Adds an invariant of the replies and the published events.
   *
   * @param name describes the invariant in a failure report.
   * @param invariant returns a new invariant for every run.
   * @throws IllegalArgumentException if the name is in use.
   */
  public Simulation<M> outputInvariant(
      final String name, final Supplier<? extends OutputInvariant> invariant) {
    if (outputInvariants.putIfAbsent(name, invariant) != null) {
      throw new IllegalArgumentException("two output invariants have the same name: " + name);
    }
    return this;
  }

  /**
   * Gives the nodes a throttle.
   *
   * @param ofMachine returns the throttle that belongs to a state machine. It is called for every
   *     request, because a simulated node replaces its state machine from time to time.
   */
  public Simulation<M> throttle(final Function<M, Throttle> ofMachine) {
    throttles = ofMachine.compose(type::cast);
    return this;
  }

  /**
   * Allows callbacks to throw exceptions of a class or its subclasses. The nodes then continue as
   * in production, and must all reach the same outcome. A failed command has no reply, so neither
   * its source nor an output invariant sees one.
   *
   * <p>By default an exception fails the run, because it is usually a bug. One at which the state
   * machine {@linkplain Declaration#stoppingOn stops} always does. An allowed exception still fails
   * the run if its callback has {@linkplain #allowPartialChanges changed the state}.
   */
  public Simulation<M> allowException(final Class<? extends Throwable> exception) {
    allowed.add(Objects.requireNonNull(exception, "exception"));
    return this;
  }

  /**
   * Lets a callback throw an {@linkplain #allowException allowed} exception after it has changed
   * the state, set or cancelled a timer, published an event or closed a session. As in production,
   * those effects remain. By default such a callback fails the run, because the cluster keeps half
   * of its work. The check saves a snapshot before each callback, if any exception is allowed.
   */
  public Simulation<M> allowPartialChanges() {
    allowsPartialChanges = true;
    return this;
  }

  /**
   * Simulates one cluster.
   *
   * @param seed determines the cluster's configuration, its clients and its faults.
   * @throws SimulationFailure if a check fails. The message names the check and the seed, and shows
   *     the preceding commands, timers, session events and messages.
   * @throws IllegalStateException if no commands are set.
   */
  public SimulationResult run(final long seed) {
    return run(draw(seed));
  }

  /**
   * Runs a smaller version of a seed's run. The message of a failure includes this call.
   *
   * @param seed the seed of the original run.
   * @param changes the result of {@link #shrink}.
   * @throws SimulationFailure if a check fails.
   * @throws IllegalArgumentException if the changes cannot be parsed.
   * @throws IllegalStateException if no commands are set.
   */
  public SimulationResult run(final long seed, final String changes) {
    final SimulationPlan drawn = draw(seed);
    final SimulationPlan plan = changes.isEmpty() ? drawn : PlanChanges.apply(drawn, changes);
    shrunk.put(plan, seed);
    return run(plan);
  }

  SimulationPlan draw(final long seed) {
    final boolean isUpgraded = hasSeveralVersions && seed % 2 != 0;
    return SimulationPlan.draw(seed, isUpgraded ? Set.of(Fault.UPGRADE) : Set.of());
  }

  SimulationResult run(final SimulationPlan plan) {
    SimulationResult result = runOnce(plan);
    // A state machine that reads a clock or uses its own randomness may not fail in every run.
    for (int i = 0; i < REPEATS && shrunk.containsKey(plan); i++) {
      result = runOnce(plan);
    }
    return result;
  }

  private SimulationResult runOnce(final SimulationPlan plan) {
    final SimulationRun run = prepare(plan);
    final RunTrace trace = new RunTrace(run, this::describe);
    try {
      return run.run();
    } catch (final SimulationFailure ex) {
      throw new SimulationFailure(
          describe(ex.getMessage(), run)
              + lastApplied(run)
              + "\n\n"
              + trace.diagram(ex).render(SequenceDiagram.Format.TEXT)
              + hint(plan),
          ex.getCause());
    }
  }

  /**
   * Searches for a smaller run that fails the same check as a failing seed.
   *
   * @param budget an approximate limit on the duration of the search.
   * @return the changes to pass to {@link #run(long, String)}, which are empty if no smaller run
   *     was found.
   * @throws IllegalArgumentException if the seed's run does not fail.
   * @throws IllegalStateException if no commands are set.
   */
  public String shrink(final long seed, final Duration budget) {
    final SimulationPlan drawn = draw(seed);
    final SimulationPlan smaller =
        new Shrinker(this::prepare, false, budget, step -> {})
            .shrink(drawn)
            .orElseThrow(
                () -> new IllegalArgumentException("this run does not fail: seed=" + seed));
    return PlanChanges.between(drawn, smaller);
  }

  SimulationRun prepare(final SimulationPlan plan) {
    if (commands == null) {
      throw new IllegalStateException("the clients have nothing to send: call commands(…) first");
    }
    final M machine = machines.get();
    final int version =
        plan.has(Fault.UPGRADE)
            ? machine.declaration().minVersion()
            : machine.declaration().maxVersion();
    final CommandSource source =
        checked(commands.get(), "commands", SimulationPlan.MAX_COMMAND_LENGTH);
    final SimulationRun run =
        new SimulationRun(
            plan.withApplicationVersion(version),
            machines,
            source,
            queries,
            this::violatedInvariant);
    outputInvariants.forEach((name, invariant) -> run.check(name, invariant.get()));
    allowed.forEach(run::allow);
    if (!allowed.isEmpty() && !allowsPartialChanges) {
      run.forbidPartialChanges();
    }
    run.throttle(throttles);
    return run;
  }

  private String hint(final SimulationPlan plan) {
    final Long seed = shrunk.get(plan);
    if (seed != null) {
      return "\nto repeat this run: simulation.run("
          + seed
          + "L, \""
          + PlanChanges.between(draw(seed), plan)
          + "\")";
    }
    return plan.equals(draw(plan.seed()))
        ? "\nfor a smaller run: simulation.run("
            + plan.seed()
            + "L, simulation.shrink("
            + plan.seed()
            + "L, Duration.ofMinutes(1)))"
        : "";
  }

  /** Returns the name of the first invariant that a state violates, or null. */
  private String violatedInvariant(final StateMachine machine) {
    for (final Invariant<M> invariant : invariants) {
      try {
        if (!invariant.holds().test(type.cast(machine))) {
          return invariant.name();
        }
      } catch (final RuntimeException ex) {
        return invariant.name() + ", which threw " + ex;
      }
    }
    return null;
  }

  /** Lists the calls that led to the state, which the diagram of the last messages may not show. */
  private String lastApplied(final SimulationRun run) {
    final List<String> lines = run.lastApplied(SHOWN_CALLS, this::describe);
    return lines.isEmpty()
        ? ""
        : "\n\nThe last commands, timers and session events that were applied\n\n  "
            + String.join("\n  ", lines);
  }

  /**
   * Replaces the raw commands and replies in a checker's message with the formatter's descriptions.
   */
  private String describe(final String message, final SimulationRun run) {
    final Map<String, byte[]> named = new HashMap<>();
    run.named().forEach(bytes -> named.put(Operation.show(bytes), bytes));
    if (named.isEmpty()) {
      return message;
    }
    // Match the longest first and only in full, because one message may be a prefix of another.
    final String any =
        named.keySet().stream()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .map(Pattern::quote)
            .collect(Collectors.joining("|", "(?:", ")(?![0-9a-f])"));
    return Pattern.compile(any)
        .matcher(message)
        .replaceAll(found -> Matcher.quoteReplacement(describe(named.get(found.group()))));
  }

  /** A bug in the formatter must not hide the violation that is being reported. */
  private String describe(final byte[] bytes) {
    try {
      return formatter.apply(bytes);
    } catch (final RuntimeException ex) {
      return Operation.show(bytes) + " (the formatter threw " + ex + ")";
    }
  }

  private static CommandSource checked(
      final CommandSource source, final String name, final int maxLength) {
    Objects.requireNonNull(source, name);
    return new CommandSource() {
      @Override
      public void onReply(final int client, final byte[] command, final byte[] reply) {
        tell(client, () -> source.onReply(client, command.clone(), reply.clone()));
      }

      @Override
      public void onPush(final int client, final byte[] message) {
        tell(client, () -> source.onPush(client, message));
      }

      private void tell(final int client, final Runnable call) {
        try {
          call.run();
        } catch (final RuntimeException ex) {
          throw new SimulationFailure(name + "(…) threw " + ex + ": client=" + client, ex);
        }
      }

      @Override
      public byte[] next(final RandomGenerator random, final int client, final long sequence) {
        final byte[] bytes;
        try {
          bytes = source.next(random, client, sequence);
        } catch (final RuntimeException ex) {
          throw new SimulationFailure(
              name + "(…) threw " + ex + ": client=" + client + " sequence=" + sequence, ex);
        }
        if (bytes == null || bytes.length > maxLength) {
          throw new SimulationFailure(
              name
                  + "(…) must give from 0 to "
                  + maxLength
                  + " bytes, and gave "
                  + (bytes == null ? "null" : bytes.length)
                  + ": client="
                  + client
                  + " sequence="
                  + sequence);
        }
        return bytes;
      }
    };
  }
}
