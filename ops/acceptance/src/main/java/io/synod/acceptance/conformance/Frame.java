package io.synod.acceptance.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.synod.net.protocol.Greeting;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A frame that a scripted node sends. It follows the tables of the specification instead of the
 * generated codecs, because the cases also need frames that those cannot encode.
 *
 * @param block the fixed fields, with one character for each byte, as in all payloads of the suite.
 * @param rest the bytes after the fixed fields.
 */
record Frame(int schema, int template, int version, String block, String rest) {
  static final int SESSION = 7002;
  static final int FEED = 7005;
  static final int MAX_LENGTH = 1_052_668;
  static final int CLUSTER = 12;
  static final int CONNECTED = 14;
  static final int REPLIES = 15;
  static final int EVENT = 6;

  static Frame session(final int template, final String rest, final Object... fixed) {
    return new Frame(SESSION, template, 1, pack(fixed), rest);
  }

  static Frame feed(final int template, final String rest, final Object... fixed) {
    return new Frame(FEED, template, 1, pack(fixed), rest);
  }

  /** Returns replies with consecutive numbers. Their instance is 100 more than the last number. */
  static Frame replies(final int kind, final long first, final String... payloads) {
    final StringBuilder rest = new StringBuilder();
    long number = first;
    for (final String payload : payloads) {
      rest.append(pack(number++, variable(payload), "\0".repeat(-payload.length() & 3)));
    }
    return session(REPLIES, rest.toString(), 99 + number, payloads.length, (byte) kind, "\0\0\0");
  }

  static Frame rejected(final int reason, final long latestEpoch, final String text) {
    return session(19, variable(text), latestEpoch, (byte) reason);
  }

  static String welcome(
      final int version, final int status, final int nodeId, final long clusterId) {
    return welcome(new Greeting(version, status, nodeId, clusterId, ScriptedCluster.HISTORY));
  }

  static String welcome(final Greeting welcome) {
    return take(welcome.encode(), Greeting.LENGTH);
  }

  static String variable(final String bytes) {
    return pack(bytes.length(), bytes);
  }

  /** Joins strings and little-endian numbers, each of which has the width of its type. */
  static String pack(final Object... fields) {
    final StringBuilder bytes = new StringBuilder();
    for (final Object field : fields) {
      if (field instanceof Number number) {
        final int width =
            field instanceof Long
                ? 8
                : field instanceof Integer ? 4 : field instanceof Short ? 2 : 1;
        for (int i = 0; i < width; i++) {
          bytes.append((char) ((number.longValue() >>> (Byte.SIZE * i)) & 0xFF));
        }
      } else {
        bytes.append(field);
      }
    }
    return bytes.toString();
  }

  static ByteBuffer wrap(final byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  static String take(final ByteBuffer source, final int length) {
    final int start = source.position();
    source.position(start + length);
    return ISO_8859_1.decode(source.slice(start, length)).toString();
  }

  /** Returns this frame as a later release may send it, with more fields. */
  Frame extended() {
    return new Frame(schema, template, 9, block + "\377".repeat(11), rest + variable("later"));
  }

  /** Returns true if this frame has the results or the rejections of queries. */
  boolean isOfQueries() {
    return template == REPLIES && (block.charAt(12) == 1 || block.charAt(12) == 2);
  }

  /** Returns the number of the last of these {@link #replies}. */
  long lastNumber() {
    return wrap(block.getBytes(ISO_8859_1)).getLong() - 100;
  }

  String encode() {
    return variable(
        pack(
            (short) block.length(),
            (short) template,
            (short) schema,
            (short) version,
            block,
            rest));
  }
}
