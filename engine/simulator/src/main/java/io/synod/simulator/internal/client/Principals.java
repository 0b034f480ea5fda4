package io.synod.simulator.internal.client;

import io.synod.api.Authenticator;
import io.synod.api.Authoriser;
import io.synod.api.Authoriser.Operation;
import io.synod.client.Credentials;
import io.synod.client.SharedSecret;
import io.synod.server.internal.config.SharedSecretAuthenticator;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * The identities, credentials and permissions of the simulated clients. Half of the runs use no
 * authentication.
 */
public final class Principals {
  /** An upper bound on the numbers of clients and readers. */
  private static final int MAX_CLIENTS = 64;

  /** One in this many commands and queries is forbidden to a client. */
  private static final int FORBIDDEN = 16;

  private final SimulationPlan plan;
  private final boolean isEnabled;

  public Principals(final SimulationPlan plan) {
    this.plan = plan;
    isEnabled = plan.oneIn(2, "authentication");
  }

  /** Returns a client's principal, which is empty if the run uses no authentication. */
  public String name(final int client) {
    return isEnabled ? SimulationPlan.principal(client) : "";
  }

  Credentials credentials(final int client) {
    return isEnabled ? new SharedSecret(name(client), secret(client)) : Credentials.NONE;
  }

  boolean areAuthenticated() {
    return isEnabled;
  }

  /**
   * Returns the name of another client. The secret is wrong for a client without a session, and
   * right for one that tries to carry its session over to that principal.
   */
  Credentials lie(final int client, final boolean hasSession) {
    final int other = client + 1;
    return new SharedSecret(name(other), secret(hasSession ? other : client));
  }

  Authenticator authenticator(final int node) {
    if (!isEnabled) {
      return Authenticator.ALLOW_ALL;
    }
    final Map<String, String> secrets = new HashMap<>();
    for (int i = 0; i < MAX_CLIENTS; i++) {
      secrets.put(name(i), secret(i));
    }
    final SeededRandom random = plan.random("authenticator " + node);
    return new SharedSecretAuthenticator(
        secrets,
        challenge -> {
          for (int i = 0; i < challenge.length; i++) {
            challenge[i] = (byte) random.nextInt();
          }
        });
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
    final byte[] bytes = new byte[length];
    buffer.getBytes(offset, bytes);
    return isForbidden(operation, principal, bytes) ? principal + " may not" : null;
  }

  private static boolean isForbidden(
      final Operation operation, final String principal, final byte[] bytes) {
    final long drawn = principal.hashCode() * 31L + Arrays.hashCode(bytes) + operation.ordinal();
    return Math.floorMod(SeededRandom.mix(drawn), FORBIDDEN) == 0;
  }

  private static String secret(final int client) {
    return "the secret of client " + client;
  }
}
