package io.synod.server.internal.statemachine;

import io.synod.api.Lifecycle;
import io.synod.api.LocalNode;
import io.synod.api.SnapshotPolicy;
import java.util.Objects;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;

/**
 * Calls the {@link Lifecycle} of a state machine, if it has one. The role may change while another
 * thread owns the state machine, so this class records the change and reports it later.
 */
public final class LifecycleInvoker implements LocalNode {
  /** Appends the messages of the leader. */
  @FunctionalInterface
  public interface Log {
    /** Copies a message, or returns false on back pressure. */
    boolean append(DirectBuffer buffer, int offset, int length);
  }

  private static final long NEVER = Long.MAX_VALUE;

  private final UserCode code;
  private final Lifecycle lifecycle;
  private final int nodeId;
  private final IntSupplier maxCommandLength;
  private final Log log;
  private final boolean isOnRequest;

  /** This node leads, and has applied its predecessors' log when it has applied this instance. */
  private long leadsAfter = NEVER;

  private long latestBallot;
  private long reportedBallot;
  private boolean hasTriedToStart;
  private boolean isStarted;
  private boolean isToldToLead;

  /** Whether the leadership of which the state machine was last told has ended. */
  private boolean isDeposed;

  private boolean isWorking;
  private LongConsumer dissents = difference -> {};
  private volatile String warning = "";

  /** Creates the invoker. If the node is not a learner, it makes no calls. */
  public LifecycleInvoker(
      final UserCode code,
      final int nodeId,
      final boolean isLearner,
      final IntSupplier maxCommandLength,
      final Log log) {
    this.code = code;
    this.nodeId = nodeId;
    this.maxCommandLength = maxCommandLength;
    this.log = log;
    isOnRequest = code.declaration().snapshotPolicy() == SnapshotPolicy.ON_REQUEST;
    lifecycle = isLearner ? code.lifecycle().orElse(null) : null;
  }

  /** Sets the listener for {@link #dissent}. By default it is ignored. */
  public void dissentListener(final LongConsumer listener) {
    dissents = listener;
  }

  /** Notes that this node leads in a ballot, and that its own proposals follow an instance. */
  public void onLeading(final long ballot, final long recoveredThrough) {
    latestBallot = ballot;
    leadsAfter = recoveredThrough;
  }

  /** Notes that this node does not lead. */
  public void onFollowing() {
    leadsAfter = NEVER;
    isDeposed = isToldToLead;
  }

  /** Reports the start and any change of the role. Call this before an instance is applied. */
  public void update(final long appliedThrough) {
    if (lifecycle == null) {
      return;
    }
    ensureStarted();
    if (isDeposed) {
      isDeposed = false;
      reportRole(false);
    }
    if (!isToldToLead && appliedThrough >= leadsAfter) {
      reportedBallot = latestBallot;
      reportRole(true);
    }
  }

  /** Does an {@link #update} and the background work, and returns the amount of work done. */
  public int doWork(final long appliedThrough, final long nowNs) {
    // A blank node may need a peer's snapshot, which only an unused state machine could load.
    if (lifecycle == null || (appliedThrough == 0 && isOnRequest && leadsAfter != 0)) {
      return 0;
    }
    update(appliedThrough);
    final TimeSlices.Slice slice = code.time().background();
    if (!slice.begin()) {
      return 0;
    }
    isWorking = true;
    try {
      return code.doWork(slice, lifecycle, nowNs);
    } finally {
      isWorking = false;
    }
  }

  /** Reports the start, unless that has been done. */
  public void ensureStarted() {
    if (lifecycle != null && !hasTriedToStart) {
      hasTriedToStart = true;
      code.onStart(lifecycle, this);
      isStarted = true;
    }
  }

  /** Reports the end, if the start was reported. No other thread may use the state machine. */
  public void stop() {
    if (isStarted) {
      isStarted = false;
      UserCode.onStop(lifecycle);
    }
  }

  /** Returns the state machine's warning, or an empty string. Any thread may call this. */
  public String warning() {
    return warning;
  }

  @Override
  public void warn(final String text) {
    warning = Objects.requireNonNull(text, "text");
  }

  @Override
  public void dissent(final long difference) {
    dissents.accept(difference);
  }

  @Override
  public int nodeId() {
    return nodeId;
  }

  @Override
  public long ballot() {
    return reportedBallot;
  }

  @Override
  public int maxMessageLength() {
    return Math.max(maxCommandLength.getAsInt(), BatchBuilder.MAX_TEXT_LENGTH);
  }

  @Override
  public boolean append(final DirectBuffer buffer, final int offset, final int length) {
    // Other callbacks run inside the replica, which must not be entered again.
    if (!isWorking) {
      throw new IllegalStateException(
          "append is valid only in Lifecycle.doWork: keep the message until then");
    }
    checkLength(length);
    buffer.boundsCheck(offset, length);
    if (!isToldToLead || isDeposed) {
      return false;
    }
    code.enterEngine();
    try {
      final boolean isAppended = log.append(buffer, offset, length);
      code.gate().release();
      return isAppended;
    } catch (final RuntimeException | Error e) {
      code.onEngineFailure(e);
      throw e;
    }
  }

  private void checkLength(final int length) {
    final int limit = maxMessageLength();
    if (length < 0 || length > limit) {
      throw new IllegalArgumentException(
          "a message of the leader must have from 0 to "
              + limit
              + " bytes, but has "
              + length
              + ": raise max.command.length");
    }
  }

  private void reportRole(final boolean isLeader) {
    isToldToLead = isLeader;
    code.onRoleChange(lifecycle, isLeader);
  }
}
