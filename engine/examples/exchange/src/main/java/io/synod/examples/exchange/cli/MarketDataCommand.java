package io.synod.examples.exchange.cli;

import io.synod.examples.exchange.itch.GlimpseServer;
import io.synod.examples.exchange.itch.Network;
import io.synod.examples.exchange.itch.Publisher;
import io.synod.examples.exchange.itch.RequestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the publisher, the request server and the snapshot server until the process is stopped. */
@Command(
    name = "market-data",
    sortOptions = false,
    description = "Publish ITCH 5.0 over MoldUDP64, and serve missed messages and snapshots.")
final class MarketDataCommand implements Callable<Integer> {
  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

  @Spec private CommandSpec spec;
  @Mixin private ExchangeOptions cluster;

  @Option(
      names = "--to",
      paramLabel = "HOST:PORT",
      split = ",",
      required = true,
      description = "The multicast groups or subscribers that receive the live stream.")
  private List<String> destinations;

  @Option(
      names = "--interface",
      paramLabel = "NAME",
      description = "The network interface for multicast (default: that of the group's route).")
  private String interfaceName;

  @Option(
      names = "--ttl",
      paramLabel = "HOPS",
      defaultValue = "1",
      description = "The time to live of multicast packets (default: ${DEFAULT-VALUE}).")
  private int ttl;

  @Option(
      names = "--session",
      paramLabel = "NAME",
      defaultValue = "SYNOD00001",
      description =
          "Up to 10 letters or digits, the same for all publishers of the cluster"
              + " (default: ${DEFAULT-VALUE}).")
  private String session;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:31001",
      description =
          "The address of the request server (UDP) and of the GLIMPSE snapshot server (TCP)"
              + " (default: ${DEFAULT-VALUE}).")
  private String listen;

  @Option(
      names = "--allow",
      paramLabel = "CIDR",
      split = ",",
      defaultValue = "127.0.0.0/8,::1",
      description = "The networks that may use these servers (default: ${DEFAULT-VALUE}).")
  private List<String> allowed;

  @Option(
      names = "--max-rate",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Requests per second from one address (default: ${DEFAULT-VALUE}).")
  private int maxRate;

  @Option(
      names = "--tls-required",
      paramLabel = "true|false",
      arity = "1",
      defaultValue = "true",
      description =
          "These protocols have no TLS, so --listen and --to may name an address other than"
              + " loopback only if this is false (default: ${DEFAULT-VALUE}).")
  private boolean isTlsRequired;

  @Override
  public Integer call() throws IOException {
    if (ttl < 0 || ttl > 255 || maxRate < 1) {
      throw new IllegalArgumentException("--ttl must be from 0 to 255, and --max-rate positive");
    }
    final Consumer<String> logger = spec.commandLine().getErr()::println;
    final List<Network> networks = allowed.stream().map(Network::parse).toList();
    final List<InetSocketAddress> to = destinations.stream().map(text -> parse(text)).toList();
    final InetSocketAddress address = parse(listen);
    final NetworkInterface network = multicastInterface();
    requireLocal("--listen", address, address.getAddress().isLoopbackAddress());
    for (final InetSocketAddress each : to) {
      requireLocal("--to", each, staysOnHost(each.getAddress(), network));
    }
    try (DatagramChannel live = DatagramChannel.open();
        DatagramChannel requests = DatagramChannel.open();
        ServerSocketChannel snapshots = ServerSocketChannel.open();
        Publisher publisher = new Publisher(cluster.context(), session, live, to, logger)) {
      configure(live, to, network);
      bind(address, requests, snapshots);
      final Thread server =
          new Thread(
              new RequestServer(cluster.context(), session, requests, networks, maxRate, logger),
              "mold-requests");
      final Thread glimpse =
          new Thread(
              new GlimpseServer(
                  cluster::context, session, snapshots, networks, SNAPSHOT_TIMEOUT, logger),
              "glimpse");
      server.start();
      glimpse.start();
      spec.commandLine()
          .getOut()
          .printf("session %s: sending to %s, requests at %s%n", session, destinations, listen);
      final IdleStrategy idle = new BackoffIdleStrategy(10, 10, 1_000, 100_000);
      while (!Thread.interrupted()) {
        if (!server.isAlive() || !glimpse.isAlive()) {
          throw new IllegalStateException("the request server or the snapshot server has failed");
        }
        idle.idle(publisher.poll());
      }
    }
    return 0;
  }

  private NetworkInterface multicastInterface() throws IOException {
    if (interfaceName == null) {
      return null;
    }
    final NetworkInterface network = NetworkInterface.getByName(interfaceName);
    if (network == null) {
      throw new IllegalArgumentException("this host has no interface " + interfaceName);
    }
    return network;
  }

  private boolean staysOnHost(final InetAddress destination, final NetworkInterface network)
      throws IOException {
    return destination.isMulticastAddress()
        ? network != null && network.isLoopback()
        : destination.isLoopbackAddress();
  }

  private void requireLocal(
      final String option, final InetSocketAddress address, final boolean isLocal) {
    if (isTlsRequired && !isLocal) {
      throw new IllegalArgumentException(
          option
              + " "
              + address.getHostString()
              + " is not on loopback, and MoldUDP64 and GLIMPSE have neither TLS nor a login, so the"
              + " network could read the market data: use a loopback address, or add"
              + " --tls-required=false if you trust the network");
    }
  }

  private void configure(
      final DatagramChannel live, final List<InetSocketAddress> to, final NetworkInterface network)
      throws IOException {
    live.setOption(StandardSocketOptions.IP_MULTICAST_TTL, ttl).configureBlocking(false);
    if (network != null) {
      live.setOption(StandardSocketOptions.IP_MULTICAST_IF, network);
    }
    // Nothing is read from this socket, but its first packet would bind it to every address.
    final InetAddress first = to.get(0).getAddress();
    if (to.stream()
        .map(InetSocketAddress::getAddress)
        .allMatch(each -> each.isLoopbackAddress() && each.getClass() == first.getClass())) {
      live.bind(new InetSocketAddress(first, 0));
    }
  }

  private void bind(
      final InetSocketAddress address,
      final DatagramChannel requests,
      final ServerSocketChannel snapshots) {
    try {
      requests.bind(address);
      snapshots.bind(address);
    } catch (final IOException e) {
      throw new IllegalStateException("cannot use --listen " + listen + ": " + e.getMessage(), e);
    }
  }

  private InetSocketAddress parse(final String text) {
    if (!text.matches(".+:[1-9][0-9]{0,4}")) {
      throw new ParameterException(
          spec.commandLine(), text + " is not an address such as 239.1.1.1:31000");
    }
    final int colon = text.lastIndexOf(':');
    final InetSocketAddress address =
        new InetSocketAddress(
            text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
    if (address.isUnresolved()) {
      throw new IllegalArgumentException("cannot resolve the host of " + text);
    }
    return address;
  }
}
