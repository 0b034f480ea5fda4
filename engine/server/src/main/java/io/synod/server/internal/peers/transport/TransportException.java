package io.synod.server.internal.peers.transport;

import io.synod.server.internal.runtime.ExplainedException;

/** Thrown if the transport cannot start or continue. The message gives the cause and the remedy. */
public final class TransportException extends ExplainedException {
  private static final long serialVersionUID = 1L;

  TransportException(final String message) {
    super(message, null);
  }

  TransportException(final String message, final Throwable cause) {
    super(message, cause);
  }
}
