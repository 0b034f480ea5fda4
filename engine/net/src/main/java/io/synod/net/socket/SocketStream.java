package io.synod.net.socket;

import io.synod.net.protocol.ByteStream;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Greeting.Status;
import io.synod.net.tls.Identity;
import io.synod.net.tls.TlsContext;
import io.synod.net.tls.TlsRefusal;
import io.synod.net.tls.TlsRefusal.Alert;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.agrona.CloseHelper;

/**
 * A TCP connection to or from a node, with or without TLS. It begins with the {@link Greeting}.
 * Unless it uses the JDK's TLS, reading and writing allocate nothing.
 *
 * <p>A stream has no timeouts, and it keeps its descriptor until {@link #close}, even after it has
 * ended. It frees its TLS engine as soon as it ends. A caller that waits in a selector must also
 * check {@link #hasBufferedInput}.
 */
public final class SocketStream implements ByteStream {
  private static final String NO_MEMORY = "this JVM ran out of memory during a write";

  /** The node or client that a stream belongs to. Any thread may call it. */
  public interface Owner {
    Owner NONE = new Owner() {};

    /** Reports that a peer's certificate has been banned for an attack. */
    default void onBanned(final Identity peer) {}

    /** Returns false to refuse a node after TLS, if it is used, has confirmed its welcome. */
    default boolean accepts(final Greeting welcome) {
      return true;
    }

    /** Reports that a connected stream is being closed. */
    default void onClosed() {}
  }

  private enum State {
    CONNECTING,
    GREETING,
    HANDSHAKE,
    OPEN,
    ENDED,
    CLOSED
  }

  private static final String NEEDS_CERTIFICATE =
      "give this side a certificate of the cluster (--identity for a synod command)";

  private static final String OTHER_HISTORY =
      "the node belongs to another history of the cluster, which was bootstrapped or restored again"
          + " with the same id; restart a client, or replace whichever node is left from the former one";

  private final String remoteHost;
  private final TlsContext tlsContext;
  private final Owner owner;

  // These four fields are null on the side that has accepted the connection.
  private Dialer dialer;
  private Greeting hello;
  private ByteBuffer received;
  private Greeting welcome;

  private State state;
  private String applicationProtocol;
  private SocketChannel channel;
  private TlsChannel tls;
  private Identity peer;
  private String failure;
  private boolean isRefused;
  private boolean isPortClosed;

  private SocketStream(final String remoteHost, final TlsContext tlsContext, final Owner owner) {
    this.remoteHost = remoteHost;
    this.tlsContext = tlsContext;
    this.owner = owner;
  }

  /**
   * Begins to connect to a node. It never blocks, and a fault ends the stream.
   *
   * @param hello if it names another member, the node at the endpoint forwards the connection.
   * @param tls null to connect without TLS.
   */
  public static SocketStream connect(
      final Endpoint endpoint, final Greeting hello, final TlsContext tls, final Owner owner) {
    final SocketStream stream = new SocketStream(endpoint.host(), tls, owner);
    stream.state = State.CONNECTING;
    stream.dialer = new Dialer(endpoint);
    stream.hello = hello;
    stream.advance();
    return stream;
  }

  /**
   * Wraps a non-blocking channel on which a node has sent its welcome. TLS may be null.
   *
   * @param applicationProtocol see {@link Greeting#applicationProtocol}.
   */
  public static SocketStream accepted(
      final SocketChannel channel,
      final String applicationProtocol,
      final TlsContext tls,
      final Owner owner) {
    final SocketStream stream =
        new SocketStream(channel.socket().getInetAddress().getHostAddress(), tls, owner);
    stream.channel = channel;
    stream.applicationProtocol = applicationProtocol;
    stream.state = tls == null ? State.OPEN : State.HANDSHAKE;
    return stream;
  }

  /**
   * Returns the channel, or null if there is none. Until the TCP connection is established, it
   * changes with each address that is tried.
   */
  public SocketChannel channel() {
    return state == State.CONNECTING ? dialer.channel() : channel;
  }

  /** Returns the peer's identity, or null without TLS or before the handshake is complete. */
  public Identity peer() {
    return peer;
  }

  /** Returns the address of a caller, or the host that this side has called. */
  public String remoteHost() {
    return remoteHost;
  }

  /** Returns the node's answer to this side's hello, also a refusal, or null if there is none. */
  public Greeting welcome() {
    return welcome;
  }

  /** Returns true if the stream has ended because nothing accepts connections at the endpoint. */
  public boolean isPortClosed() {
    return isPortClosed;
  }

  /** Returns true if the greeting and the handshake are complete and the stream has not ended. */
  public boolean isOpen() {
    return state == State.OPEN;
  }

  /** Advances the connection, the greeting and the handshake, and returns {@link #isOpen}. */
  public boolean advance() {
    if (state.compareTo(State.OPEN) < 0) {
      try {
        if (state == State.CONNECTING && dialer.poll()) {
          sendHello();
        }
        if (state == State.GREETING) {
          readWelcome();
        }
        if (state == State.HANDSHAKE) {
          handshake();
        }
      } catch (final IOException | RuntimeException e) {
        onFault(e);
      }
    }
    return isOpen();
  }

  /**
   * Registers the channel with a selector, or updates the registration. The operations that the
   * stream itself waits for are added.
   *
   * @param operations {@link SelectionKey#OP_READ}, {@link SelectionKey#OP_WRITE}, both or 0.
   * @return false if no event of the selector can announce progress, as while a name is resolved.
   *     The caller must then poll.
   */
  public boolean watch(final Selector selector, final int operations, final Object attachment) {
    try {
      if (channel() != null && state != State.CLOSED) {
        channel().register(selector, interest(operations), attachment);
        return true;
      }
    } catch (final ClosedChannelException | CancelledKeyException e) {
      onFault(e);
    }
    return false;
  }

  @Override
  public int read(final ByteBuffer target) {
    if (peer != null && tlsContext.revocations().isBanned(peer)) {
      end("the certificate of " + peer + " is banned", true);
    }
    if (isReady()) {
      try {
        final int length = tls == null ? channel.read(target) : tls.read(target);
        if (length >= 0) {
          return length;
        }
        end("the connection was closed by the other side", false);
      } catch (final IOException e) {
        onFault(e);
      }
    }
    return failure == null ? 0 : END;
  }

  @Override
  public int write(final ByteBuffer source) {
    if (isReady()) {
      try {
        return tls == null ? channel.write(source) : tls.write(source);
      } catch (final IOException e) {
        onFault(e);
      } catch (final OutOfMemoryError e) {
        // Some bytes may have been sent. An application that carries on must not repeat them.
        end(NO_MEMORY, false);
        throw e;
      }
    }
    return failure == null ? 0 : END;
  }

  @Override
  public boolean flush() {
    try {
      return tls == null
          || !tls.hasBufferedOutput()
          || (isReady() && tls.flush())
          || failure != null;
    } catch (final IOException e) {
      onFault(e);
      return true;
    }
  }

  @Override
  public boolean hasBufferedInput() {
    return tls != null && failure == null && tls.hasBufferedInput();
  }

  @Override
  public boolean isConnecting() {
    return state == State.CONNECTING || state == State.GREETING;
  }

  @Override
  public String failure() {
    return failure;
  }

  @Override
  public boolean isRefused() {
    return isRefused;
  }

  @Override
  public void close() {
    if (state == State.CLOSED) {
      return;
    }
    if (state == State.OPEN && tls != null) {
      tls.sendAlert();
    }
    end("the connection was closed by this side", false);
    state = State.CLOSED;
    tls = null;
    if (channel != null) {
      owner.onClosed();
      CloseHelper.quietClose(channel);
    }
  }

  private boolean isReady() {
    return state == State.OPEN || advance();
  }

  private int interest(final int operations) {
    final int own = tls != null && tls.hasBufferedOutput() ? SelectionKey.OP_WRITE : 0;
    return switch (state) {
      case CONNECTING -> SelectionKey.OP_CONNECT;
      case GREETING, HANDSHAKE -> SelectionKey.OP_READ | own;
      default -> operations | own;
    };
  }

  private void sendHello() throws IOException {
    channel = dialer.channel();
    dialer = null;
    received = ByteBuffer.allocate(Greeting.LENGTH);
    state = State.GREETING;
    // The send buffer of a new socket always has room for the greeting.
    channel.write(hello.encode());
  }

  private void readWelcome() throws IOException {
    final boolean hasEnded = channel.read(received) < 0;
    if (Greeting.isForeign(received)) {
      end(
          "this is not the port of a Synod node; use the node's port in members, not the admin API's",
          true);
    } else if (hasEnded) {
      throw new EOFException();
    } else if (!received.hasRemaining()) {
      welcome = Greeting.decode(received);
      received = null;
      onWelcome();
    }
  }

  private void onWelcome() {
    final Status status = welcome.status();
    if (welcome.version() != hello.version() || status == null || status == Status.WRONG_VERSION) {
      end(
          "the node speaks version "
              + welcome.version()
              + " of the protocol, and this side version "
              + hello.version()
              + "; upgrade the older of the two",
          true);
    } else if (!welcome.isOfOtherCluster(hello.clusterId())
        && welcome.isOfOtherHistory(hello.historyId())) {
      end(OTHER_HISTORY, true);
    } else if (status == Status.OTHER_CLUSTER || welcome.isOfOtherCluster(hello.clusterId())) {
      end(
          "the node belongs to cluster "
              + welcome.clusterId()
              + ", not to cluster "
              + hello.clusterId()
              + (tlsContext == null ? "; if it uses TLS, " + NEEDS_CERTIFICATE + ", or else" : ";")
              + " correct the cluster id or the address",
          true);
    } else if (status == Status.BUSY) {
      end("the node has too many connections; try again later", false);
    } else if (status == Status.STARTING) {
      end("the node is starting", false);
    } else if (status == Status.NOT_OFFERED) {
      end("the node does not offer the service " + hello.service(), true);
    } else if (status == Status.UNREACHABLE
        || (hello.nodeId() != Greeting.ANY_NODE && hello.nodeId() != welcome.nodeId())) {
      end("node " + welcome.nodeId() + " cannot forward to node " + hello.nodeId(), false);
    } else if (status == Status.TLS && tlsContext == null) {
      end("the node requires TLS; " + NEEDS_CERTIFICATE, true);
    } else if (status == Status.CLEAR && tlsContext != null) {
      end(
          "the node does not use TLS, but this side does; set up TLS on both sides or on neither",
          true);
    } else {
      applicationProtocol = welcome.applicationProtocol(hello.service());
      state = State.HANDSHAKE;
      if (tlsContext == null) {
        open();
      }
    }
  }

  private void open() {
    if (welcome == null || owner.accepts(welcome)) {
      state = State.OPEN;
    } else {
      end(OTHER_HISTORY, true);
    }
  }

  private void handshake() throws IOException {
    if (tls == null) {
      tls = new TlsChannel(channel, tlsContext.newEngine(hello != null, applicationProtocol));
    }
    if (tls.handshake()) {
      peer = tls.engine().peer();
      open();
    }
  }

  private void onFault(final Exception cause) {
    if (tls != null && cause instanceof SSLException fault) {
      if (tls.isAbused()) {
        tlsContext.revocations().ban(peer);
        owner.onBanned(peer);
      }
      tls.sendAlert();
      end(explain(fault), fault instanceof SSLHandshakeException);
    } else if (cause instanceof EOFException) {
      end("the connection was closed by the other side", false);
    } else {
      isPortClosed = cause instanceof ConnectException;
      end(cause.getMessage() == null ? cause.toString() : cause.getMessage(), false);
    }
  }

  private String explain(final SSLException fault) {
    final Alert alert = TlsRefusal.alertOf(fault).orElse(null);
    if (alert == null) {
      return "TLS failed: " + fault.getMessage();
    }
    if (alert == Alert.NO_APPLICATION_PROTOCOL) {
      return "TLS does not confirm the greeting "
          + applicationProtocol
          + ", so the other side may belong to another cluster; check the proxies on the path";
    }
    final String refusal = hello == null ? "its own error names the cause" : tlsContext.refusal();
    return "the other side rejects this side's certificate: "
        + (refusal.isEmpty() ? alert.explainCertificate() : refusal);
  }

  private void end(final String reason, final boolean isRefusal) {
    if (failure == null) {
      if (state == State.CONNECTING) {
        dialer.abandon();
      }
      failure = reason;
      isRefused = isRefusal;
      state = State.ENDED;
      if (tls != null) {
        tls.engine().close();
      }
    }
  }
}
