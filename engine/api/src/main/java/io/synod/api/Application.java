package io.synod.api;

import java.util.Optional;

/**
 * Makes a state machine available to the {@code synod} command, which runs nodes with it, replays
 * journals through it, and prints its commands and events.
 *
 * <p>An implementation needs a public constructor without arguments. If it is listed in {@code
 * META-INF/services/io.synod.api.Application}, the command finds it by name. A program that embeds
 * a node does not need this interface. To add an authoriser, a throttle or an event filter,
 * implement {@code io.synod.server.NodeApplication}.
 */
public interface Application {
  /**
   * Returns the name that data directories, snapshots and peers record. A node refuses data and
   * peers with another name, so the name must not change during the life of a cluster. An embedded
   * node sets the same name with {@code application.name}.
   *
   * @return 1 to 128 ASCII letters, digits and the characters {@code . _ - $}.
   */
  String name();

  /** Creates a state machine in its initial state. Each call must return a new instance. */
  StateMachine createStateMachine();

  /**
   * Returns a formatter for one thread. The default recognises nothing, so tools print messages by
   * the SBE schemas on the class path, or else in hex.
   */
  default ApplicationFormatter formatter() {
    return new ApplicationFormatter() {};
  }

  /**
   * Returns the workload with which a node warms up this application's code, if the setting {@code
   * warm.up} is on. By default there is none, and a node warms up only the engine.
   */
  default Optional<WarmUpWorkload> warmUpWorkload() {
    return Optional.empty();
  }
}
