package io.synod.server.internal.storage.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.codec.journal.MessageHeaderDecoder;
import io.synod.codec.journal.RecordDecoder;
import io.synod.codec.journal.RecordEncoder;
import io.synod.paxos.Ballot;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.FreeSpaceProbe;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.SyncWatermark;
import io.synod.server.internal.storage.datadir.TruncationMark;
import io.synod.test.FuzzInput;
import io.synod.test.FuzzTarget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Replaces one file of a data directory whose host has crashed. The offline reader and recovery
 * must succeed or refuse with a reason, and every vote that recovery reports must be readable.
 */
public final class RecoveryFuzzTarget implements FuzzTarget {
  /** The file that is replaced. */
  public enum Part {
    SEGMENT(DataDirectory.SEGMENT_SUFFIX),
    REDO(RedoFile.FILE_NAME),
    SYNCED(SyncWatermark.FILE_NAME),
    TRUNCATED(TruncationMark.FILE_NAME),
    MANIFEST(NodeManifest.FILE_NAME);

    private final String suffix;

    Part(final String suffix) {
      this.suffix = suffix;
    }
  }

  private static final long SALT = 0x5A17;
  private static final int SEGMENT_LENGTH = JournalSettings.TINY_SEGMENT_LENGTH_BYTES;
  private static final int VOTES = 24;
  private static final int VALUE_LENGTH = 600;
  private static final int REDO_HEADER_LENGTH = RedoBlock.LENGTH - RedoBlock.MAX_BYTES;
  private static final int MARK_LENGTH = 5 * Long.BYTES;

  private final Path directory;
  private final Part part;
  private final Map<Path, byte[]> files = new TreeMap<>();
  private final Path replaced;

  /** Writes a journal into a scratch directory. */
  public RecoveryFuzzTarget(final Path scratch, final Part part) throws IOException {
    this.part = part;
    directory = scratch.resolve("data");
    try (Journal journal =
        new Journal(settings().withBootstrap(true).build(), RecoveryProgress.NONE, host("first"))) {
      journal.recover(new Held());
      fill(journal);
      remember();
    }
    replaced =
        files.keySet().stream()
            .filter(file -> file.toString().endsWith(part.suffix))
            .reduce((older, newer) -> newer)
            .orElseThrow();
  }

  @Override
  public List<byte[]> seeds() {
    return List.of(files.get(replaced));
  }

  @Override
  public boolean run(final byte[] input) throws IOException {
    Directories.delete(directory);
    for (final Map.Entry<Path, byte[]> file : files.entrySet()) {
      Files.createDirectories(file.getKey().getParent());
      Files.write(
          file.getKey(),
          file.getKey().equals(replaced) ? withChecksum(input.clone()) : file.getValue());
    }
    try {
      JournalFiles.corruptions(directory);
      recover();
      return true;
    } catch (final JournalException refusal) {
      // The journal wraps whatever goes wrong, which includes its own bugs.
      if (refusal.getMessage().startsWith("the journal cannot be")
          && !(refusal.getCause() instanceof IOException)) {
        throw refusal;
      }
      return false;
    }
  }

  private void recover() {
    final Votes votes = new Votes();
    try (Journal journal = new Journal(settings().build(), RecoveryProgress.NONE, host("second"))) {
      journal.recover(votes);
      votes.ballots.forEach(
          (instance, ballot) -> assertEquals(ballot, journal.read(instance, new ValueView())));
    }
  }

  private void fill(final Journal journal) {
    journal.promise(Held.BALLOT);
    for (int instance = 1; instance <= VOTES; instance++) {
      final long position = Held.vote(journal, instance, Held.BALLOT, "v".repeat(VALUE_LENGTH));
      journal.chosenThrough(instance - 1L);
      while (journal.durablePosition() < position) {
        journal.doWork();
        Thread.onSpinWait();
      }
    }
    journal.truncate(VOTES / 2).run();
    Held.learned(journal, VOTES + 1, Held.BALLOT, "learned");
    journal.installed(VOTES);
    journal.promise(Ballot.of(2, 1));
  }

  private void remember() throws IOException {
    for (final Path segment : JournalFiles.segments(directory)) {
      files.put(segment, Arrays.copyOf(Files.readAllBytes(segment), SEGMENT_LENGTH));
    }
    for (final Part each : Part.values()) {
      // The redo log would overwrite a fuzzed segment with the original bytes.
      if (each != Part.SEGMENT && (each != Part.REDO || part != Part.SEGMENT)) {
        files.put(
            directory.resolve(each.suffix), Files.readAllBytes(directory.resolve(each.suffix)));
      }
    }
  }

  private TestSettings settings() {
    return Held.settings(directory)
        .withDurability(Durability.DURABLE)
        .withSegmentLengthBytes(SEGMENT_LENGTH)
        .withMaxValueLength(VALUE_LENGTH);
  }

  private static Host host(final String bootId) {
    return new Host(
        new UnsyncedDisk(),
        ThreadWorker::new,
        FreeSpaceProbe.SYSTEM,
        bootId,
        path -> "mount",
        () -> SALT);
  }

  private byte[] withChecksum(final byte[] bytes) {
    return switch (part) {
      case SEGMENT -> checksumRecords(bytes);
      case REDO -> checksumBlocks(bytes);
      case SYNCED -> checksumSlots(bytes);
      case TRUNCATED -> checksumText(bytes, " ");
      case MANIFEST -> checksumText(bytes, "");
    };
  }

  /** An odd tag leaves a record as it is, so that the fuzzer can also produce corrupt records. */
  private static byte[] checksumRecords(final byte[] bytes) {
    final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    final MessageHeaderDecoder header = new MessageHeaderDecoder();
    final RecordDecoder record = new RecordDecoder();
    for (int at = 0; at <= bytes.length - RecordView.HEADER_LENGTH; at += Integer.BYTES) {
      final int body = at + RecordView.HEADER_LENGTH;
      final int length = record.wrap(buffer, at + RecordView.MESSAGE_HEADER_LENGTH).bodyLength();
      if (header.wrap(buffer, at).schemaId() == RecordDecoder.SCHEMA_ID
          && ((record.tag() - SALT) & 1) == 0) {
        final RecordEncoder encoder =
            new RecordEncoder().wrap(buffer, record.offset()).tag(SALT + at);
        if (length >= 0 && length <= bytes.length - body) {
          encoder
              .zeroSectors(Sectors.countZero(buffer, body, length, body))
              .bodyChecksum(FuzzInput.checksum(bytes, body, length));
        }
        encoder.headerChecksum(FuzzInput.checksum(bytes, at, RecordView.CHECKED_LENGTH));
      }
    }
    return bytes;
  }

  private static byte[] checksumBlocks(final byte[] bytes) {
    final ByteBuffer buffer = ByteBuffer.wrap(bytes);
    for (int at = 0; at <= bytes.length - RedoBlock.LENGTH; at += RedoBlock.LENGTH) {
      final int length = buffer.getInt(at + Integer.BYTES);
      if (length >= 0 && length <= RedoBlock.MAX_BYTES) {
        buffer.putInt(
            at,
            FuzzInput.checksum(
                bytes, at + Integer.BYTES, REDO_HEADER_LENGTH - Integer.BYTES + length));
      }
    }
    return bytes;
  }

  private static byte[] checksumSlots(final byte[] bytes) {
    for (int at = 0; at <= bytes.length - MARK_LENGTH; at += SyncWatermark.SLOT_LENGTH) {
      ByteBuffer.wrap(bytes)
          .putInt(at, FuzzInput.checksum(bytes, at + Integer.BYTES, MARK_LENGTH - Integer.BYTES));
    }
    return bytes;
  }

  private static byte[] checksumText(final byte[] bytes, final String separator) {
    final String text = new String(bytes, StandardCharsets.ISO_8859_1);
    final String key = separator + "crc32c=";
    final int end = text.contains(key) ? text.lastIndexOf(key) : text.length();
    final String checksum = HexFormat.of().toHexDigits(FuzzInput.checksum(bytes, 0, end));
    return (text.substring(0, end) + key + checksum + "\n").getBytes(StandardCharsets.ISO_8859_1);
  }

  /** The readable votes that recovery has reported. */
  private static final class Votes implements VoteStore.Recovery {
    private final TreeMap<Long, Long> ballots = new TreeMap<>();

    @Override
    public void onRecord(final long instance, final long ballot, final byte state) {
      assertTrue(instance > 0, "an instance below 1");
      ballots.put(instance, ballot);
    }

    @Override
    public void onFaulty(final long first, final long last, final long ballot) {
      ballots.subMap(first, true, last, true).clear();
    }

    @Override
    public void onChosenThrough(final long instance) {}
  }
}
