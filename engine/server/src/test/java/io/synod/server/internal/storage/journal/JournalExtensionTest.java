package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.journal.MessageHeaderEncoder;
import io.synod.codec.journal.RecordEncoder;
import io.synod.server.internal.storage.datadir.Checksum;
import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.TruncationMark;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rolls back to this build on a data directory whose files the next release has extended. */
class JournalExtensionTest {
  private static final String FIELDS = "new fields..";

  @TempDir private Path directory;

  @Test
  void shouldSkipTheNewFieldsOfARecordAndIgnoreANewType() throws IOException {
    try (Journal journal = Held.bootstrap(directory)) {
      Held.vote(journal, 1, BALLOT, "first");
      Held.vote(journal, 2, BALLOT, FIELDS + "second");
      journal.promise(BALLOT + 1);
      Held.vote(journal, 3, BALLOT + 1, "third");
    }
    final Path segment =
        DataDirectory.segmentFiles(directory).stream().sorted().findFirst().orElseThrow();
    final byte[] bytes = Files.readAllBytes(segment);
    final String text = new String(bytes, StandardCharsets.ISO_8859_1);
    final int vote = text.indexOf(FIELDS) - RecordView.HEADER_LENGTH;
    final int promise = SegmentScanner.align(text.indexOf("second") + 6) + Integer.BYTES;
    rewrite(
        bytes, vote, header -> header.blockLength(RecordEncoder.ENCODED_LENGTH + FIELDS.length()));
    rewrite(bytes, promise, header -> header.templateId(99));
    Files.write(segment, bytes);
    addKey(NodeManifest.FILE_NAME, "", "newKey=a value\n");

    final Held held = new Held();
    try (Journal journal = Held.reopen(directory, held)) {
      assertEquals(Map.of(), held.faulty);
      assertFalse(journal.mayHaveLostVotes());
      assertEquals("1.3:second", Held.read(journal, 2));
      assertTrue(Held.read(journal, 3).endsWith(":third"));
    }
  }

  @Test
  void shouldIgnoreANewKeyOfTheTruncationMark() throws IOException {
    final TruncationMark mark = new TruncationMark(4, 5, 6, 7, 3);
    mark.write(Disk.SYSTEM, directory);
    addKey(TruncationMark.FILE_NAME, " ", " newKey=8");
    assertEquals(mark, TruncationMark.read(directory));
  }

  private static void rewrite(
      final byte[] bytes, final int record, final UnaryOperator<MessageHeaderEncoder> change) {
    final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    change
        .apply(new MessageHeaderEncoder().wrap(buffer, record))
        .version(RecordEncoder.SCHEMA_VERSION + 1);
    final CRC32C crc = new CRC32C();
    crc.update(bytes, record, RecordView.CHECKED_LENGTH);
    new RecordEncoder()
        .wrap(buffer, record + RecordView.MESSAGE_HEADER_LENGTH)
        .headerChecksum((int) crc.getValue());
  }

  /** Appends a pair to the checksummed part of a text file, which the separator ends. */
  private void addKey(final String name, final String separator, final String pair)
      throws IOException {
    final String old = Files.readString(directory.resolve(name));
    final String text = old.substring(0, old.lastIndexOf(separator + "crc32c=")) + pair;
    Files.writeString(
        directory.resolve(name), text + separator + "crc32c=" + Checksum.of(text) + "\n");
  }
}
