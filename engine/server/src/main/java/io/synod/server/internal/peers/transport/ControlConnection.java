package io.synod.server.internal.peers.transport;

import io.synod.net.protocol.Endpoint;
import io.synod.net.socket.BlockingStream;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.paxos.Member;
import io.synod.server.internal.config.HostNames;
import io.synod.server.internal.peers.cipher.KeyOffer;
import io.synod.server.internal.peers.cipher.KeyRing;
import io.synod.server.internal.peers.control.ControlClient;
import io.synod.server.internal.peers.control.ControlMessage;
import io.synod.server.internal.peers.control.ControlMessage.Link;
import io.synod.server.internal.peers.control.ControlMessage.Refusal;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/**
 * Both ends of the control connections with one peer. Each member calls the other, and either call
 * exchanges the keys for both directions. The called side then keeps its socket open, and the
 * caller takes the end of the connection as a crash hint.
 *
 * <p>A thread calls again whenever the connection has ended, datagrams do not get through or a key
 * is due, so nothing waits for TCP's timers. If a call fails, the present keys stay in use.
 */
final class ControlConnection implements AutoCloseable {

  /** After this many failed calls in a row, the calls follow at the interval for faulty links. */
  private static final int QUICK_RETRIES = 20;

  /**
   * Keep-alives preserve the connection in a NAT, and end it if the peer's host has restarted. The
   * options are looked up by name, because a runtime may lack the module {@code jdk.net}.
   */
  private static final Map<String, Integer> KEEP_ALIVE_SECONDS =
      Map.of("TCP_KEEPIDLE", 5, "TCP_KEEPINTERVAL", 2);

  private final TransportSettings settings;
  private final Member peer;
  private final MemberAccess access;
  private final PeerMonitor.Activity activity;
  private final ThreadWorker worker;
  private final ByteBuffer ignored = ByteBuffer.allocate(1);
  private final AtomicBoolean hasHint = new AtomicBoolean();

  /** Null if datagrams are not encrypted. */
  private final KeyRing.Link keys;

  private SocketStream answered;
  private long calledNs;
  private volatile BlockingStream connection;
  private volatile InetSocketAddress address;
  private volatile int failures;
  private volatile String failure = "";
  private volatile boolean isRefused;
  private volatile boolean isClosed;

  /**
   * Creates a connection that calls the peer after {@link #start} and {@link #moveTo}.
   *
   * @param keyRing null if datagrams are not encrypted.
   */
  ControlConnection(
      final TransportSettings settings,
      final Member peer,
      final MemberAccess access,
      final KeyRing keyRing,
      final PeerMonitor.Activity activity) {
    this.settings = settings;
    this.peer = peer;
    this.access = access;
    this.activity = activity;
    keys = keyRing == null ? null : keyRing.open(peer.id(), peer.slot());
    worker = new ThreadWorker("synod-link-" + settings.nodeId() + "-" + peer.id());
  }

  void start() {
    if (keys != null || settings.crashHints()) {
      worker.start(this::run);
    }
  }

  /** Sets the peer's numeric address for all further calls. */
  void moveTo(final InetSocketAddress value) {
    address = value;
    failures = 0;
    worker.wake();
  }

  boolean isConnected() {
    return connection != null;
  }

  /** Returns true if datagrams must be encrypted, but there is no key for them. */
  boolean lacksKey() {
    return keys != null && !keys.canEncrypt();
  }

  /** Why the last call has failed, or an empty string. */
  String failure() {
    return failure;
  }

  /** Returns true if the last call has failed because the two sides do not fit together. */
  boolean isRefused() {
    return isRefused;
  }

  /** Returns true once for each hint. */
  boolean takeHint() {
    return hasHint.get() && hasHint.getAndSet(false) && settings.crashHints();
  }

  /** Answers a call of the peer. The caller's identity is null without TLS. */
  ControlMessage answer(final Link request, final Identity caller) {
    try {
      verify(caller);
      check(request);
    } catch (final ProtocolException e) {
      return new Refusal("node " + settings.nodeId() + " refuses the link: " + e.getMessage());
    }
    final KeyOffer offer = keys == null ? null : keys.answer(request.offer(), trustIn(caller));
    failures = 0;
    worker.wake();
    return new Link(settings.nodeId(), peer.id(), offer);
  }

  /** Keeps the socket of an answered call open and silent, and closes that of the previous call. */
  synchronized void keep(final SocketStream stream) {
    if (isClosed) {
      stream.close();
    } else {
      CloseHelper.close(answered);
      answered = stream;
    }
  }

  /** Withdraws the keys at once. It does not wait for the thread. */
  @Override
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      CloseHelper.closeAll(keys, answered);
      worker.interrupt();
    }
  }

  private void run() {
    final long intervalMs = settings.limits().reopenMs();
    while (!isClosed) {
      if (keys != null) {
        keys.forgetUntrusted();
      }
      if (address != null && isCallDue(intervalMs)) {
        call();
      }
      if (connection != null) {
        watch(intervalMs);
      } else {
        final long pauseMs =
            failures < QUICK_RETRIES ? TransportTimeouts.QUICK_RETRY_MS : intervalMs;
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Math.min(pauseMs, intervalMs)));
      }
    }
    CloseHelper.close(connection);
  }

  private boolean isCallDue(final long intervalMs) {
    final TransportSettings.Limits limits = settings.limits();
    return connection == null
        || (System.nanoTime() - calledNs >= TimeUnit.MILLISECONDS.toNanos(intervalMs)
            && (!activity.isSending
                || !failure.isEmpty()
                || (keys != null
                    && keys.needsKey(
                        limits.keyDatagrams(), TimeUnit.MILLISECONDS.toNanos(limits.keyMs())))));
  }

  private void call() {
    final InetSocketAddress target = address;
    final SocketStream stream =
        access.connect(new Endpoint(HostNames.format(target.getAddress()), target.getPort()));
    BlockingStream unused = null;
    try {
      final BlockingStream next = new BlockingStream(stream);
      unused = next;
      next.awaitOpen(ControlClient.TIMEOUT_MS);
      verify(stream.peer());
      exchangeKeys(next, stream.peer());
      enableKeepAlives(stream.channel());
      unused = connection;
      connection = next;
      onCalled("", false);
    } catch (final IOException e) {
      onCalled(
          String.valueOf(e.getMessage()), stream.isRefused() || e instanceof ProtocolException);
    } finally {
      CloseHelper.close(unused);
    }
  }

  private void onCalled(final String reason, final boolean isRefusal) {
    calledNs = System.nanoTime();
    failures = reason.isEmpty() ? 0 : Math.min(failures + 1, QUICK_RETRIES);
    isRefused = isRefusal;
    failure = reason;
  }

  /** The called side sends nothing, so data ends the connection as well. */
  private void watch(final long timeoutMs) {
    if (connection.poll(ignored.clear(), timeoutMs) != 0) {
      hasHint.set(true);
      connection.close();
      connection = null;
    }
  }

  private void exchangeKeys(final BlockingStream stream, final Identity shown) throws IOException {
    final Link own = new Link(settings.nodeId(), peer.id(), keys == null ? null : keys.offer());
    if (!(ControlClient.exchange(stream, own) instanceof Link answer)) {
      throw new ProtocolException("it does not know node " + settings.nodeId() + " as a member");
    }
    check(answer);
    if (keys != null) {
      keys.complete(own.offer(), answer.offer(), trustIn(shown));
    }
  }

  private BooleanSupplier trustIn(final Identity shown) {
    return () -> access.isCertificateOf(peer, shown);
  }

  private void verify(final Identity shown) throws ProtocolException {
    if (shown != null && !access.isCertificateOf(peer, shown)) {
      throw new ProtocolException(
          "node "
              + peer.id()
              + " needs a certificate for the member "
              + peer.address()
              + " that is not revoked, but the certificate is that of "
              + shown);
    }
  }

  private void check(final Link link) throws ProtocolException {
    if (link.from() != peer.id() || link.to() != settings.nodeId()) {
      throw new ProtocolException(
          "node " + link.from() + " expects node " + link.to() + ": check the addresses and DNS");
    }
    if ((keys == null) != (link.offer() == null)) {
      throw new ProtocolException(
          "only one of the two nodes encrypts datagrams: use the same network.encrypted on all nodes");
    }
  }

  @SuppressWarnings("unchecked") // Both options take an Integer.
  private static void enableKeepAlives(final SocketChannel channel) throws IOException {
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    for (final SocketOption<?> option : channel.supportedOptions()) {
      final Integer seconds = KEEP_ALIVE_SECONDS.get(option.name());
      if (seconds != null) {
        channel.setOption((SocketOption<Integer>) option, seconds);
      }
    }
  }
}
