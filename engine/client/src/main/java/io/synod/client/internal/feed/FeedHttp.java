package io.synod.client.internal.feed;

/** The path and the response headers of the HTTP request for stored events. */
public final class FeedHttp {
  public static final String PATH = "/feed";
  public static final String CLUSTER = "Synod-Cluster";
  public static final String NEXT = "Synod-Next";
  public static final String CHANNEL = "Synod-Channel";

  /** The number of the node's latest configuration. It is absent for the first one. */
  public static final String CONFIGURATION = "Synod-Configuration";

  /** The HTTP endpoints of that configuration's nodes that have a state machine. */
  public static final String ENDPOINTS = "Synod-Endpoints";

  private FeedHttp() {}
}
