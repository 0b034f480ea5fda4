package io.synod.aeron;

import io.aeron.Aeron;
import io.aeron.DirectBufferVector;
import io.aeron.Publication;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.client.EgressListener;
import io.aeron.cluster.codecs.EventCode;
import io.aeron.logbuffer.BufferClaim;
import io.synod.aeron.internal.ClaimQueue;
import io.synod.aeron.internal.EgressQueue;
import io.synod.aeron.internal.Vectors;
import io.synod.client.ClientContext;
import io.synod.client.SessionEndedException;
import io.synod.client.SynodClient;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * A client with the methods of Aeron Cluster's {@code AeronCluster}. It needs no media driver.
 *
 * <p>A message that {@link #offer} has accepted is applied exactly once, in order, for as long as
 * the session lasts. <b>Do not send it again after {@link EgressListener#onNewLeader}</b>, because
 * it would be applied twice.
 *
 * <p>The listener receives the service's messages with the timestamp {@link Aeron#NULL_VALUE}. It
 * receives a session event with {@link EventCode#ERROR} if a command has failed or was rejected, or
 * if messages were or may have been lost. The session then continues. The correlation id of such an
 * event is the result of the offer, or {@link Aeron#NULL_VALUE}.
 *
 * <p>The methods are synchronised, so one thread may offer while another one polls. The listener
 * runs under that lock.
 */
public final class SynodCluster implements AutoCloseable {
  private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
  private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

  private final EgressQueue egress;
  private final SynodClient client;
  private final ClaimQueue claims = new ClaimQueue();
  private final ClaimQueue.Handler sender;
  private final ExpandableArrayBuffer gathered = new ExpandableArrayBuffer();
  private boolean isClosed;

  private SynodCluster(final ClientContext context, final EgressListener listener) {
    egress = new EgressQueue(listener, this::client);
    client =
        SynodClient.connect(
            context.replyListener(egress).pushListener(egress).connectionListener(egress));
    sender = (target, buffer, offset, length) -> client.offer(buffer, offset, length) > 0;
  }

  /**
   * Opens a session, and waits up to 10 seconds for it.
   *
   * @param context the cluster's id and endpoints, and any TLS settings. This method replaces its
   *     reply, push and connection listeners.
   * @throws ClusterException if no leader has admitted the client.
   * @throws IllegalArgumentException if the settings are invalid.
   */
  public static SynodCluster connect(final ClientContext context, final EgressListener listener) {
    final SynodCluster created = new SynodCluster(context, listener);
    created.awaitSession();
    return created;
  }

  /**
   * Copies a message into the send buffer. It is sent at once if no other message is in flight, and
   * otherwise by the next {@link #pollEgress} or {@link #sendKeepAlive}.
   *
   * @return a positive number; or {@link Publication#BACK_PRESSURED} or {@link
   *     Publication#NOT_CONNECTED}, after which the caller should try again; or {@link
   *     Publication#CLOSED} if the session has ended.
   * @throws IllegalArgumentException if the message exceeds {@code max.command.length}.
   */
  public synchronized long offer(final DirectBuffer buffer, final int offset, final int length) {
    final long refusal = prepare();
    if (refusal < 0) {
      return refusal;
    }
    final boolean isAlone = !client.hasInFlightCommands();
    final long result = client.offer(buffer, offset, length);
    if (isAlone || result < 0) {
      exchange();
    }
    return result == SynodClient.WINDOW_FULL ? Publication.BACK_PRESSURED : result;
  }

  /** Like {@link #offer(DirectBuffer, int, int)}, for all vectors but the first. */
  public synchronized long offer(final DirectBufferVector[] vectors) {
    return offer(gathered, 0, Vectors.gather(vectors, gathered));
  }

  /**
   * Claims space for a message, which starts {@code AeronCluster.SESSION_HEADER_LENGTH} bytes after
   * the claim's offset. After the commit, the next call of this client copies and sends it. Offers
   * and claims are back-pressured until then.
   *
   * @return as for {@link #offer(DirectBuffer, int, int)}.
   */
  public synchronized long tryClaim(final int length, final BufferClaim bufferClaim) {
    final long refusal = prepare();
    if (refusal < 0) {
      return refusal;
    }
    claims.claim(0, length, bufferClaim);
    return client.nextSequence();
  }

  /**
   * Sends the offered messages, keeps the session alive and calls the listener.
   *
   * @return the number of calls of the listener.
   */
  public synchronized int pollEgress() {
    exchange();
    return egress.deliver();
  }

  /**
   * Does the work of {@link #pollEgress} without calling the listener. One of the two must be
   * called within the cluster's {@code session.timeout.ms}.
   *
   * @return true if a leader is connected.
   */
  public synchronized boolean sendKeepAlive() {
    exchange();
    return !isClosed && client.isConnected();
  }

  /** Returns the id that the service sees as {@code ClientSession.id()}. */
  public synchronized long clusterSessionId() {
    return egress.sessionId();
  }

  /** Returns the ballot of the last leader, which increases with each election. */
  public synchronized long leadershipTermId() {
    return egress.ballot();
  }

  /** Returns the node id of the last leader. */
  public synchronized int leaderMemberId() {
    return egress.leaderId();
  }

  /** Returns true if this client was closed, or its session has ended. */
  public synchronized boolean isClosed() {
    return isClosed;
  }

  /** Waits up to a second for the offered messages to be applied, and ends the session. */
  @Override
  public synchronized void close() {
    await(() -> !client.hasInFlightCommands(), CLOSE_TIMEOUT_NS);
    isClosed = true;
    client.close();
  }

  private synchronized void awaitSession() {
    await(() -> client.isConnected() || client.isPermanentlyRejected(), CONNECT_TIMEOUT_NS);
    if (!client.isConnected()) {
      final String problem = client.connectionProblem();
      client.close();
      throw new ClusterException("cannot connect to the cluster: " + problem);
    }
    egress.sessionId(client.sessionId());
  }

  private void await(final BooleanSupplier condition, final long timeoutNs) {
    final IdleStrategy idle = new BackoffIdleStrategy();
    final long deadlineNs = System.nanoTime() + timeoutNs;
    do {
      exchange();
      idle.idle();
    } while (!isClosed && !condition.getAsBoolean() && System.nanoTime() - deadlineNs < 0);
  }

  /** Returns 0 if a message may be offered, and otherwise the reason why not. */
  private long prepare() {
    if (isClosed || client.isPermanentlyRejected()) {
      exchange();
      return Publication.CLOSED;
    }
    if (egress.isFull() || !claims.poll(sender)) {
      exchange();
      return Publication.BACK_PRESSURED;
    }
    return 0;
  }

  /**
   * Polls Synod's client. Aeron's needs no polling to send, so a retry loop may not poll either.
   */
  private void exchange() {
    if (isClosed || egress.isFull()) {
      return;
    }
    try {
      claims.poll(sender);
      client.poll();
    } catch (final SessionEndedException e) {
      isClosed = true;
      egress.addEvent(Aeron.NULL_VALUE, EventCode.CLOSED, e.getMessage());
    }
  }

  private SynodClient client() {
    return client;
  }
}
