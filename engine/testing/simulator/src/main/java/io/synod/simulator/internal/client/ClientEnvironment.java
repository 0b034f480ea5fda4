package io.synod.simulator.internal.client;

import io.synod.paxos.Member;
import io.synod.simulator.CommandSource;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.plan.ClientFeature;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.agrona.collections.MutableLong;

/**
 * The parts of a run that all simulated clients share.
 *
 * @param queries null if the workload has none.
 * @param features collects the features that the clients have used.
 * @param lastReplyInstance the highest instance of a command whose reply any client has received.
 */
record ClientEnvironment(
    SimulatedCluster cluster,
    SimulationPlan plan,
    NodeContexts contexts,
    Principals principals,
    ClientNetwork network,
    CommandSource commands,
    CommandSource queries,
    ClientRecorder recorder,
    Set<ClientFeature> features,
    MutableLong lastReplyInstance,
    SeededRandom random) {

  /** Records that a feature was used, if the condition holds. */
  void note(final ClientFeature feature, final boolean condition) {
    if (condition) {
      features.add(feature);
    }
  }

  long nowNs() {
    return cluster.nowNs();
  }

  /** Returns the ids of the members that match, in the order of the configuration. */
  List<Integer> nodes(final Predicate<Member> which) {
    return cluster.configuration().members().stream().filter(which).map(Member::id).toList();
  }

  <T> T any(final List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
