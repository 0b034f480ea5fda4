package io.synod.server.compatibility;

import io.synod.server.compatibility.SbeSchema.Block;
import io.synod.server.compatibility.SbeSchema.Field;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Re-encodes a message with every extension that {@link ExtensionRules} allows the next schema
 * version: a longer block, longer group entries, a new group and new variable-length data. The
 * added bytes are not zero, so a reader that mistakes them for a known field sees a wrong value.
 */
final class NextVersion {
  /** The number of bytes that each block and each group entry gains. */
  static final int ADDED = 12;

  private static final int MAX_GROWTH = 1024;
  private static final byte FILLER = (byte) 0xA5;

  private final ByteBuffer in;
  private final ByteBuffer out;

  private NextVersion(final byte[] message) {
    in = ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN);
    out = ByteBuffer.allocate(message.length + MAX_GROWTH).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the extended message. The caller must renew its checksum, if it has one. */
  static byte[] of(final SbeSchema schema, final byte[] message) {
    return new NextVersion(message).extend(schema);
  }

  private byte[] extend(final SbeSchema schema) {
    final short blockLength = in.getShort();
    final short templateId = in.getShort();
    out.putShort((short) (blockLength + ADDED)).putShort(templateId).putShort(in.getShort());
    out.putShort((short) (in.getShort() + 1));
    final Block message = schema.messages().get((int) templateId);
    extend(message, blockLength);
    if (message.semanticType().equals(SbeSchema.PREFIX)) {
      copy(in.remaining());
    } else if (in.hasRemaining()) {
      throw new AssertionError("bytes follow " + message.name() + ", but it is not a Prefix");
    } else {
      if (message.data().isEmpty()) {
        out.putShort((short) ADDED).putShort((short) 2);
        fill(2 * ADDED);
      }
      out.putInt(ADDED);
      fill(ADDED);
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  private void extend(final Block block, final int blockLength) {
    copy(blockLength);
    fill(ADDED);
    for (final Block group : block.groups()) {
      final short entryLength = in.getShort();
      final short count = in.getShort();
      out.putShort((short) (entryLength + ADDED)).putShort(count);
      for (int i = 0; i < count; i++) {
        extend(group, entryLength);
      }
    }
    for (final Field data : block.data()) {
      final int width = data.layout().get(0);
      copy(width + (width == Short.BYTES ? in.getShort(in.position()) : in.getInt(in.position())));
    }
  }

  private void copy(final int length) {
    out.put(in.array(), in.position(), length);
    in.position(in.position() + length);
  }

  private void fill(final int length) {
    for (int i = 0; i < length; i++) {
      out.put(FILLER);
    }
  }
}
