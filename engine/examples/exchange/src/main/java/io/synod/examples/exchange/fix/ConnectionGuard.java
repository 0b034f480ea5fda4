package io.synod.examples.exchange.fix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.synod.examples.exchange.log.Warnings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.apache.mina.core.buffer.IoBuffer;
import org.apache.mina.core.filterchain.IoFilterAdapter;
import org.apache.mina.core.session.IdleStatus;
import org.apache.mina.core.session.IoSession;
import quickfix.FieldNotFound;
import quickfix.InvalidMessage;
import quickfix.Message;
import quickfix.MessageUtils;
import quickfix.field.MsgType;
import quickfix.field.Password;
import quickfix.field.SenderCompID;

/**
 * Splits the input of all connections into messages, authenticates each connection, and passes its
 * messages to a {@link FixConnection}. It runs on MINA's shared I/O threads, so it never blocks.
 *
 * <p>The usual place for authentication, {@code fromAdmin}, is too late: QuickFIX/J obeys
 * ResetSeqNumFlag first, and a rejected Logon uses up sequence numbers. Anyone who knows a CompID
 * could then destroy that session's state. QuickFIX/J's decoder is bypassed, because it buffers a
 * message of any length, logs all garbage, and can loop forever if a BodyLength overflows.
 */
final class ConnectionGuard extends IoFilterAdapter {
  /** The length of the longest inbound message, including any garbage before it, in bytes. */
  static final int MAX_MESSAGE_LENGTH = 4096;

  /** The largest number of connections that have not logged on yet. */
  static final int MAX_ANONYMOUS = 512;

  private static final int LOGON_TIMEOUT_S = 10;
  private static final String TOO_LONG =
      "a message is longer than " + MAX_MESSAGE_LENGTH + " bytes";

  private final Map<String, FixSession> sessions;
  private final Map<InetAddress, Set<IoSession>> anonymous = new LinkedHashMap<>();
  private final Warnings warnings = new Warnings(FixSession::logWarning);
  private int anonymousCount;

  private static final class Peer {
    InetAddress address;
    String input = "";

    /** Is null before the Logon. */
    FixConnection connection;
  }

  ConnectionGuard(final Map<String, FixSession> sessions) {
    this.sessions = sessions;
  }

  @Override
  public void sessionCreated(final NextFilter next, final IoSession socket) {
    final Peer peer = new Peer();
    socket.setAttribute(Peer.class, peer);
    peer.address =
        socket.getRemoteAddress() instanceof InetSocketAddress remote ? remote.getAddress() : null;
    // Nothing is written before the Logon, so a trickle of input does not extend this time.
    socket.getConfig().setWriterIdleTime(LOGON_TIMEOUT_S);
    final IoSession evicted = addAnonymous(socket);
    if (evicted != null) {
      close(evicted, "too many connections have not logged on");
    }
  }

  @Override
  public void sessionIdle(final NextFilter next, final IoSession socket, final IdleStatus status) {
    if (peer(socket).connection == null) {
      close(socket, "no Logon arrived in time");
    }
  }

  @Override
  public void messageReceived(final NextFilter next, final IoSession socket, final Object bytes) {
    final Peer peer = peer(socket);
    final String input = peer.input + ISO_8859_1.decode(((IoBuffer) bytes).buf());
    int consumed = 0;
    for (FixFrame frame = FixFrame.find(input, 0);
        frame != null && !socket.isClosing();
        frame = FixFrame.find(input, frame.end() - FixFrame.TRAILER_LENGTH)) {
      if (frame.end() - consumed > MAX_MESSAGE_LENGTH) {
        close(socket, TOO_LONG);
        return;
      } else if (frame.end() > input.length()) {
        break;
      } else if (frame.hasTrailer(input)) {
        consumed = frame.end();
        onMessage(socket, peer, input.substring(frame.start(), consumed));
      } else if (peer.connection == null) {
        close(socket, "the first message has a wrong BodyLength");
      }
    }
    if (input.length() - consumed > MAX_MESSAGE_LENGTH) {
      close(socket, TOO_LONG);
    } else {
      peer.input = input.substring(consumed);
    }
  }

  @Override
  public void exceptionCaught(
      final NextFilter next, final IoSession socket, final Throwable cause) {
    close(socket, cause.toString());
    socket.closeNow();
  }

  @Override
  public void sessionClosed(final NextFilter next, final IoSession socket) {
    removeAnonymous(socket);
  }

  private void onMessage(final IoSession socket, final Peer peer, final String text) {
    if (peer.connection != null) {
      peer.connection.offer(text);
      return;
    }
    // Only a configured CompID is logged, because the text is not authenticated.
    final String compId = MessageUtils.getStringField(text, SenderCompID.FIELD);
    final FixSession claimed = sessions.get(compId);
    final Message logon = claimed == null ? null : authenticate(claimed, text, peer.address);
    if (claimed == null) {
      close(socket, "no session is configured for the SenderCompID of the first message");
    } else if (logon == null) {
      close(
          socket,
          "the first message of " + compId + " is not a Logon with its Password and TargetCompID");
    } else {
      try {
        peer.connection = claimed.accept(socket, logon);
        removeAnonymous(socket);
      } catch (final IllegalStateException e) {
        close(socket, e.getMessage());
      }
    }
  }

  /** Returns the Logon, or null. It is parsed, so that a repeated tag cannot select a session. */
  private static Message authenticate(
      final FixSession claimed, final String text, final InetAddress address) {
    try {
      final Message logon = MessageUtils.parse(claimed.engine(), text);
      final String expected = claimed.options.password();
      final String actual = logon.getOptionalString(Password.FIELD).orElse("");
      final boolean isAuthentic =
          logon.getHeader().getString(MsgType.FIELD).equals(MsgType.LOGON)
              && MessageUtils.getReverseSessionID(logon).equals(claimed.id)
              && claimed.engine().isAllowedForSession(address)
              && (expected.isEmpty()
                  || MessageDigest.isEqual(actual.getBytes(UTF_8), expected.getBytes(UTF_8)));
      return isAuthentic ? logon : null;
    } catch (final InvalidMessage | FieldNotFound | RuntimeException e) {
      return null;
    }
  }

  /** If there is no room, returns the oldest connection of the address that has the most. */
  private synchronized IoSession addAnonymous(final IoSession socket) {
    anonymous.computeIfAbsent(peer(socket).address, address -> new LinkedHashSet<>()).add(socket);
    if (++anonymousCount <= MAX_ANONYMOUS) {
      return null;
    }
    final IoSession oldest =
        Collections.max(anonymous.values(), Comparator.comparingInt(Set::size)).iterator().next();
    removeAnonymous(oldest);
    return oldest;
  }

  private synchronized void removeAnonymous(final IoSession socket) {
    final Set<IoSession> sockets = anonymous.get(peer(socket).address);
    if (sockets != null && sockets.remove(socket)) {
      anonymousCount--;
      if (sockets.isEmpty()) {
        anonymous.remove(peer(socket).address);
      }
    }
  }

  private static Peer peer(final IoSession socket) {
    return (Peer) socket.getAttribute(Peer.class);
  }

  private void close(final IoSession socket, final String reason) {
    final FixConnection connection = peer(socket).connection;
    if (connection != null) {
      connection.refuseInput(reason);
    } else if (!socket.isClosing()) {
      warnings.warn("Closing the connection from " + socket.getRemoteAddress() + ": " + reason);
      socket.closeNow();
    }
  }
}
