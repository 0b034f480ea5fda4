package io.synod.simulator.internal.history;

import io.synod.simulator.internal.history.SearchResult.Verdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The depth-first search of {@link LinearizabilitySearch} for one partition. It picks an operation
 * that real-time order allows next, checks its reply against the model, and backtracks if no
 * operation fits. A node's configuration is immutable, so backtracking has nothing to undo.
 *
 * <ul>
 *   <li>An operation that changes no state and whose reply fits is linearized at once, without
 *       alternatives. If it could be placed anywhere later, it can also be placed here.
 *   <li>Operations of unknown outcome are deferred, because most histories need few of them. They
 *       are tried at the deepest nodes once the search has backtracked some operations from there.
 *       One is tried only if it changes the state and may affect a candidate for the next
 *       operation; otherwise it could equally take effect later or never. Two in a row are tried
 *       only if both have an effect.
 * </ul>
 */
final class OrderSearch<S> {
  /**
   * A node of the search tree: the linearized operations, the resulting state and the candidates
   * for the next operation.
   */
  private static final class Node<S> {
    final Node<S> parent;

    /**
     * The index of a completed operation, or the complement of the index of one with unknown
     * outcome.
     */
    final int taken;

    final S state;
    final int count;

    /** The first completed operation that is not linearized. Some later ones may be. */
    final int base;

    final BitSet after;
    final BitSet unknownTaken;
    int[] candidates = NONE;
    int[] waiting = NONE;
    int cursor;
    int waitingCursor;
    int likely;
    long earliestReturn;

    Node(
        final Node<S> parent,
        final int taken,
        final S state,
        final int count,
        final int base,
        final BitSet after,
        final BitSet unknownTaken) {
      this.parent = parent;
      this.taken = taken;
      this.state = state;
      this.count = count;
      this.base = base;
      this.after = after;
      this.unknownTaken = unknownTaken;
    }

    boolean isTaken(final int index) {
      return index < base || after.get(index - base);
    }

    /**
     * Returns the priority of this node's next deferred operation. Deep nodes and likely operations
     * come first.
     */
    int priority() {
      return waitingCursor < likely ? count : count - UNLIKELY;
    }
  }

  private static final int[] NONE = {};
  private static final int ROOT = Integer.MAX_VALUE;
  private static final int COMPARISONS_PER_STEP = 16;
  private static final int SLACK = 12;
  private static final int UNLIKELY = 48;
  private static final int TAIL = 6;

  private final Model<S> model;
  private final long maxSteps;
  private final Operation[] completed;
  private final Operation[] unknown;

  /** A guess at each completed operation's position. It affects only the order of the attempts. */
  private final int[] rank;

  private final boolean[] isRead;

  /** Caches {@link Model#mayExplain} for each pair of an unknown and a completed operation. */
  private final BitSet[] guessed;

  private final BitSet[] explains;

  /**
   * Caches {@link Model#mayMatter} for each operation of unknown outcome and its possible
   * successors.
   */
  private final BitSet[] askedOfCompleted;

  private final BitSet[] mattersToCompleted;
  private final BitSet[] mattersToUnknown;

  private final Explored<S> explored = new Explored<>();
  private final Deque<Node<S>> path = new ArrayDeque<>();
  private final PriorityQueue<Node<S>> waiting =
      new PriorityQueue<>(
          Comparator.<Node<S>>comparingInt(node -> -node.priority())
              .thenComparingInt(node -> node.unknownTaken.cardinality()));
  private long steps;
  private Node<S> furthest;
  private boolean isFound;

  /**
   * Creates a search.
   *
   * @param operations the operations in invocation order.
   * @param horizon the last event of the history that is considered.
   */
  OrderSearch(
      final Model<S> model,
      final List<Operation> operations,
      final long horizon,
      final long maxSteps) {
    this.model = model;
    this.maxSteps = maxSteps;
    final List<Operation> known = new ArrayList<>();
    final List<Operation> open = new ArrayList<>();
    for (final Operation operation : operations) {
      if (operation.invokedAt() <= horizon) {
        if (operation.isCompleted() && operation.returnedAt() <= horizon) {
          known.add(operation);
        } else if (!model.isRead(operation, false)) {
          open.add(operation);
        }
      }
    }
    completed = known.toArray(new Operation[0]);
    unknown = open.toArray(new Operation[0]);
    rank = rank(completed);
    guessed = bitSets(unknown.length);
    explains = bitSets(unknown.length);
    askedOfCompleted = bitSets(unknown.length);
    mattersToCompleted = bitSets(unknown.length);
    mattersToUnknown = new BitSet[unknown.length];
    isRead = new boolean[completed.length];
    for (int i = 0; i < isRead.length; i++) {
      isRead[i] = model.isRead(completed[i], true);
    }
  }

  Verdict run() {
    visit(new Node<>(null, ROOT, model.initial(), 0, 0, new BitSet(), new BitSet()));
    while (!isFound) {
      if (path.isEmpty() && waiting.isEmpty()) {
        return Verdict.VIOLATION;
      }
      if (steps + explored.comparisons() / COMPARISONS_PER_STEP > maxSteps) {
        return Verdict.UNDECIDED;
      }
      advance();
    }
    return Verdict.LINEARIZABLE;
  }

  long steps() {
    return steps;
  }

  /** Returns the response event that no order got past. All earlier responses can be explained. */
  long reached() {
    return furthest.earliestReturn;
  }

  /** Returns the last operations of the order that got furthest. */
  List<Operation> tail() {
    final List<Operation> last = new ArrayList<>();
    for (Node<S> node = furthest; node.taken != ROOT && last.size() < TAIL; node = node.parent) {
      last.add(0, operation(node.taken));
    }
    return last;
  }

  /** Returns the number of operations in the order that got furthest. */
  int orderLength() {
    return furthest.count + furthest.unknownTaken.cardinality();
  }

  private void advance() {
    final Node<S> top = path.peekFirst();
    final Node<S> best = waiting.peek();
    if (best != null && (top == null || top.count + SLACK < best.priority())) {
      waiting.remove();
      takeUnknown(best, best.waiting[best.waitingCursor++]);
      await(best);
    } else if (top.cursor < top.candidates.length) {
      take(top, top.candidates[top.cursor++]);
    } else {
      path.removeFirst();
      likelyFirst(top);
      await(top);
    }
  }

  private void await(final Node<S> node) {
    if (node.waitingCursor < node.waiting.length) {
      waiting.add(node);
    }
  }

  private void take(final Node<S> from, final int index) {
    steps++;
    final S next = model.step(from.state, completed[index], true);
    if (next == null) {
      return;
    }
    if (isRead[index]) {
      from.cursor = from.candidates.length;
      from.waiting = NONE;
    }
    int base = from.base;
    BitSet after = (BitSet) from.after.clone();
    after.set(index - base);
    if (index == base) {
      final int moved = after.nextClearBit(0);
      after = after.get(moved, Math.max(moved, after.length()));
      base += moved;
    }
    visit(new Node<>(from, index, next, from.count + 1, base, after, from.unknownTaken));
  }

  private void takeUnknown(final Node<S> from, final int index) {
    steps++;
    final S next = model.step(from.state, unknown[index], false);
    if (next == null || next.equals(from.state)) {
      return;
    }
    if (from.taken < 0) {
      steps++;
      if (next.equals(model.step(from.parent.state, unknown[index], false))) {
        return;
      }
    }
    final BitSet unknownTaken = (BitSet) from.unknownTaken.clone();
    unknownTaken.set(index);
    visit(new Node<>(from, ~index, next, from.count, from.base, from.after, unknownTaken));
  }

  private void visit(final Node<S> node) {
    if (node.count == completed.length) {
      isFound = true;
    } else if (explored.add(node.base, node.after, node.unknownTaken, node.state)) {
      findCandidates(node);
      path.addFirst(node);
      if (furthest == null || node.earliestReturn > furthest.earliestReturn) {
        furthest = node;
      }
    }
  }

  /**
   * Finds the candidates for the next operation: those invoked before the earliest response of the
   * remaining operations.
   */
  private void findCandidates(final Node<S> node) {
    long earliestReturn = Operation.UNKNOWN;
    int[] found = new int[8];
    int count = 0;
    for (int i = node.base;
        i < completed.length && completed[i].invokedAt() < earliestReturn;
        i++) {
      if (!node.isTaken(i)) {
        found = ensureCapacity(found, count);
        int at = count++;
        for (; at > 0 && isBefore(i, found[at - 1]); at--) {
          found[at] = found[at - 1];
        }
        found[at] = i;
        earliestReturn = Math.min(earliestReturn, completed[i].returnedAt());
      }
    }
    node.candidates = Arrays.copyOf(found, count);
    node.earliestReturn = earliestReturn;

    found = new int[8];
    count = 0;
    for (int i = unknown.length - 1; i >= 0; i--) {
      if (unknown[i].invokedAt() < earliestReturn && !node.unknownTaken.get(i)) {
        found = ensureCapacity(found, count);
        found[count++] = i;
      }
    }
    node.waiting = Arrays.copyOf(found, count);
  }

  private boolean isBefore(final int index, final int other) {
    return isRead[index] == isRead[other] ? rank[index] < rank[other] : isRead[index];
  }

  /**
   * Returns the deferred operations that may affect a candidate, directly or through other deferred
   * operations.
   */
  private int[] mattering(final Node<S> node) {
    final BitSet found = new BitSet();
    final Deque<Integer> others = new ArrayDeque<>();
    for (final int open : node.waiting) {
      if (mattersToAny(open, node.candidates)) {
        found.set(open);
        others.add(open);
      }
    }
    while (!others.isEmpty() && found.cardinality() < node.waiting.length) {
      final int next = others.remove();
      for (final int open : node.waiting) {
        if (!found.get(open) && mattersToUnknown(next).get(open)) {
          found.set(open);
          others.add(open);
        }
      }
    }
    return Arrays.stream(node.waiting).filter(found::get).toArray();
  }

  private boolean mattersToAny(final int open, final int[] candidates) {
    for (final int candidate : candidates) {
      if (!askedOfCompleted[open].get(candidate)) {
        askedOfCompleted[open].set(candidate);
        mattersToCompleted[open].set(
            candidate, model.mayMatter(unknown[open], completed[candidate], true));
      }
      if (mattersToCompleted[open].get(candidate)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the operations of unknown outcome that may affect the given one. */
  private BitSet mattersToUnknown(final int next) {
    if (mattersToUnknown[next] == null) {
      mattersToUnknown[next] = new BitSet();
      for (int i = 0; i < unknown.length; i++) {
        mattersToUnknown[next].set(i, model.mayMatter(unknown[i], unknown[next], false));
      }
    }
    return mattersToUnknown[next];
  }

  /** Moves the deferred operations that may explain a mismatched reply to the front. */
  private void likelyFirst(final Node<S> node) {
    node.waiting = mattering(node);
    final int[] sorted = new int[node.waiting.length];
    int first = 0;
    int last = sorted.length;
    for (int i = sorted.length - 1; i >= 0; i--) {
      if (!isLikely(node.waiting[i], node.candidates)) {
        sorted[--last] = node.waiting[i];
      }
    }
    for (final int index : node.waiting) {
      if (first < last && isLikely(index, node.candidates)) {
        sorted[first++] = index;
      }
    }
    node.waiting = sorted;
    node.likely = first;
  }

  private boolean isLikely(final int open, final int[] candidates) {
    for (final int candidate : candidates) {
      if (!guessed[open].get(candidate)) {
        guessed[open].set(candidate);
        explains[open].set(candidate, model.mayExplain(unknown[open], completed[candidate]));
      }
      if (explains[open].get(candidate)) {
        return true;
      }
    }
    return false;
  }

  private static BitSet[] bitSets(final int count) {
    final BitSet[] sets = new BitSet[count];
    Arrays.setAll(sets, i -> new BitSet());
    return sets;
  }

  private static int[] ensureCapacity(final int[] array, final int count) {
    return count < array.length ? array : Arrays.copyOf(array, count * 2);
  }

  private Operation operation(final int taken) {
    return taken < 0 ? unknown[~taken] : completed[taken];
  }

  /**
   * Guesses the order from the instances that the replies name, and then from the response times.
   */
  private static int[] rank(final Operation[] operations) {
    final Integer[] order = new Integer[operations.length];
    Arrays.setAll(order, i -> i);
    Arrays.sort(
        order,
        Comparator.<Integer>comparingLong(i -> operations[i].instance())
            .thenComparingLong(i -> operations[i].returnedAt()));
    final int[] rank = new int[operations.length];
    for (int i = 0; i < order.length; i++) {
      rank[order[i]] = i;
    }
    return rank;
  }
}
