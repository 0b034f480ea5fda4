package io.synod.server.internal.frontend;

import io.synod.client.internal.protocol.MessageChannel;

/**
 * The network between a node and its clients, as {@link ClientFrontend} uses it. No method blocks.
 * Messages in the other direction arrive through {@link ClientFrontend#onMessage}.
 */
public interface ClientTransport {
  /** Thrown if a reply channel cannot be opened. The registration is no longer valid. */
  final class OpenFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OpenFailedException(final Throwable cause) {
      super(cause);
    }
  }

  /**
   * Passes a bounded number of received messages to the frontend. Called once in each duty cycle.
   *
   * @return the work count.
   */
  default int poll(final long nowNs) {
    return 0;
  }

  /**
   * Decides where the replies to a Connect message are sent. A transport that must first verify the
   * sender's address keeps the request, and passes it to {@link ClientFrontend#onConnect} later.
   *
   * @return the request with an endpoint that {@link #open} accepts, or null if the request was
   *     kept or dropped.
   */
  default ConnectRequest route(final ConnectRequest request) {
    return request;
  }

  /** Called after the sender of a routed request has been authenticated. */
  default void onAuthenticated(final ConnectRequest request) {}

  /** Returns the host that sends on a stream, for warnings. */
  default String hostOf(final int stream) {
    return "this host";
  }

  /**
   * Starts to open a reply channel.
   *
   * @param endpoint the endpoint of a request that {@link #route} returned.
   * @return a registration id for {@link #find} and {@link #cancel}, which is not negative.
   */
  long open(String endpoint);

  /**
   * Returns the reply channel of a registration, or null if it is not open yet. The caller owns the
   * channel and must close it.
   *
   * @throws OpenFailedException if the channel cannot be opened.
   */
  MessageChannel find(long registrationId);

  /** Cancels a registration whose channel {@link #find} has not returned. */
  void cancel(long registrationId);
}
