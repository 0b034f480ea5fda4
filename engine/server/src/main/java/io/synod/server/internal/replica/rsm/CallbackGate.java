package io.synod.server.internal.replica.rsm;

import io.synod.api.StateMachine;
import io.synod.api.StateMachineException;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpIdleStrategy;

/**
 * The boundary between the engine and application code on the node's thread. Between {@link #enter}
 * and {@link #exit}, that thread uses neither the replica nor the network. Another thread may then
 * borrow them to keep the node alive during a slow callback, so the engine still has one writer at
 * a time. A callback pays one uncontended compare-and-set for this.
 */
public final class CallbackGate {
  /** Receives the exceptions after which the node continues. */
  @FunctionalInterface
  public interface FailureListener {
    /**
     * Called on the node's thread after a callback has thrown. {@code call} names its principal and
     * its position in the log.
     */
    void onFailure(Callback callback, String call, Throwable thrown);
  }

  private static final int IN_ENGINE = 0;
  private static final int IN_CALLBACK = 1;
  private static final int BORROWED = 2;

  private final AtomicInteger state = new AtomicInteger(IN_ENGINE);
  private final InputView input = new InputView();
  private FailureListener failures = (callback, call, thrown) -> {};
  private IdleStrategy idleStrategy = NoOpIdleStrategy.INSTANCE;
  private Runnable backPressure = () -> {};
  private Callback callback;
  private String principal;
  private long calls;

  /** Sets the listener for exceptions. By default they are ignored. */
  public void failureListener(final FailureListener listener) {
    failures = listener;
  }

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

  /** Returns a view of the next callback's input, which is valid until {@link #exit}. */
  public DirectBuffer input(final DirectBuffer buffer, final int offset, final int length) {
    return input.wrap(buffer, offset, length);
  }

  /** Starts a callback on behalf of a principal, which may be empty. Callbacks do not nest. */
  public void enter(final Callback kind, final String ofPrincipal) {
    callback = kind;
    principal = ofPrincipal;
    calls++;
    release();
  }

  /** Ends a callback, after waiting for any thread that has borrowed the engine. */
  public void exit() {
    reclaim();
    input.clear();
  }

  /** Reports that the last callback has thrown. {@code position} is a list of key=value pairs. */
  public void onFailure(final String position, final Throwable thrown) {
    failures.onFailure(callback, describe(position), thrown);
  }

  /** Reports that the last callback has thrown, or throws if the node must stop for that. */
  void onThrown(final StateMachine machine, final String position, final Throwable thrown) {
    // An Error, such as a lack of memory, depends on the host, so a replay might not repeat it.
    if (!(thrown instanceof Exception exception) || machine.stopsOn(exception)) {

      throw new StateMachineException(describe(position), thrown);
    }
    onFailure(position, thrown);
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

  void awaitReaders() {
    backPressure.run();
  }

  String describe(final String position) {
    return callback.describe(principal) + " " + position;
  }

  /** Takes the engine back for the node's thread. */
  public void reclaim() {
    while (state.compareAndExchange(IN_CALLBACK, IN_ENGINE) == BORROWED) {
      idleStrategy.idle();
    }
  }
}
