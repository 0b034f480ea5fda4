package io.synod.client;

import java.util.List;

/**
 * Receives the changes of a client's connection and session. The thread that polls the client calls
 * the listener, which must not poll or block.
 */
public interface ConnectionListener {
  /** Ignores all events. */
  ConnectionListener NONE =
      new ConnectionListener() {
        @Override
        public void onConnected(final int leaderId, final long ballot) {}

        @Override
        public void onDisconnected(final String reason) {}
      };

  /**
   * Called when a node has admitted the client. If it replaces another leader, {@link
   * #onDisconnected} has not necessarily been called in between.
   *
   * @param leaderId the id of the node, which is the leader unless the client is read-only.
   * @param ballot the leader's ballot, which corresponds to a leadership term in Aeron Cluster.
   */
  void onConnected(int leaderId, long ballot);

  /** Called when the client has lost its leader. In-flight commands are resent to the next one. */
  void onDisconnected(String reason);

  /** Called before {@link #onConnected} if the leader differs from that of the last connection. */
  default void onLeaderChanged(final int previousLeaderId, final int leaderId) {}

  /**
   * Called when the cluster's members have changed. Save the endpoints, and pass them to {@link
   * ClientContext#ingressEndpoints} at the next start.
   *
   * @param endpoints an immutable list of {@code host:port}.
   */
  default void onEndpointsChanged(final List<String> endpoints) {}

  /**
   * Called once when offers start to fail because of back pressure.
   *
   * @param result {@link SynodClient#BACK_PRESSURED} or {@link SynodClient#WINDOW_FULL}.
   */
  default void onBackPressured(final long result) {}

  /** Called after {@link #onBackPressured} when half of the in-flight window is free again. */
  default void onBackPressureCleared() {}

  /**
   * Called when the session has ended. Close the client and create another, unless it {@linkplain
   * ClientContext#renewSession renews its session}.
   *
   * @param end the exception that the client's methods throw from now on.
   */
  default void onSessionEnded(final SessionEndedException end) {}
}
