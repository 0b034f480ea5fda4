package io.synod.simulator.internal.plan;

/** A client feature that was used successfully in a run. A test checks that each one occurs. */
public enum ClientFeature {
  SESSION_CLOSED,
  SESSION_RESUMED,
  SESSION_TAKEN_OVER,
  SESSION_LOST,
  COMMAND_REPLAYED,
  COMMAND_RESENT,
  COMMAND_WITHDRAWN,
  COMMAND_FAILED,
  FAILURE_RESENT,
  BACK_PRESSURE_CLEARED,
  FORWARDED_REPLY,
  PUSH_MISSED,
  LINEARIZABLE_QUERY,
  LEASE_QUERY,
  STALE_QUERY,
  OWN_WRITE_READ
}
