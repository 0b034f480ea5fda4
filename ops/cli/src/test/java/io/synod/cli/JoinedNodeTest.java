package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.Role;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeIdentity;
import io.synod.server.internal.node.startup.PackageSettings;
import io.synod.server.internal.storage.journal.Journal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands take a joined node's identity from its data directory. */
@Tag("thorough")
class JoinedNodeTest {
  @TempDir private Path directory;

  @Test
  void shouldFindTheClusterAndThenReportTheRemovalWithoutASeed() throws IOException {
    final Path data = directory.resolve("data");
    final Path file =
        Files.writeString(
            directory.resolve("node.properties"),
            "join=127.0.0.1:1\naddress=b:9000\nsegment.length=1048576\ndata.dir=" + data);
    assertEquals("[127.0.0.1:1]", ClusterOptions.of(file).endpoints().toString());

    final Member first = Member.server(1).withAddress("a:9000");
    final Member self = new Member(2, Set.of(Role.LEARNER), 1, "b:9000", 0);
    final Configuration origin = new Configuration(1, List.of(first), Quorums.majority(1));
    final Configuration joined =
        origin.next(3, List.of(first, self), origin.quorums(), origin.agreed(), 0);
    final NodeConfig config =
        NodeConfig.builder()
            .load(file)
            .build()
            .withIdentity(new NodeIdentity(7, self, origin, joined));
    try (Journal journal = new Journal(PackageSettings.journal(config))) {
      journal.recover(
          new VoteStore.Recovery() {
            @Override
            public void onRecord(final long instance, final long ballot, final byte state) {}

            @Override
            public void onChosenThrough(final long instance) {}
          });
      assertFalse(journal.isBootstrapped());
      assertEquals("[a:9000, b:9000]", ClusterOptions.of(file).endpoints().toString());
      assertEquals(7, ClusterOptions.of(file).clusterId(null));
      journal.markRemoved();
    }

    final CommandRun node =
        CommandRun.of(
            "node",
            "--join=127.0.0.1:1",
            "--address=b:9000",
            "--data-dir=" + data,
            "--application=" + SumMachine.class.getName(),
            "--set=driver.tuning=false");
    assertEquals(0, node.exitCode(), node.err());
    assertTrue(node.out().contains("node 2 was removed from cluster 7"), node.out());
  }
}
