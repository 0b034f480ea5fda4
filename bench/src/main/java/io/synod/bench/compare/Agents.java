package io.synod.bench.compare;

import io.synod.bench.baseline.BaselineSettings;
import io.synod.bench.process.Hosts;
import io.synod.bench.report.HostInfo;
import io.synod.bench.report.Report;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The agents that run the nodes of a comparison.
 *
 * @param endpoints the numeric addresses of the agents, or none if the nodes run on loopback.
 * @param client this host's address as the agents see it.
 * @param minCores the lowest number of cores of an agent's host.
 * @param tokenFile the path of the file with the shared token.
 */
record Agents(List<Endpoint> endpoints, String client, int minCores, String tokenFile) {
  static final Agents NONE = new Agents(List.of(), "", 0, "");

  /**
   * Checks that the agents can run a comparison, and describes their hosts in the report.
   *
   * @param names three hosts, each with an optional port.
   * @throws UserException if an agent cannot be used.
   */
  static Agents contact(final List<String> names, final Path tokenFile, final Report report) {
    final String token = AgentClient.readToken(tokenFile);
    final List<Endpoint> endpoints = names.stream().map(Agents::resolve).toList();
    if (endpoints.stream().map(Endpoint::host).distinct().count() < endpoints.size()) {
      throw new UserException("--hosts must name three different addresses: " + endpoints);
    }
    final List<AgentApi.Host> hosts = new ArrayList<>();
    for (final Endpoint endpoint : endpoints) {
      final AgentApi.Host host =
          new AgentClient(endpoint, token).call(AgentApi.DESCRIBE, AgentApi.Host.class);
      hosts.add(host);
      check(endpoint, host, hosts.get(0).caller());
      final String description = endpoint.host() + ", " + host.summary() + ", disk " + host.disk();
      report.progress("host " + hosts.size() + ": " + description);
      report.condition("host " + hosts.size(), description);
      if (HostInfo.isMemory(host.disk())) {
        report.progress("  its data is in memory, where fsync does nothing; give its agent --data");
      }
      checkSocketBuffers("host " + hosts.size(), host.socketBufferLimit(), report);
    }
    final String client = hosts.get(0).caller();
    checkOwnAddress(client);
    report.condition("client", client + ", the host that is described above");
    checkSocketBuffers("the client's host", HostInfo.socketBufferLimit(), report);
    final int minCores = hosts.stream().mapToInt(AgentApi.Host::cores).min().orElseThrow();
    return new Agents(endpoints, client, minCores, tokenFile.toAbsolutePath().toString());
  }

  boolean isEmpty() {
    return endpoints.isEmpty();
  }

  Hosts hosts() {
    return isEmpty()
        ? Hosts.LOOPBACK
        : new Hosts(endpoints.stream().map(Endpoint::host).toList(), client);
  }

  /** Returns a client of each agent, for use by one trial. */
  List<AgentClient> clients() {
    final String token = AgentClient.readToken(Path.of(tokenFile));
    return endpoints.stream().map(endpoint -> new AgentClient(endpoint, token)).toList();
  }

  @SuppressWarnings("AddressSelection") // The nodes can use only one address of a host.
  private static Endpoint resolve(final String name) {
    try {
      final Endpoint given =
          name.lastIndexOf(':') > name.lastIndexOf(']')
              ? Endpoint.parse(name)
              : new Endpoint(name, AgentApi.DEFAULT_PORT);
      return new Endpoint(Hosts.format(InetAddress.getByName(given.host())), given.port());
    } catch (final UnknownHostException e) {
      throw new UserException("--hosts: " + name + " cannot be resolved; give its IP address", e);
    } catch (final IllegalArgumentException e) {
      throw new UserException("--hosts: " + e.getMessage(), e);
    }
  }

  private static void check(
      final Endpoint endpoint, final AgentApi.Host host, final String client) {
    if (!AgentApi.version().equals(host.version())) {
      throw new UserException(
          "the agent at %s runs Synod %s, and this host runs %s: use the same release on all hosts"
              .formatted(endpoint, host.version(), AgentApi.version()));
    }
    if (!client.equals(host.caller())) {
      throw new UserException(
          "the agents see this host as both %s and %s: give --hosts addresses on one network"
              .formatted(client, host.caller()));
    }
  }

  @SuppressWarnings("AddressSelection") // The host is a numeric address.
  private static void checkOwnAddress(final String client) {
    try {
      new DatagramSocket(0, InetAddress.getByName(client)).close();
    } catch (final IOException e) {
      throw new UserException(
          "the agents see this host as %s, which is not its own address: use a network without NAT"
              .formatted(client),
          e);
    }
  }

  private static void checkSocketBuffers(final String host, final long limit, final Report report) {
    if (limit > 0 && limit < BaselineSettings.SOCKET_BUFFER_LENGTH) {
      final String warning =
          ("limited to %d bytes, so bursts may be lost; set net.core.rmem_max and"
                  + " net.core.wmem_max to %d")
              .formatted(limit, BaselineSettings.SOCKET_BUFFER_LENGTH);
      report.progress("the socket buffers of " + host + " are " + warning);
      report.condition("socket buffers of " + host, warning);
    }
  }
}
