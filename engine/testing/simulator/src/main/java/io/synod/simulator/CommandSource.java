package io.synod.simulator;

import java.util.random.RandomGenerator;

/** Generates the commands or queries that the clients of a {@link Simulation} send. */
@FunctionalInterface
public interface CommandSource {
  /**
   * Returns a client's next command. It must depend only on the arguments of this source's calls,
   * or a seed will not reproduce its run. A client with a full window discards the command, and
   * asks for that sequence number again.
   *
   * @param random the only source of randomness that this method may use.
   * @param client the client's number, from 0.
   * @param sequence the command's sequence number in the client's session, from 1.
   */
  byte[] next(RandomGenerator random, int client, long sequence);

  /**
   * Called when a client receives the reply to a command, once and in the order of its commands. A
   * client that crashes or loses its session misses replies. A source of queries is not called.
   */
  default void onReply(final int client, final byte[] command, final byte[] reply) {}

  /** Called when a client receives a push, at most once and in order with its replies. */
  default void onPush(final int client, final byte[] message) {}
}
