package io.synod.simulator.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.VoteRanges;
import io.synod.paxos.VoteStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class SimulatedStoreTest {
  /** The journal does the same. A reader of the log would otherwise get a value that lost. */
  @Test
  void shouldRecoverVotesThatAnInstalledSnapshotHasReplacedAsFaulty() {
    final SimulatedStore store = new SimulatedStore(false);
    for (long instance = 1; instance <= 4; instance++) {
      store.vote(instance, Ballot.of(1, 1), new UnsafeBuffer(new byte[1]), 0, 1);
    }
    store.chosenThrough(1);
    store.installed(3);

    final Map<Long, Boolean> isFaulty = new TreeMap<>();
    store.recover(
        new VoteStore.Recovery() {
          @Override
          public void onRecord(final long instance, final long ballot, final byte state) {
            isFaulty.put(instance, state == VoteRanges.FAULTY);
          }

          @Override
          public void onChosenThrough(final long instance) {}
        });

    assertEquals(Map.of(1L, false, 2L, true, 3L, true, 4L, false), isFaulty);
  }

  @Test
  void shouldRecordTheChosenPrefixAtASealIfACrashInterruptedAnEarlierMark() {
    final SimulatedStore store = new SimulatedStore(false);
    store.boundary(
        () -> {
          throw new CrashSignal(0);
        });
    assertThrows(CrashSignal.class, () -> store.chosenThrough(100));
    store.boundary(() -> {});
    store.opened();

    store.chosenThrough(100);
    store.seal(Configuration.servers(1));

    final List<Long> marks = new ArrayList<>();
    store.recover(
        new VoteStore.Recovery() {
          @Override
          public void onRecord(final long instance, final long ballot, final byte state) {}

          @Override
          public void onChosenThrough(final long instance) {
            marks.add(instance);
          }
        });
    assertEquals(List.of(100L), marks);
  }
}
