package io.synod.simulator.internal.history;

/**
 * A call other than a command, as it was delivered to a state machine.
 *
 * @param instance the instance in which the event occurred, from 1.
 * @param position the number of the instance's commands that were applied before the event.
 * @param clusterTimeNs the cluster time that the state machine saw.
 * @param id the id of the timer or the session, or the version.
 * @param principal the principal that opened the session, or empty for other kinds of event.
 * @param message the bytes of a leader's message in hexadecimal, or empty for other kinds of event.
 */
public record AppliedEvent(
    long instance,
    int position,
    long clusterTimeNs,
    Kind kind,
    long id,
    String principal,
    String message) {
  public enum Kind {
    /** A timer fired. */
    TIMER,
    /** A session was opened. */
    OPENED,
    /** A client closed its session. */
    CLOSED,
    /** A session ended because its client was silent. */
    EXPIRED,
    /** The state machine closed a session. */
    TERMINATED,
    /** A leader appended a message. */
    MESSAGE,
    /** An application version was activated. */
    ACTIVATED
  }

  /** Returns whether this event was delivered before a command. */
  public boolean isBefore(final AppliedCommand command) {
    return instance < command.instance()
        || (instance == command.instance() && position <= command.position());
  }
}
