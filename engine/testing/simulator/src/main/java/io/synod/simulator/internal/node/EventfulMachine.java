package io.synod.simulator.internal.node;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.Lifecycle;
import io.synod.api.MetricRegistry;
import io.synod.api.QueryContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.InjectedException;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.Optional;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Wraps a workload's state machine so that it also schedules and cancels timers, pushes messages
 * and publishes events, and in some runs closes sessions and appends {@link NumberedMessages}.
 * These actions derive from a hash of all calls so far. The hash is part of the state, so a missing
 * or reordered call shows as divergence.
 *
 * <p>With {@link Fault#THROWING_CALLBACK}, some calls throw after these actions, so they are
 * applied in part. The workload does not see such a command.
 */
public final class EventfulMachine implements StateMachine {
  private static final int FEW_IDS = 6;

  /** The table of timers must grow for this many. */
  private static final int MANY_IDS = 64;

  private static final long GRID_NS = 10 * SimulationPlan.MILLISECOND;
  private static final int MAX_STEPS = 32;
  private static final int MAX_MESSAGE_LENGTH = 32;
  private static final int CALLS_PER_EXCEPTION = 8;
  private static final DirectBuffer TOO_LONG =
      new UnsafeBuffer(new byte[EventContext.MAX_MESSAGE_LENGTH + 1]);

  private final StateMachine machine;
  private final UnsafeBuffer block = new UnsafeBuffer(new byte[MAX_MESSAGE_LENGTH]);
  private final boolean closesSessions;
  private final int ids;
  private final int maxTimers;
  private final boolean isFaulty;
  private final boolean appendsMessages;
  private final NumberedMessages messages;
  private MetricRegistry.Counter calls = MetricRegistry.Counter.NONE;
  private long callHash;
  private long lastSender;
  private long lastMessage;

  /**
   * Wraps a workload.
   *
   * @param serial numbers the machines of a run. They declare different limits on timers, as the
   *     releases of a service may, and some of these limits are reached.
   */
  public EventfulMachine(final StateMachine machine, final SimulationPlan plan, final int serial) {
    ids = plan.oneIn(4, "many timers") ? MANY_IDS : FEW_IDS;
    maxTimers = serial % 3 == 0 ? Declaration.DEFAULT.maxTimers() : ids - serial % 3 - 1;
    closesSessions = plan.closesSessions();
    isFaulty = plan.has(Fault.THROWING_CALLBACK);
    appendsMessages = plan.appendsMessages();
    messages = new NumberedMessages(() -> lastMessage);
    this.machine = machine;
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    onCall(context, 0, context.sessionId(), context.principal());
    lastSender = closesSessions ? context.sessionId() : 0;
    messages.onCommand();
    if (throwsAt(0) && callHash < 0) {
      // The failure must replace this reply.
      context.reply(block, 0, Long.BYTES);
    }
    maybeThrow(0);
    machine.onCommand(context, buffer, offset, length);
  }

  @Override
  public void onTimer(final EventContext context, final long timerId) {
    onCall(context, 1, timerId, "");
    maybeThrow(0);
  }

  @Override
  public void onSessionOpened(
      final EventContext context, final long sessionId, final String principal) {
    onCall(context, 2, sessionId, principal);
    maybeThrow(0);
  }

  @Override
  public void onSessionClosed(
      final EventContext context, final long sessionId, final SessionCloseReason reason) {
    onCall(context, 3 + reason.ordinal(), sessionId, "");
    maybeThrow(0);
  }

  @Override
  public void onLeaderMessage(
      final EventContext context, final DirectBuffer buffer, final int offset, final int length) {
    if (messages.isNext(buffer, offset)) {
      lastMessage++;
    }
    onCall(context, 6, lastMessage, "");
    maybeThrow(0);
  }

  @Override
  public Optional<Lifecycle> lifecycle() {
    return appendsMessages ? Optional.of(messages) : Optional.empty();
  }

  @Override
  public void onVersionActivated(final EventContext context, final int version) {
    machine.onVersionActivated(context, version);
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    machine.onQuery(context, buffer, offset, length);
    maybeThrow(length);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    output.writeLong(callHash);
    if (closesSessions) {
      output.writeLong(lastSender);
    }
    if (appendsMessages) {
      output.writeLong(lastMessage);
    }
    machine.saveSnapshot(output);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    callHash = input.readLong();
    lastSender = closesSessions ? input.readLong() : 0;
    lastMessage = appendsMessages ? input.readLong() : 0;
    machine.loadSnapshot(input);
  }

  @Override
  public Declaration declaration() {
    return machine.declaration().withMaxTimers(maxTimers);
  }

  @Override
  public void registerMetrics(final MetricRegistry registry) {
    calls = registry.counter("simulated_calls_total", "Callbacks since this node started.");
    machine.registerMetrics(registry);
  }

  @Override
  public long stateHash() {
    return machine.stateHash() * 31 + callHash + lastSender + lastMessage;
  }

  private static void publishTooLong(final EventContext context) {
    if (context.publish(TOO_LONG, 0, TOO_LONG.capacity())) {
      throw new SimulationFailure("an event was published although it is too long");
    }
  }

  private boolean throwsAt(final int salt) {
    return isFaulty && SeededRandom.mix(callHash + salt) % CALLS_PER_EXCEPTION == 0;
  }

  private void maybeThrow(final int salt) {
    if (throwsAt(salt)) {
      InjectedException.throwAny(callHash >> 32);
    }
  }

  private void onCall(
      final EventContext context, final int kind, final long id, final String principal) {
    calls.increment();
    final long event = SeededRandom.mix(id * 7 + kind) + principal.hashCode();
    callHash = SeededRandom.mix(callHash * 31 + event + context.clusterTimeNs());
    final int timer = Math.floorMod(callHash >> 8, ids);
    final int steps = 1 + Math.floorMod(callHash >> 16, MAX_STEPS);
    block.putLong(0, callHash);
    // Deadlines lie on a grid, so that some timers are due together.
    final long deadlineNs = (context.clusterTimeNs() / GRID_NS + steps) * GRID_NS;
    switch (Math.floorMod(callHash, 12)) {
      case 0, 1, 2 -> context.schedule(timer, deadlineNs);
      case 3 -> context.schedule(timer, deadlineNs, steps * GRID_NS);
      case 4, 5 -> context.cancel(timer);
      case 6 -> context.push(EventContext.ALL_SESSIONS, block, 0, steps);
      case 7 -> context.push(id, block, 0, steps);
      case 8 -> context.publish(block, 0, steps);
      case 9 -> publishTooLong(context);
      default -> {
        // The remaining calls cause no action.
      }
    }
    // Commands are far more frequent than the other calls.
    if (closesSessions && Math.floorMod(callHash >> 24, kind == 0 ? 32 : 8) == 0) {
      context.closeSession(lastSender);
      context.closeSession(steps % 2 == 0 ? id : lastSender);
    }
  }
}
