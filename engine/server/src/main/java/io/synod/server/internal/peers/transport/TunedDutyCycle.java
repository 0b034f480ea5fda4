package io.synod.server.internal.peers.transport;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.Sender;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;

/**
 * Runs a media driver in invoker mode with less work per cycle than its stock duty cycle.
 *
 * <p>A full cycle of the driver polls every socket and visits every stream twice. Sending a message
 * needs only the sender, and receiving one needs only one read, so most cycles do only that. Full
 * cycles provide flow control, loss recovery, timers and new streams. The interval between them is
 * bounded in cycles, time and bytes.
 *
 * <p>On shared cores a full cycle runs from cold caches and takes as long as five idle cycles. Full
 * cycles are therefore even rarer during request/response traffic, which flow control never stalls.
 */
final class TunedDutyCycle implements DriverDutyCycle {
  static final int MAX_CYCLES = 32;
  static final long MAX_NS = TimeUnit.MICROSECONDS.toNanos(500);

  /** Half of Aeron's default window, so that receivers report before senders must wait. */
  static final int MAX_BYTES = 64 * 1024;

  /** Full cycles are this many times rarer during request/response traffic. */
  static final int REQUEST_RESPONSE_MULTIPLIER = 8;

  /**
   * Half of the smallest window. More bytes between full cycles is not request/response traffic.
   */
  static final int FEW_BYTES = 16 * 1024;

  /**
   * Traffic does not count as request/response for this long after a burst, whose sender may wait
   * for a status message, or after work of the client conductor, because a new stream needs several
   * full cycles. The time is short because keep-alives are also work.
   */
  static final long UNSETTLED_NS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The longest time for which sending may leave the sockets unread. */
  private static final long MAX_SEND_NS = TimeUnit.MICROSECONDS.toNanos(300);

  /** Full cycles repeat while they find work, for at most this long. */
  private static final long MAX_FULL_CYCLES_NS = TimeUnit.MICROSECONDS.toNanos(50);

  private final TunedSockets sockets;
  private final InvokedAgent driver;
  private final Agent sender;
  private final StockDutyCycle conductor;
  private final ErrorHandler errors;
  private boolean hasMoreWork;
  private int cycles = MAX_CYCLES;
  private long fullCycleNs;
  private long unsettledNs = System.nanoTime();
  private long heardNs;
  private int silentCycles;
  private long bytes;
  private boolean isQuiet;

  TunedDutyCycle(
      final MediaDriver driver, final TunedSockets sockets, final StockDutyCycle conductor)
      throws ReflectiveOperationException {
    this.driver = InvokedAgent.of(driver);
    sender = AeronInternals.part(this.driver.agent(), Sender.class);
    this.sockets = sockets;
    this.conductor = conductor;
    AeronInternals.replaceSocketLists(this.driver.agent(), OneIteratorList::new);
    errors = driver.context().countedErrorHandler();
  }

  /** Sending does not count as work, so that the caller yields its core to the responder. */
  @Override
  public int doWork(final long nowNs, final boolean hasOffered) {
    if (hasOffered || hasMoreWork) {
      send();
    }
    // A full cycle comes before any read, because it updates the clock for stream liveness.
    final int multiplier = isRequestResponse(nowNs) ? REQUEST_RESPONSE_MULTIPLIER : 1;
    final boolean isFullCycleDue =
        ++cycles >= multiplier * MAX_CYCLES
            || bytes >= MAX_BYTES
            || nowNs - fullCycleNs >= multiplier * MAX_NS;
    final int work = isFullCycleDue ? fullCycles(nowNs) : 0;
    final int received = sockets.read(isFullCycleDue);
    isQuiet = received == 0 && !isFullCycleDue;
    bytes += received;
    if (received > 0) {
      heardNs = nowNs;
    }
    silentCycles = received > 0 ? 0 : Math.min(silentCycles + 1, MAX_CYCLES);
    return work + (received > 0 || hasMoreWork ? 1 : 0);
  }

  @Override
  public void send() {
    sockets.pollStatusMessages(false);
    sockets.collect();
    try {
      final long startNs = System.nanoTime();
      do {
        final int sent = sender.doWork();
        bytes += sent;
        hasMoreWork = sent > 0;
      } while (hasMoreWork && System.nanoTime() - startNs < MAX_SEND_NS);
    } catch (final Exception e) {
      errors.onError(e);
    } finally {
      sockets.pollStatusMessages(true);
      sockets.flush();
    }
  }

  @Override
  public boolean isQuiet() {
    return isQuiet;
  }

  private boolean isRequestResponse(final long nowNs) {
    return silentCycles < MAX_CYCLES
        && nowNs - heardNs < MAX_NS
        && bytes < FEW_BYTES
        && nowNs - unsettledNs >= UNSETTLED_NS;
  }

  private int fullCycles(final long nowNs) {
    final long startNs = System.nanoTime();
    fullCycleNs = nowNs;
    int work = 0;
    sockets.collect();
    do {
      hasMoreWork = driver.invoke() > 0;
      if (hasMoreWork) {
        work++;
      }
    } while (hasMoreWork && System.nanoTime() - startNs < MAX_FULL_CYCLES_NS);
    sockets.flush();
    final int responses = conductor.doWork(nowNs, false);
    cycles = responses > 0 ? MAX_CYCLES : 0;
    if (responses > 0 || bytes >= 2 * FEW_BYTES) {
      unsettledNs = nowNs;
    }
    bytes = 0;
    return work + responses;
  }

  /**
   * A list that reuses one iterator, because the JIT compiler does not reliably remove the
   * allocation of a new one. Iterations must not be nested or concurrent.
   */
  @SuppressWarnings("serial")
  private static final class OneIteratorList extends ArrayList<Object> {
    private int next;
    private final Iterator<Object> iterator =
        new Iterator<>() {
          @Override
          public boolean hasNext() {
            return next < size();
          }

          @Override
          public Object next() {
            return get(next++);
          }
        };

    OneIteratorList(final Collection<?> elements) {
      super(elements);
    }

    @Override
    public Iterator<Object> iterator() {
      next = 0;
      return iterator;
    }
  }
}
