package io.synod.examples.exchange.fix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.mina.core.buffer.IoBuffer;
import org.apache.mina.core.future.WriteFuture;
import org.apache.mina.core.session.IoSession;
import quickfix.FieldNotFound;
import quickfix.InvalidMessage;
import quickfix.Message;
import quickfix.MessageUtils;
import quickfix.Session;
import quickfix.field.GapFillFlag;
import quickfix.field.MsgSeqNum;
import quickfix.field.MsgType;
import quickfix.field.NewSeqNo;
import quickfix.field.OrigSendingTime;
import quickfix.field.PossDupFlag;
import quickfix.field.SendingTime;

/**
 * Copies messages from the store to a socket, at the speed at which the client reads. Only one
 * write is in flight, so neither unread output nor a long resend occupies memory.
 */
final class StoreSender {
  static final int MAX_RESENDS = 64;

  private static final int WRITE_LENGTH = 64 * 1024;

  private final Queue<Resend> resends = new ArrayDeque<>();
  private final StringBuilder output = new StringBuilder();
  private final Session session;
  private final SessionStore store;
  private final IoSession socket;
  private WriteFuture write;

  /** The position of the first record that has not been sent, or -1 before the start. */
  private long position = -1;

  private static final class Resend {
    int first;
    int last;
    long position;

    /** The size of the store at the time of the request. */
    long end;

    /** The first of the session-level messages that the next gap fill replaces, or null. */
    Message skipped;
  }

  StoreSender(final Session session, final SessionStore store, final IoSession socket) {
    this.session = session;
    this.store = store;
    this.socket = socket;
  }

  /** Skips the output of earlier connections. Only the first call has an effect. */
  void start() {
    if (position < 0) {
      position = store.size();
    }
  }

  void resend(final int first, final int last) {
    if (resends.size() == MAX_RESENDS) {
      throw new IllegalStateException("too many ResendRequests are waiting: read the messages");
    }
    final Resend resend = new Resend();
    resend.first = first;
    resend.last = last;
    resend.position = store.find(first);
    resend.end = store.size();
    resends.add(resend);
  }

  void cancelResends() {
    resends.clear();
  }

  boolean isDone() {
    return !hasOutput() && (write == null || write.isDone());
  }

  /** Starts the next write if the previous one is complete, and returns the amount of work. */
  int send() {
    if (!hasOutput() || (write != null && !write.isDone())) {
      return 0;
    }
    output.setLength(0);
    try {
      for (long read = 0; read < WRITE_LENGTH && hasOutput(); ) {
        final Resend resend = resends.peek();
        final boolean isResend = resend != null && position >= resend.end;
        final SessionStore.Batch batch = store.read(isResend ? resend.position : position);
        read += batch.messages().length() + 1;
        if (isResend) {
          repeat(resend, batch);
        } else {
          output.append(batch.messages());
          position = batch.end();
        }
      }
    } catch (final IOException | InvalidMessage | FieldNotFound e) {
      throw new IllegalStateException("the gateway cannot read its message store", e);
    }
    if (!output.isEmpty()) {
      write = socket.write(IoBuffer.wrap(output.toString().getBytes(ISO_8859_1)));
    }
    return 1;
  }

  private boolean hasOutput() {
    return position < store.size() || !resends.isEmpty();
  }

  private void repeat(final Resend resend, final SessionStore.Batch batch)
      throws InvalidMessage, FieldNotFound {
    final String messages = batch.messages();
    for (FixFrame at = FixFrame.find(messages, 0);
        at != null;
        at = FixFrame.find(messages, at.end())) {
      final String text = messages.substring(at.start(), at.end());
      final int sequence = Integer.parseInt(MessageUtils.getStringField(text, MsgSeqNum.FIELD));
      if (sequence < resend.first || sequence > resend.last) {
        continue;
      }
      final String type = MessageUtils.getMessageType(text);
      if (!MessageUtils.isAdminMessage(type) || type.equals(MsgType.REJECT)) {
        fillGap(resend, sequence);
        append(new Message(text, session.getDataDictionary(), false));
      } else if (resend.skipped == null) {
        resend.skipped = new Message();
        resend.skipped.getHeader().setFields(new Message(text, false).getHeader());
      }
    }
    resend.position = batch.end();
    if (batch.nextSender() > resend.last || resend.position >= resend.end) {
      fillGap(resend, resend.last + 1);
      resends.remove();
    }
  }

  private void fillGap(final Resend resend, final int next) throws FieldNotFound {
    if (resend.skipped != null) {
      resend.skipped.getHeader().setString(MsgType.FIELD, MsgType.SEQUENCE_RESET);
      resend.skipped.setBoolean(GapFillFlag.FIELD, true);
      resend.skipped.setInt(NewSeqNo.FIELD, next);
      append(resend.skipped);
      resend.skipped = null;
    }
  }

  private void append(final Message message) throws FieldNotFound {
    final Message.Header header = message.getHeader();
    header.setBoolean(PossDupFlag.FIELD, true);
    header.setString(OrigSendingTime.FIELD, header.getString(SendingTime.FIELD));
    header.setUtcTimeStamp(SendingTime.FIELD, LocalDateTime.now(ZoneOffset.UTC), true);
    output.append(message);
  }
}
