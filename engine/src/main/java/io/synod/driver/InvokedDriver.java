package io.synod.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.Sender;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.CompositeAgent;

/**
 * Runs a media driver that has no thread, and its client's conductor, within a duty cycle.
 *
 * <p>A whole turn of the driver looks at every socket, and twice at every stream, to move one
 * datagram of each. A message needs little of that: it leaves by the sender alone, and arrives by
 * one read. So most cycles do only this, and whole turns, which bring flow control, repair of
 * losses, timers and new streams, come in between: bounded by cycles, by time and by bytes.
 */
public final class InvokedDriver {
  static final int MOST_CYCLES = 32;
  static final long MOST_NS = TimeUnit.MICROSECONDS.toNanos(500);

  /** Half of Aeron's default window: receivers report before their senders have to wait. */
  static final int MOST_BYTES = 64 * 1024;

  /** So long sockets are left unread while much is sent, or many streams looked after. */
  private static final long MOST_SEND_NS = TimeUnit.MICROSECONDS.toNanos(300);

  /** Turns follow each other while they find work. With many streams one is as long as this. */
  private static final long MOST_TURNS_NS = TimeUnit.MICROSECONDS.toNanos(50);

  private final DriverSockets sockets;
  private final AgentInvoker driver;
  private final AgentInvoker client;
  private final Agent sender;
  private final ErrorHandler errors;
  private boolean hasRest;
  private int cycles = MOST_CYCLES;
  private long turnNs;
  private long bytes;

  /**
   * Takes over.
   *
   * @param driver launched with {@link io.aeron.driver.ThreadingMode#INVOKER}.
   * @param sockets that have configured it.
   * @param client runs the conductor of its client.
   */
  public InvokedDriver(
      final MediaDriver driver, final DriverSockets sockets, final AgentInvoker client) {
    this.driver = driver.sharedAgentInvoker();
    this.sockets = sockets;
    this.client = client;
    sender = senderOf(this.driver.agent());
    errors = driver.context().countedErrorHandler();
  }

  /**
   * Receives, and does what else is due. Call once each duty cycle.
   *
   * @param nowNs as {@link System#nanoTime()} has it.
   * @param hasOffered whether something may wait to be sent. What is not told of leaves with the
   *     next whole turn.
   * @return 0 where nothing has come and nothing is left to do: to have sent is no reason to keep a
   *     core from the one who is to answer.
   */
  public int doWork(final long nowNs, final boolean hasOffered) {
    if (hasOffered || hasRest) {
      send();
    }
    // Before anything is read: a turn sets the clock by which a stream counts as heard.
    final boolean isTurnDue =
        ++cycles >= MOST_CYCLES || bytes >= MOST_BYTES || nowNs - turnNs >= MOST_NS;
    final int work = isTurnDue ? turns() : 0;
    final int received = sockets.read(isTurnDue);
    bytes += received;
    return work + (received > 0 || hasRest ? 1 : 0);
  }

  /** Sends now what was offered, as far as flow control lets it. Calls nobody back. */
  public void send() {
    sockets.hearReports(false);
    try {
      final long startNs = System.nanoTime();
      do {
        final int sent = sender.doWork();
        bytes += sent;
        hasRest = sent > 0;
      } while (hasRest && System.nanoTime() - startNs < MOST_SEND_NS);
    } catch (final Exception e) {
      errors.onError(e);
    } finally {
      sockets.hearReports(true);
    }
  }

  private int turns() {
    turnNs = System.nanoTime();
    bytes = 0;
    int work = 0;
    do {
      hasRest = driver.invoke() > 0;
      work += hasRest ? 1 : 0;
    } while (hasRest && System.nanoTime() - turnNs < MOST_TURNS_NS);
    // It takes one answer of the driver at a time, and more may wait.
    final int answers = client.invoke();
    cycles = answers > 0 ? MOST_CYCLES : 0;
    return work + answers;
  }

  /** Aeron does not hand its sender out. Where it is not found, whole turns send, only slower. */
  static Agent senderOf(final Agent whole) {
    try {
      final Field agents = CompositeAgent.class.getDeclaredField("agents");
      agents.setAccessible(true);
      return Arrays.stream((Agent[]) agents.get(whole))
          .filter(Sender.class::isInstance)
          .findAny()
          .orElse(whole);
    } catch (final ReflectiveOperationException | RuntimeException e) {
      return whole;
    }
  }
}
