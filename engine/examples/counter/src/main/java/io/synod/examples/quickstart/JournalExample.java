package io.synod.examples.quickstart;

import io.synod.codec.journal.MessageHeaderDecoder;
import io.synod.codec.journal.RecordDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.rollcycles.LegacyRollCycles;
import net.openhft.chronicle.wire.DocumentContext;
import org.agrona.concurrent.UnsafeBuffer;

/** Follows the records in a node's data.dir/journal with a plain Chronicle tailer. */
public final class JournalExample {
  public static void main(String[] args) {
    if (!Files.isDirectory(Path.of(args[0]))) {
      throw new IllegalArgumentException(args[0] + " is missing; start its node first");
    }
    var builder = SingleChronicleQueueBuilder.binary(args[0]).rollCycle(LegacyRollCycles.MINUTELY);
    try (ChronicleQueue queue = builder.epoch(0).readOnly(true).build();
        ExcerptTailer tailer = queue.createTailer()) {
      while (!Thread.currentThread().isInterrupted()) {
        try (DocumentContext document = tailer.readingDocument()) {
          String line = document.isPresent() ? decode(document.wire().bytes()) : null;
          // Check after reading, because the node reuses the files of compacted segments.
          if (tailer.currentFile() != null && !tailer.currentFile().exists()) {
            throw new IllegalStateException("a compaction overtook this reader; start it again");
          } else if (line == null) {
            LockSupport.parkNanos(1_000_000);
          } else {
            System.out.println(line);
          }
        }
      }
    }
  }

  private static String decode(Bytes<?> bytes) {
    var buffer = new UnsafeBuffer(bytes.addressForRead(bytes.readPosition()), bytes.length());
    var header = new MessageHeaderDecoder().wrap(buffer, 0);
    var record = new RecordDecoder().wrap(buffer, header.encodedLength());
    int valueOffset = header.encodedLength() + header.blockLength();
    return "record=%s template=%s instance=%s chosenThrough=%s valueLength=%s"
        .formatted(
            record.recordNumber(),
            header.templateId(),
            record.instance(),
            record.chosenThrough(),
            buffer.capacity() - valueOffset);
  }
}
