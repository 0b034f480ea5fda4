package io.synod.bench.aeroncluster;

import static io.synod.test.Await.await;

import io.aeron.cluster.service.ClusteredService;
import io.synod.aeron.ClusteredServiceMachine;
import io.synod.aeron.SynodCluster;
import io.synod.testkit.LocalCluster;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Three nodes of Synod in this process, with the small profile, whose snapshot interval is 32 MiB.
 */
final class OnSynod extends EngineUnderTest {
  private final LocalCluster cluster;
  private final SynodCluster client;

  OnSynod(final Supplier<ClusteredService> services) {
    cluster =
        LocalCluster.start(
            3,
            () -> ClusteredServiceMachine.of(services.get()),
            node -> node.set("profile", "small").electionTimeoutMs(2_000));
    cluster.awaitLeader();
    client = SynodCluster.connect(cluster.clientContext(), inbox);
  }

  @Override
  boolean offer(final DirectBuffer command) {
    return client.offer(command, 0, command.capacity()) > 0;
  }

  @Override
  boolean poll() {
    client.pollEgress();
    return true;
  }

  @Override
  int leader() {
    poll();
    return client.leaderMemberId() - 1;
  }

  @Override
  void underOtherLeaders(final Runnable action) {
    for (int turn = 0; turn < 3; turn++) {
      final int leader = cluster.awaitLeader();
      cluster.awaitSameState();
      cluster.node(leader).transferLeadership(leader % 3 + 1).join();
      await(() -> leader() == leader % 3);
      action.run();
    }
  }

  @Override
  void snapshot() {
    cluster.awaitSameState();
    IntStream.range(0, 3).filter(id -> id != leader()).forEach(id -> cluster.takeSnapshot(id + 1));
  }

  @Override
  void stop(final int id) {
    cluster.stop(id + 1);
  }

  @Override
  void start(final int id) {
    cluster.restart(id + 1);
    cluster.awaitSameState();
  }

  @Override
  public void close() {
    CloseHelper.closeAll(client, cluster);
  }
}
