package io.synod.server.internal.replica.group;

/** Thrown by a {@link ReplicaGroup} that must stop because its state differs from its peers'. */
public final class DivergenceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long instance;
  private final long agreedThrough;

  DivergenceException(final String message, final long instance, final long agreedThrough) {
    super(message);
    this.instance = instance;
    this.agreedThrough = agreedThrough;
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
