package io.synod.driver;

/**
 * Says in which duty cycles a socket is worth a system call.
 *
 * <p>Most sockets are silent most of the time. One that was found empty often enough is looked at
 * in some cycles only; one that has a datagram is looked at in the very next again. As cycles get
 * shorter by the looks that are left out, a datagram on a silent socket is hardly found later.
 * After a cycle that was long, a whole turn of the {@link InvokedDriver} looks at all.
 */
final class LookPolicy {
  private final int patience;
  private final int stride;
  private int emptyLooks;
  private int cyclesToSkip;

  /**
   * Looks in every cycle at first.
   *
   * @param patience empty looks in succession after which cycles are skipped, from 1.
   * @param stride of so many cycles one is used then, from 1.
   */
  LookPolicy(final int patience, final int stride) {
    this.patience = patience;
    this.stride = stride;
  }

  /** Whether to look in this cycle. Call once a cycle. */
  boolean isDue() {
    if (cyclesToSkip > 0) {
      cyclesToSkip--;
      return false;
    }
    return true;
  }

  /** Takes what a look has found. */
  void looked(final boolean isEmpty) {
    if (!isEmpty) {
      emptyLooks = 0;
      cyclesToSkip = 0;
    } else if (++emptyLooks >= patience) {
      emptyLooks = patience;
      cyclesToSkip = stride - 1;
    }
  }
}
