package io.synod.testkit;

import io.synod.api.StateMachine;
import io.synod.codec.frame.Bytes;
import io.synod.paxos.Configuration;
import io.synod.server.internal.statemachine.ApplicationMetrics;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.QueryInvoker;
import io.synod.server.internal.statemachine.ReplySink;
import io.synod.server.internal.statemachine.SnapshotBytes;
import io.synod.server.internal.statemachine.SnapshotDigest;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/** Records the actions of a harness, and repeats them with and without snapshots. */
final class ReplayCheck {
  /** Which state machine continues after each action, and what a difference then means. */
  private enum Reload {
    NEVER(
        "the state machine is not deterministic; do not use clocks, random numbers or static fields"),
    INTO_NEW(
        "the snapshot is incomplete; saveSnapshot and loadSnapshot must cover every field, and no"
            + " result may depend on the order of a hash table"),
    INTO_USED("loadSnapshot does not replace the state that it finds; reset every field first");

    private final String diagnosis;

    Reload(final String diagnosis) {
      this.diagnosis = diagnosis;
    }
  }

  /** Receives a call that has thrown. The failure is null if the call was not one of the log. */
  @FunctionalInterface
  interface FailureHandler {
    void onFailure(WatchedMachine.Failure failure, String call, Throwable thrown);
  }

  private record Action(long instance, Consumer<Replica> call) {}

  private final List<Action> actions = new ArrayList<>();
  private final Configuration configuration;
  private final byte[] firstSnapshot;
  private final byte[] firstSystemState;
  private final long firstTimeNs;

  /** The replica that {@link #repeatLast} keeps, so that it applies each action only once. */
  private Replica follower;

  private int followed;

  /**
   * Begins at an applier's system state, and at a snapshot or, if that is null, the initial state.
   */
  ReplayCheck(
      final Configuration configuration, final CommandApplier applier, final byte[] snapshot) {
    this.configuration = configuration;
    firstSnapshot = snapshot;
    firstSystemState = SnapshotBytes.save(applier.systemState()::save);
    firstTimeNs = applier.clusterTimeNs();
  }

  void onApplied(final long instance, final DirectBuffer value) {
    actions.add(
        new Action(
            instance, replica -> replica.applier.apply(instance, value, 0, value.capacity())));
  }

  void onQuery(final long instance, final String principal, final DirectBuffer query) {
    actions.add(new Action(instance, replica -> replica.ask(instance, principal, query)));
  }

  /**
   * Repeats the last action on another state machine, and compares the states before and after each
   * callback that throws. That is as good as watching the original, unless the test has changed the
   * original directly or the state machine is not deterministic.
   */
  void repeatLast(final Supplier<StateMachine> machines, final FailureHandler handler) {
    try {
      if (follower == null) {
        follower = new Replica(machines);
      }
      follower.watched.budget(0);
      follower.applier.code().failureListener((callback, call, thrown) -> {});
      while (followed < actions.size() - 1) {
        actions.get(followed++).call.accept(follower);
      }
      follower.watched.takeFailure();
      follower.watched.budget(Long.MAX_VALUE);
      follower
          .applier
          .code()
          .failureListener(
              (callback, call, thrown) ->
                  handler.onFailure(follower.watched.takeFailure(), call, thrown));
      actions.get(followed++).call.accept(follower);
    } catch (final RuntimeException e) {
      // The test cannot be repeated, which verify() reports if the test cares.
      forgetFollower();
    }
  }

  /** Makes {@link #repeatLast} start again, for example with another release. */
  void forgetFollower() {
    follower = null;
    followed = 0;
  }

  /** Each pass rules out a cause that would also fail the later passes. */
  void verify(final Supplier<StateMachine> machines) {
    for (final Reload reload : Reload.values()) {
      final Replica plain = new Replica(machines);
      final Replica other = new Replica(machines);
      for (final Action action : actions) {
        action.call.accept(plain);
        action.call.accept(other);
        other.reload(reload, action);
        final String difference = plain.difference(other);
        if (difference != null) {
          throw failure(reload, action, difference, null);
        }
      }
    }
  }

  private static AssertionError failure(
      final Reload reload, final Action action, final String symptom, final Throwable cause) {
    return new AssertionError(
        reload.diagnosis + ": " + symptom + " at instance=" + action.instance, cause);
  }

  /** An applier whose state machine can be exchanged. */
  private final class Replica implements ReplySink {
    private final Supplier<StateMachine> machines;
    private final WatchedMachine watched;
    private final CommandApplier applier;
    private final QueryInvoker queries;
    private StateMachine current;
    private StateMachine former;

    /** The result of the last query, or null if it was rejected. */
    private byte[] result;

    Replica(final Supplier<StateMachine> machines) {
      this.machines = machines;
      current = create();
      final StateMachine forwarder =
          (StateMachine)
              Proxy.newProxyInstance(
                  StateMachine.class.getClassLoader(),
                  new Class<?>[] {StateMachine.class},
                  (proxy, method, arguments) -> forward(method, arguments));
      watched = new WatchedMachine(forwarder);
      applier = new CommandApplier(watched, this);
      applier.restore(configuration);
      SnapshotBytes.load(applier.systemState()::load, firstSystemState);
      applier.restore(0, firstTimeNs, 0);
      queries = new QueryInvoker(applier);
      if (firstSnapshot != null) {
        SnapshotBytes.load(current, applier.applicationVersion(), firstSnapshot);
      }
    }

    void ask(final long instance, final String principal, final DirectBuffer query) {
      queries.invoke(principal, instance, query, 0, query.capacity());
      result = queries.isRejected() ? null : Bytes.copy(queries.buffer(), 0, queries.length());
    }

    void reload(final Reload reload, final Action action) {
      if (reload == Reload.NEVER) {
        return;
      }
      final int version = applier.applicationVersion();
      final byte[] snapshot = SnapshotBytes.save(current, version);
      final StateMachine next = reload == Reload.INTO_USED && former != null ? former : create();
      try {
        SnapshotBytes.load(next, version, snapshot);
      } catch (final RuntimeException e) {
        throw failure(reload, action, "the load threw " + e, e);
      }
      former = current;
      current = next;
    }

    /** Describes how another replica differs, or returns null. */
    String difference(final Replica other) {
      if (applier.systemHash() != other.applier.systemHash()) {
        return "a reply, push, event or timer differs";
      }
      if (!Arrays.equals(result, other.result)) {
        return "the result of a query differs";
      }
      return digest() == other.digest() ? null : "the state differs";
    }

    @Override
    public void onReply(
        final long sessionId,
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      // The system hash covers the reply.
    }

    @Override
    public void onBatchApplied() {}

    private long digest() {
      return SnapshotDigest.of(current, applier.applicationVersion());
    }

    private StateMachine create() {
      final StateMachine machine = machines.get();
      ApplicationMetrics.of(machine);
      return machine;
    }

    private Object forward(final Method method, final Object[] arguments) throws Throwable {
      try {
        return method.invoke(current, arguments);
      } catch (final InvocationTargetException e) {
        throw e.getCause();
      }
    }
  }
}
