package io.synod.server.internal.statemachine;

/** The kinds of application code that run on the node's thread. */
public enum Callback {
  COMMAND("a command"),
  TIMER("a timer"),
  SESSION("a session event"),
  LEADER_MESSAGE("a message of the leader"),
  ACTIVATION("the activation of a version"),
  QUERY("a query"),
  AUTHORISER("the authoriser"),
  THROTTLE("the throttle"),
  LIFECYCLE("the lifecycle"),
  STATE_HASH("stateHash()");

  private final String description;

  Callback(final String description) {
    this.description = description;
  }

  /** Names a call for the log. The principal is empty if no named client has caused it. */
  public String describe(final String principal) {
    return principal.isEmpty() ? description : description + " (principal=" + principal + ")";
  }
}
