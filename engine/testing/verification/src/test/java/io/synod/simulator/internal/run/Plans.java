package io.synod.simulator.internal.run;

import static io.synod.simulator.internal.plan.SimulationPlan.MILLISECOND;

import io.synod.paxos.Configuration;
import io.synod.paxos.ReplicaSettings;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.verification.workload.StandardWorkload;
import java.util.Set;

/** Plans with three servers and one client, for tests that follow a script instead of a seed. */
final class Plans {
  private static final Configuration SERVERS = Configuration.servers(1, 2, 3);

  private Plans() {}

  /** Returns a plan with a small window, in which only the given faults may be injected. */
  static SimulationPlan small(final Fault... faults) {
    return small(5 * MILLISECOND, 10 * MILLISECOND, faults);
  }

  /**
   * Returns a plan with a small window, in which only the given faults may be injected.
   *
   * @param retryNs the interval at which nodes repeat a request.
   * @param thinkNs the mean time between the client's duty cycles.
   */
  static SimulationPlan small(final long retryNs, final long thinkNs, final Fault... faults) {
    return new SimulationPlan(
        1,
        new StandardWorkload(1),
        SERVERS,
        16,
        1 << 16,
        1024,
        50 * MILLISECOND,
        250 * MILLISECOND,
        retryNs,
        false,
        0,
        1,
        1,
        0,
        thinkNs,
        400 * MILLISECOND,
        MILLISECOND / 10,
        32,
        0,
        0,
        Set.of(faults),
        SimulationPlan.UNLIMITED);
  }

  /**
   * Returns a plan without faults that has production's window and timeouts.
   *
   * @param clientNs the mean time between a client's duty cycles, and its maximum delay to a node.
   */
  static SimulationPlan production(final long clientNs) {
    final ReplicaSettings production = ReplicaSettings.defaults(1, SERVERS);
    return new SimulationPlan(
        1,
        new StandardWorkload(2),
        SERVERS,
        production.windowInstances(),
        production.windowBytes(),
        16 * 1280,
        production.heartbeatIntervalNs(),
        production.electionTimeoutNs(),
        production.retryIntervalNs(),
        false,
        0,
        1,
        1,
        0,
        clientNs,
        1_000 * MILLISECOND,
        clientNs,
        1_000,
        10,
        2_000 * MILLISECOND,
        Set.of(),
        SimulationPlan.UNLIMITED);
  }
}
