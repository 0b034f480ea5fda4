package io.synod.api;

import org.agrona.MutableDirectBuffer;

/**
 * Includes a state machine in the warm-up of a node. Before the node starts, it runs a temporary
 * cluster of three nodes in its own JVM, so that the JIT compiler compiles the code of a commit. A
 * workload supplies the state machines and the requests of that cluster, which are then discarded.
 *
 * <p>The JIT compiler optimises only the branches that it has seen, so the requests should resemble
 * those of production. One thread makes all calls. If a call throws, the node logs a warning and
 * starts without completing the warm-up.
 */
public interface WarmUpWorkload {
  /** The result of {@link #encodeQuery} if the state machine answers no queries. */
  int NO_QUERY = -1;

  /**
   * Creates a state machine in its initial state. Each call must return a new instance, which
   * shares no state with the real one and has no external effects. Three of them are in use at
   * once, beside the real one, so give them a small capacity.
   */
  StateMachine createStateMachine();

  /**
   * Encodes a command at index 0 of a buffer. A warm-up may send millions of commands, so they must
   * not make the state grow without limit.
   *
   * @param sequence the number of the command, from 1. Commands are applied in this order.
   * @param buffer has a capacity of {@code max.command.length}.
   * @return the length of the command in bytes.
   */
  int encodeCommand(long sequence, MutableDirectBuffer buffer);

  /**
   * Encodes a query as {@link #encodeCommand} encodes a command.
   *
   * @return the length of the query in bytes, or {@link #NO_QUERY}, which is the default.
   */
  default int encodeQuery(final long number, final MutableDirectBuffer buffer) {
    return NO_QUERY;
  }
}
