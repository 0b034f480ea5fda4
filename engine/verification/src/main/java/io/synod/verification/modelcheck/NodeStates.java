package io.synod.verification.modelcheck;

import io.synod.paxos.internal.Configuration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The numbered states of one node, with memoized transitions. The real replica executes each
 * transition only once. To continue from a state that the replica has already left, a new replica
 * replays the inputs that led there.
 */
final class NodeStates {
  private final int id;
  private final Bounds bounds;
  private final Hooks hooks;
  private final Configuration configuration;
  private final MessageTable messages;
  private final Map<Facts, Integer> factNumbers;
  private final List<Facts> facts;
  private final List<NodeState> states = new ArrayList<>();
  private final Map<Digest.Value, Integer> numbers = new HashMap<>();
  private final Map<Digest.Value, Integer> coreNumbers = new HashMap<>();
  private final Digest digest = new Digest();
  private final CoreDigest cores;
  private ExploredNode live;
  private int liveState = NodeState.UNKNOWN;
  private long steps;

  NodeStates(
      final int id,
      final Bounds bounds,
      final Hooks hooks,
      final Configuration configuration,
      final MessageTable messages,
      final Map<Facts, Integer> factNumbers,
      final List<Facts> facts) {
    this.id = id;
    this.bounds = bounds;
    this.hooks = hooks;
    this.configuration = configuration;
    this.messages = messages;
    this.factNumbers = factNumbers;
    this.facts = facts;
    cores = new CoreDigest(bounds.ticks() == 0);
    live = newNode();
    liveState = number(live, NodeState.UNKNOWN, 0);
  }

  NodeState get(final int number) {
    return states.get(number);
  }

  int size() {
    return states.size();
  }

  /** Returns the number of distinct transitions that replicas have executed. */
  long steps() {
    return steps;
  }

  /** Returns the state that follows an input. */
  int next(final int state, final int input) {
    final NodeState from = states.get(state);
    int next = from.next(input);
    if (next == NodeState.UNKNOWN) {
      next = step(state, input);
      from.next(input, next);
    }
    return next;
  }

  /** Returns a new replica that has replayed the inputs by which a state was first reached. */
  ExploredNode leadTo(final int state) {
    final List<Integer> path = new ArrayList<>();
    for (int i = state; states.get(i).parent() != NodeState.UNKNOWN; i = states.get(i).parent()) {
      path.add(states.get(i).input());
    }
    final ExploredNode node = newNode();
    for (int i = path.size() - 1; i >= 0; i--) {
      node.apply(path.get(i));
    }

    return node;
  }

  private int step(final int state, final int input) {
    if (liveState != state) {
      live = leadTo(state);
    }
    steps++;
    liveState = NodeState.UNKNOWN;
    try {
      live.apply(input);
    } catch (final RuntimeException ex) {
      states.add(new NodeState(state, input, ex.toString(), bounds.acceptors()));
      return states.size() - 1;
    }
    liveState = number(live, state, input);
    return liveState;
  }

  private ExploredNode newNode() {
    return new ExploredNode(id, bounds, hooks, configuration, messages);
  }

  /** Returns the number of a node's current state, or {@link NodeState#UNKNOWN} if it is new. */
  int find(final ExploredNode node) {
    return numbers.getOrDefault(whole(node, node.digest(digest, cores)), NodeState.UNKNOWN);
  }

  private int number(final ExploredNode node, final int parent, final int input) {
    final Digest.Value core = node.digest(digest, cores);
    final Digest.Value whole = whole(node, core);
    final Integer known = numbers.get(whole);
    if (known != null) {
      return known;
    }
    states.add(
        new NodeState(
            parent,
            input,
            node,
            ownInputs(node),
            sentTo(node),
            coreNumbers.computeIfAbsent(core, unknown -> coreNumbers.size()),
            factNumber(node)));
    numbers.put(whole, states.size() - 1);
    return states.size() - 1;
  }

  private Digest.Value whole(final ExploredNode node, final Digest.Value core) {
    digest.reset().add(core);
    node.sent().forEach(digest::add);
    return digest.value();
  }

  private int factNumber(final ExploredNode node) {
    return factNumbers.computeIfAbsent(
        Facts.of(node, messages),
        found -> {
          facts.add(found);
          return facts.size() - 1;
        });
  }

  private int[][] sentTo(final ExploredNode node) {
    final int[][] sentTo = new int[bounds.acceptors()][];
    for (int i = 0; i < sentTo.length; i++) {
      final int to = i + 1;
      sentTo[i] =
          node.sent().stream()
              .filter(number -> messages.get(number).isFor(to))
              .mapToInt(Integer::intValue)
              .toArray();
    }
    return sentTo;
  }

  private int[] ownInputs(final ExploredNode node) {
    final List<Integer> inputs = new ArrayList<>();
    if (bounds.granularity() == StepGranularity.FINE) {
      inputs.add(Input.RUN);
    }
    if (bounds.ticks() > 0) {
      inputs.add(Input.TICK);
    }
    if (node.disk().unsynced() > 0) {
      inputs.add(Input.SYNC);
    }
    final Configuration effective = node.replica().configuration();
    if (effective.indexOf(id) >= 0
        && effective.member(id).isProposer()
        && bounds.change().mayCampaign(id)) {
      inputs.add(Input.CAMPAIGN);
    }
    if (bounds.change() != ChangeModel.NONE
        && effective.number() == 1
        && node.replica().mayProposeChange()) {
      inputs.add(Input.CHANGE);
    }
    if (bounds.proposals() > 0 && node.mayPropose()) {
      inputs.add(Input.PROPOSE);
    }
    if (bounds.crashes() > 0) {
      final int most = Math.min(Input.MAX_LOST, node.disk().unsynced());
      for (int lost = 0; lost <= most; lost++) {
        inputs.add(Input.struck(Input.NOTHING, lost));
      }
    }
    return inputs.stream().mapToInt(Integer::intValue).toArray();
  }
}
