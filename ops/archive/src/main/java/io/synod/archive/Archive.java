package io.synod.archive;

import io.synod.archive.ArchiveException.Kind;
import io.synod.archive.Catalog.Mark;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.server.internal.node.startup.Founding;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.PacedWriter;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The chosen log and the snapshots of one cluster, as immutable objects. There is no index: every
 * call lists the store, so others may add, merge and prune meanwhile. It is thread-safe, and its
 * methods throw {@link ArchiveException}.
 */
public final class Archive implements AutoCloseable {
  /** The location of standard input or output. */
  public static final String STREAM = "-";

  private static final String DESCRIPTOR = "synod-archive";
  private static final int MAX_DESCRIPTOR_LENGTH = 1 << 20;
  private static final Pattern TEXT =
      Pattern.compile(
          "(format=(\\d+)\nclusterId=(\\d+)\napplication=(.*)\norigin=(.*)\n(?s:.*))checksum=(.*)\n");
  private static final Pattern REVOKED = Pattern.compile("(?m)^revoked=(.+)$");

  private final ObjectStore store;
  private final long clusterId;
  private final String application;
  private final Configuration origin;
  private final List<Long> revoked;

  /** The name of the last mark that {@link #markEnd} has stored, or null. */
  private volatile String endMark;

  Archive(
      final ObjectStore store,
      final long clusterId,
      final String application,
      final Configuration origin,
      final List<Long> revoked) {
    this.store = store;
    this.clusterId = clusterId;
    this.application = application;
    this.origin = origin;
    this.revoked = revoked;
  }

  /** Whether a path is an archive's directory, or a file, which can only be a stream. */
  public static boolean isArchive(final Path path) {
    return Files.isDirectory(path)
        ? Files.exists(path.resolve(DESCRIPTOR)) || Files.exists(path.resolve(Catalog.FOLDER))
        : Files.exists(path);
  }

  /**
   * Opens an existing archive.
   *
   * @param location a directory, {@code s3://BUCKET/PREFIX}, a stream's file, or {@link #STREAM}.
   */
  public static Archive open(final String location, final StoreOptions options) {
    return open(location, options, Path.of(System.getProperty("java.io.tmpdir")));
  }

  /** Opens an existing archive, and unpacks a stream in the directory {@code scratch}. */
  public static Archive open(
      final String location, final StoreOptions options, final Path scratch) {
    final ObjectStore store = storeToRead(location, options, scratch);
    try {
      return open(store);
    } catch (final RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static ObjectStore storeToRead(
      final String location, final StoreOptions options, final Path scratch) {
    final String source = location.equals(STREAM) ? "standard input" : location;
    try {
      if (location.equals(STREAM)) {
        return StreamStore.unpack(System.in, source, scratch);
      }
      final Path path = Path.of(location);
      return Files.exists(path) && !Files.isDirectory(path)
          ? StreamStore.unpack(Files.newInputStream(path), source, scratch)
          : ObjectStore.at(location, options);
    } catch (final IOException e) {
      throw new ArchiveException(
          Kind.FATAL, "cannot unpack the backup in " + source + ": " + e.getMessage(), e);
    }
  }

  static Archive open(final ObjectStore store) {
    final Archive archive = find(store);
    if (archive == null) {
      throw new ArchiveException(
          store.locate("")
              + " is not a complete archive or backup: the object "
              + DESCRIPTOR
              + " is missing");
    }
    return archive;
  }

  private static Archive find(final ObjectStore store) {
    final String text;
    try {
      text =
          store.getIntact(
              DESCRIPTOR,
              input -> new String(input.readNBytes(MAX_DESCRIPTOR_LENGTH), StandardCharsets.UTF_8),
              read -> parse(read) != null);
    } catch (final ArchiveException e) {
      if (e.kind() == Kind.MISSING) {
        return null;
      }
      throw e;
    }
    final Matcher m = parse(text);
    if (!m.group(2).equals("1")) {
      throw new ArchiveException(store.locate("") + " has a newer format: upgrade Synod");
    }
    final Configuration origin = ConfigurationCodec.decode(Base64.getDecoder().decode(m.group(5)));
    final Matcher ids = REVOKED.matcher(m.group(1));
    final List<Long> revoked =
        ids.find()
            ? Stream.of(ids.group(1).split(",", -1)).map(HexFormat::fromHexDigitsToLong).toList()
            : List.of();
    return new Archive(store, Long.parseLong(m.group(3)), m.group(4), origin, revoked);
  }

  /** Returns the fields of a descriptor, or null if it is damaged. */
  private static Matcher parse(final String text) {
    final Matcher m = TEXT.matcher(text);
    return m.matches() && ObjectDigest.of(utf8(m.group(1))).equals(m.group(6)) ? m : null;
  }

  /** Opens a cluster's archive in a directory or in S3, and creates it if there is none. */
  public static Archive create(
      final String location,
      final StoreOptions options,
      final long clusterId,
      final String application,
      final Configuration origin) {
    final ObjectStore store = ObjectStore.at(location, options);
    try {
      return create(store, clusterId, application, origin);
    } catch (final RuntimeException e) {
      store.close();
      throw e;
    }
  }

  static Archive create(
      final ObjectStore store,
      final long clusterId,
      final String application,
      final Configuration origin) {
    return create(store, clusterId, application, origin, List.of());
  }

  static Archive create(
      final ObjectStore store,
      final long clusterId,
      final String application,
      final Configuration origin,
      final List<Long> revoked) {
    if (find(store) == null) {
      // The descriptor may have been deleted from another cluster's archive.
      new Archive(store, clusterId, application, origin, revoked).lastInstance();
      final String ids =
          revoked.stream().map(HexFormat.of()::toHexDigits).collect(Collectors.joining(","));
      final String text =
          String.format(
              "format=1\nclusterId=%s\napplication=%s\norigin=%s\n%s",
              clusterId,
              application,
              Base64.getEncoder().encodeToString(ConfigurationCodec.encode(origin)),
              ids.isEmpty() ? "" : "revoked=" + ids + "\n");
      store.put(DESCRIPTOR, utf8(text + "checksum=" + ObjectDigest.of(utf8(text)) + "\n"));
    }
    final Archive archive = open(store);
    if (archive.clusterId != clusterId
        || Founding.historyId(archive.origin) != Founding.historyId(origin)) {
      throw new ArchiveException(
          String.format(
              "%s is the archive of another cluster, or of another bootstrap or restore, with id"
                  + " %s: give cluster %s a destination of its own",
              store.locate(""), archive.clusterId, clusterId));
    }
    return archive;
  }

  private static byte[] utf8(final String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  public long clusterId() {
    return clusterId;
  }

  /** Returns the application's name, or an empty string if the cluster records none. */
  public String application() {
    return application;
  }

  /** Returns the cluster's first configuration. */
  public Configuration origin() {
    return origin;
  }

  /** Returns the revocations that a restore has saved here, because they may follow the log. */
  public List<Long> revoked() {
    return revoked;
  }

  /** Returns the instance after which the log begins. Unless it is 0, it has a snapshot. */
  public long startInstance() {
    return new Catalog(this).start();
  }

  /** Returns the end of everything that was stored, even if the last objects have been lost. */
  public long lastInstance() {
    final Catalog catalog = new Catalog(this);
    final ChunkEntry last = lastChunk(catalog.newestSnapshot());
    return Math.max(catalog.markedEnd(), last == null ? catalog.newestSnapshot() : last.last());
  }

  /** Returns the cluster time at the end of the archive, or 0 if it is not known. */
  public long lastTimeNs() {
    final List<SnapshotEntry> snapshots = snapshots();
    final SnapshotEntry newest = snapshots.isEmpty() ? null : snapshots.get(snapshots.size() - 1);
    final Chunk last = readLastChunk(newest == null ? 0 : newest.instance());
    return Math.max(
        newest == null ? 0 : newest.clusterTimeNs(), last == null ? 0 : last.lastTimeNs());
  }

  /**
   * Returns the snapshots, oldest first. One that was lost is listed until that is acknowledged.
   */
  public List<SnapshotEntry> snapshots() {
    final Catalog catalog = new Catalog(this);
    final long start = catalog.start();
    return catalog.snapshots().stream().filter(entry -> entry.instance() >= start).toList();
  }

  /**
   * Copies a snapshot to a file and verifies it.
   *
   * @param progress receives the number of bytes that are done.
   */
  public void download(final SnapshotEntry entry, final Path file, final LongConsumer progress) {
    store.getIntact(entry.name(), input -> copy(input, file, progress), entry.checksum()::equals);
  }

  /** Reads a snapshot and verifies it. The progress is in bytes. */
  void verify(final SnapshotEntry entry, final LongConsumer progress) {
    store.getIntact(
        entry.name(),
        input -> ObjectDigest.copy(input, OutputStream.nullOutputStream(), progress),
        entry.checksum()::equals);
  }

  private static String copy(final InputStream input, final Path file, final LongConsumer progress)
      throws IOException {
    try (OutputStream output = create(file)) {
      return ObjectDigest.copy(input, output, progress);
    }
  }

  private static OutputStream create(final Path file) {
    try {
      return PacedWriter.create(file);
    } catch (final IOException e) {
      throw new ArchiveException(
          Kind.FATAL, "cannot write " + file + ": " + Directories.reason(e), e);
    }
  }

  /**
   * Passes verified values to a visitor, in order. It holds two chunks in memory.
   *
   * @param throughInstance the last instance to read. It is an error if the archive ends before it.
   */
  public void read(
      final long afterInstance, final long throughInstance, final ValueVisitor visitor) {
    if (afterInstance >= throughInstance) {
      return;
    }
    new LogScan(this, afterInstance, throughInstance) {
      @Override
      void onChunk(final ChunkEntry entry) {
        final Chunk chunk = load(entry);
        for (long at = position + 1; at <= Math.min(chunk.last(), through); at++) {
          if (!chunk.visit(at, visitor)) {
            // The walk goes on, because a chunk that overlaps may still disagree.
            through = at;
          }
        }
      }

      @Override
      void onGap(final Gap gap) {
        throw new ArchiveException(explain(gap));
      }
    }.run();
  }

  /** Returns the gaps in a range, from the listing alone. */
  public List<Gap> gaps(final long afterInstance, final long throughInstance) {
    final List<Gap> gaps = new ArrayList<>();
    new LogScan(this, afterInstance, throughInstance) {
      @Override
      void onChunk(final ChunkEntry entry) {}

      @Override
      void onGap(final Gap gap) {
        gaps.add(gap);
      }
    }.run();
    return gaps;
  }

  /** Whether the operator has accepted the loss of these instances. */
  public boolean isAcknowledged(final Gap gap) {
    return new Catalog(this).isAcknowledged(gap);
  }

  String explain(final Gap gap) {
    final Catalog catalog = new Catalog(this);
    final String reason;
    if (gap.first() <= catalog.start()) {
      reason = "it begins with the snapshot of instance " + catalog.start();
    } else if (gap.first() > lastInstance()) {
      return store.locate("") + " ends with instance " + (gap.first() - 1);
    } else if (catalog.marks(Catalog.Type.GAP).stream()
        .anyMatch(mark -> mark.first() <= gap.first() && gap.first() <= mark.last())) {
      reason = "the nodes had compacted them before they were archived";
    } else {
      reason = String.format("%s%019d-* is missing", ChunkEntry.folderOf(gap.first()), gap.first());
    }
    return store.locate("") + " lacks " + gap + ": " + reason;
  }

  /**
   * Stores a snapshot. The log must be stored through its instance, or else a gap precedes it. The
   * first snapshot of an archive without a log is its beginning.
   */
  public SnapshotEntry addSnapshot(final Path file) {
    return addSnapshot(file, done -> {});
  }

  /** The progress is in bytes, up to twice the file's length. */
  SnapshotEntry addSnapshot(final Path file, final LongConsumer progress) {
    final SnapshotMetadata head = SnapshotReader.head(file);
    checkOwner(file.toString(), head.clusterId());
    return addSnapshot(file, head.instance(), head.clusterTimeNs(), progress);
  }

  SnapshotEntry addSnapshot(
      final Path file, final long instance, final long clusterTimeNs, final LongConsumer progress) {
    final SnapshotEntry entry;
    try (InputStream input = Files.newInputStream(file)) {
      final String checksum = ObjectDigest.copy(input, OutputStream.nullOutputStream(), progress);
      entry = new SnapshotEntry(instance, clusterTimeNs, Files.size(file), clusterId, checksum);
    } catch (final IOException e) {
      throw new ArchiveException(
          Kind.FATAL, "cannot read " + file + ": " + Directories.reason(e), e);
    }
    if (lastInstance() == 0) {
      new Mark(Catalog.Type.START, 1, entry.instance()).put(store);
    }
    store.put(
        entry.name(),
        entry.bytes(),
        () ->
            new CountingInput(
                Files.newInputStream(file), done -> progress.accept(entry.bytes() + done)));
    store.put(Catalog.SNAPSHOT + entry.id(), new byte[0]);
    return entry;
  }

  /** Throws if the archive was deleted or unmounted, which a write alone would not notice. */
  void checkExists() {
    if (find(store) == null) {
      throw new ArchiveException(
          Kind.CONFLICT,
          store.locate(DESCRIPTOR)
              + " has disappeared, so the archive cannot be restored: mount or put back the archive, and check that the store expires no objects",
          null);
    }
  }

  /** Records that the log is stored through an instance, and deletes the earlier such marks. */
  void markEnd(final long instance) {
    final Mark mark = new Mark(Catalog.Type.END, instance, instance);
    mark.put(store);
    // A listing may have to step over the delete markers of all earlier marks, so it is done once.
    final String previous = endMark;
    for (final String name :
        previous == null
            ? store.list(Catalog.FOLDER, Catalog.FOLDER + "end-")
            : List.of(previous)) {
      if (name.compareTo(mark.name()) >= 0) {
        break;
      }
      store.discard(name);
    }
    endMark = mark.name();
  }

  /** Lists the chunks that end after an instance, by their first instance. */
  Iterable<ChunkEntry> chunks(final long after) {
    return () ->
        store
            .pages(ChunkEntry.FOLDER, ChunkEntry.folderOf(after + 1))
            .flatMap(page -> page.stream().map(ChunkEntry::parse).filter(Objects::nonNull))
            .filter(
                entry -> {
                  checkOwner(entry.name(), entry.clusterId());
                  return entry.last() > after;
                })
            .iterator();
  }

  /** Returns the chunk that reaches furthest, or null if none reaches an instance. */
  private ChunkEntry lastChunk(final long reaching) {
    ChunkEntry last = null;
    for (final ChunkEntry entry : chunks(Math.max(0, reaching - 1))) {
      if (last == null || entry.last() > last.last()) {
        last = entry;
      }
    }
    return last;
  }

  /** Reads the {@link #lastChunk}, which a merge may replace meanwhile. */
  Chunk readLastChunk(final long reaching) {
    final ChunkEntry last = lastChunk(reaching);
    try {
      return last == null ? null : Chunk.read(store, last);
    } catch (final ArchiveException e) {
      if (e.kind() == Kind.MISSING && !last.equals(lastChunk(reaching))) {
        return readLastChunk(reaching);
      }
      throw e;
    }
  }

  void checkOwner(final String name, final long owner) {
    if (owner != clusterId) {
      throw new ArchiveException(
          String.format(
              "%s belongs to another cluster, with id %s, not to cluster %s: give each cluster a"
                  + " destination of its own",
              store.locate(name), owner, clusterId));
    }
  }

  ArchiveException disagreement(final ChunkEntry one, final ChunkEntry other) {
    return new ArchiveException(
        Kind.CONFLICT,
        String.format(
            "%s and %s disagree about the log: two clusters with id %s have written to this"
                + " archive. Move the objects of one of them away",
            store.locate(one.name()), other.name(), clusterId),
        null);
  }

  ObjectStore store() {
    return store;
  }

  @Override
  public void close() {
    store.close();
  }
}
