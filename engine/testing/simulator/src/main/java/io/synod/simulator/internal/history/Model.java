package io.synod.simulator.internal.history;

import java.util.List;

/**
 * The sequential specification of an object, against which a history is checked for
 * linearizability.
 *
 * @param <S> the state, which must be immutable, with equality and a hash over its whole content.
 */
public interface Model<S> {
  S initial();

  /**
   * Applies one operation and returns the new state, or null if the object would have replied
   * differently.
   *
   * @param operation the operation. If its outcome is unknown, every reply is valid.
   * @param isReplyKnown false if the reply must be ignored, because it arrived after the prefix
   *     that is being checked.
   */
  S step(S state, Operation operation, boolean isReplyKnown);

  /**
   * Returns true if an operation changes no state in which it is applied. A model that cannot tell
   * returns false, which only slows the search down.
   *
   * @param isReplyKnown true to consider only the states in which the object gives the operation's
   *     reply.
   */
  default boolean isRead(final Operation operation, final boolean isReplyKnown) {
    return false;
  }

  /**
   * Guesses whether the operation {@code open}, whose outcome is unknown, caused the reply of a
   * completed operation. The search tries such operations first.
   */
  default boolean mayExplain(final Operation open, final Operation completed) {
    return false;
  }

  /**
   * Returns true if the operation {@code open}, whose outcome is unknown, may affect the operation
   * directly after it. If it does not in any state, it could equally take effect later or never,
   * and the search need not try it there. A model that cannot tell returns true, which only slows
   * the search down.
   *
   * @param isReplyKnown true if the reply of {@code next} must match.
   * @return false if the two cannot occur in this order, or the first makes no difference to the
   *     second.
   */
  default boolean mayMatter(
      final Operation open, final Operation next, final boolean isReplyKnown) {
    return true;
  }

  /**
   * Splits operations into groups that cannot influence each other's replies. A history is
   * linearizable if each group is. The argument and each group are in invocation order.
   */
  default List<List<Operation>> partition(final List<Operation> operations) {
    return List.of(operations);
  }
}
