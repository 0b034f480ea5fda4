package io.synod.server.common;

/** Determines where Aeron's media driver runs. */
public enum DriverMode {
  /** On the node's thread, as part of its duty cycle. This is the best choice with few cores. */
  INVOKER,

  /** On three additional threads: conductor, sender and receiver. This needs spare cores. */
  DEDICATED,
  /**
   * In another process, whose directory {@code aeron.dir} must name. An external driver does not
   * validate datagrams, so only trusted hosts may have access to the node's UDP ports.
   */
  EXTERNAL
}
