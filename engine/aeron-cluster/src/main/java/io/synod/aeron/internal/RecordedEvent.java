package io.synod.aeron.internal;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;

import io.aeron.cluster.codecs.ClusterActionRequestDecoder;
import io.aeron.cluster.codecs.MembershipChangeEventDecoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.NewLeadershipTermEventDecoder;
import io.aeron.cluster.codecs.SessionCloseEventDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionOpenEventDecoder;
import io.aeron.cluster.codecs.TimerEventDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A flyweight for one message of Aeron Cluster's log. */
public final class RecordedEvent {
  /** The kinds of event. */
  public enum Type {
    MESSAGE("onSessionMessage"),
    TIMER("onTimerEvent"),
    SESSION_OPEN("onSessionOpen"),
    SESSION_CLOSE("onSessionClose"),
    NEW_TERM("onNewLeadershipTermEvent"),
    /** An operator's action, such as a snapshot, which a replay does not repeat. */
    ACTION(""),
    /** An event that concerns only the consensus module. */
    OTHER("");

    private final String callback;

    Type(final String callback) {
      this.callback = callback;
    }

    /** Returns the method of the service that receives the event, or an empty string. */
    public String callback() {
      return callback;
    }
  }

  final SessionOpenEventDecoder open = new SessionOpenEventDecoder();
  final SessionCloseEventDecoder close = new SessionCloseEventDecoder();
  final NewLeadershipTermEventDecoder term = new NewLeadershipTermEventDecoder();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final SessionMessageHeaderDecoder message = new SessionMessageHeaderDecoder();
  private final TimerEventDecoder timer = new TimerEventDecoder();
  private final ClusterActionRequestDecoder action = new ClusterActionRequestDecoder();
  private final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
  private final UnsafeBuffer payload = new UnsafeBuffer(0, 0);
  private Type type;
  private long id;
  private long time;

  /**
   * Wraps a message.
   *
   * @throws IllegalArgumentException if it is not one of a cluster's log.
   */
  RecordedEvent wrap(final DirectBuffer buffer, final int offset, final int length) {
    bytes.wrap(buffer, offset, length);
    payload.wrap(bytes, 0, 0);
    if (length < MessageHeaderDecoder.ENCODED_LENGTH
        || header.wrap(bytes, 0).schemaId() != MessageHeaderDecoder.SCHEMA_ID
        || length < MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength()) {
      throw notALog();
    }
    decode();
    return this;
  }

  public Type type() {
    return type;
  }

  /**
   * Returns the id of the session, the timer or the term. A service's own message has a negative
   * one.
   */
  public long id() {
    return id;
  }

  /** Returns the application's bytes of a message. They are empty for the other events. */
  public DirectBuffer payload() {
    return payload;
  }

  /** Returns the cluster time, in the cluster's unit. */
  long time() {
    return time;
  }

  boolean callsService() {
    return !type.callback().isEmpty();
  }

  private void decode() {
    switch (header.templateId()) {
      case SessionMessageHeaderDecoder.TEMPLATE_ID -> {
        message.wrapAndApplyHeader(bytes, 0, header);
        payload.wrap(bytes, SESSION_HEADER_LENGTH, bytes.capacity() - SESSION_HEADER_LENGTH);
        set(Type.MESSAGE, message.clusterSessionId(), message.timestamp());
      }
      case TimerEventDecoder.TEMPLATE_ID -> {
        timer.wrapAndApplyHeader(bytes, 0, header);
        set(Type.TIMER, timer.correlationId(), timer.timestamp());
      }
      case SessionOpenEventDecoder.TEMPLATE_ID -> {
        open.wrapAndApplyHeader(bytes, 0, header);
        set(Type.SESSION_OPEN, open.clusterSessionId(), open.timestamp());
      }
      case SessionCloseEventDecoder.TEMPLATE_ID -> {
        close.wrapAndApplyHeader(bytes, 0, header);
        set(Type.SESSION_CLOSE, close.clusterSessionId(), close.timestamp());
      }
      case NewLeadershipTermEventDecoder.TEMPLATE_ID -> {
        term.wrapAndApplyHeader(bytes, 0, header);
        set(Type.NEW_TERM, term.leadershipTermId(), term.timestamp());
      }
      case ClusterActionRequestDecoder.TEMPLATE_ID ->
          set(Type.ACTION, 0, action.wrapAndApplyHeader(bytes, 0, header).timestamp());
      case MembershipChangeEventDecoder.TEMPLATE_ID -> type = Type.OTHER;
      default -> throw notALog();
    }
  }

  private void set(final Type newType, final long newId, final long newTime) {
    type = newType;
    id = newId;
    time = newTime;
  }

  private static IllegalArgumentException notALog() {
    return new IllegalArgumentException(
        "the recording has a message that is not one of a cluster's log, so it is damaged or foreign:"
            + " name the directories of one member");
  }
}
