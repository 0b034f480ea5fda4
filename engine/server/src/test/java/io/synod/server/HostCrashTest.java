package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.client.SynodClient;
import io.synod.server.common.StateHash;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.journal.RecoveryProgress;
import io.synod.server.internal.storage.journal.tools.UnsafeRecovery;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests real nodes whose data directories have been edited to look as they would after a host
 * crash.
 */
@Timeout(180)
@Tag("slow")
@Tag("essential")
class HostCrashTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final Metric RECOVERING = Metric.IS_RECOVERING_VOTES;

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[64]);
  private final List<Long> replies = new ArrayList<>();
  private int offered;

  @Test
  void shouldRecoverItsVotesUnderLoadAndVoteAgainAfterAHostCrash() throws IOException {
    try (TestCluster cluster = replicated(BASE_PORT)) {
      final SynodClient client = connect(cluster);
      run(cluster, client, 200);
      final int leader = cluster.leader();
      final int crashed = leader % 3 + 1;
      final int other = crashed % 3 + 1;
      cluster.stop(crashed);
      crashHost(crashed);
      run(cluster, client, 300);

      cluster.start(crashed, false, new EchoMachine());
      assertEquals(1, cluster.metric(crashed, RECOVERING));
      cluster.await(
          "the vote recovery under load",
          () -> {
            offer(client);
            return cluster.metric(crashed, RECOVERING) == 0;
          });

      cluster.stop(other);
      run(cluster, client, 200);
      cluster.await("all replies", () -> replies.size() >= offered);
      final List<StateHash> hashes = cluster.awaitHashes(leader, crashed);
      assertEquals(hashes.get(0), hashes.get(1));
    }
  }

  @Test
  void shouldElectNobodyUntilAnUnsafeRecoveryIfTooManyNodesAreRecovering() throws IOException {
    try (TestCluster cluster = replicated(TestPorts.reserve())) {
      run(cluster, connect(cluster), 200);
      for (int id = 1; id <= 3; id++) {
        cluster.stop(id);
      }
      crashHost(1);
      crashHost(2);
      for (int id = 1; id <= 3; id++) {
        cluster.start(id, false, new EchoMachine());
      }
      cluster.await(
          "node 3 to fail several pre-votes", () -> cluster.metric(3, Metric.PRE_VOTES) >= 3);
      assertEquals(0, cluster.leader());
      assertEquals(1, cluster.metric(1, RECOVERING));
      assertEquals(1, cluster.metric(2, RECOVERING));

      cluster.stop(1);
      try (UnsafeRecovery lost = UnsafeRecovery.open(data(1), 0, RecoveryProgress.NONE)) {
        assertTrue(lost.mayHaveLostVotes());
        lost.accept();
      }
      cluster.start(1, false, new EchoMachine());

      assertEquals(0, cluster.metric(1, RECOVERING));
      cluster.awaitLeader();
      cluster.await("the vote recovery", () -> cluster.metric(2, RECOVERING) == 0);
      cluster.await("all to be applied", () -> cluster.machine(2).commands() >= 200);
    }
  }

  @Test
  void shouldRecoverUnaidedFromTornTailsOnAllHostsAtDurable() throws IOException {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            TestPorts.reserve(),
            context -> context.durability(Durability.DURABLE),
            "server",
            "server",
            "server")) {
      cluster.startAll(3);
      run(cluster, connect(cluster), 200);
      for (int id = 1; id <= 3; id++) {
        cluster.stop(id);
        crashHost(id);
        tearEnd(id);
      }
      for (int id = 1; id <= 3; id++) {
        cluster.start(id, false, new EchoMachine());
        assertEquals(0, cluster.metric(id, RECOVERING));
      }
      cluster.awaitLeader();
      cluster.await("all to be applied", () -> cluster.machine(1).commands() >= 200);
    }
  }

  /** Tears the last record, which is beyond the sync watermark. */
  private void tearEnd(final int id) throws IOException {
    final Path segment;
    try (Stream<Path> files = Files.walk(data(id).resolve("segments"))) {
      segment = files.filter(file -> file.toString().endsWith(".cq4")).sorted().toList().get(0);
    }
    try (FileChannel channel =
        FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      final ByteBuffer bytes = ByteBuffer.allocate(4 << 20);
      channel.read(bytes, 0);
      int end = bytes.position();
      while (bytes.get(end - 1) == 0) {
        end--;
      }
      channel.write(ByteBuffer.allocate(50), end - 50);
    }
  }

  private Path data(final int id) {
    return directory.resolve("node-" + id);
  }

  /** Changes the manifest, so that the next start detects a host crash. */
  private void crashHost(final int id) throws IOException {
    final Path file = data(id).resolve("manifest");
    final String text = Files.readString(file, StandardCharsets.ISO_8859_1);
    final String changed =
        text.substring(0, text.lastIndexOf("crc32c="))
            .replaceAll("bootId=.*", "bootId=another")
            .replace("isCleanShutdown=true", "isCleanShutdown=false");
    final CRC32C crc = new CRC32C();
    crc.update(changed.getBytes(StandardCharsets.ISO_8859_1));
    Files.writeString(file, changed + String.format("crc32c=%08x%n", crc.getValue()));
  }

  private SynodClient connect(final TestCluster cluster) {
    return cluster.connect(
        cluster
            .clientContext(1, 2, 3)
            .replyListener((sequence, instance, buffer, offset, length) -> replies.add(sequence)));
  }

  private void offer(final SynodClient client) {
    if (client.offer(command, 0, command.capacity()) > 0) {
      offered++;
    }
  }

  private void run(final TestCluster cluster, final SynodClient client, final int count) {
    final int wanted = offered + count;
    cluster.await(
        count + " replies",
        () -> {
          if (offered < wanted) {
            offer(client);
          }
          return offered >= wanted && replies.size() >= wanted;
        });
  }

  private TestCluster replicated(final int basePort) {
    final TestCluster cluster =
        new TestCluster(
            directory,
            basePort,
            context -> context.durability(Durability.REPLICATED),
            "server",
            "server",
            "server");
    cluster.startAll(3);
    return cluster;
  }
}
