package io.synod.server.internal.replica.group;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.paxos.MemoryVoteStore;
import io.synod.paxos.PeerSender;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaListener;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaTracer;
import io.synod.paxos.VoteRanges;
import java.lang.reflect.Proxy;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader whose disk syncs only when the test says so. */
class CongestionWindowTest {
  private final ReplicaSettings settings =
      ReplicaSettings.defaults(1, Configuration.servers(1, 2, 3));
  private final MemoryVoteStore store = new MemoryVoteStore(true);
  private final Replica replica =
      new Replica(
          settings,
          agreeing(PeerSender.class),
          store,
          agreeing(ReplicaListener.class),
          new Random(1),
          ReplicaTracer.IGNORED);
  private final CongestionWindow window = new CongestionWindow(settings, replica.status());

  @BeforeEach
  void lead() {
    replica.start(0, 0, null);
    replica.campaign();
    replica.doWork(0);
    store.sync();
    replica.doWork(0);
    replica.inbox().onPromise(2, 1, replica.status().ballot(), 0, 0, 0, 1, new VoteRanges());
    replica.inbox().onPromise(3, 1, replica.status().ballot(), 0, 0, 0, 1, new VoteRanges());
    for (int cycle = 0; cycle < 4; cycle++) {
      replica.doWork(0);
    }
    store.sync();
    followersVote();
    assertTrue(window.isBatchDue(0));
    assertTrue(replica.propose(new UnsafeBuffer(new byte[8]), 0, 8) > 0);
  }

  @Test
  void shouldHoldABatchOnlyUntilTheLeaderHasSyncedThePreviousOne() {
    window.doWork(0);
    assertFalse(window.isBatchDue(0));

    store.sync();

    assertTrue(window.isBatchDue(0));
  }

  @Test
  void shouldLetABatchJoinTheSyncOfItsOwnDutyCycle() {
    assertTrue(window.isBatchDue(0));
  }

  @Test
  void shouldNotHoldABatchForASlowDisk() {
    window.doWork(0);

    assertTrue(window.isBatchDue(CongestionWindow.MAX_SYNC_WAIT_NS));
  }

  @Test
  void shouldNotWaitForTheLeadersDiskAfterTheFollowersHaveVoted() {
    window.doWork(0);
    followersVote();

    assertTrue(replica.status().isSyncing());
    assertTrue(window.isBatchDue(0));
  }

  private void followersVote() {
    for (int id = 2; id <= 3; id++) {
      replica.inbox().onAccepted(id, 1, replica.status().ballot(), replica.status().tail(), 0, 0);
    }
    replica.doWork(0);
  }

  private static <T> T agreeing(final Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> true));
  }
}
