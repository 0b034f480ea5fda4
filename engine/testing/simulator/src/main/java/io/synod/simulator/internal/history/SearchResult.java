package io.synod.simulator.internal.history;

/**
 * The result of a {@link LinearizabilitySearch}.
 *
 * @param steps the number of model steps that were tried.
 * @param violation the violation if the verdict is {@link Verdict#VIOLATION}, otherwise null.
 */
public record SearchResult(Verdict verdict, long steps, Violation violation) {
  /** Whether an order was found. */
  public enum Verdict {
    /** An order explains every reply. */
    LINEARIZABLE,
    /** No order explains every reply. */
    VIOLATION,
    /** The search reached its limit on steps without a verdict. */
    UNDECIDED
  }
}
