package io.synod.simulator.internal.node;

import io.synod.api.SnapshotInput;
import io.synod.codec.client.RejectCode;
import io.synod.codec.frame.Bytes;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaCounter;
import io.synod.paxos.ReplicaListener;
import io.synod.paxos.TransitionCause;
import io.synod.paxos.ValueView;
import io.synod.server.internal.replica.group.Interceptor;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.statemachine.EventSink;
import io.synod.server.internal.statemachine.PushSink;
import io.synod.server.internal.statemachine.QueryApplier;
import io.synod.server.internal.statemachine.ReplySink;
import io.synod.server.internal.statemachine.UserCode;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.ClusterTimeCheck;
import io.synod.simulator.internal.check.CounterCheck;
import io.synod.simulator.internal.check.InjectedException;
import io.synod.simulator.internal.check.LeaderCheck;
import io.synod.simulator.internal.check.ReactionCheck;
import io.synod.simulator.internal.check.ReplyCacheCheck;
import io.synod.simulator.internal.check.SafetyChecker;
import io.synod.simulator.internal.check.ServiceState;
import io.synod.simulator.internal.check.SimulatedMachine;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.cluster.Subject;
import io.synod.simulator.internal.history.AppliedCommand;
import io.synod.simulator.internal.history.Operation;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Reports the events inside one incarnation of a {@link ReplicaGroup} to the checkers. At
 * checkpoints it compares the state with that of the other nodes, and sometimes replaces it with
 * its own snapshot.
 */
final class GroupObserver implements Interceptor, EventSink {
  /** The reasons for which a query may be rejected. The clients check that they apply. */
  private static final Pattern REJECTION =
      Pattern.compile(
          RejectCode.NOT_AUTHORISED.name() + "|max.command.length=|" + QueryApplier.UNREACHED);

  private static final String THROTTLED = RejectCode.LIMIT + ": the query exceeds the rate";

  private final SimulatedNode node;
  private final SimulationPlan plan;
  private final SafetyChecker checker;
  private final SimulatedMachine machine;

  private ReplicaGroup group;
  private ServiceState state;
  private ReplyCacheCheck replyCache;
  private ReactionCheck reactions;
  private LeaderCheck leadership;
  private CounterCheck counters;
  private ChangedCode changedCode;
  private long releasedEvents = Long.MAX_VALUE;
  private final ClusterTimeCheck.Incarnation clusterTime;
  private int position;
  private int slowInstances;
  private boolean hasLostState;
  private boolean hasApplied;
  private long chosenAtStart;
  private boolean isHashWrong;

  /** Creates an observer. Call {@link #attach} before the group starts. */
  GroupObserver(
      final SimulatedNode node,
      final SimulationPlan plan,
      final SafetyChecker checker,
      final SimulatedMachine machine) {
    this.node = node;
    this.plan = plan;
    this.checker = checker;
    this.machine = machine;

    clusterTime = checker.clusterTime().of(node);
  }

  void attach(final ReplicaGroup group, final SimulatedWatchdog watchdog) {
    machine.hooks(watchdog::onCallback, this::onLoaded);
    machine.spendTimeWith(node::spend);
    this.group = group;
    changedCode = new ChangedCode(node, group, machine, checker);
    state = new ServiceState(machine, group.applier());
    replyCache = new ReplyCacheCheck(node.id(), group.applier().sessions(), checker.executions());
    reactions = new ReactionCheck(node, group.replica());
    leadership = new LeaderCheck(node, group.replica(), plan, checker.cluster());
    counters =
        new CounterCheck(node.id(), group.replica().status().counts(), checker.cluster().history());
    node.peers().observers(reactions, leadership, counters, clusterTime, watchdog);
  }

  ChangedCode changedCode() {
    return changedCode;
  }

  void onStarted(final long nowNs) {
    chosenAtStart = group.replica().status().chosenThrough();
    reactions.onStarted(nowNs);
  }

  void onCycleStart(final long nowNs) {
    leadership.onCycleStart(nowNs);
    slowInstances = 0;
  }

  void onCycleEnd(final long nowNs) {
    checkRestored();
    reactions.onCycleEnd(nowNs);
    leadership.onCycleEnd();
    counters.onCycleEnd();
    checker.changes().onCycleEnd(node);
    changedCode.onCycleEnd(releasedEvents);
  }

  void onProposing(final long instance) {
    clusterTime.onProposing(instance);
  }

  void onProposed(final long instance) {
    leadership.onProposed(instance);
    counters.count(ReplicaCounter.PROPOSALS);
  }

  void onQuorum() {
    leadership.onQuorum();
  }

  /** Makes the divergence detector see a wrong running hash or machine hash from now on. */
  void diverge(final boolean isInOutput) {
    if (isInOutput) {
      machine.emitWrongOutput(instance -> true);
      checker.snapshots().exempt(node.id());
    } else {
      isHashWrong = true;
    }
  }

  /** Runs a step of the group in which the divergence detector may hash the state. */
  void runDetector(final Runnable step) {
    machine.reportWrongHash(isHashWrong);
    step.run();
    machine.reportWrongHash(false);
  }

  /** Records the state when a snapshot of it begins. */
  void onSaving() {
    changedCode.onSaving();
    checker.snapshots().onSaved(node.id(), node.appliedThrough(), state, state.save());
  }

  private void onLoaded(final SnapshotInput input) {
    if (node.failsToLoad()) {
      hasLostState = true;
      throw new InjectedException();
    }
    final long instance = ((SnapshotReader) input).head().instance();
    if (hasApplied && instance <= node.appliedThrough()) {
      throw new SimulationFailure("loaded a snapshot of a state that it had: node=" + node.id());
    }
  }

  /** Checks the state if the group has finished loading a snapshot. */
  private void checkRestored() {
    if (!group.isSnapshotInProgress() && machine.takeLoaded()) {
      final long instance = group.replica().status().appliedThrough();
      node.restored(instance);
      changedCode.onLoaded();
      checker.changes().onApplied(node, instance, group.applier().configuration());
      checker.onRestored(node, instance, state, state.save());
      if (group.applier().clusterTimeNs() != checker.executions().timeNs(instance)) {
        throw new SimulationFailure(
            "a snapshot restores another cluster time: node="
                + node.id()
                + " instance="
                + instance);
      }
      checker.executions().onLoaded(node.id(), instance);
    }
  }

  @Override
  public boolean hasRoom() {
    return !node.isFeedStuck();
  }

  @Override
  public void holdAfter(final long number) {
    releasedEvents = number;
  }

  @Override
  public void onEvent(
      final long number,
      final long clusterTimeNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final byte[] event = Bytes.copy(buffer, offset, length);
    checker.feed().onPublished(node.id(), number, clusterTimeNs, event);
  }

  @Override
  public ReplicaListener replica(final ReplicaListener target) {
    return new ReplicaListener() {
      @Override
      public void onChosen(final long instance, final long ballot, final ValueView value) {
        if (group.isSnapshotInProgress()) {
          throw new SimulationFailure(
              "applied during a snapshot: node=" + node.id() + " instance=" + instance);
        }
        if (hasLostState) {
          throw new SimulationFailure("applied after it had lost its state: node=" + node.id());
        }
        node.onChosen(instance, ballot, value);
        position = 0;
        hasApplied = true;
        final long startNs = checker.cluster().nowNs();
        changedCode.apply(() -> runDetector(() -> target.onChosen(instance, ballot, value)));
        checkTimeSlice(startNs);
        onApplied(instance);
      }

      @Override
      public boolean hasTimeAfter(final int delivered) {
        return target.hasTimeAfter(delivered);
      }

      @Override
      public void onLeading(final long ballot) {
        counters.count(ReplicaCounter.ELECTIONS_WON);
        target.onLeading(ballot);
      }

      @Override
      public void onFollowing(final int leader, final long ballot) {
        if (leader == Replica.NO_LEADER) {
          counters.count(ReplicaCounter.STEP_DOWNS);
        }
        reactions.onFollowing(leader, ballot);

        target.onFollowing(leader, ballot);
      }

      @Override
      public void onSnapshotNeeded(final int peer) {
        target.onSnapshotNeeded(peer);
      }

      @Override
      public void onReconfigured() {
        target.onReconfigured();
      }

      @Override
      public void onCampaign(final long ballot, final TransitionCause cause) {
        target.onCampaign(ballot, cause);
      }

      @Override
      public void onStepDown(
          final long ballot, final boolean wasLeader, final TransitionCause cause) {
        target.onStepDown(ballot, wasLeader, cause);
      }
    };
  }

  @Override
  public NanoClock stopwatch(final NanoClock target) {
    return () -> target.nanoTime() + node.owedNs();
  }

  /** The simulator's own signals pass through callbacks, and must not merely fail a request. */
  @Override
  public UserCode.FailureListener failures(final UserCode.FailureListener target) {
    return (callback, call, thrown) -> {
      if (thrown instanceof SimulationFailure || thrown instanceof SimulatedWatchdog.Escape) {
        throw (Error) thrown;
      }
      target.onFailure(callback, call, thrown);
    };
  }

  @Override
  public ReplySink replies(final ReplySink target) {
    return new Replies(target);
  }

  @Override
  public PushSink pushes(final PushSink target) {
    return new SimulatedPushes(
        node.id(), checker.pushes(), target, () -> group.applier().sessions());
  }

  @Override
  public QueryApplier.Sink answers(final QueryApplier.Sink target) {
    return new QueryApplier.Sink() {
      @Override
      public boolean hasCapacity(final long asker) {
        return target.hasCapacity(asker);
      }

      @Override
      public void onAnswer(
          final long asker,
          final long number,
          final boolean isAnswered,
          final long instance,
          final DirectBuffer answer,
          final int length) {
        if (isAnswered && instance < chosenAtStart) {
          throw new SimulationFailure(
              "a query was answered before the log was replayed: node="
                  + node.id()
                  + " instance="
                  + instance);
        }
        if (isAnswered) {
          changedCode.onAnswer();
        }
        checkAnswer(number, isAnswered, answer, length);
        target.onAnswer(asker, number, isAnswered, instance, answer, length);
      }
    };
  }

  /** Only a slow callback takes simulated time. The slice starts after a cycle's first instance. */
  private void checkTimeSlice(final long startNs) {
    if (checker.cluster().nowNs() - startNs > 2 * SimulationPlan.MILLISECOND
        && ++slowInstances > 2) {
      throw new SimulationFailure("a duty cycle applied beyond its time slice: node=" + node.id());
    }
  }

  private void onApplied(final long instance) {
    checker.executions().onBatchApplied(node.id());
    checker.changes().onApplied(node, instance, group.applier().configuration());
    replyCache.onApplied(instance);
    machine.check(instance);
    if (plan.hasCustomWorkload()) {
      final int version = group.applier().applicationVersion();
      checker.states().onApplied(node.id(), instance, machine.wholeHash(version));
    }
    if (!group.isSnapshotInProgress()
        && instance % plan.checkpointInterval() == 0
        && !changedCode.isStateWrong()) {
      final byte[] snapshot = state.save();
      checker.snapshots().onSaved(node.id(), instance, state, snapshot);
      if (plan.reloads(node.id(), instance)) {
        state.reload(snapshot);
        checker.snapshots().onReloaded(node.id(), instance, state);
        checker.executions().onLoaded(node.id(), instance);
      }
    }
    if (group.replica().status().isLeader() && plan.expiresEarly(instance)) {
      // These entries must not end a session that is still active when they are applied.
      group.applier().sessions().forEach(session -> group.proposer().expireSession(session.id()));
    }
  }

  private void checkAnswer(
      final long number, final boolean isAnswered, final DirectBuffer answer, final int length) {
    if (isAnswered && group.isSnapshotInProgress()) {
      throw new SimulationFailure("a query was answered during a snapshot: node=" + node.id());
    }
    if (isAnswered && machine.thrown() != null) {
      throw new SimulationFailure("a query was answered although it threw: node=" + node.id());
    }
    if (!isAnswered
        && machine.thrown() == null
        && !isExpectedRejection(answer.getStringWithoutLengthAscii(0, length))) {
      throw new SimulationFailure(
          "a query was rejected: "
              + answer.getStringWithoutLengthAscii(0, length)
              + ": node="
              + node.id()
              + " session="
              + Subject.QUERY
              + " sequence="
              + number);
    }
  }

  private boolean isExpectedRejection(final String reason) {
    return REJECTION.matcher(reason).lookingAt()
        || (reason.startsWith(THROTTLED) && machine.isThrottled());
  }

  private final class Replies implements ReplySink {
    private final ReplySink target;

    Replies(final ReplySink target) {
      this.target = target;
    }

    @Override
    public void onReply(
        final long sessionId,
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      onOutcome(sessionId, sequence, instance, Bytes.copy(buffer, offset, length));
      target.onReply(sessionId, sequence, instance, buffer, offset, length);
    }

    private void onOutcome(
        final long sessionId, final long sequence, final long instance, final byte[] reply) {
      if (machine.isExecuting()) {
        if (Operation.isFailure(reply) != (machine.thrown() != null)) {
          throw new SimulationFailure(
              "a command's outcome does not tell whether it threw: node="
                  + node.id()
                  + " instance="
                  + instance);
        }
        checker
            .executions()
            .onExecuted(
                node.id(),
                new AppliedCommand(
                    instance,
                    position++,
                    machine.lastTimeNs(),
                    sessionId,
                    sequence,
                    machine.lastCommand()),
                reply);
      } else {
        checker.executions().onRepeated(node.id(), sessionId, sequence, instance, reply);
      }
    }

    @Override
    public void onCommandRejected(
        final long sessionId,
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      final String reason = buffer.getStringWithoutLengthAscii(offset, length);
      if (instance == 0) {
        replyCache.onEvicted(sessionId, sequence, true);
      } else {
        checker.executions().onRefused(node.id(), sessionId, sequence, instance, reason);
      }
      target.onCommandRejected(sessionId, sequence, instance, buffer, offset, length);
    }

    @Override
    public void onCommandFailed(
        final long sessionId, final long sequence, final long instance, final String exception) {
      try {
        onOutcome(sessionId, sequence, instance, Operation.failure());
      } finally {
        machine.checkException();
      }
      target.onCommandFailed(sessionId, sequence, instance, exception);
    }

    @Override
    public void onReplyTooLong(final long sessionId, final long sequence, final int maxLength) {
      throw new SimulationFailure(
          "a reply is too long to check: session="
              + sessionId
              + " sequence="
              + sequence
              + " limit="
              + maxLength);
    }

    @Override
    public void onReplyEvicted(final long sessionId, final long sequence) {
      replyCache.onEvicted(sessionId, sequence, false);
      target.onReplyEvicted(sessionId, sequence);
    }

    @Override
    public void onBatchApplied() {
      target.onBatchApplied();
    }
  }
}
