package io.synod.simulator.internal.history;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * One command or query in a {@link History}. Its byte arrays must not be modified.
 *
 * @param number the index in the history, from 0.
 * @param client the client that invoked it, which may have several operations in flight.
 * @param session the session that first sent it.
 * @param sequence the command's sequence number in that session.
 * @param invokedAt the event number of the invocation. Events are numbered in real-time order.
 * @param returnTimeNs the time of the reply, or {@link #UNKNOWN} if none arrived.
 * @param returnedAt the event number of the reply, or {@link #UNKNOWN} if none arrived.
 * @param instance the instance that the reply named, or 0 if there is none.
 * @param reply the reply, or null if the outcome is unknown.
 */
public record Operation(
    int number,
    int client,
    long session,
    long sequence,
    long invokeTimeNs,
    long invokedAt,
    byte[] command,
    long returnTimeNs,
    long returnedAt,
    long instance,
    byte[] reply) {
  /** The time and event number of a reply that never arrived. It is later than every other. */
  public static final long UNKNOWN = Long.MAX_VALUE;

  private static final byte[] FAILED = Text.encode("(the state machine threw)");

  /** The pseudo-session of a linearizable query, which is not in the log. */
  static final long QUERY = -1;

  /** The pseudo-session of a query that may see a stale state. */
  static final long LOCAL_QUERY = -2;

  private static final int MAX_SHOWN_BYTES = 64;
  private static final int MAX_TEXT = 120;

  /**
   * Returns true if the client got a reply. Otherwise the operation may take effect at any later
   * time, or never.
   */
  public boolean isCompleted() {
    return reply != null;
  }

  /** Returns the bytes that stand for the reply of a call at which the state machine threw. */
  public static byte[] failure() {
    return FAILED.clone();
  }

  /** Returns true if a reply equals {@link #failure}. */
  public static boolean isFailure(final byte[] reply) {
    return Arrays.equals(reply, FAILED);
  }

  /** Returns true for a query, which is not in the log, and false for a command. */
  public boolean isQuery() {
    return session == QUERY || session == LOCAL_QUERY;
  }

  /**
   * Returns true if a linearization must include this operation. Unanswered queries and stale
   * queries do not constrain the order.
   */
  public boolean isOrdered() {
    return !isQuery() || (session == QUERY && isCompleted());
  }

  Operation completed(
      final long timeNs, final long event, final long namedInstance, final byte[] replyBytes) {
    return new Operation(
        number,
        client,
        session,
        sequence,
        invokeTimeNs,
        invokedAt,
        command,
        timeNs,
        event,
        namedInstance,
        replyBytes);
  }

  /** Describes the operation, using the given text for its command and reply. */
  public String describe(final String commandAndReply) {
    return "operation="
        + number
        + " client="
        + client
        + " session="
        + session
        + " sequence="
        + sequence
        + " invokeTimeNs="
        + invokeTimeNs
        + (isCompleted() ? " returnTimeNs=" + returnTimeNs + " instance=" + instance : " open")
        + " ["
        + commandAndReply
        + "]";
  }

  @Override
  public String toString() {
    return describe(show(command) + " -> " + show(reply));
  }

  /**
   * Formats a command, query or reply: as quoted text if it is printable, otherwise as its first
   * bytes in hexadecimal. Returns {@code ?} for null.
   */
  public static String show(final byte[] bytes) {
    if (bytes == null) {
      return "?";
    }
    for (final byte b : bytes) {
      if (b < ' ' || b > '~') {
        final int length = Math.min(bytes.length, MAX_SHOWN_BYTES);
        final String digits = HexFormat.of().formatHex(bytes, 0, length);
        return "0x" + digits + (length < bytes.length ? "... length=" + bytes.length : "");
      }
    }
    if (bytes.length > MAX_TEXT) {
      final String begin = new String(bytes, 0, MAX_TEXT, StandardCharsets.US_ASCII);
      return '"' + begin + "\"... length=" + bytes.length;
    }
    return '"' + new String(bytes, StandardCharsets.US_ASCII) + '"';
  }
}
