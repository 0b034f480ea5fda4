package io.synod.aeron.internal;

import io.synod.aeron.internal.RequestList.Kind;
import java.util.function.LongConsumer;

/**
 * Compares the messages that the service has sent here with the leader's digests in the log, and
 * derives this node's {@linkplain io.synod.api.LocalNode#dissent dissent}.
 *
 * <p>The dissent identifies the first difference, so it is equal on nodes that share a state. Each
 * leader begins its term with its own dissent. Its answers are then the ones that count, so the
 * nodes that share that dissent withdraw it, and all others dissent. A replay of the log therefore
 * reaches the same verdict without asking a peer.
 */
public final class DigestCheck {
  private static final long NONE = 0;
  private static final long NO_LOAD = -1;

  /** Separates negated interim counts from the far lower counts that mark a change of the role. */
  private static final long MIN_INTERIM_ID = Long.MIN_VALUE / 2;

  private final ContainerState state;
  private LongConsumer mismatches = position -> {};
  private LongConsumer dissents = value -> {};
  private boolean actsOnRole;
  private long dissent = NONE;

  /**
   * The log position of a snapshot whose seconds have yet to be compared. The process that saved it
   * may have seen the service ask for its role.
   */
  private long loadedAt = NO_LOAD;

  DigestCheck(final ContainerState state) {
    this.state = state;
  }

  /**
   * Sets the listeners.
   *
   * @param onMismatch receives each log position at which the messages differ from the leader's.
   * @param onDissent receives each new dissent.
   */
  public void listeners(final LongConsumer onMismatch, final LongConsumer onDissent) {
    mismatches = onMismatch;
    dissents = onDissent;
  }

  long dissent() {
    return dissent;
  }

  /** Notes that the service has asked for its role while it handled an event of the log. */
  void onRoleRead() {
    actsOnRole = true;
  }

  /** No node saves a snapshot while it dissents. */
  void onLoaded() {
    dissent = NONE;
    loadedAt = state.logPosition;
  }

  /**
   * Adds the digest of the current second so far, for a second that no later event has ended. Its
   * count is negated, so release 0.1 ignores it.
   */
  void addInterimDigest(final RequestList group) {
    if (state.sentCount > 0) {
      group.add(state.logPosition, Kind.DIGEST, -state.sentCount, state.sentHash);
    }
  }

  /**
   * Takes a digest of the leader. This node's own digest is the first request of its callback.
   *
   * @param pending this node's requests from the digest's log position on.
   */
  void onDigest(final long position, final long id, final long hash, final RequestList pending) {
    if (id < 0 && id > MIN_INTERIM_ID) {
      if (position == state.logPosition) {
        compare(position, state.sentCount, state.sentHash, -id, hash);
      }
      return;
    }
    if (!pending.isEmpty()) {
      compare(position, pending.id(pending.head()), pending.value(pending.head()), id, hash);
    }
    if (position > loadedAt) {
      loadedAt = NO_LOAD;
    }
  }

  /** Takes the dissent with which a leader has begun its term. */
  void onNewTerm(final long ofLeader) {
    if (ofLeader != NONE && (dissent == ofLeader || dissent == NONE)) {
      dissent(dissent == NONE ? identify(ofLeader, 0) : NONE);
    }
  }

  /** Followers may send nothing, or less if the service asks for its role. */
  private void compare(
      final long position,
      final long ownCount,
      final long ownHash,
      final long leaderCount,
      final long leaderHash) {
    final boolean maySendLess = actsOnRole || loadedAt != NO_LOAD;
    if (Math.min(ownCount, leaderCount) > 0
        && (ownCount == leaderCount || !maySendLess)
        && ownHash != leaderHash) {
      mismatches.accept(position);
      if (dissent == NONE) {
        dissent(identify(position, ownHash));
      }
    }
  }

  private void dissent(final long value) {
    dissent = value;
    dissents.accept(value);
  }

  /** Returns a hash that is never {@link #NONE}. */
  private static long identify(final long first, final long second) {
    return ServiceOutput.mix(ServiceOutput.mix(first) ^ second) | 1;
  }
}
