package io.synod.bench.jmh;

import io.synod.paxos.Ballot;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.journal.Journal;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures appending and reading 64-byte votes in the journal, and writing the same bytes to a
 * plain mapped file. An append does not wait for an fsync. Sampled times include reading the clock
 * (about 25 ns), but average times do not.
 */
@BenchmarkMode({Mode.SampleTime, Mode.AverageTime})
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class JournalBenchmark extends ForkedBenchmark {
  private static final int VALUE_LENGTH = 64;
  private static final long BALLOT = Ballot.of(1, 1);

  /** A new journal for each iteration, so that the disk does not fill up. */
  @State(Scope.Thread)
  public static class Empty {
    private final UnsafeBuffer value = new UnsafeBuffer(new byte[VALUE_LENGTH]);
    private Path directory;
    private Journal journal;
    private long instance;

    @Setup(Level.Iteration)
    public void open() throws IOException {
      directory = Files.createTempDirectory("synod-journal-");
      journal = JournalBenchmark.open(directory);
      instance = 0;
    }

    /** Checks that every vote became a record, and that the last one can be read. */
    @TearDown(Level.Iteration)
    public void close() {
      try {
        WorkCheck.atLeast(instance, journal.durablePosition(), "records");
        read(journal, instance, new ValueView());
      } finally {
        CloseHelper.quietClose(journal);
        CloseHelper.quietClose(() -> Directories.delete(directory));
      }
    }
  }

  /** A journal with records to read. */
  @State(Scope.Thread)
  public static class Filled {
    private static final int INSTANCES = 500_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final ValueView view = new ValueView();
    private Path directory;
    private Journal journal;

    @Setup
    public void open() throws IOException {
      directory = Files.createTempDirectory("synod-journal-");
      journal = JournalBenchmark.open(directory);
      final UnsafeBuffer value = new UnsafeBuffer(new byte[VALUE_LENGTH]);
      for (long instance = 1; instance <= INSTANCES; instance++) {
        vote(journal, instance, value);
      }
    }

    @TearDown
    public void close() {
      CloseHelper.quietClose(journal);
      CloseHelper.quietClose(() -> Directories.delete(directory));
    }
  }

  /** A mapped file that is written as a ring. */
  @State(Scope.Thread)
  public static class Mapped {
    private static final int LENGTH = 1 << 28;

    private final UnsafeBuffer value = new UnsafeBuffer(new byte[VALUE_LENGTH]);
    private Path file;
    private MappedByteBuffer map;
    private UnsafeBuffer buffer;
    private int position;

    @Setup
    public void open() throws IOException {
      file = Files.createTempFile("synod-mapped-", ".dat");
      Files.delete(file);
      map = IoUtil.mapNewFile(file.toFile(), LENGTH);
      buffer = new UnsafeBuffer(map);
    }

    @TearDown
    public void close() throws IOException {
      IoUtil.unmap(map);
      Files.delete(file);
    }
  }

  @Benchmark
  public long append(final Empty state) {
    return vote(state.journal, ++state.instance, state.value);
  }

  /** Reads a random vote from the whole journal. */
  @Benchmark
  public long readAnywhere(final Filled state) {
    return read(state.journal, 1 + state.random.nextInt(Filled.INSTANCES), state.view);
  }

  /** Reads one of the last thousand votes. */
  @Benchmark
  public long readRecent(final Filled state) {
    return read(state.journal, Filled.INSTANCES - state.random.nextInt(1_000), state.view);
  }

  /** Writes the same bytes to a mapped file, without a header, checksum or index. */
  @Benchmark
  public int mappedWrite(final Mapped state) {
    state.position = (state.position + VALUE_LENGTH) & (Mapped.LENGTH - 1);
    state.buffer.putBytes(state.position, state.value, 0, VALUE_LENGTH);
    return state.position;
  }

  private static long vote(final Journal journal, final long instance, final UnsafeBuffer value) {
    StandaloneJournals.prepareVote(journal, instance);
    final long position = journal.vote(instance, BALLOT, value, 0, VALUE_LENGTH);
    if (position == VoteStore.REFUSED) {
      throw new IllegalStateException("the journal refused the vote for instance " + instance);
    }
    return position;
  }

  private static long read(final Journal journal, final long instance, final ValueView view) {
    final long ballot = journal.read(instance, view);
    WorkCheck.exactly(VALUE_LENGTH, ballot == BALLOT ? view.length() : 0, "bytes read from a vote");
    return ballot;
  }

  private static Journal open(final Path directory) {
    return StandaloneJournals.open(directory.resolve("data"), BALLOT);
  }
}
