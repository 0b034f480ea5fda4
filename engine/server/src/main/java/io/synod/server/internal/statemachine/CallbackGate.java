package io.synod.server.internal.statemachine;

import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpIdleStrategy;

/**
 * Lends the engine to other threads while the node's thread runs the user's code. Between {@link
 * #enter} and {@link #reclaim}, that thread uses neither the replica nor the network. Another
 * thread may then borrow them to keep the node alive during a slow callback, so the engine still
 * has one writer at a time. A callback pays one uncontended compare-and-set for this.
 */
public final class CallbackGate {
  private static final int IN_ENGINE = 0;
  private static final int IN_CALLBACK = 1;
  private static final int BORROWED = 2;

  private final AtomicInteger state = new AtomicInteger(IN_ENGINE);
  private IdleStrategy idleStrategy = NoOpIdleStrategy.INSTANCE;
  private Runnable backPressure = () -> {};
  private Callback callback;
  private String principal;
  private long calls;

  /** Sets how the node's thread waits for a borrower. By default it spins. */
  public void idleStrategy(final IdleStrategy strategy) {
    idleStrategy = strategy;
  }

  /**
   * Sets how a callback that sends megabytes waits for its readers. By default it does not wait.
   */
  public void backPressure(final Runnable wait) {
    backPressure = wait;
  }

  /** Starts a callback on behalf of a principal, which may be empty. Callbacks do not nest. */
  public void enter(final Callback kind, final String ofPrincipal) {
    callback = kind;
    principal = ofPrincipal;
    calls++;
    release();
  }

  /**
   * Lends the engine to the calling thread if a callback is running. The thread may then read the
   * properties of that callback, and must call {@link #release} soon.
   */
  public boolean tryBorrow() {
    return state.compareAndSet(IN_CALLBACK, BORROWED);
  }

  /** Gives up the engine while the callback continues. */
  public void release() {
    state.setRelease(IN_CALLBACK);
  }

  public Callback callback() {
    return callback;
  }

  public String principal() {
    return principal;
  }

  /** Returns the number of callbacks that have started. */
  public long calls() {
    return calls;
  }

  /**
   * Lets the watchdog keep the node alive while its thread waits to deliver a callback's output.
   */
  public void lendDuring(final IdleStrategy wait) {
    release();
    wait.idle();
    reclaim();
  }

  void awaitReaders() {
    backPressure.run();
  }

  /** Takes the engine back for the node's thread, after waiting for any borrower. */
  public void reclaim() {
    while (state.compareAndExchange(IN_CALLBACK, IN_ENGINE) == BORROWED) {
      idleStrategy.idle();
    }
  }
}
