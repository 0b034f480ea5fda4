package io.synod.verification.modelcheck;

import io.synod.paxos.internal.Configuration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.ToIntFunction;
import org.agrona.collections.LongArrayList;
import org.agrona.collections.LongHashSet;

/**
 * An explicit-state model checker for the real {@code Replica} code. It visits every reachable
 * state of a small cluster breadth first, and checks the Paxos invariants ({@link Rules}) in each.
 *
 * <p>A cluster state consists of each node's state, including all messages that the node has ever
 * sent. A sent message may arrive at any later time, any number of times, or never, so loss,
 * duplication and reordering need no bound. A crash and the following restart are one step, because
 * a node that is down is indistinguishable from one that receives nothing. Elections need no
 * timeout: any proposer may campaign at any moment.
 *
 * <p>Two reductions keep the state space small. If a step only adds sent messages, only the
 * resulting state is explored, because it allows every behaviour of the original. Node states are
 * merged if they behave identically from then on (see {@link CoreDigest}).
 *
 * <p>An instance is single-threaded and performs one run.
 */
public final class ModelChecker {
  private static final int KEY_BITS = 63;
  private static final int[] NO_MESSAGES = {};

  private final Bounds bounds;
  private final Configuration configuration;
  private final Rules rules;
  private final MessageTable messages = new MessageTable();
  private final List<Facts> facts = new ArrayList<>();
  private final NodeStates[] nodes;
  private final int bits;
  private final LongHashSet visited = new LongHashSet(1 << 16);
  private final LongHashSet sound = new LongHashSet(1 << 10);
  private final List<LongArrayList> levels = new ArrayList<>();
  private Consumer<Result> listener = result -> {};
  private long transitions;
  private Violation violation;

  /** Creates a checker for the unmodified protocol. */
  public ModelChecker(final Bounds bounds) {
    this(bounds, Hooks.NONE);
  }

  /** Creates a checker in which hooks decorate each replica's dependencies. */
  public ModelChecker(final Bounds bounds, final Hooks hooks) {
    this.bounds = bounds;
    configuration = bounds.origin();
    rules =
        new Rules(
            bounds.change() == ChangeModel.NONE
                ? List.of(configuration)
                : List.of(configuration, bounds.next(1)));
    bits = KEY_BITS / bounds.acceptors();
    nodes = new NodeStates[bounds.acceptors()];
    final Map<Facts, Integer> numbers = new HashMap<>();
    for (int i = 0; i < nodes.length; i++) {
      nodes[i] = new NodeStates(i + 1, bounds, hooks, configuration, messages, numbers, facts);
    }
  }

  /**
   * Sets a listener that is called after each completed depth of the search, and returns this
   * checker.
   */
  public ModelChecker onProgress(final Consumer<Result> listener) {
    this.listener = listener;
    return this;
  }

  /**
   * Explores until all states are visited, an invariant is violated or the state limit is reached.
   */
  public Result run() {
    levels.add(new LongArrayList());
    visit(opening());
    boolean complete = false;
    while (violation == null && visited.size() < bounds.maxStates() && !complete) {
      final LongArrayList level = levels.get(levels.size() - 1);
      levels.add(new LongArrayList());
      for (int i = 0; i < level.size() && violation == null; i++) {
        successors(level.getLong(i), this::visit);
        if (visited.size() >= bounds.maxStates()) {
          break;
        }
      }
      complete = levels.get(levels.size() - 1).isEmpty();
      listener.accept(result(false));
    }
    return result(complete && violation == null && visited.size() < bounds.maxStates());
  }

  /** Returns the state from which the search starts. See {@link ChangeModel}. */
  private long opening() {
    if (bounds.change() == ChangeModel.NONE) {
      return 0;
    }
    long state = after(0, 1, Input.CAMPAIGN);
    state = roundTrip(roundTrip(state, 1, 2), 1, 2);
    state = roundTrip(state, 1, 3);
    if (bounds.change() == ChangeModel.STALE_VOTES) {
      for (int i = 0; i < 3; i++) {
        state = after(state, 1, Input.PROPOSE);
      }
      return roundTrip(roundTrip(after(state, 2, Input.CAMPAIGN), 2, 3), 2, 3);
    }
    if (bounds.change() == ChangeModel.OVERTAKEN) {
      return roundTrip(after(after(state, 1, Input.CHANGE), 2, Input.CAMPAIGN), 2, 3);
    }
    return state;
  }

  private long roundTrip(final long clusterState, final int from, final int to) {
    return deliver(deliver(clusterState, from, to), to, from);
  }

  private long deliver(final long clusterState, final int from, final int to) {
    long state = clusterState;
    for (final int message : nodes[from - 1].get(stateOf(state, from - 1)).sentTo(to - 1)) {
      state = after(state, to, message);
    }
    return state;
  }

  private long after(final long clusterState, final int id, final int input) {
    final int state = stateOf(clusterState, id - 1);
    return moved(clusterState, id - 1, state, nodes[id - 1].next(state, input));
  }

  NodeStates[] nodes() {
    return nodes;
  }

  private Result result(final boolean complete) {
    long nodeStates = 0;
    long steps = 0;
    for (final NodeStates each : nodes) {
      nodeStates += each.size();
      steps += each.steps();
    }
    return new Result(
        bounds,
        visited.size(),
        transitions,
        levels.size() - 1,
        nodeStates,
        steps,
        facts.stream().mapToLong(Facts::highestInstance).max().orElse(0),
        messages.size(),
        complete,
        violation);
  }

  /** Passes each successor of a cluster state to the visitor, until the visitor ends the search. */
  private boolean successors(final long clusterState, final LongPredicate visitor) {
    final long withMoreMessages = withMoreMessages(clusterState);
    if (withMoreMessages != clusterState) {
      transitions++;
      return visitor.test(withMoreMessages);
    }
    final boolean mayCrash = used(clusterState, NodeState::crashes) < bounds.crashes();
    boolean wanted = true;
    for (int i = 0; i < nodes.length && wanted; i++) {
      final int state = stateOf(clusterState, i);
      for (final int input : nodes[i].get(state).ownInputs()) {
        if (wanted && isWithinBounds(clusterState, input, mayCrash)) {
          wanted = follow(clusterState, i, state, input, mayCrash, visitor);
        }
      }
      for (int j = 0; j < nodes.length && wanted; j++) {
        for (final int message : arriving(clusterState, j, i)) {
          wanted = wanted && follow(clusterState, i, state, message, mayCrash, visitor);
        }
      }
    }
    return wanted;
  }

  /**
   * Looks for a successor that differs only in that a node has sent more messages. Only that
   * successor needs to be explored: it allows every behaviour of this state, and additional
   * messages never hide a violation.
   */
  private long withMoreMessages(final long clusterState) {
    for (int i = 0; i < nodes.length; i++) {
      final int state = stateOf(clusterState, i);
      for (int j = 0; j < nodes.length; j++) {
        for (final int message : arriving(clusterState, j, i)) {
          final int next = nodes[i].next(state, message);
          if (next != state && nodes[i].get(next).hasSameCore(nodes[i].get(state))) {
            return moved(clusterState, i, state, next);
          }
        }
      }
    }
    return clusterState;
  }

  /** Returns the messages that may arrive from one node at another, given by their indexes. */
  private int[] arriving(final long clusterState, final int from, final int to) {
    return bounds.change().areConnected(from + 1, to + 1)
        ? nodes[from].get(stateOf(clusterState, from)).sentTo(to)
        : NO_MESSAGES;
  }

  private long moved(final long clusterState, final int node, final int from, final int to) {
    if (to >= 1L << bits) {
      throw new IllegalStateException(
          "node " + (node + 1) + " has too many states: states=" + to + " bits=" + bits);
    }
    return clusterState + ((long) (to - from) << (node * bits));
  }

  /**
   * Visits the successors for one input. If the fsync is part of the step, a crash may interrupt
   * the step. Otherwise a crash is a step of its own.
   */
  private boolean follow(
      final long clusterState,
      final int node,
      final int state,
      final int input,
      final boolean mayCrash,
      final LongPredicate visitor) {
    boolean wanted = follow(clusterState, node, state, input, visitor);
    if (mayCrash && bounds.granularity() == StepGranularity.WHOLE && !Input.isStruck(input)) {
      for (int lost = 0; lost <= Input.MAX_LOST && wanted; lost++) {
        wanted = follow(clusterState, node, state, Input.struck(input, lost), visitor);
      }
    }
    return wanted;
  }

  private boolean follow(
      final long clusterState,
      final int node,
      final int state,
      final int input,
      final LongPredicate visitor) {
    final int next = nodes[node].next(state, input);
    if (next == state) {
      return true;
    }
    transitions++;
    return visitor.test(moved(clusterState, node, state, next));
  }

  private boolean isWithinBounds(final long clusterState, final int input, final boolean mayCrash) {
    return switch (input) {
      case Input.CAMPAIGN -> used(clusterState, NodeState::campaigns) < bounds.campaigns();
      case Input.PROPOSE -> used(clusterState, NodeState::proposals) < bounds.proposals();
      case Input.TICK -> used(clusterState, NodeState::ticks) < bounds.ticks();
      default -> mayCrash || !Input.isStruck(input);
    };
  }

  private int used(final long clusterState, final ToIntFunction<NodeState> count) {
    int used = 0;
    for (int i = 0; i < nodes.length; i++) {
      used += count.applyAsInt(nodes[i].get(stateOf(clusterState, i)));
    }
    return used;
  }

  private boolean visit(final long clusterState) {
    if (visited.add(clusterState)) {
      levels.get(levels.size() - 1).addLong(clusterState);
      final String rule = broken(clusterState);
      if (rule != null) {
        violation = new Violation(nodes.length, rule, path(clusterState));
      }
    }
    return violation == null;
  }

  private String broken(final long clusterState) {
    long key = 0;
    for (int i = 0; i < nodes.length; i++) {
      final NodeState state = nodes[i].get(stateOf(clusterState, i));
      if (state.failure() != null) {
        return state.failure() + ": node=" + (i + 1);
      }
      key = (key << bits) | state.facts();
    }
    if (!sound.add(key)) {
      return null;
    }
    final List<Facts> known = new ArrayList<>();
    for (int i = 0; i < nodes.length; i++) {
      known.add(facts.get(nodes[i].get(stateOf(clusterState, i)).facts()));
    }
    return rules.broken(known);
  }

  /** Reconstructs a path to a state of the deepest level by searching backwards. */
  private List<Violation.Step> path(final long clusterState) {
    final List<Violation.Step> path = new ArrayList<>();
    final long[] target = {clusterState};
    for (int depth = levels.size() - 2; depth >= 0; depth--) {
      final LongArrayList level = levels.get(depth);
      for (int i = 0; i < level.size(); i++) {
        final long from = level.getLong(i);
        final boolean[] leads = {false};
        successors(
            from,
            next -> {
              leads[0] |= next == target[0];
              return !leads[0];
            });
        if (leads[0]) {
          path.add(0, step(from, target[0]));
          target[0] = from;
          break;
        }
      }
    }
    return path;
  }

  private Violation.Step step(final long from, final long to) {
    for (int i = 0; i < nodes.length; i++) {
      final int before = stateOf(from, i);
      final int after = stateOf(to, i);
      if (before != after) {
        final NodeState state = nodes[i].get(before);
        for (final int input : state.knownInputs()) {
          if (state.next(input) == after) {
            final int plain = Input.plain(input);
            return new Violation.Step(i + 1, input, plain < 0 ? null : messages.get(plain));
          }
        }
      }
    }
    throw new IllegalStateException("no step leads from " + from + " to " + to);
  }

  private int stateOf(final long clusterState, final int node) {
    return (int) ((clusterState >>> (node * bits)) & ((1L << bits) - 1));
  }
}
