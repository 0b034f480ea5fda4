package io.synod.examples.exchange.fix;

import io.synod.examples.exchange.codec.Flag;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import quickfix.Field;
import quickfix.FieldMap;
import quickfix.FieldNotFound;
import quickfix.Message;
import quickfix.RejectLogon;
import quickfix.field.EncryptMethod;
import quickfix.field.HeartBtInt;
import quickfix.field.MaxMessageSize;
import quickfix.field.MsgType;
import quickfix.field.SenderCompID;
import quickfix.field.TestMessageIndicator;
import quickfix.field.Username;

/** Lists the fields that the gateway honours. It refuses all others, so that none is ignored. */
final class Fields {
  /** An answer can repeat most of its request. */
  private static final int MAX_ANSWER_LENGTH = 2 * ConnectionGuard.MAX_MESSAGE_LENGTH;

  /** Only missing heartbeats reveal a dead link, after which orders must be cancelled. */
  private static final int MAX_HEARTBEAT_S = 60;

  /** The required header and trailer, the fields of a resend, and LastMsgSeqNumProcessed. */
  private static final Set<Integer> ENVELOPE =
      Set.of(8, 9, 10, 34, 35, 49, 52, 56, 43, 97, 122, 369);

  /** The tags of each message type. The guide to the gateway names them. */
  private static final Map<String, Set<Integer>> BODIES =
      Map.ofEntries(
          Map.entry("A", Set.of(98, 108, 141, 383, 464, 553, 554)),
          Map.entry("D", Set.of(1, 11, 18, 21, 38, 40, 44, 54, 55, 58, 59, 60, 126, 432)),
          Map.entry("F", Set.of(1, 11, 37, 38, 41, 54, 55, 58, 60)),
          Map.entry("G", Set.of(1, 11, 18, 21, 37, 38, 40, 41, 44, 54, 55, 58, 59, 60, 126, 432)),
          Map.entry("H", Set.of(1, 11, 37, 54, 55, 790)),
          Map.entry("q", Set.of(11, 54, 55, 58, 60, 530)));

  private Fields() {}

  /** Refuses the first field that is not listed. A repeating group is refused by its counter. */
  static void check(final Message message) throws FieldNotFound, Refusal {
    check(message.getHeader(), ENVELOPE);
    check(message, BODIES.get(message.getHeader().getString(MsgType.FIELD)));
    check(message.getTrailer(), ENVELOPE);
  }

  /** Rejects a Logon that asks for something which the gateway does not provide. */
  static void checkLogon(final Message logon, final SessionOptions options)
      throws FieldNotFound, RejectLogon {
    try {
      check(logon);
    } catch (final Refusal refusal) {
      throw new RejectLogon(refusal.getMessage());
    }
    requireIfSet(logon, EncryptMethod.FIELD, "0");
    requireIfSet(logon, TestMessageIndicator.FIELD, "N");
    requireIfSet(logon, Username.FIELD, logon.getHeader().getString(SenderCompID.FIELD));
    if (logon.isSetField(MaxMessageSize.FIELD)
        && logon.getInt(MaxMessageSize.FIELD) < MAX_ANSWER_LENGTH) {
      throw new RejectLogon("MaxMessageSize (383) must be at least " + MAX_ANSWER_LENGTH);
    }
    final int interval = logon.getInt(HeartBtInt.FIELD);
    if (options.cancelOnDisconnect() == Flag.YES && (interval < 1 || interval > MAX_HEARTBEAT_S)) {
      throw new RejectLogon(
          "with CancelOnDisconnect, HeartBtInt (108) must be from 1 to " + MAX_HEARTBEAT_S);
    }
  }

  private static void requireIfSet(final Message logon, final int tag, final String value)
      throws RejectLogon {
    if (!logon.getOptionalString(tag).orElse(value).equals(value)) {
      throw new RejectLogon("tag " + tag + " must be " + value);
    }
  }

  private static void check(final FieldMap fields, final Set<Integer> allowed) throws Refusal {
    for (final Iterator<Field<?>> i = fields.iterator(); i.hasNext(); ) {
      final int tag = i.next().getTag();
      if (!allowed.contains(tag)) {
        throw new Refusal(tag);
      }
    }
  }
}
