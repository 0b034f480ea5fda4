package io.synod.server.internal.replica.membership;

import io.synod.paxos.ClusterTerms;
import io.synod.paxos.Configuration;
import io.synod.server.internal.node.config.Capabilities;
import io.synod.server.internal.node.runtime.ExplainedException;

/**
 * Stops a node whose {@link Capabilities} fall short of the terms on which its cluster has agreed.
 * The leader checks the members before it proposes new terms, so this happens only to a node that
 * was restarted with an older build or weaker settings before it learned of the change.
 *
 * <p>The stop is not persisted. A restart takes the durability and the lengths from the sealed
 * configuration, and a newer build supplies the format version.
 */
public final class TermsCheck {
  private final int nodeId;
  private final Capabilities capabilities;

  /** Earlier configurations are sealed or precede the data directory, so the node only learns. */
  private final int startNumber;

  /** The failure of a node that cannot run under the agreed terms. */
  static final class UnsupportedTermsException extends ExplainedException {
    private static final long serialVersionUID = 1L;

    UnsupportedTermsException(final String message) {
      super(message, null);
    }
  }

  public TermsCheck(final int nodeId, final Capabilities capabilities, final Configuration latest) {
    this.nodeId = nodeId;
    this.capabilities = capabilities;
    startNumber = latest.number();
  }

  /**
   * Checks a chosen configuration, which need not be effective yet. It must pass before it is
   * sealed, because this build would omit the fields that a later format has added.
   */
  public void checkFormat(final Configuration chosen) {
    require(chosen, capabilities.formatShortfall(chosen.terms()));
  }

  /**
   * Checks a configuration that has taken effect, before this node votes in it. A node that joins
   * or rejoins later only replays the configuration's values, so it needs the lengths but not the
   * durability.
   */
  public void checkEffective(final Configuration effective) {
    final ClusterTerms terms = effective.terms();
    if (effective.indexOf(nodeId) >= 0 && effective.number() >= startNumber) {
      require(effective, capabilities.shortfall(terms));
    } else if (!effective.hasRemoved(nodeId)) {
      require(effective, capabilities.lengthShortfall(terms));
    }
  }

  private void require(final Configuration configuration, final String shortfall) {
    if (shortfall != null) {
      throw new UnsupportedTermsException(
          "node "
              + nodeId
              + " cannot run in configuration "
              + configuration.number()
              + " of its cluster, because it "
              + shortfall);
    }
  }
}
