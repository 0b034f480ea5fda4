package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.bootstrap;
import static io.synod.server.internal.storage.journal.Held.learned;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.reopen;
import static io.synod.server.internal.storage.journal.Held.vote;
import static io.synod.server.internal.storage.journal.JournalFiles.offsetOf;
import static io.synod.server.internal.storage.journal.JournalFiles.segments;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.journal.RecordEncoder;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.journal.tools.JournalCorruption;
import io.synod.server.internal.storage.journal.tools.JournalReader;
import io.synod.server.internal.storage.journal.tools.JournalRecord;
import io.synod.server.internal.storage.journal.tools.JournalVisitor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values that a client has crafted to mislead recovery. */
class HostileValueTest {
  /** The CRC32C polynomial. Replacing it by zeros leaves every checksum unchanged. */
  private static final byte[] POLYNOMIAL = {(byte) 0xF1, 0x76, (byte) 0xEC, 0x05, 0x01};

  private static final String MARK = "hostile!";
  private static final int FRAMED_LENGTH = Integer.BYTES + RecordView.HEADER_LENGTH;

  @TempDir private Path temp;

  @ParameterizedTest(name = "forged from a record of the same directory: {0}")
  @ValueSource(booleans = {false, true})
  void shouldIgnoreARecordInsideAValueIfKilledDuringItsAppend(final boolean knowsOwnRecords)
      throws IOException {
    final Path killed = killDuringHostileAppend(knowsOwnRecords);

    assertEquals(List.of("order 1", "order 2", "order 3", "order 4"), valuesShownByTools(killed));
    try (Journal journal = reopen(killed, new Held())) {
      assertEquals("1.3:order 4", read(journal, 4));
      assertEquals("not held", read(journal, 5));
    }
  }

  @Test
  void shouldIgnoreARecordInsideAValueIfTheToolsFindNoManifest() throws IOException {
    final Path killed = killDuringHostileAppend(false);
    Files.delete(killed.resolve(NodeManifest.FILE_NAME));

    assertEquals(List.of("order 1", "order 2", "order 3", "order 4"), valuesShownByTools(killed));
  }

  @Test
  void shouldGiveEachDirectoryItsOwnSalt() {
    bootstrap(temp.resolve("a")).close();
    bootstrap(temp.resolve("b")).close();

    assertNotEquals(
        NodeManifest.read(temp.resolve("a")).salt(), NodeManifest.read(temp.resolve("b")).salt());
  }

  @Test
  void shouldDetectALostSectorThatLeavesTheChecksumUnchanged() throws IOException {
    final String zeros = "\0".repeat(2 * Sectors.LENGTH);
    final String polynomial = new String(POLYNOMIAL, ISO_8859_1);
    try (Journal journal = bootstrap(temp)) {
      vote(journal, 1, BALLOT, MARK + zeros + polynomial + zeros);
    }
    final Path file = segments(temp).get(0);
    JournalFiles.write(file, offsetOf(file, polynomial), new byte[POLYNOMIAL.length]);
    assertEquals(checksum(new byte[POLYNOMIAL.length], 0), checksum(POLYNOMIAL, 0));

    try (Journal journal = reopen(temp, new Held())) {
      assertEquals("faulty", read(journal, 1));
    }
  }

  @Test
  void shouldDetectATornRedoBlockThatLeavesTheChecksumUnchanged() {
    final byte[] older = redoBlock(1);
    final byte[] newer = redoBlock(2);
    final byte[] torn = newer.clone();
    System.arraycopy(older, 0, torn, 0, Sectors.LENGTH);
    // A client that chooses both values can make the checksum come out right.
    ByteBuffer.wrap(torn).putInt(0, checksum(torn, Integer.BYTES));

    assertTrue(new RedoBlock(ByteBuffer.wrap(older)).tryRestore());
    assertTrue(new RedoBlock(ByteBuffer.wrap(newer)).tryRestore());
    assertFalse(new RedoBlock(ByteBuffer.wrap(torn)).tryRestore());
  }

  private static byte[] redoBlock(final int round) {
    final ByteBuffer bytes = ByteBuffer.allocate(RedoBlock.LENGTH);
    final RedoBlock block = new RedoBlock(bytes);
    block.complete(1, 1, round * RedoBlock.MAX_BYTES, RedoBlock.MAX_BYTES, round);
    return bytes.array();
  }

  /** An append copies the value first, then writes the header, and then the length word. */
  private Path killDuringHostileAppend(final boolean knowsOwnRecords) throws IOException {
    final Path directory = temp.resolve("data");
    final Path killed = temp.resolve("killed");
    try (Journal journal = bootstrap(directory)) {
      for (int instance = 1; instance <= 4; instance++) {
        learned(journal, instance, BALLOT, "order " + instance);
      }
      final byte[] forged = forgeNoOp(knowsOwnRecords ? directory : clientsOwnJournal());
      vote(journal, 5, BALLOT, MARK + new String(forged, ISO_8859_1));
      JournalFiles.copy(directory, killed);
    }
    final Path file = segments(killed).get(0);
    JournalFiles.write(file, offsetOf(file, MARK) - FRAMED_LENGTH, new byte[FRAMED_LENGTH]);
    return killed;
  }

  private Path clientsOwnJournal() {
    try (Journal journal = bootstrap(temp.resolve("client"))) {
      learned(journal, 4, BALLOT, "order 4");
    }
    return temp.resolve("client");
  }

  /** Turns the record of "order 4" into a later one that says "learned: instance 4, no-op". */
  private static byte[] forgeNoOp(final Path directory) throws IOException {
    final Path file = segments(directory).get(0);
    final int end = offsetOf(file, "order 4");
    final byte[] frame = Arrays.copyOfRange(Files.readAllBytes(file), end - FRAMED_LENGTH, end);
    final UnsafeBuffer buffer = new UnsafeBuffer(frame);
    buffer.putInt(0, RecordView.HEADER_LENGTH);
    new RecordEncoder()
        .wrap(buffer, Integer.BYTES + RecordView.MESSAGE_HEADER_LENGTH)
        .recordNumber(6)
        .bodyLength(0)
        .bodyChecksum(0)
        .headerChecksum(
            checksum(Arrays.copyOf(frame, FRAMED_LENGTH - Integer.BYTES), Integer.BYTES));
    return frame;
  }

  private static int checksum(final byte[] bytes, final int from) {
    final CRC32C crc = new CRC32C();
    crc.update(bytes, from, bytes.length - from);
    return (int) crc.getValue();
  }

  private static List<String> valuesShownByTools(final Path directory) {
    final List<String> values = new ArrayList<>();
    try (JournalReader reader = new JournalReader(directory)) {
      reader.read(
          new JournalVisitor() {
            @Override
            public boolean onRecord(final JournalRecord record) {
              if (record.kind().hasValue()) {
                values.add(
                    record.buffer().getStringWithoutLengthAscii(record.offset(), record.length()));
              }
              return true;
            }

            @Override
            public void onCorruption(final JournalCorruption corruption) {
              // Only the records matter here.
            }
          });
    }
    return values;
  }
}
