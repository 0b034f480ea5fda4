package io.synod.server.internal.node.host;

import io.synod.server.MembershipChange;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.replica.membership.ChangeRequest;
import java.lang.invoke.MethodHandles;

/**
 * Gives Synod's other modules the internal objects behind the server's public types, so that no
 * public signature names them. As with the JDK's {@code SharedSecrets}, {@link SynodNode} installs
 * the {@link Accessors} when it is initialised.
 */
public final class NodeInternals {

  private NodeInternals() {}

  public static NodeRunner runner(final SynodNode node) {
    return accessors().runner().apply(node);
  }

  /** Returns a new public view of a node. */
  public static SynodNode node(final NodeRunner runner) {
    return accessors().node().apply(runner);
  }

  /** Concludes a context, and returns its settings. */
  public static NodeConfig config(final NodeContext context) {
    return accessors().config().apply(context);
  }

  public static ChangeRequest request(final MembershipChange change) {
    return accessors().request().apply(change);
  }

  private static Accessors<SynodNode, NodeContext, MembershipChange> accessors() {
    try {
      MethodHandles.lookup().ensureInitialized(SynodNode.class);
    } catch (final IllegalAccessException e) {
      throw new AssertionError("SynodNode is public", e);
    }
    return Accessors.installed();
  }
}
