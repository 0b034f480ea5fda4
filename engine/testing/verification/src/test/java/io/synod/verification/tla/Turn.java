package io.synod.verification.tla;

import io.synod.paxos.Configuration;
import io.synod.simulator.internal.cluster.Message;
import java.util.List;

/**
 * The observed state of a node after it ran, and the messages that it sent since its previous turn.
 *
 * @param node the node's id.
 * @param lives the number of times that it has restarted.
 * @param promised its highest promised ballot.
 * @param durable its highest durably promised ballot.
 * @param records the newest record of each instance, starting at instance 1.
 * @param chosen the end of its chosen prefix.
 * @param sealed its effective configuration.
 * @param sent the messages, without duplicates.
 */
record Turn(
    int node,
    int lives,
    long promised,
    long durable,
    List<Held> records,
    long chosen,
    Configuration sealed,
    List<Message> sent) {

  /**
   * A node's newest record of an instance.
   *
   * @param ballot the record's ballot, or 0 if there is no record.
   * @param value the value with one character for each byte, which is empty for a no-op.
   * @param synced true if the record is durable.
   */
  record Held(long ballot, String value, boolean synced) {
    static final Held NONE = new Held(0, "", false);
  }

  boolean sameState(final Turn other) {
    return other != null
        && lives == other.lives
        && promised == other.promised
        && durable == other.durable
        && chosen == other.chosen
        && sealed.equals(other.sealed)
        && records.equals(other.records);
  }

  Turn with(final List<Held> changedRecords, final List<Message> changedSent) {
    return new Turn(node, lives, promised, durable, changedRecords, chosen, sealed, changedSent);
  }
}
