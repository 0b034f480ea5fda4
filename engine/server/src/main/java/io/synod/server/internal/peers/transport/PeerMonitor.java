package io.synod.server.internal.peers.transport;

import io.synod.net.protocol.Endpoint;
import io.synod.paxos.Member;
import io.synod.server.internal.config.HostNames;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.peers.cipher.DatagramCipher;
import io.synod.server.internal.peers.cipher.KeyRing;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Finds the route to one peer, measures its MTU and diagnoses faults. Each peer has its own thread,
 * so a slow name look-up delays neither the node nor another peer.
 */
final class PeerMonitor implements AutoCloseable {
  private static final long MIN_INTERVAL_MS = 100;

  /** A healthy link is checked at this multiple of the interval for a faulty one. */
  private static final int HEALTHY_INTERVAL_MULTIPLIER = 5;

  /**
   * A fault that is normal while peers start or restart is reported only after this many intervals.
   */
  private static final int GRACE_INTERVALS = 5;

  /**
   * A link that carries this many bytes during a measurement is congested, and is not an MTU black
   * hole.
   */
  private static final long MIN_CONGESTED_BYTES = 256 << 10;

  private static final int MAX_LOGGED = 16;

  private final TransportSettings settings;
  private final ErrorLogger listener;
  private final Activity activity;
  private final ControlConnection connection;
  private final int peerId;
  private final int streamId;
  private final DatagramCipher cipher;
  private final Endpoint target;
  private final String listenEndpoint;
  private final ThreadWorker worker;
  private final Semaphore wakeUps = new Semaphore(0);

  /**
   * The faults that have been logged since the link last worked. One cause may show alternating
   * symptoms, for example because a host limits the rate of its ICMP errors.
   */
  private final Set<String> logged = new HashSet<>();

  private volatile Route route;
  private volatile Problem problem = Problem.NONE;
  private volatile boolean isClosed;

  private int pathMtu;
  private boolean hasAnswered;
  private boolean isFaulty;
  private long faultySinceNs;

  /**
   * How to reach the peer.
   *
   * @param remote the peer's address and port.
   * @param local the source address that the operating system chooses.
   * @param mtu the longest datagram to send.
   * @param isUsable false if not even datagrams of the shortest supported MTU arrive.
   */
  record Route(InetSocketAddress remote, InetAddress local, int mtu, boolean isUsable) {}

  /**
   * A fault of the link.
   *
   * @param text the cause and the remedy, or an empty string if there is no fault.
   * @param isPeerDown true if the peer does not listen or answer, so that it may be down.
   */
  record Problem(String text, boolean isPeerDown) {
    static final Problem NONE = ofLink("");

    static Problem ofLink(final String text) {
      return new Problem(text, false);
    }

    static Problem peerDown(final String text) {
      return new Problem(text, true);
    }

    boolean exists() {
      return !text.isEmpty();
    }
  }

  /** The link activity that the node's thread publishes to the monitor's thread. */
  static final class Activity {
    volatile int sessionId;
    volatile long offeredBytes;
    volatile boolean isSending;
    volatile boolean isReceiving;
  }

  PeerMonitor(
      final TransportSettings settings,
      final KeyRing keys,
      final Member peer,
      final Activity activity,
      final ControlConnection connection,
      final ErrorLogger listener) {
    this.settings = settings;
    peerId = peer.id();
    this.activity = activity;
    this.connection = connection;
    this.listener = listener;
    target = Endpoint.parse(peer.address());
    listenEndpoint = settings.bindAddress().toString();
    cipher = keys == null ? null : new DatagramCipher(keys);
    streamId = StreamIds.of(settings.nodeId(), peer.slot(), PeerStream.CONTROL);
    pathMtu = settings.mtuBytes();
    worker = new ThreadWorker("synod-peer-" + settings.nodeId() + "-" + peerId);
  }

  void start() {
    worker.start(this::run);
  }

  /** The last known route, or null if there has been none. A new object means a change. */
  Route route() {
    return route;
  }

  /** The current fault, or {@link Problem#NONE}. */
  Problem problem() {
    return problem;
  }

  /** Asks for a check before the next regular one. */
  void wakeUp() {
    wakeUps.release();
  }

  /** Does not wait for the thread, because a name look-up cannot be interrupted. */
  @Override
  public void close() {
    isClosed = true;
    worker.interrupt();
  }

  private void run() {
    try {
      while (!isClosed) {
        wakeUps.drainPermits();
        check();
        final int multiplier = isFaulty ? 1 : HEALTHY_INTERVAL_MULTIPLIER;
        Thread.sleep(Math.min(MIN_INTERVAL_MS, settings.limits().reopenMs()));
        final boolean unused =
            wakeUps.tryAcquire(multiplier * settings.limits().reopenMs(), TimeUnit.MILLISECONDS);
      }
    } catch (final InterruptedException ignored) {
      // The monitor has been closed.
    }
  }

  private void check() {
    final boolean hadAnswered = hasAnswered;
    final List<InetAddress> addresses = addresses();
    final boolean isResolved = !addresses.isEmpty();
    final Problem fault = isResolved || route != null ? probe(addresses) : Problem.NONE;
    // A peer that has just come back gets a new grace period.
    if (hasAnswered != hadAnswered) {
      isFaulty = false;
    }
    if (!isResolved && !hasAnswered) {
      onFault(
          Problem.ofLink(
              String.format(
                  Locale.ROOT,
                  "cannot resolve %s, the host of node %d, and keeps trying: check its address and DNS",
                  target.host(),
                  peerId)),
          0);
    } else if (!activity.isReceiving && isLoopbackMismatch()) {
      onFault(
          Problem.ofLink(
              String.format(
                  Locale.ROOT,
                  "listens on the loopback address %s, which node %d at %s cannot reach: correct this"
                      + " node's advertised address or /etc/hosts, or set bind.address",
                  listenEndpoint,
                  peerId,
                  describeTarget())),
          GRACE_INTERVALS);
    } else if (!connection.failure().isEmpty()
        && (connection.lacksKey() || (connection.isRefused() && !activity.isSending))) {
      onFault(
          Problem.peerDown(
              "node "
                  + peerId
                  + " does not accept a control connection"
                  + describeControlFailure()),
          GRACE_INTERVALS);
    } else if (fault.exists()) {
      onFault(fault, GRACE_INTERVALS);
    } else if (activity.isSending && !activity.isReceiving) {
      onFault(
          Problem.ofLink(
              String.format(
                  Locale.ROOT,
                  "reaches node %d but receives nothing from it on UDP %s: that node may still be"
                      + " starting; if this persists, check this node's advertised"
                      + " address, bind.address, port mappings and firewalls",
                  peerId,
                  listenEndpoint)),
          GRACE_INTERVALS);
    } else if (settings.isEncrypted() && !connection.failure().isEmpty()) {
      onFault(
          Problem.ofLink(
              "cannot open a control connection to node "
                  + peerId
                  + describeControlFailure()
                  + "; it keeps its present keys, but clients may not reach that node either"),
          GRACE_INTERVALS);
    } else if (activity.isSending || hasAnswered) {
      isFaulty = false;
      report(Problem.ofLink(describeMtu()));
    }
  }

  /** The name is looked up again only if the peer does not answer at its known address. */
  private List<InetAddress> addresses() {
    if (hasAnswered) {
      return List.of(route.remote().getAddress());
    }
    try {
      return settings.hostNames().resolve(target.host());
    } catch (final UnknownHostException | RuntimeException e) {
      return List.of();
    }
  }

  /** Probes the first address that has a route. Returns the fault, if there is one. */
  private Problem probe(final List<InetAddress> addresses) {
    hasAnswered = false;
    final boolean keepsAddress =
        route != null && (addresses.isEmpty() || addresses.contains(route.remote().getAddress()));
    Problem fault = Problem.NONE;
    for (final InetAddress address :
        keepsAddress ? List.of(route.remote().getAddress()) : addresses) {
      final InetSocketAddress remote = new InetSocketAddress(address, target.port());
      try (PathProbe probe = new PathProbe(remote, settings.mtuBytes(), peerId, cipher)) {
        publish(remote, probe.localAddress());
        return measure(probe);
      } catch (final IOException e) {
        fault = Problem.ofLink(describeSendError(e));
      }
    }
    return fault;
  }

  private Problem measure(final PathProbe probe) {
    try {
      final long offeredBefore = activity.offeredBytes;
      final int measured = probe.measure(activity.sessionId, streamId);
      hasAnswered = true;
      if (measured > pathMtu || activity.offeredBytes - offeredBefore < MIN_CONGESTED_BYTES) {
        pathMtu = measured;
        publish(route.remote(), route.local());
      }
      return Problem.NONE;
    } catch (final SocketTimeoutException e) {
      // Probes are not answered before this node has opened its streams, and may be filtered.
      return activity.isSending || activity.sessionId == 0
          ? Problem.NONE
          : Problem.peerDown(
              String.format(
                  Locale.ROOT,
                  "node %d does not answer at UDP %s: it is down or hangs, as on a frozen disk, or a firewall drops the traffic",
                  peerId,
                  describeTarget()));
    } catch (final PortUnreachableException e) {
      return Problem.peerDown(
          String.format(
              Locale.ROOT,
              "node %d does not listen on UDP %s: it is down, or it listens on another address",
              peerId,
              describeTarget()));
    } catch (final IOException e) {
      return Problem.ofLink(describeSendError(e));
    }
  }

  private void publish(final InetSocketAddress remote, final InetAddress local) {
    if (route != null && !remote.equals(route.remote())) {
      warn("node " + peerId + " has moved to " + HostNames.format(remote.getAddress()));
      pathMtu = settings.mtuBytes();
    }
    final int mtu = Math.max(pathMtu, PathProbe.MIN_LENGTH);
    final Route next = new Route(remote, local, mtu, pathMtu != PathProbe.TOO_SHORT);
    if (!next.equals(route)) {
      route = next;
      connection.moveTo(remote);
    }
  }

  private boolean isLoopbackMismatch() {
    final String host = settings.bindAddress().host();
    final boolean isOnLoopback = host.startsWith("127.") || host.equals("[0:0:0:0:0:0:0:1]");
    return isOnLoopback && route != null && !route.remote().getAddress().isLoopbackAddress();
  }

  private String describeMtu() {
    if (pathMtu == settings.mtuBytes()) {
      return "";
    }
    final String fault =
        String.format(
                Locale.ROOT,
                "the path MTU to node %d is too small: datagrams of mtu=%d bytes to %s are lost while short",
                peerId,
                settings.mtuBytes(),
                describeTarget())
            + " ones arrive. ";
    if (pathMtu == PathProbe.TOO_SHORT) {
      return fault
          + String.format(
              Locale.ROOT,
              "Not even %d bytes arrive, so nothing is sent to that node; repair the network",
              PathProbe.MIN_LENGTH);
    }
    return fault
        + String.format(
            Locale.ROOT,
            "Datagrams to that node are now limited to %d bytes; repair the network",
            pathMtu)
        + (pathMtu < NodeSettings.MIN_MTU ? "" : ", or set mtu=" + pathMtu);
  }

  private String describeControlFailure() {
    return " at TCP " + describeTarget() + ": " + connection.failure();
  }

  private String describeSendError(final IOException error) {
    return String.format(
        Locale.ROOT,
        "cannot send to node %d at UDP %s (%s): check routes and firewalls",
        peerId,
        describeTarget(),
        error.getMessage());
  }

  private String describeTarget() {
    final String address =
        route == null ? target.host() : HostNames.format(route.remote().getAddress());
    return address.equals(target.host()) || target.host().startsWith("[")
        ? target.toString()
        : target + " (" + address + ")";
  }

  private void onFault(final Problem fault, final int graceIntervals) {
    final long nowNs = System.nanoTime();
    if (!isFaulty) {
      isFaulty = true;
      faultySinceNs = nowNs;
    }
    if (TimeUnit.NANOSECONDS.toMillis(nowNs - faultySinceNs)
        >= graceIntervals * settings.limits().reopenMs()) {
      report(fault);
    }
  }

  private void report(final Problem found) {
    if (!found.exists() && problem.exists()) {
      warn("the link to node " + peerId + " works again");
    }
    if (!found.exists() || logged.size() == MAX_LOGGED) {
      logged.clear();
    }
    problem = found;
    if (found.exists() && logged.add(found.text())) {
      warn(found.text());
    }
  }

  private void warn(final String text) {
    if (!isClosed) {
      listener.onWarning(text);
    }
  }
}
