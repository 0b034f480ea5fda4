package io.synod.server.internal.peers.control;

import io.synod.paxos.Configuration;
import io.synod.server.internal.peers.cipher.KeyOffer;

/** A connection to the service for members carries one request and one answer. */
public sealed interface ControlMessage {
  /**
   * Opens a control connection, and answers that request. Both sides then leave the connection open
   * and silent, so that its end tells the caller that the other process has died.
   *
   * @param offer the sender's contribution to the keys for datagrams, or null without TLS.
   */
  record Link(int from, int to, KeyOffer offer) implements ControlMessage {}

  /**
   * Asks for a {@link Description}. A running caller names itself, which lets a member that has
   * missed changes find a node that it does not know.
   *
   * @param callerId 0 if the caller has no id.
   * @param address the caller's advertised address, or an empty string if it does not run.
   * @param number the number of the caller's confirmed configuration.
   */
  record Describe(int callerId, String address, int number) implements ControlMessage {
    public static final Describe ANONYMOUS = new Describe(0, "", 0);
  }

  /**
   * What a running node knows about its cluster.
   *
   * @param origin the cluster's first configuration, with the founders' disk ids that the node has
   *     recorded, or else with its own.
   * @param latest the newest configuration that the node knows to be chosen.
   * @param isSettled whether the latest configuration is known to have chosen a value.
   * @param isReady whether the node is ready, which implies that it knows a leader.
   */
  record Description(
      long clusterId,
      String application,
      Configuration origin,
      Configuration latest,
      boolean isSettled,
      boolean isReady)
      implements ControlMessage {}

  /**
   * All that a running node tells a caller whose certificate names no member.
   *
   * @param fingerprint that of the cluster's bootstrap settings.
   * @param isRemoved whether the cluster has removed the caller's id and no longer needs the node.
   */
  record Unlisted(int fingerprint, boolean isRemoved) implements ControlMessage {}

  /**
   * Asks a waiting member for its {@link Ticket}.
   *
   * @param isOrder whether the member shall also bootstrap.
   */
  record Bootstrap(boolean isOrder) implements ControlMessage {}

  /**
   * A process that has no data and waits for the order to bootstrap.
   *
   * @param nodeId keeps a stale DNS record from making one process stand in for another member.
   * @param members the setting {@code members}, without the roles.
   * @param agreed a checksum of the other settings on which all members must agree.
   */
  record Ticket(int nodeId, String members, int agreed) implements ControlMessage {}

  /** The answer to a request that is not allowed or not understood, with the remedy. */
  record Refusal(String reason) implements ControlMessage {}
}
