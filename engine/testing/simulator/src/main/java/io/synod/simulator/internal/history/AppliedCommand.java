package io.synod.simulator.internal.history;

/**
 * A command as it was applied from the log.
 *
 * @param instance the instance that holds the command, from 1.
 * @param position the index in the instance's batch, from 0.
 * @param clusterTimeNs the cluster time that the state machine saw.
 * @param session the id of the session that sent the command.
 * @param sequence the command's sequence number in that session.
 * @param command the command's bytes, which must not be modified.
 */
public record AppliedCommand(
    long instance, int position, long clusterTimeNs, long session, long sequence, byte[] command) {
  boolean isAfter(final AppliedCommand other) {
    return instance > other.instance || (instance == other.instance && position > other.position);
  }

  @Override
  public String toString() {
    return "instance="
        + instance
        + " position="
        + position
        + " session="
        + session
        + " sequence="
        + sequence
        + " ["
        + Operation.show(command)
        + "]";
  }
}
