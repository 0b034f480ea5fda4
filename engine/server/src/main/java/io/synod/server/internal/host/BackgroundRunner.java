package io.synod.server.internal.host;

import io.synod.client.ClientContext;
import io.synod.server.common.BackgroundAgent;
import io.synod.server.common.NodeRole;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.ThreadWorker;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/** Runs a user's background agent. An exception ends the agent, but not the node. */
public final class BackgroundRunner implements AutoCloseable {
  private static final String ENDED =
      "the background agent has failed and stopped; the node keeps running";
  private static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(100);
  private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /** An agent that has not returned after this time is interrupted. */
  private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

  private final BackgroundAgent agent;
  private final NodeConfig config;
  private final NodeLogger log;
  private final Supplier<NodeRole> roles;
  private final ThreadWorker worker;
  private volatile boolean isRunning = true;
  private volatile String problem = "";

  /** Creates a runner that is not started. Its thread polls the node's role from {@code roles}. */
  public BackgroundRunner(
      final BackgroundAgent agent,
      final NodeConfig config,
      final Supplier<NodeRole> roles,
      final NodeLogger log) {
    this.log = log;
    this.agent = agent;
    this.config = config;
    this.roles = roles;
    worker = new ThreadWorker("synod-background-" + config.nodeId(), false);
  }

  /** Returns why the agent has ended, or an empty string if it has not failed. */
  public String problem() {
    return problem;
  }

  public void start() {
    worker.start(this::run);
  }

  @Override
  public void close() {
    isRunning = false;
    while (!worker.join(CLOSE_TIMEOUT_NS)) {
      worker.interrupt();
    }
  }

  private void run() {
    final IdleStrategy idle = new BackoffIdleStrategy(1, 1, MIN_PARK_NS, MAX_PARK_NS);
    try {
      agent.onStart(clientContext());
      NodeRole reported = null;
      while (isRunning && !Thread.currentThread().isInterrupted()) {
        final NodeRole role = roles.get();
        if (!role.equals(reported)) {
          reported = role;
          agent.onRoleChange(role);
        }
        idle.idle(agent.doWork());
      }
    } catch (final RuntimeException | Error e) {
      onFailure(e);
    }
    try {
      agent.onClose();
    } catch (final RuntimeException | Error e) {
      onFailure(e);
    }
  }

  private void onFailure(final Throwable failure) {
    // A failure in onClose may only be a consequence of the first one.
    if (problem.isEmpty()) {
      problem = ENDED + ": " + failure;
    }
    log.onError(ENDED, failure);
  }

  private ClientContext clientContext() {
    final ClientContext context =
        new ClientContext()
            .clusterId(config.clusterId())
            .ingressEndpoints(
                config.clusterMembers().stream()
                    .filter(member -> member.member().isProposer())
                    .map(member -> member.endpoint().toString())
                    .toArray(String[]::new))
            .maxCommandLength(config.maxCommandLength());
    return config.withOwnCertificate(context);
  }
}
