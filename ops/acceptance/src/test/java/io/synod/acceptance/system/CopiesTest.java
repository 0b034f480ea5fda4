package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.bench.process.Hosts;
import io.synod.bench.process.LoopbackCluster;
import io.synod.cli.JvmFlags;
import io.synod.client.ConnectionListener;
import io.synod.client.SynodClient;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the copies of a committed command by searching for its bytes in the memory of every node.
 * engine/docs/internals/architecture.md explains each copy.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class CopiesTest implements ConnectionListener {
  private static final String ACCEPT = "Accept";
  private static final String JOURNAL = "journal";
  private static final String MEMORY = "memory";
  private static final String STREAM = "stream";

  /** The copies in memory are the train that the kernel has delivered, and its datagram. */
  private static final List<String> OF_A_FOLLOWER = List.of(JOURNAL, MEMORY, MEMORY);

  /**
   * The leader also has an Accept and a train for each follower, and the batch that became the
   * value.
   */
  private static final List<String> OF_THE_LEADER =
      List.of(ACCEPT, ACCEPT, JOURNAL, MEMORY, MEMORY, MEMORY, MEMORY);

  /** Later messages are shorter, so the end of the command survives in each reused buffer. */
  private static final int LENGTH = 1200;

  private static final int TAIL = 64;

  /**
   * Small term buffers, because the test reads them all, and a long session timeout, because the
   * client is not polled meanwhile. There is no redo log, because later records overwrite the copy
   * in its buffer at unpredictable times.
   */
  private static final Map<String, String> SETTINGS =
      Map.of("term.length", "1048576", "session.timeout.ms", "180000", "durability", "replicated");

  /** Occasionally a datagram arrives twice, or another one overwrites it in memory. */
  private static final int ATTEMPTS = 10;

  @TempDir private Path directory;

  private final SplittableRandom random = new SplittableRandom(System.nanoTime());
  private int leader;
  private long replied;

  @Test
  @Timeout(180)
  void shouldCopyACommandNoMoreOftenThanDocumented() throws IOException {
    try (LoopbackCluster cluster =
            new LoopbackCluster(
                Hosts.LOOPBACK,
                LoopbackCluster.IDS,
                directory,
                TestPorts.cluster(),
                SETTINGS,
                List.of());
        SynodClient client =
            SynodClient.connect(
                cluster
                    .client()
                    .connectionListener(this)
                    .replyListener((sequence, instance, buffer, at, length) -> replied++))) {
      // The test reads the whole heap, which ZGC maps several times.
      cluster.addJvmFlag("-XX:-UseZGC");
      JvmFlags.ofNode("SerialGC").forEach(cluster::addJvmFlag);
      cluster.addJvmFlag("-Xmx512m");
      LoopbackCluster.IDS.forEach(cluster::start);
      assumeTrue(
          ProcessMemory.isReadable(cluster.pid(1)),
          "the system does not allow reading the memory of other processes");
      for (int id = 1; id <= LoopbackCluster.NODES; id++) {
        List<String> copies = copies(client, cluster.pid(id));
        for (int i = 1; i < ATTEMPTS && !copies.equals(documented(id)); i++) {
          copies = copies(client, cluster.pid(id));
        }
        assertEquals(documented(id), copies, "node " + id);
      }
    }
  }

  private List<String> documented(final int id) {
    return id == leader ? OF_THE_LEADER : OF_A_FOLLOWER;
  }

  /** Commits a command, and returns the places in which a node holds its bytes. */
  private List<String> copies(final SynodClient client, final long pid) throws IOException {
    // The exchange rejects this command, and the reply does not repeat its bytes.
    final byte[] command = new byte[LENGTH];
    random.nextBytes(command);
    final long before = replied;
    while (client.offer(new UnsafeBuffer(command), 0, LENGTH) < 0) {
      poll(client);
    }
    while (replied == before) {
      poll(client);
    }
    final byte[] tail = Arrays.copyOfRange(command, LENGTH - TAIL, LENGTH);
    List<String> copies = copies(pid, tail);
    while (!copies.contains(JOURNAL)) {
      // This node is the slower follower and has not received the command yet.
      poll(client);
      copies = copies(pid, tail);
    }
    return copies;
  }

  private static void poll(final SynodClient client) {
    assertFalse(Thread.interrupted(), "timed out");
    client.poll();
  }

  private static List<String> copies(final long pid, final byte[] bytes) throws IOException {
    return ProcessMemory.find(pid, bytes).stream()
        .map(CopiesTest::describe)
        // Ignore the receiving term buffers, because Aeron zeroes them after they have been read.
        .filter(place -> !place.equals(STREAM))
        .sorted()
        .toList();
  }

  private static String describe(final String file) {
    if (file.isEmpty()) {
      return MEMORY;
    }
    return file.endsWith(".cq4")
        ? JOURNAL
        : file.contains("/publications/") ? ACCEPT : file.contains("/images/") ? STREAM : file;
  }

  @Override
  public void onConnected(final int leaderId, final long ballot) {
    leader = leaderId;
  }

  @Override
  public void onDisconnected(final String reason) {}
}
