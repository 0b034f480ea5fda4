package io.synod.simulator.internal.history;

import io.synod.simulator.internal.history.SearchResult.Verdict;
import io.synod.simulator.internal.history.Violation.Rule;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A black-box linearizability checker. It searches for an order of a history's operations that
 * explains every reply and respects real-time order, without seeing the log. It applies the
 * algorithm of Wing and Gong, with Lowe's memoisation, to each of the model's partitions. An
 * operation that never returned may take effect at any time after its invocation, or never.
 *
 * <p>The instances that replies name only guide the search and do not affect what counts as a valid
 * order. The problem is NP-complete, so the work is bounded and the verdict may be undecided.
 *
 * @param <S> the state of the model.
 */
public final class LinearizabilitySearch<S> {
  /** The default limit on the steps of a search. */
  public static final long DEFAULT_MAX_STEPS = 500_000;

  private static final int MAX_SHOWN = 12;

  private final Model<S> model;
  private final long maxSteps;

  /** Creates a search with the default limit on steps. */
  public LinearizabilitySearch(final Model<S> model) {
    this(model, DEFAULT_MAX_STEPS);
  }

  /**
   * Creates a search.
   *
   * @param maxSteps the limit on model steps for one partition, or for one prefix of it. Memory
   *     grows with the limit, because each step may retain a state.
   */
  public LinearizabilitySearch(final Model<S> model, final long maxSteps) {
    this.model = model;
    this.maxSteps = maxSteps;
  }

  /**
   * Checks a history. If there are several violations, the result has the earliest in real time.
   */
  public SearchResult search(final History history) {
    return search(history.operations());
  }

  /**
   * Checks operations that are given in invocation order. If there are several violations, the
   * result has the earliest in real time.
   */
  public SearchResult search(final List<Operation> operations) {
    long steps = 0;
    boolean isDecided = true;
    Prefix<S> first = null;
    for (final List<Operation> partition : model.partition(operations)) {
      final OrderSearch<S> search =
          new OrderSearch<>(model, partition, Operation.UNKNOWN, maxSteps);
      final Verdict verdict = search.run();
      steps += search.steps();
      isDecided &= verdict != Verdict.UNDECIDED;
      if (verdict == Verdict.VIOLATION) {
        final Prefix<S> prefix = smallest(partition, search);
        if (first == null || prefix.end < first.end) {
          first = prefix;
        }
      }
    }
    if (first != null) {
      return new SearchResult(Verdict.VIOLATION, steps, violation(first));
    }
    return new SearchResult(isDecided ? Verdict.LINEARIZABLE : Verdict.UNDECIDED, steps, null);
  }

  /** A prefix of the history, up to and including event {@code end}, that is not linearizable. */
  private record Prefix<S>(
      List<Operation> partition, long end, OrderSearch<S> search, boolean isSmallest) {}

  /**
   * Finds the shortest prefix that is not linearizable. Every prefix of a linearizable history is
   * linearizable, so a binary search works. The prefix ends with a response, usually the one that
   * the full search did not get past.
   */
  private Prefix<S> smallest(final List<Operation> partition, final OrderSearch<S> whole) {
    final long[] returns =
        partition.stream()
            .filter(Operation::isCompleted)
            .mapToLong(Operation::returnedAt)
            .sorted()
            .toArray();
    OrderSearch<S> failed = whole;
    boolean isSmallest = true;
    int low = Arrays.binarySearch(returns, whole.reached());
    int high = returns.length - 1;
    int stride = 0;
    while (low < high) {
      final int probe = low + Math.min(stride, (high - low) / 2);
      final OrderSearch<S> search = new OrderSearch<>(model, partition, returns[probe], maxSteps);
      final Verdict verdict = search.run();
      if (verdict == Verdict.VIOLATION) {
        high = probe;
        failed = search;
      } else {
        isSmallest &= verdict == Verdict.LINEARIZABLE;
        low = probe + 1;
        stride = stride * 2 + 1;
      }
    }
    return new Prefix<>(partition, returns[high], failed, isSmallest);
  }

  private Violation violation(final Prefix<S> prefix) {
    final List<Operation> operations =
        prefix.partition.stream().filter(operation -> operation.invokedAt() <= prefix.end).toList();
    final StringBuilder text = new StringBuilder(256);
    text.append("no order explains the replies of ")
        .append(prefix.isSmallest ? "the smallest prefix that is not linearizable" : "a prefix")
        .append(", with operations=")
        .append(operations.size())
        .append(", which ends with the return of");
    append(text, operations.stream().filter(operation -> operation.returnedAt() == prefix.end), 1);
    text.append("\noperations in flight at that time, newest first:");
    append(
        text,
        operations.stream()
            .sorted(Comparator.comparingLong(Operation::invokedAt).reversed())
            .filter(operation -> operation.returnedAt() > prefix.end),
        MAX_SHOWN);
    text.append("\nthe longest valid order has operations=")
        .append(prefix.search.orderLength())
        .append(" and ends with");
    append(text, prefix.search.tail().stream(), MAX_SHOWN);
    return new Violation(Rule.NOT_LINEARIZABLE, operations, text.toString());
  }

  private void append(
      final StringBuilder text, final Stream<Operation> operations, final int atMost) {
    operations.limit(atMost).forEach(operation -> text.append("\n  ").append(operation));
  }
}
