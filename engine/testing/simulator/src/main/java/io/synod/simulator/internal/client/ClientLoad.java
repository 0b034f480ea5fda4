package io.synod.simulator.internal.client;

/** Lets a check drive the clients. */
@FunctionalInterface
public interface ClientLoad {
  /**
   * Makes each client send {@code count} more commands, and fails the run unless all are answered.
   *
   * @param event describes the situation in the failure message.
   */
  void commit(int count, String event);
}
