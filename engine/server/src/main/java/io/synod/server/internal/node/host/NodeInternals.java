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
 * the implementation when it is initialised.
 */
public final class NodeInternals {
  /** The conversions that need access to the package of {@link SynodNode}. */
  public interface Access {
    NodeRunner runner(SynodNode node);

    SynodNode node(NodeRunner runner);

    NodeConfig config(NodeContext context);

    ChangeRequest request(MembershipChange change);
  }

  private static volatile Access access;

  private NodeInternals() {}

  /** Only {@link SynodNode} calls this. */
  public static void install(final Access implementation) {
    access = implementation;
  }

  public static NodeRunner runner(final SynodNode node) {
    return access().runner(node);
  }

  /** Returns a new public view of a node. */
  public static SynodNode node(final NodeRunner runner) {
    return access().node(runner);
  }

  /** Concludes a context, and returns its settings. */
  public static NodeConfig config(final NodeContext context) {
    return access().config(context);
  }

  public static ChangeRequest request(final MembershipChange change) {
    return access().request(change);
  }

  private static Access access() {
    try {
      MethodHandles.lookup().ensureInitialized(SynodNode.class);
    } catch (final IllegalAccessException e) {
      throw new AssertionError("SynodNode is public", e);
    }
    return access;
  }
}
