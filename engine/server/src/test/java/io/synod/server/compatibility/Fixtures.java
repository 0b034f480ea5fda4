package io.synod.server.compatibility;

import io.synod.server.NodeContext;
import io.synod.server.TestCluster;
import io.synod.server.common.IdleStrategyType;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The frozen formats of one release, as {@link FixtureWriterTest} has written them.
 *
 * @param directory holds each schema as {@code NAME.xml}, its samples as {@code NAME.hex}, two data
 *     directories, a snapshot, and the facts that the tests expect.
 */
record Fixtures(Path directory) {
  static final Path ROOT = Path.of("src/test/formats");
  static final String FACTS = "facts.properties";
  static final String SNAPSHOT = "snapshot.synod";

  /** The data directory after a clean shutdown. */
  static final String STOPPED = "stopped.zip";

  /** The data directory after a crash of its host, which makes recovery read the redo log. */
  static final String CRASHED = "crashed.zip";

  private static final long EPOCH_NS = TimeUnit.SECONDS.toNanos(1_800_000_000);
  private static final int BLOCK_LENGTH = 4096;

  static List<Fixtures> all() throws IOException {
    try (Stream<Path> releases = Files.list(ROOT)) {
      return releases.filter(Files::isDirectory).sorted().map(Fixtures::new).toList();
    }
  }

  /**
   * Returns the cluster of one server that owns the data directories. Its wall clock starts at a
   * fixed time, so no session expires and no timer fires however old the fixtures are. The
   * directories record its port, so the caller must hold its {@link TestPorts#lock}.
   *
   * @param minutes how long after that time the clock starts.
   */
  static TestCluster cluster(final Path directory, final int minutes) {
    final long offsetNs = EPOCH_NS + TimeUnit.MINUTES.toNanos(minutes) - System.nanoTime();
    return new TestCluster(
        directory,
        TestPorts.RECORDED,
        context -> configure(context).wallClock(() -> offsetNs + System.nanoTime()),
        "server");
  }

  private static NodeContext configure(final NodeContext context) {
    return context
        .applicationName("fixture")
        .idleStrategy(IdleStrategyType.BACK_OFF)
        .sessionTimeoutMs(TimeUnit.HOURS.toMillis(1))
        .feedMaxBytes(16 << 20)
        .set("durability", "durable")
        .set("segment.length", 64 << 10)
        .set("history.max.bytes", 0);
  }

  SbeSchema schema(final String name) throws IOException {
    return new SbeSchema(Files.readString(directory.resolve(name + ".xml")));
  }

  /** Returns the frozen {@link Samples} of a schema by name. */
  Map<String, byte[]> samples(final String schema) throws IOException {
    final Map<String, byte[]> samples = new TreeMap<>();
    load(schema + ".hex")
        .forEach((name, hex) -> samples.put((String) name, HexFormat.of().parseHex((String) hex)));
    samples.keySet().removeAll(ExtensionRules.RETIRED);
    return samples;
  }

  String fact(final String name) throws IOException {
    return load(FACTS).getProperty(name);
  }

  long number(final String name) throws IOException {
    return Long.parseLong(fact(name));
  }

  /** Extracts a data directory. Blocks of zeros become holes, as they were in the original. */
  void extract(final String archive, final Path target) throws IOException {
    Files.createDirectories(target);
    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rwx------"));
    try (ZipInputStream zip =
        new ZipInputStream(Files.newInputStream(directory.resolve(archive)))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        final Path file = target.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        writeSparse(zip, file);
      }
    }
  }

  @Override
  public String toString() {
    return directory.getFileName().toString();
  }

  private static void writeSparse(final InputStream input, final Path file) throws IOException {
    final byte[] zeros = new byte[BLOCK_LENGTH];
    final byte[] block = new byte[BLOCK_LENGTH];
    try (RandomAccessFile output = new RandomAccessFile(file.toFile(), "rw")) {
      long position = 0;
      int length = input.readNBytes(block, 0, BLOCK_LENGTH);
      while (length > 0) {
        if (!Arrays.equals(block, 0, length, zeros, 0, length)) {
          output.seek(position);
          output.write(block, 0, length);
        }
        position += length;
        length = input.readNBytes(block, 0, BLOCK_LENGTH);
      }
      output.setLength(position);
    }
  }

  private Properties load(final String name) throws IOException {
    final Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(directory.resolve(name))) {
      properties.load(reader);
    }
    return properties;
  }
}
