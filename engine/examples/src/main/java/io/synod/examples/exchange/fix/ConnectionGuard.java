package io.synod.examples.exchange.fix;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.mina.core.buffer.IoBuffer;
import org.apache.mina.core.filterchain.IoFilterAdapter;
import org.apache.mina.core.filterchain.IoFilterChain;
import org.apache.mina.core.session.IoSession;
import org.apache.mina.core.write.WriteRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import quickfix.FieldNotFound;
import quickfix.InvalidMessage;
import quickfix.Message;
import quickfix.MessageUtils;
import quickfix.Session;
import quickfix.field.MsgSeqNum;
import quickfix.field.MsgType;
import quickfix.field.Password;
import quickfix.field.SenderCompID;
import quickfix.mina.SessionConnector;
import quickfix.mina.message.FIXProtocolCodecFactory;

/**
 * Authenticates a connection and limits its memory, before QuickFIX/J sees them.
 *
 * <p>The usual place for authentication, {@code fromAdmin}, is too late: QuickFIX/J obeys
 * ResetSeqNumFlag first, and a rejected Logon uses up sequence numbers. Anyone who knows a CompID
 * could then destroy that session's state. QuickFIX/J also buffers a message of any length, and any
 * number of messages after a sequence gap.
 */
final class ConnectionGuard extends IoFilterAdapter {
  /** The length of the longest inbound message, in bytes. */
  static final int MAX_MESSAGE_LENGTH = 4096;

  /** Limits both the distance and the number of the messages that wait for a gap to be filled. */
  static final int MAX_AHEAD = 4096;

  private static final int BODY_LENGTH_PREFIX = '\001' << 16 | '9' << 8 | '=';
  private static final String TOO_LONG =
      "a message is longer than " + MAX_MESSAGE_LENGTH + " bytes";
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionGuard.class);
  private static final Executor LOGON_DEADLINE =
      CompletableFuture.delayedExecutor(10, TimeUnit.SECONDS, Runnable::run);

  private final Map<String, FixSession> sessions;

  /** The number of bytes that have arrived since the last complete message. */
  private int undecodedBytes;

  /** The last three bytes that have arrived. */
  private int recentBytes;

  /** The value so far of the BodyLength that is arriving, or -1 in any other field. */
  private int bodyLength = -1;

  private int farAhead;

  private ConnectionGuard(final Map<String, FixSession> sessions) {
    this.sessions = sessions;
  }

  /** Puts a guard for a new connection on both sides of the decoder. */
  static void install(final IoFilterChain chain, final Map<String, FixSession> sessions) {
    final ConnectionGuard guard = new ConnectionGuard(sessions);
    chain.addBefore(FIXProtocolCodecFactory.FILTER_NAME, "bytes", guard);
    chain.addAfter(FIXProtocolCodecFactory.FILTER_NAME, "messages", guard);
    final IoSession connection = chain.getSession();
    LOGON_DEADLINE.execute(
        () -> {
          if (session(connection) == null) {
            close(connection, "no Logon arrived in time");
          }
        });
  }

  @Override
  public void messageReceived(
      final NextFilter next, final IoSession connection, final Object message) {
    if (connection.isClosing() || isAbandoned(connection)) {
      return;
    }
    if (message instanceof IoBuffer bytes) {
      if (declaresTooLongMessage(bytes)) {
        close(connection, TOO_LONG);
        return;
      }
      undecodedBytes += bytes.remaining();
      next.messageReceived(connection, bytes);
      if (undecodedBytes > MAX_MESSAGE_LENGTH) {
        close(connection, TOO_LONG);
      }
    } else if (message instanceof String text) {
      undecodedBytes = 0;
      final Session session = session(connection);
      if (text.length() > MAX_MESSAGE_LENGTH) {
        close(connection, TOO_LONG);
      } else if (session == null && !isAuthentic(text)) {
        close(connection, refusal(text));
      } else if (session != null && MessageUtils.isLogon(text)) {
        // A report could be sent between QuickFIX/J's reset and its response, and be lost.
        close(connection, "a Logon must be the first message: reconnect to reset the session");
      } else if (session != null && isFarAhead(text, session) && ++farAhead > MAX_AHEAD) {
        close(connection, "too many messages follow a sequence gap: answer the ResendRequest");
      } else {
        next.messageReceived(connection, text);
      }
    }
  }

  /**
   * Repeats a resumption of reading on the I/O thread. QuickFIX/J resumes on another thread, where
   * MINA's update of the selector can be overwritten.
   */
  @Override
  public void messageSent(
      final NextFilter next, final IoSession connection, final WriteRequest request) {
    if (!connection.isReadSuspended()) {
      connection.resumeRead();
    }
    next.messageSent(connection, request);
  }

  @Override
  public void exceptionCaught(
      final NextFilter next, final IoSession connection, final Throwable cause) {
    if (isAbandoned(connection)) {
      connection.closeNow();
    } else {
      next.exceptionCaught(connection, cause);
    }
  }

  @Override
  public void sessionClosed(final NextFilter next, final IoSession connection) {
    if (isAbandoned(connection)) {
      connection.removeAttribute(SessionConnector.QF_SESSION);
    }
    next.sessionClosed(connection);
  }

  /**
   * A connection that its session has left stays open until its output has been read. QuickFIX/J
   * would apply its messages, its errors and its end to the session's next connection.
   */
  private static boolean isAbandoned(final IoSession connection) {
    final Session session = session(connection);
    final String address = Objects.toString(connection.getRemoteAddress(), null);
    return session != null && !Objects.equals(address, session.getRemoteAddress());
  }

  /**
   * A BodyLength that overflows can send QuickFIX/J's decoder into an endless loop, on a thread
   * that serves other connections. The decoder skips a non-digit at the end of a read, so only the
   * delimiter ends the value here.
   */
  private boolean declaresTooLongMessage(final IoBuffer bytes) {
    for (int i = bytes.position(); i < bytes.limit() && bodyLength <= MAX_MESSAGE_LENGTH; i++) {
      final int character = bytes.getUnsigned(i);
      recentBytes = (recentBytes << Byte.SIZE | character) & 0xFF_FFFF;
      if (recentBytes == BODY_LENGTH_PREFIX) {
        bodyLength = 0;
      } else if (character == '\001') {
        bodyLength = -1;
      } else if (bodyLength >= 0 && character >= '0' && character <= '9') {
        bodyLength = 10 * bodyLength + character - '0';
      }
    }
    return bodyLength > MAX_MESSAGE_LENGTH;
  }

  private static boolean isFarAhead(final String text, final Session session) {
    try {
      final int sequence = Integer.parseInt(MessageUtils.getStringField(text, MsgSeqNum.FIELD));
      return sequence - session.getExpectedTargetNum() > MAX_AHEAD;
    } catch (final NumberFormatException e) {
      return true;
    }
  }

  /**
   * Parses the message as QuickFIX/J will, so that a repeated tag cannot select another session.
   */
  private boolean isAuthentic(final String text) {
    final FixSession claimed = sessions.get(MessageUtils.getStringField(text, SenderCompID.FIELD));
    if (claimed == null) {
      return false;
    }
    try {
      final Message logon = MessageUtils.parse(Session.lookupSession(claimed.id), text);
      final String expected = claimed.options.password();
      final String actual = logon.getOptionalString(Password.FIELD).orElse("");
      return logon.getHeader().getString(MsgType.FIELD).equals(MsgType.LOGON)
          && MessageUtils.getReverseSessionID(logon).equals(claimed.id)
          && (expected.isEmpty()
              || MessageDigest.isEqual(actual.getBytes(UTF_8), expected.getBytes(UTF_8)));
    } catch (final InvalidMessage | FieldNotFound | RuntimeException e) {
      return false;
    }
  }

  /** Names only a configured CompID, because unauthenticated text must not be logged. */
  private String refusal(final String text) {
    final String compId = MessageUtils.getStringField(text, SenderCompID.FIELD);
    return sessions.containsKey(compId)
        ? "the first message of " + compId + " is not a Logon with its Password and TargetCompID"
        : "no session is configured for the SenderCompID of the first message";
  }

  private static Session session(final IoSession connection) {
    return (Session) connection.getAttribute(SessionConnector.QF_SESSION);
  }

  private static void close(final IoSession connection, final String reason) {
    if (connection.isClosing() || isAbandoned(connection)) {
      return;
    }
    final Session session = session(connection);
    if (session == null) {
      LOG.warn("Closing the connection from {}: {}", connection.getRemoteAddress(), reason);
      // Unlike closeOnFlush, this also stops further guesses that have already been read.
      connection.closeNow();
    } else {
      ExchangeLink.logOut(session, reason);
    }
  }
}
