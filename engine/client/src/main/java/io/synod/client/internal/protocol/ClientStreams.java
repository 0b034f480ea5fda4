package io.synod.client.internal.protocol;

/**
 * The ids and channels of the Aeron streams between clients and nodes. The ids are the same in
 * every cluster.
 */
public final class ClientStreams {
  /** Client to node, on the node's base port. */
  public static final int INGRESS = 101;

  /** Node to client, on a response channel from the port after the base port. */
  public static final int EGRESS = 102;

  /** Node to feed subscribers. */
  public static final int FEED = 103;

  /**
   * Sent in a Connect message by a client whose response subscription is already bound to a
   * publication. A node that does not have that publication rejects the stream.
   */
  public static final String RESPONSE_BOUND = "bound";

  private ClientStreams() {}

  /** Returns true if each connection of a client has its own stream with this id. */
  public static boolean isSession(final int streamId) {
    return streamId == INGRESS || streamId == EGRESS;
  }

  /**
   * Returns the endpoint from which a node sends replies: the same host, and the port after its
   * base port.
   */
  public static Endpoint responseEndpoint(final Endpoint node) {
    return new Endpoint(node.host(), node.port() + 1);
  }

  /**
   * Returns the channel on which a node sends replies. Both the client's subscription and the
   * node's publications use it.
   */
  public static String responseChannel(final Endpoint node) {
    return "aeron:udp?control-mode=response|control=" + responseEndpoint(node);
  }

  /**
   * Returns the channel on which a client sends to a node.
   *
   * @param subscriptionId the registration id of the client's subscription to the response channel.
   */
  public static String ingressChannel(final Endpoint node, final long subscriptionId) {
    return "aeron:udp?endpoint=" + node + "|response-correlation-id=" + subscriptionId;
  }
}
