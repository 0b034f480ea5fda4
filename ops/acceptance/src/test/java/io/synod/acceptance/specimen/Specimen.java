package io.synod.acceptance.specimen;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.client.ClientContext;
import io.synod.server.NodeContext;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * An extracted copy of what the {@link SpecimenWriter} has frozen: the directory of {@code synod
 * init} with the data of its killed nodes, an archive, a backup and the FIX gateway's store. The
 * other files say what the release itself has found in them.
 */
final class Specimen {
  static final int NODES = 3;
  static final String FACTS = "facts.properties";
  static final String CONTENTS = "contents.txt";
  static final String EVENTS = "events.txt";
  static final String REPORTS = "fix-reports.txt";
  static final String SESSIONS = "sessions.cfg";

  /** The directories from which the tools can replay the log. */
  static final List<String> SOURCES = List.of("cluster/data/node-1", "archive", "backup");

  private final Properties facts = new Properties();
  private final Path directory;
  private final long clockOffsetNs;

  Specimen(final String name, final Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    final String file = "src/test/specimens/" + name + ".tar.gz";
    final Process tar =
        new ProcessBuilder("tar", "--no-same-owner", "-xzpf", file, "-C", directory.toString())
            .inheritIO()
            .start();
    assertEquals(0, tar.waitFor(), file);
    try (Reader reader = Files.newBufferedReader(directory.resolve(FACTS))) {
      facts.load(reader);
    }
    final long restarted = Instant.parse(fact("killed")).getEpochSecond() + 60;
    clockOffsetNs = TimeUnit.SECONDS.toNanos(restarted) - System.nanoTime();
  }

  /** Returns the file in which the release has reported its own replay of a source. */
  static String replay(final String source) {
    return "replay-of-" + Path.of(source).getFileName() + ".json";
  }

  Path path(final String name) {
    return directory.resolve(name);
  }

  List<String> lines(final String name) throws IOException {
    return Files.readAllLines(path(name));
  }

  String fact(final String name) {
    return facts.getProperty(name);
  }

  int number(final String name) {
    return Integer.parseInt(fact(name));
  }

  Path data(final int id) {
    return path("cluster/data/node-" + id);
  }

  ClientContext client(final String principal) {
    return ClientContext.load(path("cluster/client-" + principal));
  }

  /** Returns the settings that the release has written for a node, with the copy's directory. */
  NodeContext node(final int id) {
    final Path settings = path("cluster/node-" + id + "/node.properties");
    return soonAfterTheKill(NodeContext.load(settings).set("data.dir", data(id).toString()));
  }

  /** Sets a node's wall clock, so that no session, order or trading day has ended. */
  NodeContext soonAfterTheKill(final NodeContext context) {
    return context.wallClock(() -> clockOffsetNs + System.nanoTime());
  }

  /**
   * Sets the boot in which the nodes were killed, and forgets their mount, so that every host
   * recovers in the same way.
   */
  void bootId(final String bootId) throws IOException {
    for (int id = 1; id <= NODES; id++) {
      final Path manifest = data(id).resolve("manifest");
      final String text =
          Files.readString(manifest)
              .replaceFirst("bootId=.*", "bootId=" + bootId)
              .replaceFirst("mountId=.*\n", "")
              .replaceFirst("crc32c=.*\n", "");
      final CRC32C crc = new CRC32C();
      crc.update(text.getBytes(US_ASCII));
      Files.writeString(
          manifest, text + "crc32c=" + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n");
      Files.writeString(data(id).resolve("feed/boot"), bootId);
    }
  }
}
