package io.synod.server.internal.peers.transport;

import io.aeron.exceptions.DriverTimeoutException;
import io.aeron.exceptions.TimeoutException;
import io.synod.server.common.DriverMode;
import io.synod.server.internal.runtime.ErrorLogger;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentTerminationException;

/**
 * The error handler of the Aeron client. An error that closes the client is kept, so that the node
 * can report it as its reason for stopping. Other errors are logged.
 */
final class ClientErrors implements ErrorHandler {
  private final ErrorReporter reporter;
  private TimeoutException end;

  ClientErrors(final ErrorLogger listener) {
    reporter = new ErrorReporter("Aeron's client", listener);
  }

  @Override
  public void onError(final Throwable throwable) {
    if (throwable instanceof TimeoutException timeout) {
      end = timeout;
    } else if (!(throwable instanceof AgentTerminationException) && !isOfEndedImage(throwable)) {
      reporter.onError(throwable);
    }
  }

  /** The driver may delete the file of a short-lived stream before a busy node has mapped it. */
  private static boolean isOfEndedImage(final Throwable throwable) {
    return throwable.getCause() instanceof NoSuchFileException missing
        && missing.getFile().contains("images");
  }

  boolean hasEnded() {
    return end != null;
  }

  /** Describes why the client has closed, and the remedy. */
  String describeEnd(final DriverMode mode, final Path directory) {
    if (end == null) {
      return "the Aeron client has closed after the error reported earlier: restart the node";
    }
    if (mode == DriverMode.EXTERNAL && end instanceof DriverTimeoutException) {
      return "the media driver has stopped or does not respond: aeron.dir="
          + directory
          + "; restart the driver, then this node";
    }
    final String reason = " (" + ErrorReporter.reason(end) + ")";
    if (mode == DriverMode.EXTERNAL) {
      return "the external media driver timed this node out after a pause or a wall-clock step:"
          + " restart the node, and raise the driver's aeron.client.liveness.timeout"
          + reason;
    }
    return "the embedded media driver does not respond: restart the node" + reason;
  }
}
