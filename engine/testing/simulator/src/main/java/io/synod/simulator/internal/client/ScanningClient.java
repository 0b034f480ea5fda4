package io.synod.simulator.internal.client;

import io.synod.api.ReadConsistency;
import io.synod.client.internal.core.ConnectResponse;
import io.synod.client.internal.core.EgressHandler;
import io.synod.codec.client.ReplyKind;
import io.synod.simulator.internal.check.Scan;
import java.util.Collections;
import org.agrona.DirectBuffer;

/**
 * A read-only client that keeps one node busy with {@link Scan}s. It sends the next as soon as one
 * is answered, and connects again if it loses the node.
 */
public final class ScanningClient implements EgressHandler {
  /** The client's number, above those of all other clients. */
  private static final int CLIENT = 42;

  private final ClientNetwork network;
  private final Principals principals;
  private final int node;
  private final Scan scan;
  private final ReadConsistency consistency;
  private final int window;
  private HostileClient connection;
  private boolean hasAsked;
  private boolean isClosed;
  private long heardNs;
  private long sent;
  private long answers;

  /** Starts a client that has {@code window} queries in flight. */
  public ScanningClient(
      final ClientNetwork network,
      final int node,
      final Scan scan,
      final ReadConsistency consistency,
      final int window) {
    this.network = network;
    this.node = node;
    this.scan = scan;
    this.consistency = consistency;
    this.window = window;
    principals = new Principals(network.plan);
    connect();
    keepAlive();
  }

  /** Returns the number of results and rejections so far. */
  public long answers() {
    return answers;
  }

  public void close() {
    isClosed = true;
    connection.close();
  }

  @Override
  public void onLeader(final int leaderId, final long ballot) {
    if (!hasAsked) {
      hasAsked = true;
      connection.connect(network.newId(), 0, 1, 0);
    }
  }

  @Override
  public void onConnected(final ConnectResponse response) {
    send(window);
  }

  @Override
  public void onAlive(final long pushedThrough) {
    heardNs = network.cluster.nowNs();
  }

  @Override
  public void onReply(
      final ReplyKind kind,
      final long number,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    answers++;
    // An authoriser or a throttle would reject every further query at once.
    if (kind == ReplyKind.QUERY
        || buffer.getStringWithoutLengthAscii(offset, length).equals(Scan.ERROR)) {
      send(1);
    }
  }

  private void send(final int count) {
    connection.queries(sent + 1, consistency, Collections.nCopies(count, scan.encode()));
    sent += count;
  }

  private void connect() {
    hasAsked = false;
    heardNs = network.cluster.nowNs();
    connection = new HostileClient(network, CLIENT, node, principals.certifiedName(CLIENT), this);
    connection.authenticate(principals.statedName(CLIENT));
  }

  private void keepAlive() {
    if (isClosed) {
      return;
    }
    if (connection.hasEnded()
        || network.cluster.nowNs() - heardNs > network.plan.sessionTimeoutNs()) {
      connection.close();
      connect();
    } else {
      connection.keepAlive();
    }
    network.scheduler.schedule(network.plan.clientRetryNs() / 2, this::keepAlive);
  }
}
