package io.synod.server.internal.clients.listener;

import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Greeting.Status;
import io.synod.net.protocol.Service;
import io.synod.net.socket.SocketStream;
import io.synod.server.internal.peers.control.ControlServer;
import io.synod.server.internal.runtime.FairShare;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Accepts connections and takes them through the greeting and the TLS handshake. It also polls the
 * members' {@link ControlServer}.
 *
 * <p>Unfinished connections are grouped into parties, by address and by service. The parties take
 * turns at the processor, and if there are too many connections, the largest party loses one. A
 * flood therefore harms only its own address, and a flood of clients not even the members there.
 * The connections that a node forwards are grouped again, by the address that it states. Anybody
 * can state one, so these groups only divide the share of their party.
 */
final class Greeter extends SelectorLoop {
  private static final int MAX_ACCEPTS_PER_CYCLE = 64;
  private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long CONTROL_POLL_MS = 2;
  private static final int MAX_DISCARDED = 16 * 1024;
  private static final byte TLS_HANDSHAKE_RECORD = 22;

  /** The service is null before the hello and after a refusal. */
  private record Party(long address, Service service, boolean isForwarded) {}

  private final class Caller {
    private final SocketChannel channel;
    private final long acceptedNs = System.nanoTime();
    private final ByteBuffer hello = ByteBuffer.allocate(Greeting.LENGTH);
    private final Port.Ticket ticket = port.new Ticket();
    private SelectionKey key;
    private Party party;
    private long origin;
    private SocketStream stream;
    private boolean isForwarded;
    private boolean hasBegun;
    private boolean isRefused;
    private int discarded;

    private Caller(final SocketChannel channel) {
      this.channel = channel;
    }

    private List<Object> group() {
      return List.of(party, origin);
    }

    private long ageMs() {
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - acceptedNs);
    }
  }

  private final Port port;
  private final ServerSocketChannel server;
  private final SelectionKey serverKey;
  private final Forwarder forwarder;

  /** The callers that have not sent their hello yet, or have been refused. */
  private final FairShare<Caller> greetings = new FairShare<>();

  private final FairShare<Caller> handshakes = new FairShare<>();
  private final ByteBuffer scratch = ByteBuffer.allocate(MAX_DISCARDED);

  private final HandshakeQueue<Caller> runnable = new HandshakeQueue<>();

  private final Consumer<SelectionKey> onReady = this::onReady;
  private volatile long unfinished;
  private volatile ControlServer control;
  private boolean hasControlCalls;

  Greeter(final Port port, final ServerSocketChannel server, final Forwarder forwarder)
      throws IOException {
    super("synod-listener", port.logger);
    this.port = port;
    this.server = server;
    this.forwarder = forwarder;
    serverKey = server.register(selector, SelectionKey.OP_ACCEPT);
  }

  long unfinished() {
    return unfinished;
  }

  void poll(final ControlServer members) {
    control = members;
  }

  @Override
  protected void doWork() throws IOException {
    if (runnable.isEmpty()) {
      selector.select(onReady, hasControlCalls ? CONTROL_POLL_MS : TICK_MS);
    } else {
      selector.selectNow(onReady);
    }
    final long startNs = System.nanoTime();
    while (!runnable.isEmpty() && System.nanoTime() - startNs < SLICE_NS) {
      handshake(runnable.poll());
    }
    hasControlCalls = control != null && control.poll();
    unfinished = greetings.total() + handshakes.total();
  }

  @Override
  protected void onTick(final long nowNs) {
    serverKey.interestOps(SelectionKey.OP_ACCEPT);
    if (port.certificates != null) {
      port.certificates.onTick(nowNs);
    }
    for (final Caller caller : callers()) {
      if (caller.ageMs() >= port.limits.handshakeTimeoutMs()) {
        evict(caller, "it took more than " + port.limits.handshakeTimeoutMs() + " ms");
      }
    }
  }

  @Override
  protected void onClose() {
    callers().forEach(this::drop);
  }

  private List<Caller> callers() {
    return greetings.total() + handshakes.total() == 0
        ? List.of()
        : Stream.concat(greetings.items().stream(), handshakes.items().stream()).toList();
  }

  private void onReady(final SelectionKey key) {
    if (!key.isValid()) {
      return;
    }
    if (key.attachment() instanceof Caller caller) {
      serve(caller);
    } else {
      accept();
    }
  }

  private void accept() {
    for (int i = 0; i < MAX_ACCEPTS_PER_CYCLE; i++) {
      final SocketChannel channel;
      try {
        channel = server.accept();
      } catch (final IOException e) {
        // The connection stays in the backlog, so the selector would report it without a pause.
        serverKey.interestOps(0);
        port.logger.onWarning(
            "cannot accept connections for now: "
                + e.getMessage()
                + "; if the process has too many open files, raise its limit (ulimit -n)");
        if (greetings.total() > 0) {
          evict(greetings.victim(), "the process has no descriptor left");
        }
        return;
      }
      if (channel == null) {
        return;
      }
      admit(new Caller(channel));
    }
  }

  private void admit(final Caller caller) {
    try {
      caller.channel.configureBlocking(false);
      caller.channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      caller.key = caller.channel.register(selector, SelectionKey.OP_READ, caller);
      join(caller, null);
      serve(caller);
    } catch (final IOException e) {
      drop(caller);
    }
  }

  private void serve(final Caller caller) {
    try {
      if (caller.isRefused) {
        final int length = caller.channel.read(scratch.clear());
        caller.discarded += length;
        if (length < 0 || caller.discarded >= MAX_DISCARDED) {
          drop(caller);
        }
      } else if (caller.stream == null) {
        readHello(caller);
      } else {
        caller.key.interestOps(0);
        if (!runnable.offer(caller.group(), caller, caller.hasBegun)) {
          onCrowded(caller);
          drop(caller);
        }
      }
    } catch (final IOException e) {
      drop(caller);
    }
  }

  private void readHello(final Caller caller) throws IOException {
    if (caller.channel.read(caller.hello) < 0) {
      // A health check of a load balancer ends like this.
      drop(caller);
    } else if (Greeting.isForeign(caller.hello)) {
      refuseForeign(caller);
    } else if (!caller.hello.hasRemaining()) {
      onHello(caller, Greeting.decode(caller.hello));
    }
  }

  private void onHello(final Caller caller, final Greeting hello) throws IOException {
    final Service service = hello.service();
    if (hello.isForwarded() && !caller.isForwarded) {
      caller.isForwarded = true;
      caller.origin = hello.clusterId();
      caller.hello.clear();
      readHello(caller);
    } else if (hello.version() != Greeting.VERSION) {
      port.onRefused(
          "another version of the protocol",
          caller.channel,
          "version "
              + hello.version()
              + " is not "
              + Greeting.VERSION
              + "; upgrade the older side");
      refuse(caller, Status.WRONG_VERSION);
    } else if (hello.isOfOtherCluster(port.clusterId)) {
      port.onRefused(
          "a caller of another cluster",
          caller.channel,
          "it wants cluster " + hello.clusterId() + "; correct its cluster id or its addresses");
      refuse(caller, Status.OTHER_CLUSTER);
    } else if (hello.isOfOtherHistory(port.historyId)) {
      port.onRefused(
          "a caller of another history",
          caller.channel,
          "it has known an earlier or later cluster with this id; restart or replace it");
      refuse(caller, Status.OTHER_CLUSTER);
    } else if (hello.nodeId() != Greeting.ANY_NODE && hello.nodeId() != port.nodeId) {
      forward(caller, hello);
    } else if (service == null || port.declined.contains(service)) {
      refuse(caller, Status.NOT_OFFERED);
    } else if (!port.handlers.containsKey(service)
        || (service != Service.MEMBER && port.historyId == Greeting.ANY_HISTORY)) {
      refuse(caller, Status.STARTING);
    } else if (hasRoom(caller, service)) {
      welcome(caller, service);
    } else {
      refuse(caller, Status.BUSY);
    }
  }

  private void welcome(final Caller caller, final Service service) throws IOException {
    final Greeting welcome = port.welcome(port.tls == null ? Status.CLEAR : Status.TLS);
    caller.channel.write(welcome.encode());
    caller.stream =
        SocketStream.accepted(
            caller.channel, welcome.applicationProtocol(service), port.tls, caller.ticket);
    join(caller, service);
    if (caller.stream.isOpen()) {
      handOver(caller);
    }
  }

  private void forward(final Caller caller, final Greeting hello) throws IOException {
    if (hello.service() == Service.MEMBER || !forwarder.members.containsKey(hello.nodeId())) {
      refuse(caller, Status.UNREACHABLE);
    } else if (forwarder.offer(caller.channel, hello)) {
      forget(caller);
    } else {
      refuse(caller, Status.BUSY);
    }
  }

  private boolean hasRoom(final Caller caller, final Service service) {
    if (isFull(service)) {
      port.onRefused(
          "a connection beyond the limit",
          caller.channel,
          port.served + " are open; raise session.limit, or the limit on open files (ulimit -n)");
      return false;
    }
    final Party party = new Party(caller.party.address(), service, caller.isForwarded);
    // In a storm of honest callers, a newcomer must not displace a handshake that will finish.
    final Caller victim =
        handshakes.total() >= port.limits.unfinished() ? victim(handshakes) : null;
    final List<Object> group = List.of(party, caller.origin);
    if (runnable.isFull(group)
        || (victim != null
            && victim.group().equals(group)
            && (runnable.isWaiting(group)
                || victim.ageMs() < port.limits.handshakeTimeoutMs() / 4))) {
      onCrowded(caller);
      return false;
    }
    return true;
  }

  private void onCrowded(final Caller caller) {
    port.onRefused(
        "a handshake beyond the limit",
        caller.channel,
        "its address has too many; the caller may try again");
  }

  private boolean isFull(final Service service) {
    return service == Service.MEMBER
        ? port.servedMembers.get() >= ListenerLimits.MEMBER_ROOM
        : port.served.get() >= port.limits.connections();
  }

  private void handshake(final Caller caller) {
    caller.hasBegun = true;
    if (caller.stream.advance()) {
      handOver(caller);
    } else if (caller.stream.failure() != null) {
      port.onRefused("a failed TLS handshake", caller.channel, caller.stream.failure());
      linger(caller);
    } else if (caller.stream.hasBufferedInput()) {
      serve(caller);
    } else if (!caller.stream.watch(selector, 0, caller)) {
      drop(caller);
    }
  }

  private void handOver(final Caller caller) {
    final Consumer<SocketStream> handler = port.handlers.get(caller.party.service());
    if (handler == null || isFull(caller.party.service())) {
      drop(caller);
      return;
    }
    forget(caller);
    caller.ticket.count(caller.party.service());
    try {
      handler.accept(caller.stream);
    } catch (final RuntimeException e) {
      caller.stream.close();
      throw e;
    }
  }

  /** A TLS client cannot read the answer, but its operator finds the warning. */
  private void refuseForeign(final Caller caller) throws IOException {
    final String remedy =
        "this port serves Synod's clients and members"
            + (port.adminPort == 0 ? "" : "; the admin API is at port " + port.adminPort);
    final boolean isTls = caller.hello.get(0) == TLS_HANDSHAKE_RECORD;
    port.onRefused(isTls ? "TLS without a greeting" : "another protocol", caller.channel, remedy);
    final String answer =
        "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: "
            + (remedy.length() + 1)
            + "\r\n\r\n"
            + remedy
            + "\n";
    caller.channel.write(StandardCharsets.US_ASCII.encode(answer));
    linger(caller);
  }

  private void refuse(final Caller caller, final Status status) throws IOException {
    caller.channel.write(port.welcome(status).encode());
    linger(caller);
  }

  /**
   * Closing a socket with unread input sends a reset, which can destroy the refusal. If the caller
   * has a stream, that has ended and holds nothing but the socket.
   */
  private void linger(final Caller caller) {
    caller.isRefused = true;
    caller.stream = null;
    join(caller, null);
    try {
      caller.channel.shutdownOutput();
      caller.key.interestOps(SelectionKey.OP_READ);
    } catch (final IOException e) {
      drop(caller);
    }
  }

  private void join(final Caller caller, final Service service) {
    caller.party =
        new Party(
            FairShare.partyOf(caller.channel.socket().getInetAddress()),
            service,
            caller.isForwarded);
    final FairShare<Caller> stage = service == null ? greetings : handshakes;
    (service == null ? handshakes : greetings).remove(caller);
    stage.put(caller, caller.party, 1);
    if (stage.total() > port.limits.unfinished()) {
      evict(victim(stage), "its address has the most of too many unfinished connections");
    }
  }

  private static Caller victim(final FairShare<Caller> stage) {
    return stage.victim(caller -> caller.origin);
  }

  private void evict(final Caller caller, final String reason) {
    if (!caller.isRefused) {
      port.onRefused("an unfinished greeting or handshake", caller.channel, reason);
    }
    drop(caller);
  }

  private void drop(final Caller caller) {
    forget(caller);
    CloseHelper.quietCloseAll(caller.stream, caller.channel);
  }

  private void forget(final Caller caller) {
    greetings.remove(caller);
    handshakes.remove(caller);
    if (caller.party != null) {
      runnable.remove(caller.group(), caller);
    }
    if (caller.key != null) {
      caller.key.cancel();
    }
  }
}
