package io.synod.server.internal.frontend;

import io.synod.api.Authenticator;
import io.synod.codec.internal.client.AuthenticateDecoder;
import io.synod.codec.internal.client.RejectCode;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Establishes the principal of a connection. It is the name in the client's certificate if there is
 * one, and otherwise the name that the application's {@link Authenticator} gives.
 */
final class ConnectionAuthenticator {
  private static final long PENDING_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int MAX_CHALLENGES = 8;

  private final Authenticator authenticator;
  private final ConnectionTable connections;
  private final ControlPublisher control;
  private final ConnectionLimiter limiter;
  private final FrontendCounts counts;
  private final Consumer<String> warnings;
  private boolean isFailureLogged;

  ConnectionAuthenticator(
      final Authenticator authenticator,
      final ConnectionTable connections,
      final ControlPublisher control,
      final ConnectionLimiter limiter,
      final FrontendCounts counts,
      final Consumer<String> warnings) {
    this.authenticator = authenticator;
    this.connections = connections;
    this.control = control;
    this.limiter = limiter;
    this.counts = counts;
    this.warnings = warnings;
  }

  /** Handles an Authenticate message. Returns false if the verdict is pending. */
  boolean authenticate(
      final ClientConnection connection, final AuthenticateDecoder message, final long nowNs) {
    if (nowNs - connection.nextVerdictNs < 0) {
      return false;
    }
    final byte[] credentials = new byte[message.credentialsLength()];
    message.getCredentials(credentials, 0, credentials.length);
    final Authenticator.Verdict verdict = verdict(credentials, connection.challenge);
    if (verdict instanceof Authenticator.Authenticated authenticated) {
      onAuthenticated(connection, authenticated.principal());
    } else if (verdict instanceof Authenticator.Rejected rejected) {
      final String reason = String.valueOf(rejected.reason());
      deny(connection, reason.isEmpty() ? "the node's authenticator gave no reason" : reason);
    } else if (!(verdict instanceof Authenticator.Challenged challenged)) {
      connection.nextVerdictNs = nowNs + PENDING_RETRY_NS;
      return false;
    } else if (++connection.challenges > MAX_CHALLENGES) {
      deny(connection, "the credentials have not satisfied " + MAX_CHALLENGES + " challenges");
    } else {
      connection.challenge = challenged.challenge();
      control.sendChallenge(connection, connection.challenge);
    }
    return true;
  }

  void deny(final ClientConnection connection, final String reason) {
    counts.authenticationFailures += connection.isLive() ? 1 : 0;
    control.reject(connection, RejectCode.NOT_AUTHENTICATED, reason);
  }

  private void onAuthenticated(final ClientConnection connection, final String name) {
    final String certified = connection.certifiedName;
    if (certified != null && !name.isEmpty() && !name.equals(certified)) {
      deny(
          connection,
          "the credentials are those of " + name + ", but the certificate is that of " + certified);
      return;
    }
    connections.identify(connection, certified == null ? name : certified);
    connection.isClusterDue = true;
    connections.transition(connection, ClientConnection.State.IDLE);
    limiter.enforceLimits(connection);
  }

  /** A client must not be able to stop the node by making the authenticator throw. */
  private Authenticator.Verdict verdict(final byte[] credentials, final byte[] challenge) {
    try {
      return Objects.requireNonNull(authenticator.authenticate(credentials, challenge));
    } catch (final RuntimeException e) {
      if (!isFailureLogged) {
        isFailureLogged = true;
        warnings.accept(
            "the authenticator threw " + e + ": the client is rejected; this is logged once");
      }
      return new Authenticator.Rejected("the node's authenticator failed; see the node's log");
    }
  }
}
