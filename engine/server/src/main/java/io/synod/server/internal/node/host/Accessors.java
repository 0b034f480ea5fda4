package io.synod.server.internal.node.host;

import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.replica.membership.ChangeRequest;
import java.util.function.Function;

/**
 * The conversions that only the server's public package can make. That package installs them here,
 * and {@link NodeInternals} calls them. The public types are parameters, so that this record
 * imports neither side.
 *
 * @param <N> the public node.
 * @param <C> its context.
 * @param <M> a change of the membership.
 */
public record Accessors<N, C, M>(
    Function<N, NodeRunner> runner,
    Function<NodeRunner, N> node,
    Function<C, NodeConfig> config,
    Function<M, ChangeRequest> request) {
  private static volatile Accessors<?, ?, ?> installed;

  public void install() {
    installed = this;
  }

  @SuppressWarnings("unchecked") // Only one instance is ever installed.
  static <N, C, M> Accessors<N, C, M> installed() {
    return (Accessors<N, C, M>) installed;
  }
}
