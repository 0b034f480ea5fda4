package io.synod.server.internal.replica.group;

/**
 * Thrown by a {@link ReplicaGroup} that must stop because its state differs from its peers' or from
 * a recorded hash.
 */
public final class DivergenceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long instance;
  private final long agreedThrough;
  private final boolean isInReplay;

  DivergenceException(
      final String message,
      final long instance,
      final long agreedThrough,
      final boolean isInReplay) {
    super(message);
    this.instance = instance;
    this.agreedThrough = agreedThrough;
    this.isInReplay = isInReplay;
  }

  /** Whether the node was still replaying, so that none of its files holds the wrong state. */
  public boolean isInReplay() {
    return isInReplay;
  }

  /** The instance at which the state hashes differ. */
  public long instance() {
    return instance;
  }

  /** The last instance at which the state hashes were equal, or 0 if there is none. */
  public long agreedThrough() {
    return agreedThrough;
  }
}
