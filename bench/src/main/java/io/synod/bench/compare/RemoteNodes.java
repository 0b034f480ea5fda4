package io.synod.bench.compare;

import io.synod.cli.UserException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** The nodes of a deployment that agents run on other hosts. */
final class RemoteNodes implements Nodes {
  private static final long RENEW_INTERVAL_MS = AgentApi.LEASE_MS / 3;

  private final List<AgentClient> agents = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final ScheduledFuture<?> renewal;

  /**
   * Starts the nodes, and does not wait for them.
   *
   * @param clients the agents in the order of the deployment's hosts.
   * @throws UserException if an agent cannot start its node.
   */
  RemoteNodes(final Deployment deployment, final List<AgentClient> clients) {
    renewal =
        timer.scheduleWithFixedDelay(
            () -> callEach(AgentApi.COMPILING),
            RENEW_INTERVAL_MS,
            RENEW_INTERVAL_MS,
            TimeUnit.MILLISECONDS);
    try {
      for (final int id : deployment.nodeIds()) {
        final AgentClient agent = clients.get(id - 1);
        agents.add(agent);
        agent.call(AgentApi.START, new AgentApi.Start(deployment, id), String.class);
      }
    } catch (final RuntimeException e) {
      close();
      throw e;
    }
  }

  @Override
  public Usage usage() {
    return agents.stream()
        .map(agent -> agent.call(AgentApi.USAGE, Usage.class))
        .reduce(Usage::plus)
        .orElseThrow();
  }

  @Override
  public long remoteCompilingNs() {
    return agents.stream().mapToLong(agent -> agent.call(AgentApi.COMPILING, Long.class)).sum();
  }

  @Override
  public String settings() {
    return agents.get(0).call(AgentApi.SETTINGS, String.class);
  }

  /** An agent refuses every reading of a node that has exited. */
  @Override
  public void checkAlive() {
    agents.forEach(agent -> agent.call(AgentApi.COMPILING, Long.class));
  }

  @Override
  public void close() {
    renewal.cancel(false);
    timer.shutdown();
    callEach(AgentApi.STOP);
  }

  private void callEach(final String path) {
    for (final AgentClient agent : agents) {
      try {
        agent.call(path, Object.class);
      } catch (final UserException ignored) {
        // The next reading reports the failure, and the agent stops its node if the lease expires.
      }
    }
  }
}
