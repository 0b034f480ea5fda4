package io.synod.verification.tla;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ValueView;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.cluster.SimulatedStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Observes a simulated cluster, and records each change of a node as a {@link Turn}. */
final class BehaviourRecorder {
  private final SimulatedCluster cluster;
  private final int instances;
  private final List<Turn> turns = new ArrayList<>();
  private final Map<Integer, Turn> last = new HashMap<>();
  private final Map<Integer, Set<Message>> sending = new HashMap<>();
  private final Map<Integer, Set<String>> sent = new HashMap<>();
  private final Map<Integer, Integer> lives = new HashMap<>();

  /**
   * Starts observing a cluster that has not been started yet.
   *
   * @param instances the maximum number of instances that the run may use.
   */
  BehaviourRecorder(final SimulatedCluster cluster, final int instances) {
    this.cluster = cluster;
    this.instances = instances;
    cluster.network().observer((from, to, message, fate) -> onSent(from, message));
  }

  /** Restarts a crashed node. */
  void restart(final int id) {
    cluster.start(id);
    lives.merge(id, 1, Integer::sum);
    sent.remove(id);
    observe();
  }

  /** Records the changes since the last call. Call this after every event. */
  void observe() {
    for (final SimulatedNode node : cluster.nodes()) {
      if (!node.isUp()) {
        continue;
      }
      final Turn turn = turn(node);
      if (!turn.sent().isEmpty() || !turn.sameState(last.put(node.id(), turn))) {
        turns.add(turn);
      }
    }
  }

  List<Turn> turns() {
    return turns;
  }

  private void onSent(final int from, final Message message) {
    final String text = BehaviourModule.term(message);
    if (!text.isEmpty() && sent.computeIfAbsent(from, id -> new HashSet<>()).add(text)) {
      sending.computeIfAbsent(from, id -> new LinkedHashSet<>()).add(message);
    }
  }

  private Turn turn(final SimulatedNode node) {
    final SimulatedStore store = node.store();
    final Configuration sealed = node.replica().status().configuration();
    final List<Turn.Held> records = new ArrayList<>();
    for (int i = 1; i <= instances; i++) {
      records.add(held(store, i, sealed));
    }
    if (node.replica().status().tail() > instances) {
      throw new IllegalStateException("the run exceeded its instance limit: " + instances);
    }
    final Set<Message> messages = sending.remove(node.id());
    return new Turn(
        node.id(),
        lives.getOrDefault(node.id(), 0),
        store.promised(),
        store.durablePromise(),
        records,
        node.replica().status().chosenThrough(),
        sealed,
        messages == null ? List.of() : List.copyOf(messages));
  }

  /**
   * The store keeps the votes that a seal drops, so they are left out here. If the replica did not
   * drop them, its promises would report them and the run would be rejected.
   */
  private static Turn.Held held(
      final SimulatedStore store, final long instance, final Configuration sealed) {
    final long ballot = store.read(instance, new ValueView());
    return ballot == 0 || (instance > sealed.instance() && ballot < Ballot.floor(sealed.number()))
        ? Turn.Held.NONE
        : new Turn.Held(
            ballot,
            new String(store.value(instance), ISO_8859_1),
            store.durableBallot(instance) == ballot);
  }
}
