package io.synod.server.internal.storage.snapshot;

import io.synod.codec.snapshot.MessageHeaderDecoder;
import io.synod.codec.snapshot.MessageHeaderEncoder;
import io.synod.codec.snapshot.SnapshotHeaderDecoder;
import io.synod.codec.snapshot.SnapshotHeaderEncoder;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.server.internal.statemachine.Histories;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Converts {@link SnapshotMetadata} to and from the header of a snapshot file. The header starts
 * with its checksum and its length, so a reader can verify and skip the fields and the data that a
 * later version appends. Invalid bytes cause an {@link IllegalArgumentException}.
 */
final class SnapshotHeaders {
  private static final int CHECKSUM_OFFSET =
      MessageHeaderDecoder.ENCODED_LENGTH + SnapshotHeaderDecoder.checksumEncodingOffset();
  private static final int LENGTH_OFFSET =
      MessageHeaderDecoder.ENCODED_LENGTH + SnapshotHeaderDecoder.lengthEncodingOffset();
  private static final int MIN_BLOCK_LENGTH =
      SnapshotHeaderDecoder.formatVersionEncodingOffset()
          + SnapshotHeaderDecoder.formatVersionEncodingLength();
  private static final int MAX_LENGTH = 1 << 20;

  /** The number of bytes that {@link #length} needs. */
  static final int PREFIX_LENGTH = LENGTH_OFFSET + Integer.BYTES;

  private SnapshotHeaders() {}

  static byte[] encode(final SnapshotMetadata head) {
    final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    final byte[] name = head.application().getBytes(StandardCharsets.US_ASCII);
    final byte[] change =
        head.change() == null ? new byte[0] : ConfigurationCodec.encode(head.change());
    final byte[] histories = encodeHistories(head);
    final SnapshotHeaderEncoder encoder =
        new SnapshotHeaderEncoder()
            .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .clusterId(head.clusterId())
            .instance(head.instance())
            .clusterTimeNs(head.clusterTimeNs())
            .logBytes(head.logBytes())
            .stateHash(head.stateHash())
            .hashVersion(head.hashVersion())
            .applicationVersion(head.applicationVersion())
            .formatVersion(head.formatVersion())
            .putApplication(name, 0, name.length)
            .putConfiguration(change, 0, change.length)
            .putHistories(histories, 0, histories.length);
    encoder.length(encoder.limit());
    return withChecksum(Arrays.copyOf(buffer.byteArray(), encoder.limit()));
  }

  private static byte[] encodeHistories(final SnapshotMetadata head) {
    if (head.histories().equals(Histories.NONE) && head.published() == 0) {
      return new byte[0];
    }
    final byte[] list = head.histories().encode();
    return ByteBuffer.allocate(Long.BYTES + list.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(head.published())
        .put(list)
        .array();
  }

  /** Stores the checksum in an otherwise complete header, and returns the header. */
  static byte[] withChecksum(final byte[] header) {
    new UnsafeBuffer(header).putInt(CHECKSUM_OFFSET, checksum(header), ByteOrder.LITTLE_ENDIAN);
    return header;
  }

  /** Returns the length of the header that starts with the given bytes. */
  static int length(final DirectBuffer prefix) {
    final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(prefix, 0);
    require(
        header.schemaId() == SnapshotHeaderDecoder.SCHEMA_ID
            && header.templateId() == SnapshotHeaderDecoder.TEMPLATE_ID,
        "it does not start with a snapshot header");
    final int length = prefix.getInt(LENGTH_OFFSET, ByteOrder.LITTLE_ENDIAN);
    require(
        header.blockLength() >= MIN_BLOCK_LENGTH
            && length >= MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength()
            && length <= MAX_LENGTH,
        "its header has an invalid length");
    return length;
  }

  /** Decodes a header whose length {@link #length} has returned. */
  static SnapshotMetadata decode(final byte[] header) {
    final SnapshotHeaderDecoder decoder =
        new SnapshotHeaderDecoder()
            .wrapAndApplyHeader(new UnsafeBuffer(header), 0, new MessageHeaderDecoder());
    require(decoder.checksum() == checksum(header), "the checksum of its header is wrong");
    final String name = new String(nextData(decoder, header), StandardCharsets.US_ASCII);
    final byte[] encoded = nextData(decoder, header);
    final Configuration change = encoded.length == 0 ? null : ConfigurationCodec.decode(encoded);
    final boolean hasHistories =
        decoder.actingVersion() >= SnapshotHeaderDecoder.historiesSinceVersion();
    final ByteBuffer histories =
        ByteBuffer.wrap(hasHistories ? nextData(decoder, header) : new byte[0]);
    final boolean isKnown = histories.remaining() >= Long.BYTES;
    final long published = isKnown ? histories.order(ByteOrder.LITTLE_ENDIAN).getLong() : 0;
    final int version = decoder.applicationVersion();
    require(
        version >= 1 && decoder.formatVersion() >= 1 && decoder.hashVersion() >= version,
        "its header has an invalid version");
    require(
        change == null
            || (change.instance() <= decoder.instance()
                && change.agreed().applicationVersion() == version),
        "its configuration does not match its header");
    return new SnapshotMetadata(
        decoder.clusterId(),
        change,
        decoder.instance(),
        decoder.clusterTimeNs(),
        decoder.logBytes(),
        decoder.stateHash(),
        decoder.hashVersion(),
        name,
        version,
        decoder.formatVersion(),
        isKnown ? Histories.decode(histories) : Histories.NONE,
        published);
  }

  /** Reads a data field with explicit checks, because Agrona's bounds checks can be disabled. */
  private static byte[] nextData(final SnapshotHeaderDecoder decoder, final byte[] header) {
    final int start = decoder.limit() + SnapshotHeaderDecoder.applicationHeaderLength();
    require(start <= header.length, "its header is too short");
    final short length = decoder.buffer().getShort(decoder.limit(), ByteOrder.LITTLE_ENDIAN);
    decoder.limit(start + Short.toUnsignedInt(length));
    require(decoder.limit() <= header.length, "its header is too short");
    return Arrays.copyOfRange(header, start, decoder.limit());
  }

  private static int checksum(final byte[] header) {
    final int rest = CHECKSUM_OFFSET + Integer.BYTES;
    final CRC32C crc = new CRC32C();
    crc.update(header, 0, CHECKSUM_OFFSET);
    crc.update(header, rest, header.length - rest);
    return (int) crc.getValue();
  }

  private static void require(final boolean condition, final String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
