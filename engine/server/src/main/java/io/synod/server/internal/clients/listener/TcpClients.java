package io.synod.server.internal.clients.listener;

import io.synod.net.protocol.ByteStream;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.server.internal.clients.frontend.ClientConnection;
import io.synod.server.internal.clients.frontend.ClientFrontend;
import io.synod.server.internal.clients.frontend.ClientTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.agrona.CloseHelper;
import org.agrona.collections.ArrayListUtil;

/**
 * The TCP connections of a node's clients. The listener's thread hands them over, and the node's
 * thread polls them. A few busy sockets are read in every duty cycle, which saves a system call for
 * each request. One selector watches the others, so idle connections cost nothing.
 */
public final class TcpClients implements ClientTransport, AutoCloseable {
  private static final int MAX_BUSY = 4;

  /** A socket is busy if it has input twice within this time, and until it has none for as long. */
  private static final long BUSY_NS = TimeUnit.MILLISECONDS.toNanos(2);

  /** The selector's interval while busy sockets are read directly. */
  private static final long BUSY_SELECT_NS = TimeUnit.MICROSECONDS.toNanos(10);

  /** The selector's interval on a follower, whose clients only keep their connections alive. */
  private static final long STANDBY_SELECT_NS = TimeUnit.MICROSECONDS.toNanos(500);

  private static final int MAX_ACCEPTS_PER_CYCLE = 4;

  private final Queue<SocketStream> accepted = new ConcurrentLinkedQueue<>();
  private final ArrayList<Socket> busy = new ArrayList<>();
  private final Consumer<SelectionKey> onSelected = TcpClients::onSelected;
  private final Function<Identity, String> refusals;
  private final IntPredicate cannotForwardTo;
  private final Selector selector;
  private ClientFrontend frontend;
  private int socketCount;

  /** The sockets that have been selected and not read since. */
  private int unread;

  private int previousUnread;

  /**
   * Whether so many sockets had input at the last selection that direct reads would save nothing.
   */
  private boolean isCrowded;

  private long nowNs;
  private long selectedNs;
  private volatile boolean isClosed;

  /**
   * Opens the selector.
   *
   * @param refusals returns why a certificate is no longer good, or null if it is.
   * @param cannotForwardTo implements {@link #cannotForwardTo}.
   */
  public TcpClients(final Function<Identity, String> refusals, final IntPredicate cannotForwardTo) {
    this.cannotForwardTo = cannotForwardTo;
    this.refusals = refusals;
    try {
      selector = Selector.open();
    } catch (final IOException e) {
      throw new UncheckedIOException("cannot open a selector for clients", e);
    }
  }

  /** Takes over a connection whose handshake is complete. Any thread may call this. */
  public void add(final SocketStream stream) {
    accepted.add(stream);
    if (isClosed) {
      closeAccepted();
    }
  }

  @Override
  public void poll(final ClientFrontend target, final long timeNs) {
    frontend = target;
    nowNs = timeNs;
    for (int i = 0; i < MAX_ACCEPTS_PER_CYCLE && !accepted.isEmpty(); i++) {
      accept(accepted.remove());
    }
    for (int i = busy.size() - 1; i >= 0; i--) {
      final Socket socket = busy.get(i);
      if (!isCrowded) {
        frontend.onBusy(socket.connection);
      }
      if (nowNs - socket.inputNs > BUSY_NS) {
        socket.isBusy = false;
        ArrayListUtil.fastUnorderedRemove(busy, i);
      }
    }
    // While the frontend works through the selected sockets, they would only be selected again.
    final boolean isDraining = unread > 0 && unread < previousUnread;
    if (!isDraining && (nowNs - selectedNs >= selectIntervalNs() || nowNs - selectedNs < 0)) {
      select();
      selectedNs = nowNs;
    }
    previousUnread = unread;
  }

  @Override
  public boolean cannotForwardTo(final int nodeId) {
    return cannotForwardTo.test(nodeId);
  }

  /** Ends the connections whose certificates are no longer good. */
  public void checkCertificates() {
    selector.keys().stream()
        .filter(SelectionKey::isValid)
        .forEach(key -> checkCertificate((Socket) key.attachment()));
  }

  /** Closes the selector. The frontend closes the connections that it has accepted. */
  @Override
  public void close() {
    isClosed = true;
    closeAccepted();
    CloseHelper.quietClose(selector);
  }

  /** The selector also releases the descriptors of closed sockets, so it never rests for long. */
  private long selectIntervalNs() {
    if (!frontend.isServing() || socketCount == busy.size()) {
      return STANDBY_SELECT_NS;
    }
    return busy.isEmpty() ? 0 : BUSY_SELECT_NS;
  }

  private void select() {
    try {
      isCrowded = selector.selectNow(onSelected) > MAX_BUSY;
    } catch (final IOException e) {
      throw new UncheckedIOException("the selector for clients has failed", e);
    }
  }

  private static void onSelected(final SelectionKey key) {
    ((Socket) key.attachment()).onSelected();
  }

  private void accept(final SocketStream stream) {
    final Socket socket = new Socket(stream);
    try {
      socket.key = stream.channel().register(selector, SelectionKey.OP_READ, socket);
    } catch (final ClosedChannelException e) {
      stream.close();
      return;
    }
    socketCount++;
    final Identity peer = stream.peer();
    socket.connection =
        frontend.accept(socket, peer == null ? null : peer.principal(), stream.remoteHost());
    checkCertificate(socket);
  }

  private void checkCertificate(final Socket socket) {
    final Identity peer = socket.stream.peer();
    if (peer != null) {
      final String refusal =
          peer.role() == Identity.Role.OPERATOR || peer.role() == Identity.Role.ARCHIVER
              ? "the certificate of "
                  + peer
                  + " opens no session; use a client's (see synod cert issue)"
              : refusals.apply(peer);
      if (refusal != null) {
        frontend.deny(socket.connection, refusal);
      }
    }
  }

  private void closeAccepted() {
    SocketStream stream;
    while ((stream = accepted.poll()) != null) {
      stream.close();
    }
  }

  /** Notes the reads of the frontend, which tell whether the selector must watch the socket. */
  private final class Socket implements ByteStream {
    private final SocketStream stream;
    private final boolean isLocal;
    private SelectionKey key;
    private ClientConnection connection;
    private long inputNs = nowNs - BUSY_NS;
    private boolean isBusy;
    private boolean isUnread;
    private boolean isMuted;

    Socket(final SocketStream stream) {
      this.stream = stream;
      final InetAddress remote = stream.channel().socket().getInetAddress();
      isLocal = remote.equals(stream.channel().socket().getLocalAddress());
    }

    @Override
    public boolean isLocal() {
      return isLocal;
    }

    /** The selector would report a back-pressured socket again and again. */
    void onSelected() {
      if (isUnread && key.isValid()) {
        isMuted = true;
        key.interestOps(0);
      }
      if (!isUnread) {
        unread++;
      }
      isUnread = true;
      frontend.onReadable(connection, selectedNs);
    }

    @Override
    public int read(final ByteBuffer target) {
      onRead();
      if (isMuted && key.isValid()) {
        isMuted = false;
        key.interestOps(SelectionKey.OP_READ);
      }
      final int length = stream.read(target);
      if (length > 0) {
        if (!isBusy
            && nowNs - inputNs < BUSY_NS
            && busy.size() < MAX_BUSY
            && frontend.isServing()) {
          isBusy = true;
          busy.add(this);
        }
        inputNs = nowNs;
      }
      return length;
    }

    @Override
    public int write(final ByteBuffer source) {
      return stream.write(source);
    }

    @Override
    public boolean flush() {
      return stream.flush();
    }

    @Override
    public boolean hasBufferedInput() {
      return stream.hasBufferedInput();
    }

    @Override
    public String failure() {
      return stream.failure();
    }

    @Override
    public void close() {
      socketCount--;
      onRead();
      busy.remove(this);
      key.cancel();
      stream.close();
    }

    private void onRead() {
      if (isUnread) {
        unread--;
      }
      isUnread = false;
    }
  }
}
