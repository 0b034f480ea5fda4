package io.synod.server.internal.clients.frontend;

/** The latest decision about a connection's requests, which lasts while one is back-pressured. */
final class RequestVerdict {
  private boolean isPending;
  private String rejection;

  boolean isPending() {
    return isPending;
  }

  /** Returns the text for the client, or null if the request is allowed. */
  String rejection() {
    return rejection;
  }

  /** Notes that the request has been handled, so that the next one gets its own decision. */
  void clear() {
    isPending = false;
  }

  /** Records a decision, and returns true. */
  boolean decide(final String reason) {
    isPending = true;
    rejection = reason;
    return true;
  }
}
