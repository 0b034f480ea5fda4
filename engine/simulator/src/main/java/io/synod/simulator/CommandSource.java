package io.synod.simulator;

import java.util.random.RandomGenerator;

/** Generates the commands or queries that the clients of a {@link Simulation} send. */
@FunctionalInterface
public interface CommandSource {
  /**
   * Returns a client's next command. It must depend only on the arguments, or a seed will not
   * reproduce its run.
   *
   * @param random the only source of randomness that this method may use.
   * @param client the client's number, from 0.
   * @param sequence the command's sequence number in the client's session, from 1.
   */
  byte[] next(RandomGenerator random, int client, long sequence);
}
