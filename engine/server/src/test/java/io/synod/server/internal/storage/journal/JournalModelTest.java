package io.synod.server.internal.storage.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Ballot;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares a journal with a model under random votes, corruption, repairs, truncations and clean
 * restarts. A read must return the instance's newest record or FAULTY. It must return the record if
 * that is intact and no later header is corrupt, which includes every repair.
 *
 * <p>{@code -Dsynod.model.seeds=N} runs more seeds.
 */
@Tag("slow")
class JournalModelTest {
  private static final int SEEDS = Integer.getInteger("synod.model.seeds", 6);
  private static final int STEPS = 400;
  private static final int SEGMENT_LENGTH = 128 * 1024;
  private static final int MAX_LENGTH = 40_000;
  private static final int WORD = Integer.BYTES;
  private static final int HEADER = RecordView.HEADER_LENGTH;

  @TempDir private Path directory;
  private final List<Path> files = new ArrayList<>();
  private final List<Written> written = new ArrayList<>();
  private final Map<Long, Written> newest = new TreeMap<>();
  private final ValueView view = new ValueView();
  private SplittableRandom random;
  private Journal journal;
  private int begunSegments;
  private int longValuePercent;
  private int round = 1;
  private long highest;
  private long chosen;
  private long truncatedAtStart;
  private int step;
  private boolean isOpen;

  /** A record with its location. {@code file} is an index into {@link #files}. */
  private static final class Written {
    long instance;
    long ballot;
    byte[] value;
    int file;
    int offset;
    boolean mayBeFaulty;
    boolean isFrameCorrupt;
    boolean isBodyCorrupt;

    int end() {
      return offset + HEADER + value.length;
    }
  }

  static LongStream seeds() {
    return LongStream.range(0, SEEDS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldReadTheNewestRecordOrFaulty(final long seed) throws IOException {
    random = new SplittableRandom(seed);
    longValuePercent = 1 << random.nextInt(6);
    open(true);
    try {
      for (step = 0; step < STEPS; step++) {
        act();
      }
      restart();
      for (final long instance : List.copyOf(newest.keySet())) {
        repair(instance);
      }
      checkAll();
    } catch (final AssertionError | RuntimeException ex) {
      throw new AssertionError("seed=" + seed + " step=" + step + ": " + ex.getMessage(), ex);
    } finally {
      journal.close();
    }
  }

  private void act() throws IOException {
    final int dice = random.nextInt(100);
    if (dice < 25 || highest == chosen) {
      vote(++highest);
    } else if (dice < 65) {
      vote(random.nextLong(Math.max(chosen, highest - 12), highest) + 1);
    } else if (dice < 80) {
      corrupt();
      if (!isOpen) {
        restart();
      }
      checkAll();
    } else if (dice < 90) {
      repair(random.nextLong(highest) + 1);
    } else if (dice < 94) {
      chosen = random.nextLong(chosen, highest + 1);
      journal.chosenThrough(chosen);
    } else if (dice < 97) {
      journal.truncate(random.nextLong(chosen / 2, chosen + 1)).run();
      checkAll();
    } else {
      restart();
    }
  }

  private void open(final boolean isBootstrap) {
    final TestSettings settings =
        Held.settings(directory)
            .withBootstrap(isBootstrap)
            .withSegmentLengthBytes(SEGMENT_LENGTH)
            .withMaxValueLength(MAX_LENGTH)
            .withRecentInstances(2);
    journal = Held.opened(settings, new Held(), new UnsyncedDisk());
    journal.chosenThrough(chosen);
    truncatedAtStart = journal.truncatedThrough();
    begunSegments = 0;
    isOpen = true;
  }

  private void restart() {
    journal.close();
    open(false);
    // Recovery does not trust a vote for a truncated instance.
    newest.values().forEach(each -> each.mayBeFaulty |= each.instance <= truncatedAtStart);
    checkAll();
  }

  private void vote(final long instance) throws IOException {
    final boolean isLong = random.nextInt(100) < longValuePercent;
    final byte[] value = new byte[random.nextInt(isLong ? MAX_LENGTH : 300)];
    if (random.nextInt(10) > 0) {
      random.nextBytes(value);
    }
    // Each vote has a ballot of its own, so that even empty values can be told apart.
    final long ballot = Ballot.of(round++, Held.NODE);
    Held.awaitSpace(journal);
    assertTrue(journal.vote(instance, ballot, new UnsafeBuffer(value), 0, value.length) > 0);
    onWritten(instance, ballot, value);
  }

  /** Learns the instance's newest value again if it is FAULTY. */
  private void repair(final long instance) throws IOException {
    if (journal.read(instance, view) == VoteStore.FAULTY) {
      final Written lost = newest.get(instance);
      final UnsafeBuffer value = new UnsafeBuffer(lost.value);
      Held.awaitSpace(journal);
      assertTrue(journal.learned(instance, lost.ballot, value, 0, lost.value.length) > 0);
      onWritten(instance, lost.ballot, lost.value);
    }
  }

  private void onWritten(final long instance, final long ballot, final byte[] value)
      throws IOException {
    if (begunSegments != journal.begunSegments()) {
      begunSegments = journal.begunSegments();
      final List<Path> all = JournalFiles.segments(directory);
      files.add(all.stream().max((a, b) -> a.getFileName().compareTo(b.getFileName())).get());
    }
    assertEquals(ballot, journal.read(instance, view));
    final Written record = new Written();
    record.instance = instance;
    record.ballot = ballot;
    record.value = value;
    record.file = files.size() - 1;
    record.offset = view.offset() - HEADER;
    written.add(record);
    newest.put(instance, record);
  }

  /** Corrupts a record, usually a recent one, so that faults accumulate in the same block. */
  private void corrupt() throws IOException {
    final int reach = Math.min(written.size(), random.nextInt(4) == 0 ? written.size() : 16);
    final Written victim = written.get(written.size() - 1 - random.nextInt(reach));
    if (!Files.exists(files.get(victim.file))) {
      return;
    }
    switch (random.nextInt(8)) {
      case 0 -> corruptFrame(victim);
      case 1 -> corruptBody(victim);
      case 2, 3 -> {
        corruptFrame(victim);
        corruptBody(victim);
      }
      case 4, 5, 6 -> {
        flip(victim, victim.offset + random.nextInt(HEADER));
        onHeadersLost(victim.file, victim.offset + 1);
      }
      default -> zero(victim, random.nextBoolean() ? 512 : 4096);
    }
    if (victim.isFrameCorrupt && victim.isBodyCorrupt) {
      // Recovery takes this for an incomplete append, and ignores its header.
      onHeadersLost(victim.file, victim.offset + 1);
    }
  }

  private void corruptFrame(final Written victim) throws IOException {
    closeIfAppenderReads(victim.file, victim.offset - WORD, victim.offset);
    victim.isFrameCorrupt = true;
    final Path file = files.get(victim.file);
    switch (random.nextInt(3)) {
      case 0 -> JournalFiles.write(file, victim.offset - WORD, new byte[WORD]);
      case 1 -> JournalFiles.flip(file, victim.offset - 1, 6 + random.nextInt(2));
      default -> flip(victim, victim.offset - 1 - random.nextInt(WORD));
    }
  }

  private void corruptBody(final Written victim) throws IOException {
    if (victim.value.length > 0) {
      victim.isBodyCorrupt = true;
      victim.mayBeFaulty = true;
      flip(victim, victim.offset + HEADER + random.nextInt(victim.value.length));
    }
  }

  private void flip(final Written victim, final int offset) throws IOException {
    JournalFiles.flip(files.get(victim.file), offset, random.nextInt(Byte.SIZE));
  }

  private void zero(final Written victim, final int length) throws IOException {
    final int from = random.nextInt(victim.offset, victim.end()) & -length;
    closeIfAppenderReads(victim.file, from, from + length);
    JournalFiles.write(files.get(victim.file), from, new byte[length]);
    onHeadersLost(victim.file, from + length + WORD);
  }

  /**
   * Chronicle reads the active segment's file header and last frame header on every append, and the
   * journal fails if they are corrupt. Those bytes are therefore corrupted only before a restart.
   */
  private void closeIfAppenderReads(final int file, final int from, final int to) {
    final Written last = written.get(written.size() - 1);
    if (file == last.file
        && begunSegments == journal.begunSegments()
        && (from == 0 || (from < last.offset && to > last.offset - WORD))) {
      journal.close();
      isOpen = false;
    }
  }

  /** A lost header may have superseded any earlier record. */
  private void onHeadersLost(final int file, final int end) {
    for (final Written each : written) {
      each.mayBeFaulty |= each.file < file || (each.file == file && each.offset < end);
    }
  }

  private void checkAll() {
    for (final Written expected : newest.values()) {
      final long ballot = journal.read(expected.instance, view);
      if (ballot == VoteStore.FAULTY) {
        assertTrue(
            expected.mayBeFaulty || !Files.exists(files.get(expected.file)),
            () -> "needlessly FAULTY: instance=" + expected.instance);
      } else {
        assertEquals(expected.ballot, ballot, () -> "ballot of instance " + expected.instance);
        final byte[] value = new byte[view.length()];
        view.buffer().getBytes(view.offset(), value);
        assertTrue(Arrays.equals(expected.value, value), () -> "instance " + expected.instance);
      }
    }
    assertEquals(VoteStore.NOT_HELD, journal.read(highest + 1, view));
  }
}
