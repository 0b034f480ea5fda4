package io.synod.simulator.internal.run;

import io.synod.api.StateMachine;
import io.synod.server.internal.statemachine.SnapshotBytes;
import io.synod.server.internal.statemachine.SnapshotDigest;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.history.AppliedCommand;
import io.synod.simulator.internal.history.AppliedEvent;
import io.synod.simulator.internal.history.History;
import io.synod.simulator.internal.history.LogOrderCheck;
import io.synod.simulator.internal.history.Operation;
import io.synod.simulator.internal.history.Replay;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Tells a faulty snapshot from nondeterminism after a run has failed. Both make replicas differ.
 * The snapshot is the cause if replays of the log agree with each other as long as they load no
 * snapshot, but not with a replay that restores its state after every instance.
 */
final class SnapshotDiagnosis {
  /** Every replay is repeated, so that chance is not mistaken for the effect of a snapshot. */
  private static final int REPEATS = 6;

  /** The state machine that loads each snapshot. */
  private enum Target {
    NONE,
    NEW,
    USED
  }

  /** What can be seen of a state machine after an instance. */
  private record Observation(long instance, long outputHash, long stateHash, String violation) {}

  private final Supplier<? extends StateMachine> machines;
  private final Function<StateMachine, String> invariant;
  private final IntFunction<String> principals;
  private final int firstVersion;
  private final NavigableMap<Long, List<BiConsumer<Replay, StateMachine>>> calls = new TreeMap<>();

  /** The version that an instance activates. */
  private final NavigableMap<Long, Integer> activations = new TreeMap<>();

  /** The exception of the load that has last ended a replay. */
  private RuntimeException loadFailure;

  /**
   * Takes the arguments of a {@link LogOrderCheck}, and an invariant that returns its violation.
   */
  SnapshotDiagnosis(
      final Supplier<? extends StateMachine> machines,
      final Function<StateMachine, String> invariant,
      final IntFunction<String> principals,
      final int firstVersion) {
    this.machines = machines;
    this.invariant = invariant;
    this.principals = principals;
    this.firstVersion = firstVersion;
  }

  /** Returns the fault of the snapshots, or null if the log shows none. */
  SimulationFailure find(
      final History history, final List<AppliedCommand> log, final List<AppliedEvent> events) {
    addCalls(log, events);
    if (calls.isEmpty()) {
      // A node may have failed to load a snapshot of the initial state.
      callsOf(0);
    }
    history.operations().stream().filter(Operation::isQuery).forEach(this::addQuery);
    try {
      final SimulationFailure failure = compare(Target.NEW);
      return failure == null ? compare(Target.USED) : failure;
    } catch (final RuntimeException | AssertionError ex) {
      // The state machine fails in another way, which the run has reported.
      return null;
    }
  }

  /**
   * Returns the fault that would show if the remaining versions were activated after the log, or
   * null. A field that the old snapshot format loses has no effect before that.
   */
  SimulationFailure findAtActivation(
      final List<AppliedCommand> log, final List<AppliedEvent> events) {
    final int maxVersion = machines.get().declaration().maxVersion();
    if (firstVersion == maxVersion || log.isEmpty()) {
      return null;
    }
    addCalls(log, events);
    final long timeNs =
        Math.max(
            log.get(log.size() - 1).clusterTimeNs(),
            events.stream().mapToLong(AppliedEvent::clusterTimeNs).max().orElse(0));
    final int active = activations.isEmpty() ? firstVersion : activations.lastEntry().getValue();
    for (int next = active + 1; next <= maxVersion; next++) {
      addEvent(
          new AppliedEvent(
              calls.lastKey() + 1, 0, timeNs, AppliedEvent.Kind.ACTIVATED, next, "", ""));
    }
    return compare(Target.NEW);
  }

  private void addCalls(final List<AppliedCommand> log, final List<AppliedEvent> events) {
    calls.clear();
    activations.clear();
    final Queue<AppliedEvent> waiting = new ArrayDeque<>(events);
    for (final AppliedCommand command : log) {
      while (!waiting.isEmpty() && waiting.peek().isBefore(command)) {
        addEvent(waiting.remove());
      }
      callsOf(command.instance()).add((replay, machine) -> replay.apply(machine, command));
    }
    waiting.forEach(this::addEvent);
  }

  private void addEvent(final AppliedEvent event) {
    if (event.kind() == AppliedEvent.Kind.ACTIVATED) {
      activations.put(event.instance(), (int) event.id());
    }
    callsOf(event.instance()).add((replay, machine) -> replay.hear(machine, event));
  }

  /** A query without an answer may have ended the run, so it is asked of the last state. */
  private void addQuery(final Operation query) {
    final long instance =
        query.isCompleted() || calls.isEmpty() ? query.instance() : calls.lastKey();
    final String principal = principals.apply(query.client());
    callsOf(instance)
        .add((replay, machine) -> replay.ask(machine, principal, instance, query.command()));
  }

  private List<BiConsumer<Replay, StateMachine>> callsOf(final long instance) {
    return calls.computeIfAbsent(instance, each -> new ArrayList<>());
  }

  private SimulationFailure compare(final Target target) {
    final List<Observation> plain = replay(Target.NONE);
    final List<Observation> restored = replay(target);
    final int at = Arrays.mismatch(plain.toArray(), restored.toArray());
    if (at < 0 || !repeats(Target.NONE, plain) || !repeats(target, restored)) {
      return null;
    }
    final RuntimeException thrown = at == restored.size() ? loadFailure : null;
    // Each instance is observed twice, and the first time precedes its load.
    final Integer activated = at % 2 == 0 ? activations.get(plain.get(at).instance) : null;
    return new SimulationFailure(
        "the state machine's snapshot is faulty: "
            + describe(target, thrown, activated)
            + ": instance="
            + plain.get(at).instance
            + "\n  Replays of the log agree with each other unless they load snapshots.",
        thrown);
  }

  private boolean repeats(final Target target, final List<Observation> first) {
    return IntStream.range(0, REPEATS).allMatch(i -> replay(target).equals(first));
  }

  private static String describe(
      final Target target, final RuntimeException thrown, final Integer activated) {
    if (target == Target.USED) {
      return "loadSnapshot does not replace the state that it finds; reset every field first";
    }
    if (activated != null) {
      return "the activation of version "
          + activated
          + " reveals state that the earlier snapshots lack; do not update a new field before its"
          + " version is active";
    }
    return thrown != null
        ? "loadSnapshot cannot load what saveSnapshot wrote: " + thrown
        : "a restored state differs from the saved one; saveSnapshot and loadSnapshot must cover"
            + " every field, and no result may depend on the order of a hash table";
  }

  /** Returns the observations before and after each load, up to the first load that throws. */
  private List<Observation> replay(final Target target) {
    final List<Observation> seen = new ArrayList<>();
    final Replay replay = new Replay(firstVersion);
    StateMachine machine = machines.get();
    StateMachine used = target == Target.USED ? afterAllCalls() : null;
    for (final long instance : calls.keySet()) {
      for (final BiConsumer<Replay, StateMachine> call : calls.get(instance)) {
        call.accept(replay, machine);
      }
      seen.add(observe(instance, replay, machine));
      if (target != Target.NONE) {
        final StateMachine next = target == Target.NEW ? machines.get() : used;
        if (!restore(machine, next, replay.applicationVersion())) {
          break;
        }
        used = machine;
        machine = next;
      }
      seen.add(observe(instance, replay, machine));
    }
    return seen;
  }

  /** The first load must find a state too, because the run may have ended after one instance. */
  private StateMachine afterAllCalls() {
    final Replay replay = new Replay(firstVersion);
    final StateMachine machine = machines.get();
    calls.values().forEach(each -> each.forEach(call -> call.accept(replay, machine)));
    return machine;
  }

  private boolean restore(final StateMachine from, final StateMachine to, final int version) {
    final byte[] snapshot = SnapshotBytes.save(from, version);
    try {
      SnapshotBytes.load(to, version, snapshot);
      return true;
    } catch (final RuntimeException ex) {
      loadFailure = ex;
      return false;
    }
  }

  private Observation observe(
      final long instance, final Replay replay, final StateMachine machine) {
    return new Observation(
        instance,
        replay.outputHash(),
        SnapshotDigest.of(machine, replay.applicationVersion()),
        invariant.apply(machine));
  }
}
