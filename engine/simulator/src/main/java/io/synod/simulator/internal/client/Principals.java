package io.synod.simulator.internal.client;

import io.synod.api.Authenticator;
import io.synod.api.Authoriser;
import io.synod.api.Authoriser.Operation;
import io.synod.client.Credentials;
import io.synod.codec.internal.frame.Bytes;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * The identities, credentials and permissions of the simulated clients. Half of the runs use no
 * authentication. The others use certificates, an authenticator that sends a challenge, or both.
 */
public final class Principals {

  /** One in this many commands and queries is forbidden to a client. */
  private static final int FORBIDDEN = 16;

  /** One in this many verdicts is deferred. */
  private static final int PENDING = 64;

  private final SimulationPlan plan;
  private final boolean isEnabled;
  private final boolean hasCertificates;
  private final boolean hasAuthenticator;

  public Principals(final SimulationPlan plan) {
    this.plan = plan;
    isEnabled = plan.oneIn(2, "authentication");
    hasCertificates = isEnabled && !plan.oneIn(3, "no certificates");
    hasAuthenticator = isEnabled && (!hasCertificates || plan.oneIn(2, "authenticator"));
  }

  /** Returns a client's principal, which is empty if the run uses no authentication. */
  public String name(final int client) {
    return isEnabled ? SimulationPlan.principal(client) : "";
  }

  /** Returns the name in a client's certificate, or null if the run has no certificates. */
  String certifiedName(final int client) {
    return hasCertificates ? name(client) : null;
  }

  boolean needCredentials() {
    return hasAuthenticator;
  }

  Credentials credentials(final int client) {
    return hasAuthenticator ? challenge -> proof(name(client), challenge) : Credentials.NONE;
  }

  boolean areAuthenticated() {
    return isEnabled;
  }

  /** Returns another client's credentials if they contradict a certificate, or else wrong ones. */
  Credentials lie(final int client) {
    return hasCertificates
        ? credentials(client + 1)
        : challenge -> proof(name(client), new byte[0]);
  }

  /** Returns an authenticator that sometimes takes its time. */
  Authenticator authenticator(final int node) {
    if (!hasAuthenticator) {
      return Authenticator.ALLOW_ALL;
    }
    final SeededRandom random = plan.random("authenticator " + node);
    return (credentials, challenge) -> {
      if (challenge.length == 0) {
        return random.nextInt(PENDING) == 0
            ? new Authenticator.Pending()
            : new Authenticator.Challenged(new byte[] {(byte) random.nextInt()});
      }
      final String name = new String(credentials, StandardCharsets.US_ASCII).split("=", -1)[0];
      return Arrays.equals(credentials, proof(name, challenge))
          ? new Authenticator.Authenticated(name)
          : new Authenticator.Rejected("wrong credentials");
    };
  }

  /** Returns the authoriser, or null if everything is allowed. */
  Authoriser authoriser() {
    return isEnabled && !plan.hasCustomWorkload() ? this::refusal : null;
  }

  /** Returns true if a client may perform an operation. The answer is the same on every node. */
  boolean may(final int client, final Operation operation, final byte[] bytes) {
    return authoriser() == null || !isForbidden(operation, name(client), bytes);
  }

  private String refusal(
      final Operation operation,
      final String principal,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final byte[] bytes = Bytes.copy(buffer, offset, length);
    return isForbidden(operation, principal, bytes) ? principal + " may not" : null;
  }

  private static boolean isForbidden(
      final Operation operation, final String principal, final byte[] bytes) {
    final long drawn = principal.hashCode() * 31L + Arrays.hashCode(bytes) + operation.ordinal();
    return Math.floorMod(SeededRandom.mix(drawn), FORBIDDEN) == 0;
  }

  private static byte[] proof(final String name, final byte[] challenge) {
    return (name + "=" + Arrays.toString(challenge)).getBytes(StandardCharsets.US_ASCII);
  }
}
