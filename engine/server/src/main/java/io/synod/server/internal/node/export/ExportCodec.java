package io.synod.server.internal.node.export;

import static io.synod.codec.frame.MessageBounds.flag;
import static io.synod.codec.frame.MessageBounds.require;

import io.synod.codec.export.ArchiveReportDecoder;
import io.synod.codec.export.ArchiveReportEncoder;
import io.synod.codec.export.ExportRefusalDecoder;
import io.synod.codec.export.ExportRefusalEncoder;
import io.synod.codec.export.ExportStatusDecoder;
import io.synod.codec.export.ExportStatusEncoder;
import io.synod.codec.export.FilePartDecoder;
import io.synod.codec.export.FilePartEncoder;
import io.synod.codec.export.MessageHeaderDecoder;
import io.synod.codec.export.MessageHeaderEncoder;
import io.synod.codec.export.ReadSnapshotDecoder;
import io.synod.codec.export.ReadSnapshotEncoder;
import io.synod.codec.export.ReadValuesDecoder;
import io.synod.codec.export.ReadValuesEncoder;
import io.synod.codec.export.ValueRunDecoder;
import io.synod.codec.export.ValueRunEncoder;
import io.synod.codec.frame.MessageBounds;
import io.synod.server.internal.node.export.ExportMessage.ArchiveReport;
import io.synod.server.internal.node.export.ExportMessage.ExportRefusal;
import io.synod.server.internal.node.export.ExportMessage.ExportStatus;
import io.synod.server.internal.node.export.ExportMessage.FilePart;
import io.synod.server.internal.node.export.ExportMessage.ReadSnapshot;
import io.synod.server.internal.node.export.ExportMessage.ReadValues;
import io.synod.server.internal.node.export.ExportMessage.ValueRun;
import io.synod.server.internal.peers.control.ControlCodec;
import io.synod.server.internal.peers.control.ControlMessage;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Converts between an {@link ExportMessage} and its encoding. */
public final class ExportCodec {
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final DirectBuffer buffer;
  private final MessageBounds bounds;

  private ExportCodec(final DirectBuffer buffer) {
    this.buffer = buffer;
    bounds = new MessageBounds(buffer, MessageHeaderDecoder.SCHEMA_ID);
  }

  /** Writes a message at the start of a buffer, and returns its length. */
  public static int encode(final ExportMessage message, final ExpandableArrayBuffer out) {
    final MessageHeaderEncoder header = new MessageHeaderEncoder();
    if (message instanceof ExportStatus m) {
      return write(m, new ExportStatusEncoder().wrapAndApplyHeader(out, 0, header));
    } else if (message instanceof ArchiveReport m) {
      return new ArchiveReportEncoder()
          .wrapAndApplyHeader(out, 0, header)
          .archivedThrough(m.archivedThrough())
          .gaps(m.gaps())
          .limit();
    } else if (message instanceof ReadValues m) {
      return new ReadValuesEncoder().wrapAndApplyHeader(out, 0, header).after(m.after()).limit();
    } else if (message instanceof ValueRun m) {
      return new ValueRunEncoder()
          .wrapAndApplyHeader(out, 0, header)
          .after(m.after())
          .putValues(m.values(), 0, m.values().capacity())
          .limit();
    } else if (message instanceof ReadSnapshot m) {
      return new ReadSnapshotEncoder()
          .wrapAndApplyHeader(out, 0, header)
          .minInstance(m.minInstance())
          .limit();
    } else if (message instanceof FilePart m) {
      return new FilePartEncoder()
          .wrapAndApplyHeader(out, 0, header)
          .fileLength(m.fileLength())
          .putBytes(m.bytes(), 0, m.bytes().capacity())
          .limit();
    }
    return new ExportRefusalEncoder()
        .wrapAndApplyHeader(out, 0, header)
        .reason(((ExportRefusal) message).reason())
        .limit();
  }

  /**
   * Decodes a message that fills a buffer.
   *
   * @throws IllegalArgumentException if the message is invalid.
   */
  public static ExportMessage decode(final DirectBuffer buffer) {
    return new ExportCodec(buffer).read();
  }

  private static int write(final ExportStatus status, final ExportStatusEncoder out) {
    final byte[] cluster = ControlCodec.encode(status.description()).array();
    return out.compactedThrough(status.compactedThrough())
        .appliedThrough(status.appliedThrough())
        .chosenThrough(status.chosenThrough())
        .storedSnapshot(status.storedSnapshot())
        .leader((short) (status.isLeader() ? 1 : 0))
        .putCluster(cluster, 0, cluster.length)
        .limit();
  }

  private ExportMessage read() {
    return switch (bounds.templateId()) {
      case ExportRefusalDecoder.TEMPLATE_ID -> refusal();
      case ExportStatusDecoder.TEMPLATE_ID -> status();
      case ArchiveReportDecoder.TEMPLATE_ID -> report();
      case ReadValuesDecoder.TEMPLATE_ID -> readValues();
      case ValueRunDecoder.TEMPLATE_ID -> valueRun();
      case ReadSnapshotDecoder.TEMPLATE_ID -> readSnapshot();
      case FilePartDecoder.TEMPLATE_ID -> filePart();
      default -> throw bounds.unknownTemplate();
    };
  }

  private ExportRefusal refusal() {
    bounds.block(ExportRefusalDecoder.BLOCK_LENGTH).data(1);
    final ExportRefusalDecoder in =
        new ExportRefusalDecoder().wrapAndApplyHeader(buffer, 0, header);
    return new ExportRefusal(in.reason());
  }

  private ExportStatus status() {
    bounds.block(ExportStatusDecoder.BLOCK_LENGTH).data(1);
    final ExportStatusDecoder in = new ExportStatusDecoder().wrapAndApplyHeader(buffer, 0, header);
    final byte[] bytes = new byte[in.clusterLength()];
    in.getCluster(bytes, 0, bytes.length);
    final ControlMessage cluster =
        ControlCodec.decode(ByteBuffer.wrap(bytes).position(bytes.length));
    require(cluster instanceof Description);
    return new ExportStatus(
        flag(in.leader()),
        in.compactedThrough(),
        in.appliedThrough(),
        in.chosenThrough(),
        instance(in.storedSnapshot(), ExportMessage.ON_DEMAND),
        (Description) cluster);
  }

  private ArchiveReport report() {
    bounds.block(ArchiveReportDecoder.BLOCK_LENGTH);
    final ArchiveReportDecoder in =
        new ArchiveReportDecoder().wrapAndApplyHeader(buffer, 0, header);
    require(in.gaps() >= 0);
    return new ArchiveReport(instance(in.archivedThrough(), -1), in.gaps());
  }

  private ReadValues readValues() {
    bounds.block(ReadValuesDecoder.BLOCK_LENGTH);
    final ReadValuesDecoder in = new ReadValuesDecoder().wrapAndApplyHeader(buffer, 0, header);
    return new ReadValues(instance(in.after(), 0));
  }

  private ValueRun valueRun() {
    bounds.block(ValueRunDecoder.BLOCK_LENGTH).data(1);
    final ValueRunDecoder in = new ValueRunDecoder().wrapAndApplyHeader(buffer, 0, header);
    final DirectBuffer values = new UnsafeBuffer();
    in.wrapValues(values);
    return new ValueRun(in.after(), values);
  }

  private ReadSnapshot readSnapshot() {
    bounds.block(ReadSnapshotDecoder.BLOCK_LENGTH);
    final ReadSnapshotDecoder in = new ReadSnapshotDecoder().wrapAndApplyHeader(buffer, 0, header);
    return new ReadSnapshot(instance(in.minInstance(), 0));
  }

  private FilePart filePart() {
    bounds.block(FilePartDecoder.BLOCK_LENGTH).data(1);
    final FilePartDecoder in = new FilePartDecoder().wrapAndApplyHeader(buffer, 0, header);
    final DirectBuffer bytes = new UnsafeBuffer();
    in.wrapBytes(bytes);
    return new FilePart(in.fileLength(), bytes);
  }

  /** The node must be able to compute the following instance without an overflow. */
  private static long instance(final long value, final long min) {
    require(value >= min && value < Long.MAX_VALUE);
    return value;
  }
}
