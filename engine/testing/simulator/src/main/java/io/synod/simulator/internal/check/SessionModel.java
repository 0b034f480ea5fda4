package io.synod.simulator.internal.check;

import io.synod.codec.log.BatchDecoder;
import io.synod.codec.log.EntryDecoder;
import io.synod.codec.log.EntryKind;
import io.synod.codec.log.MessageHeaderDecoder;
import io.synod.codec.log.OriginDecoder;
import io.synod.codec.log.RecordedHashDecoder;
import io.synod.codec.log.SessionEventDecoder;
import io.synod.codec.log.SessionOpenDecoder;
import io.synod.server.internal.statemachine.ReplyCache;
import io.synod.simulator.internal.cluster.ConfigurationHistory;
import io.synod.simulator.internal.history.AppliedEvent;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An independent model of the session rules. It parses each chosen value once, in order, using only
 * the SBE schema, and derives the commands and session events that every node must execute. It
 * derives one call at a time, because each call may close sessions.
 */
final class SessionModel {
  /** A command to execute, or an event, which has no sequence. A session event has no bytes. */
  record Due(AppliedEvent.Kind event, long session, long sequence, byte[] command) {
    private static Due of(final AppliedEvent.Kind event, final long session) {
      return new Due(event, session, 0, new byte[0]);
    }
  }

  private static final int ENTRIES_OFFSET =
      MessageHeaderDecoder.ENCODED_LENGTH + BatchDecoder.BLOCK_LENGTH;
  private static final int INDEX_BITS = 14;
  private static final int ALIGNMENT_MASK = 7;

  /** The identity of a command in the log. */
  private record Name(long session, long sequence) {}

  /** The reason why a command was rejected, and the instance that records it. */
  private record Rejection(long instance, String reason) {}

  private static final class Session {
    private final long clientId;
    private final long nonce;
    private final long timeoutNs;
    private long lastActiveNs;
    private long appliedThrough;
    private long epoch;

    Session(final SessionOpenDecoder open) {
      clientId = open.clientId();
      nonce = open.nonce();
      timeoutNs = open.timeoutNs();
    }
  }

  private final Map<Long, Session> sessions = new HashMap<>();
  private final Map<Long, String> principals = new HashMap<>();
  private final Map<Name, Rejection> rejections = new HashMap<>();
  private final NavigableMap<Long, Long> replyCacheBytes =
      new TreeMap<>(Map.of(0L, ReplyCache.DEFAULT_LIMIT));
  private final Set<Long> closing = new LinkedHashSet<>();
  private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
  private final BatchDecoder batch = new BatchDecoder();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final EntryDecoder entry = new EntryDecoder();
  private final OriginDecoder origin = new OriginDecoder();
  private final SessionOpenDecoder open = new SessionOpenDecoder();
  private final SessionEventDecoder mark = new SessionEventDecoder();
  private long timeNs;
  private long instance;
  private int index;
  private int entryCount;
  private int offset;
  private long sessionId;
  private long sequence;
  private long epoch;

  /** Returns cluster time as of the last value. */
  long timeNs() {
    return timeNs;
  }

  /** The limit on cached replies as of an instance. */
  long replyCacheBytes(final long asOf) {
    return replyCacheBytes.floorEntry(asOf).getValue();
  }

  /** Returns the length of the reason for a command's rejection. */
  int refusalLength(final long session, final long number) {
    return rejections.get(new Name(session, number)).reason.length();
  }

  /** Whether a session was opened and has not ended. */
  boolean lives(final long session) {
    return sessions.containsKey(session);
  }

  /** Returns the principal of a session, even if it has ended, or null if it never existed. */
  String principal(final long session) {
    return principals.get(session);
  }

  /** Returns true if the log first rejected the command in this instance and for this reason. */
  boolean isRefused(
      final long session, final long number, final long instance, final String reason) {
    return new Rejection(instance, reason).equals(rejections.get(new Name(session, number)));
  }

  /** Returns true if the log rejected the command. */
  boolean isRefused(final long session, final long number) {
    return rejections.containsKey(new Name(session, number));
  }

  /** Notes that the state machine has closed a session in the current call. */
  void close(final long session) {
    if (lives(session)) {
      closing.add(session);
    }
  }

  /** Returns true if a session that the state machine has closed is still to end. */
  boolean isClosing() {
    return !closing.isEmpty();
  }

  /** Starts on the next value of the log. */
  void begin(final long next, final byte[] value) {
    instance = next;
    index = 0;
    entryCount = 0;
    offset = ENTRIES_OFFSET;
    if (value.length > 0 && ConfigurationHistory.parse(value) == null) {
      buffer.wrap(value);
      batch.wrapAndApplyHeader(buffer, 0, header);
      timeNs = Math.max(timeNs, batch.clusterTimeNs());
      entryCount = batch.entryCount();
    }
  }

  /** Appends the next call that state machines must receive in this value, if there is one. */
  void advance(final List<Due> due) {
    if (isClosing()) {
      final long session = closing.iterator().next();
      closing.remove(session);
      sessions.remove(session);
      due.add(Due.of(AppliedEvent.Kind.TERMINATED, session));
      return;
    }
    final int before = due.size();
    for (; index < entryCount && due.size() == before; index++) {
      entry.wrap(buffer, offset, EntryDecoder.BLOCK_LENGTH, EntryDecoder.SCHEMA_VERSION);
      final int block = offset + EntryDecoder.BLOCK_LENGTH;
      final int end =
          switch (entry.kind()) {
            case COMMAND, NEXT_COMMAND, REJECTED_COMMAND -> command(block, due);
            case SESSION_OPEN -> open(instance << INDEX_BITS | index, block, due);
            case TIME, CHECKPOINT -> block;
            case TIMER_LIMIT -> block + Integer.BYTES;
            case RECORDED_HASH -> block + RecordedHashDecoder.BLOCK_LENGTH;
            case LEADER_MESSAGE -> message(block, due);
            default -> mark(block, due);
          };
      offset = (end + ALIGNMENT_MASK) & ~ALIGNMENT_MASK;
    }
  }

  private int command(final int block, final List<Due> due) {
    int payloadAt = block;
    if (entry.kind() != EntryKind.NEXT_COMMAND) {
      origin.wrap(buffer, block, OriginDecoder.BLOCK_LENGTH, OriginDecoder.SCHEMA_VERSION);
      sessionId = origin.sessionId();
      sequence = origin.sequence();
      epoch = origin.epoch();
      payloadAt += OriginDecoder.BLOCK_LENGTH;
    } else {
      sequence++;
    }
    final int end = payloadAt + entry.payloadLength();
    final Session session = sessions.get(sessionId);
    if (session != null && epoch >= session.epoch) {
      session.lastActiveNs = timeNs;
      if (sequence == session.appliedThrough + 1) {
        session.appliedThrough = sequence;
        final byte[] payload = Arrays.copyOfRange(buffer.byteArray(), payloadAt, end);
        if (entry.kind() == EntryKind.REJECTED_COMMAND) {
          final String reason = new String(payload, StandardCharsets.US_ASCII);
          rejections.put(new Name(sessionId, sequence), new Rejection(instance, reason));
        } else {
          due.add(new Due(null, sessionId, sequence, payload));
        }
      }
    }
    return end;
  }

  private int message(final int payloadAt, final List<Due> due) {
    final int end = payloadAt + entry.payloadLength();
    due.add(
        new Due(
            AppliedEvent.Kind.MESSAGE,
            0,
            0,
            Arrays.copyOfRange(buffer.byteArray(), payloadAt, end)));
    return end;
  }

  private int open(final long id, final int block, final List<Due> due) {
    open.wrap(buffer, block, SessionOpenDecoder.BLOCK_LENGTH, SessionOpenDecoder.SCHEMA_VERSION);
    replyCacheBytes.put(instance, open.replyCacheBytes());
    Session session = null;
    for (final Session each : sessions.values()) {
      if (each.clientId == open.clientId() && each.nonce == open.nonce()) {
        session = each;
      }
    }
    if (session == null && sessions.size() < open.maxSessions()) {
      session = new Session(open);
      sessions.put(id, session);
      principals.put(
          id,
          buffer.getStringWithoutLengthUtf8(
              block + SessionOpenDecoder.BLOCK_LENGTH, entry.payloadLength()));
      due.add(Due.of(AppliedEvent.Kind.OPENED, id));
    }
    if (session != null) {
      session.lastActiveNs = timeNs;
    }
    return block + SessionOpenDecoder.BLOCK_LENGTH + entry.payloadLength();
  }

  private int mark(final int block, final List<Due> due) {
    mark.wrap(buffer, block, SessionEventDecoder.BLOCK_LENGTH, SessionEventDecoder.SCHEMA_VERSION);
    final Session session = sessions.get(mark.sessionId());
    if (session != null) {
      if (entry.kind() == EntryKind.SESSION_KEEP_ALIVE) {
        session.lastActiveNs = timeNs;
        session.epoch = Math.max(session.epoch, mark.epoch());
      } else if (entry.kind() == EntryKind.SESSION_CLOSE
          ? mark.epoch() == 0 || mark.epoch() >= session.epoch
          : timeNs - session.lastActiveNs >= session.timeoutNs) {
        sessions.remove(mark.sessionId());
        due.add(
            Due.of(
                entry.kind() == EntryKind.SESSION_CLOSE
                    ? AppliedEvent.Kind.CLOSED
                    : AppliedEvent.Kind.EXPIRED,
                mark.sessionId()));
      }
    }
    return block + SessionEventDecoder.BLOCK_LENGTH;
  }
}
