package io.synod.net.socket;

import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.tls.TlsContext;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Opens the connections of one client. The first node that it reaches determines the history of the
 * cluster, and the nodes of any other history are refused. Any thread may use this class.
 */
public final class ClusterConnector implements SocketStream.Owner {
  private final Service service;
  private final long clusterId;
  private final TlsContext tls;
  private final AtomicLong historyId = new AtomicLong(Greeting.ANY_HISTORY);

  /** Takes the arguments of {@link SocketStream#connect} that all connections share. */
  public ClusterConnector(final Service service, final long clusterId, final TlsContext tls) {
    this.service = service;
    this.clusterId = clusterId;
    this.tls = tls;
  }

  /** Begins to connect to a node, or through it to the member with a positive id. */
  public SocketStream connect(final Endpoint endpoint, final int nodeId) {
    final Greeting hello = Greeting.hello(service, nodeId, clusterId).inHistory(historyId.get());
    return SocketStream.connect(endpoint, hello, tls, this);
  }

  @Override
  public boolean accepts(final Greeting welcome) {
    historyId.compareAndSet(Greeting.ANY_HISTORY, welcome.historyId());
    return historyId.get() == welcome.historyId();
  }
}
