package io.synod.server.internal.replica.membership;

import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Configuration;
import io.synod.server.internal.config.Capabilities;
import io.synod.server.internal.runtime.ExplainedException;

/**
 * Stops a node whose {@link Capabilities} fall short of the settings on which its cluster has
 * agreed. The leader checks the members before it proposes new settings, so this happens only to a
 * node that was restarted with an older build or weaker settings before it learned of the change.
 *
 * <p>The stop is not persisted. A restart takes the durability and the lengths from the sealed
 * configuration, and a newer build supplies the format version.
 */
public final class CapabilityCheck {
  private final int nodeId;
  private final Capabilities capabilities;

  /** Earlier configurations are sealed or precede the data directory, so the node only learns. */
  private final int startNumber;

  /** The failure of a node that cannot run under the agreed settings. */
  static final class UnsupportedSettingsException extends ExplainedException {
    private static final long serialVersionUID = 1L;

    UnsupportedSettingsException(final String message) {
      super(message, null);
    }
  }

  public CapabilityCheck(
      final int nodeId, final Capabilities capabilities, final Configuration latest) {
    this.nodeId = nodeId;
    this.capabilities = capabilities;
    startNumber = latest.number();
  }

  /**
   * Checks a chosen configuration, which need not be effective yet. It must pass before it is
   * sealed, because this build would omit the fields that a later format has added.
   */
  public void checkFormat(final Configuration chosen) {
    require(chosen, capabilities.formatShortfall(chosen.agreed()));
  }

  /**
   * Checks a configuration that has taken effect, before this node votes in it. A node that joins
   * or rejoins later only replays the configuration's values, so it needs the lengths but not the
   * durability.
   */
  public void checkEffective(final Configuration effective) {
    final AgreedSettings agreed = effective.agreed();
    if (effective.indexOf(nodeId) >= 0 && effective.number() >= startNumber) {
      require(effective, capabilities.shortfall(agreed));
    } else if (!effective.hasRemoved(nodeId)) {
      require(effective, capabilities.lengthShortfall(agreed));
    }
  }

  private void require(final Configuration configuration, final String shortfall) {
    if (shortfall != null) {
      throw new UnsupportedSettingsException(
          "node "
              + nodeId
              + " cannot run in configuration "
              + configuration.number()
              + " of its cluster, because it "
              + shortfall);
    }
  }
}
