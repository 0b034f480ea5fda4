package io.synod.simulator.internal.client;

import io.synod.api.Authoriser;
import io.synod.api.Authoriser.Operation;
import io.synod.codec.frame.Bytes;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * The identities and permissions of the simulated clients. In half of the runs, clients have no
 * names. In the others they have certificates, state their names, or both.
 */
public final class Principals {

  /** One in this many commands and queries is forbidden to a client. */
  private static final int FORBIDDEN = 16;

  private final SimulationPlan plan;
  private final boolean isEnabled;
  private final boolean hasCertificates;
  private final boolean statesNames;

  public Principals(final SimulationPlan plan) {
    this.plan = plan;
    isEnabled = plan.oneIn(2, "authentication");
    hasCertificates = isEnabled && !plan.oneIn(3, "no certificates");
    statesNames = isEnabled && (!hasCertificates || plan.oneIn(2, "stated names"));
  }

  /** Returns a client's principal, which is empty if the run uses no authentication. */
  public String name(final int client) {
    return isEnabled ? SimulationPlan.principal(client) : "";
  }

  /** Returns the name in a client's certificate, or null if the run has no certificates. */
  String certifiedName(final int client) {
    return hasCertificates ? name(client) : null;
  }

  /** Returns the name that a client states, which may be empty. */
  String statedName(final int client) {
    return statesNames ? name(client) : "";
  }

  boolean areAuthenticated() {
    return isEnabled;
  }

  /**
   * Returns a name that contradicts a client's certificate, or else one that no client may have.
   */
  String falseName(final int client) {
    return hasCertificates ? name(client + 1) : "member/" + name(client);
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
}
