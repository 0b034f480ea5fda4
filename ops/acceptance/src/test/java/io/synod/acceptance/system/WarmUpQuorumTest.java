package io.synod.acceptance.system;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.StateMachine;
import io.synod.api.WarmUpWorkload;
import io.synod.examples.echo.EchoMachine;
import io.synod.server.SynodNode;
import io.synod.testkit.LocalCluster;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(120)
class WarmUpQuorumTest implements WarmUpWorkload {
  private static final int ATTEMPTS = 3;

  private final AtomicInteger commands = new AtomicInteger();
  private volatile SynodNode victim;

  @Test
  void shouldWarmUpOnlyWhileTheClusterHasAQuorum() throws InterruptedException {
    try (LocalCluster cluster =
        LocalCluster.start(
            3,
            EchoMachine::new,
            context -> {
              context.set("election.timeout.ms", 400).set("warm.up.timeout.ms", "10m");
              if (victim != null) {
                context.set("warm.up", "auto").warmUpWorkload(this);
              }
            })) {
      cluster.awaitLeader();
      cluster.stop(1);
      cluster.awaitLeader();
      polling(10).until(() -> cluster.node(2).notReadyReason().isEmpty());

      // The warm-up is too slow to complete, so only the loss of node 3 can end it.
      victim = cluster.node(3);
      // The node skips its warm-up if a busy host delays the answers of its peers for a second.
      for (int i = 0; i < ATTEMPTS && commands.get() == 0; i++) {
        cluster.restart(1);
      }
      assertTrue(commands.getAndSet(0) > 0);

      cluster.stop(1);
      cluster.stop(2);
      cluster.restart(1);
      assertEquals(0, commands.get());
    }
  }

  @Override
  public StateMachine createStateMachine() {
    return new EchoMachine();
  }

  @Override
  public int encodeCommand(final long sequence, final MutableDirectBuffer buffer) {
    if (commands.incrementAndGet() == 1) {
      victim.close();
    }
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    return 1;
  }
}
