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
import io.synod.simulator.internal.plan.SeededRandom;
import java.util.Arrays;
import java.util.Optional;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Wraps a workload's state machine as one release of an application with several versions. Its
 * behaviour and its snapshot format depend on the active version, and its state hash on the
 * release. It keeps the active version in its state, and fails if the engine reports another one.
 */
public final class VersionedMachine implements StateMachine {
  /** The highest application version that any release supports. */
  public static final int MAX_VERSION = 3;

  private final StateMachine machine;
  private final int release;
  private final UnsafeBuffer block = new UnsafeBuffer(new byte[Long.BYTES]);
  private int version = 1;

  /** One counter for each version that has been active, which counts its commands. */
  private final long[] counts = new long[MAX_VERSION];

  /** Creates a state machine that supports the versions from 1 to {@code release}. */
  public VersionedMachine(final StateMachine machine, final int release) {
    this.machine = machine;
    this.release = release;
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    require(context.applicationVersion(), "a command");
    block.putLong(0, ++counts[version - 1]);
    if (version > 1) {
      context.publish(block, 0, version);
    }
    machine.onCommand(context, buffer, offset, length);
  }

  @Override
  public void onVersionActivated(final EventContext context, final int activated) {
    require(activated - 1, "an activation");
    counts[version] = counts[version - 1] * 31 + context.instance();
    version = activated;
    require(context.applicationVersion(), "an activation");
  }

  @Override
  public void onTimer(final EventContext context, final long timerId) {
    require(context.applicationVersion(), "a timer");
    machine.onTimer(context, timerId);
  }

  @Override
  public void onSessionOpened(
      final EventContext context, final long sessionId, final String principal) {
    require(context.applicationVersion(), "a session");
    machine.onSessionOpened(context, sessionId, principal);
  }

  @Override
  public void onSessionClosed(
      final EventContext context, final long sessionId, final SessionCloseReason reason) {
    require(context.applicationVersion(), "a session");
    machine.onSessionClosed(context, sessionId, reason);
  }

  @Override
  public void onLeaderMessage(
      final EventContext context, final DirectBuffer buffer, final int offset, final int length) {
    require(context.applicationVersion(), "a message");
    machine.onLeaderMessage(context, buffer, offset, length);
  }

  @Override
  public Optional<Lifecycle> lifecycle() {
    return machine.lifecycle();
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    require(context.applicationVersion(), "a query");
    machine.onQuery(context, buffer, offset, length);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    require(output.applicationVersion(), "a snapshot");
    for (int i = 0; i < version; i++) {
      output.writeLong(counts[i]);
    }
    machine.saveSnapshot(output);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    version = input.applicationVersion();
    require(version, "a snapshot");
    Arrays.fill(counts, 0);
    for (int i = 0; i < version; i++) {
      counts[i] = input.readLong();
    }
    machine.loadSnapshot(input);
  }

  @Override
  public Declaration declaration() {
    return machine.declaration().withVersions(1, release);
  }

  @Override
  public void registerMetrics(final MetricRegistry registry) {
    machine.registerMetrics(registry);
  }

  @Override
  public long stateHash() {
    return SeededRandom.mix(machine.stateHash() * 31 + Arrays.hashCode(counts)) + release;
  }

  private void require(final int reported, final String occasion) {
    if (reported != version || version > release) {
      throw new SimulationFailure(
          "the state machine sees a wrong or unsupported version at "
              + occasion
              + ": reported="
              + reported
              + " active="
              + version
              + " release="
              + release);
    }
  }
}
