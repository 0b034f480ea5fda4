package io.synod.server.internal.runtime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a node's log messages and limits the rate of repeated ones. Any thread may use it. */
public final class NodeLogger implements ErrorLog {
  private static final Logger LOG = LoggerFactory.getLogger("io.synod.server.SynodNode");
  private static final Logger ADMIN_LOG = LoggerFactory.getLogger("io.synod.admin");

  private final LogThrottle throttle = new LogThrottle();
  private final int nodeId;

  public NodeLogger(final int nodeId) {
    this.nodeId = nodeId;
  }

  @Override
  public void onWarning(final String message) {
    throttle.log(message, line -> LOG.warn("node {}: {}", nodeId, line), System.nanoTime());
  }

  @Override
  public void onError(final String message, final Throwable cause) {
    if (cause instanceof ExplainedException) {
      throttle.log(
          message + ": " + cause.getMessage(),
          line -> LOG.error("node {}: {}", nodeId, line),
          System.nanoTime());
    } else {
      throttle.log(
          message, line -> LOG.error("node {}: {}", nodeId, line, cause), System.nanoTime());
    }
  }

  /** Logs a warning of a node that has no id yet. */
  public static void onUnidentified(final String message) {
    LOG.warn("{}", message);
  }

  /** Returns whether {@link #onInfo} writes anything. */
  public boolean isInfoEnabled() {
    return LOG.isInfoEnabled();
  }

  /** Records a normal event, such as a change of leader. These lines are never suppressed. */
  public void onInfo(final String message) {
    LOG.info("node {}: {}", nodeId, message);
  }

  /** Records an authorised admin request. These lines are never suppressed. */
  public void onAdminRequest(final String request) {
    ADMIN_LOG.info("node {}: {}", nodeId, request);
  }

  /** Logs the summaries of suppressed messages when they are due. */
  public void doSlowWork(final long nowNs) {
    throttle.doWork(nowNs);
  }

  /** Logs the summaries of suppressed messages now. */
  public void flush() {
    throttle.flush(System.nanoTime());
  }
}
