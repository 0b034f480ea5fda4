package io.synod.server.internal.statemachine;

import io.synod.server.internal.runtime.ExplainedException;

/**
 * Thrown before a state machine would run on a log or a snapshot whose application version its code
 * does not support. The node stops, but it is not a safety stop: nothing wrong has been applied or
 * stored, so the node can be restarted with other code.
 */
public final class UnsupportedVersionException extends ExplainedException {
  private static final long serialVersionUID = 1L;

  UnsupportedVersionException(final String message) {
    super(message, null);
  }
}
