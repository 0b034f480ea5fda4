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

  private static final String TOO_LONG =
      "a message is longer than " + MAX_MESSAGE_LENGTH + " bytes";
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionGuard.class);
  private static final Executor LOGON_DEADLINE =
      CompletableFuture.delayedExecutor(10, TimeUnit.SECONDS, Runnable::run);

  private final Map<String, FixSession> sessions;

  /** The number of bytes that have arrived since the last complete message. */
  private int undecodedBytes;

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
    if (connection.isClosing()) {
      return;
    }
    if (message instanceof IoBuffer bytes) {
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
        close(connection, "the first message is not a Logon with a valid CompID and Password");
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

  /** QuickFIX/J would apply the end of an old connection to the session's next connection. */
  @Override
  public void sessionClosed(final NextFilter next, final IoSession connection) {
    final Session session = session(connection);
    final String address = Objects.toString(connection.getRemoteAddress(), null);
    if (session != null && !Objects.equals(address, session.getRemoteAddress())) {
      connection.removeAttribute(SessionConnector.QF_SESSION);
    }
    next.sessionClosed(connection);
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

  private static Session session(final IoSession connection) {
    return (Session) connection.getAttribute(SessionConnector.QF_SESSION);
  }

  private static void close(final IoSession connection, final String reason) {
    if (connection.isClosing()) {
      return;
    }
    final Session session = session(connection);
    if (session == null) {
      LOG.warn("Closing the connection from {}: {}", connection.getRemoteAddress(), reason);
    } else {
      ExchangeLink.logOut(session, reason);
    }
    connection.closeOnFlush();
  }
}
