package io.synod.bench.compare;

import io.synod.bench.baseline.BaselineSettings;
import io.synod.bench.process.Hosts;
import io.synod.bench.report.HostInfo;
import io.synod.bench.report.Report;
import io.synod.bench.run.WorkDirectory;
import io.synod.cli.UserException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The hosts that run the nodes of a comparison.
 *
 * @param logins one for each host, or none if the nodes run on loopback.
 * @param addresses the addresses of the nodes and of this host.
 * @param minCores the lowest number of cores of a node's host.
 */
record RemoteHosts(List<RemoteShell.Login> logins, Hosts addresses, int minCores) {
  static final RemoteHosts NONE = new RemoteHosts(List.of(), Hosts.LOOPBACK, 0);

  /** Any port will do for looking up a route. */
  private static final int DISCARD_PORT = 9;

  /**
   * Checks that the hosts can run a comparison, and describes them in the report.
   *
   * @param names three hosts, each with an optional user.
   * @param synod the command that runs Synod on them.
   * @param data their directory for the nodes' data, or null for their temporary directory.
   * @throws UserException if a host cannot be used.
   */
  static RemoteHosts contact(
      final List<String> names,
      final String rsh,
      final String synod,
      final Path data,
      final Report report) {
    final List<InetAddress> resolved = names.stream().map(RemoteHosts::resolve).toList();
    final List<String> nodes = resolved.stream().map(Hosts::format).toList();
    if (nodes.stream().distinct().count() < nodes.size()) {
      throw new UserException("--hosts must name three different addresses: " + nodes);
    }
    final List<String> own = resolved.stream().map(RemoteHosts::sourceAddress).distinct().toList();
    if (own.size() > 1) {
      throw new UserException(
          "this host reaches the others from %s: give --hosts addresses on one network"
              .formatted(String.join(" and ", own)));
    }
    final List<RemoteShell.Login> logins = new ArrayList<>();
    int minCores = Integer.MAX_VALUE;
    for (int i = 0; i < names.size(); i++) {
      // ssh takes an IPv6 address without its brackets.
      final String destination = names.get(i).replace("[", "").replace("]", "");
      logins.add(new RemoteShell.Login(rsh, destination, command(synod, nodes.get(i), data)));
      final HostCommand.Description host = describe(logins.get(i));
      final String label = "host " + (i + 1);
      final String description = nodes.get(i) + ", " + host.summary() + ", disk " + host.disk();
      report.progress(label + ": " + description);
      report.condition(label, description);
      if (HostInfo.isMemory(host.disk())) {
        report.progress(
            "  its data is in memory, where fsync does nothing; choose a disk with --data");
      }
      checkSocketBuffers(label, host.socketBufferLimit(), report);
      minCores = Math.min(minCores, host.cores());
    }
    report.condition("client", own.get(0) + ", the host that is described above");
    checkSocketBuffers("the client's host", HostInfo.socketBufferLimit(), report);
    return new RemoteHosts(logins, new Hosts(nodes, own.get(0)), minCores);
  }

  /** Returns the command line of the {@link HostCommand}. The directory may be null. */
  static String command(final String synod, final String address, final Path data) {
    return synod
        + " bench host "
        + quote(address)
        + (data == null ? "" : " " + quote("--data=" + data));
  }

  /** Quotes a word for a POSIX shell. */
  static String quote(final String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  boolean isEmpty() {
    return logins.isEmpty();
  }

  @SuppressWarnings("AddressSelection") // The nodes can use only one address of a host.
  private static InetAddress resolve(final String name) {
    final String host = name.substring(name.lastIndexOf('@') + 1);
    if (host.lastIndexOf(':') > host.lastIndexOf(']')) {
      throw new UserException(
          "--hosts: "
              + name
              + " is not a host: put an IPv6 address in brackets, and a port in --rsh");
    }
    try {
      return InetAddress.getByName(host);
    } catch (final UnknownHostException e) {
      throw new UserException("--hosts: " + host + " cannot be resolved; give its IP address", e);
    }
  }

  /** Returns the address from which this host sends to another. It sends nothing. */
  private static String sourceAddress(final InetAddress node) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(node, DISCARD_PORT));
      return Hosts.format(socket.getLocalAddress());
    } catch (final IOException e) {
      throw new UserException(
          "--hosts: " + Hosts.format(node) + " cannot be reached: " + e.getMessage(), e);
    }
  }

  private static HostCommand.Description describe(final RemoteShell.Login login) {
    try (WorkDirectory directory = new WorkDirectory();
        RemoteShell shell = new RemoteShell(login, directory.path().resolve("shell.log"))) {
      final String version = shell.description().version();
      if (!HostCommand.version().equals(version)) {
        throw new UserException(
            "%s runs Synod %s, and this host runs %s: use the same release on all hosts"
                .formatted(login.destination(), version, HostCommand.version()));
      }
      return shell.description();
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
