package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

class LogTest {
  private static final long B12 = Ballot.of(1, 2);
  private static final DirectBuffer VALUE = ReplicaFixture.bytes("v");

  private final MemoryVoteStore store = new MemoryVoteStore(false);
  private final Log log = new Log(store, Configuration.servers(1, 2, 3));

  @Test
  void shouldFindACorruptRecordAboveAnotherOne() {
    storeVotes(5);
    store.corrupt(1);
    store.corrupt(3);
    store.corrupt(4);
    log.recover();

    assertEquals(1, log.firstFaultyAbove(0));
    assertEquals(3, log.firstFaultyAbove(1));
    assertEquals(4, log.firstFaultyAbove(3));
    assertEquals(Long.MAX_VALUE, log.firstFaultyAbove(4));
  }

  @Test
  void shouldNotClaimToHoldTheLastChosenInstanceIfItsRecordIsMissing() {
    storeVotes(7);
    store.chosenThrough(8);
    log.recover();
    log.markUnheldAsFaulty();

    assertEquals(8, log.chosenThrough());
    assertEquals(7, log.heldThrough());
  }

  @Test
  void shouldRememberARangeThatTheStoreReportsAsCorrupt() {
    final Log recovered =
        new Log(
            new MemoryVoteStore(false) {
              @Override
              public void recover(final Recovery recovery) {
                recovery.onFaulty(2, 4, B12);
              }
            },
            Configuration.servers(1, 2, 3));
    recovered.recover();

    assertEquals("[2..4!1.2]", recovered.records().toString());
  }

  @Test
  void shouldLearnAValueOnlyIfTheStoreTakesIt() {
    log.recover();
    store.refuses(true);
    assertFalse(log.learn(1, B12, VALUE, 0, 1));
    assertEquals(0, log.chosenThrough());

    store.refuses(false);
    assertTrue(log.learn(1, B12, VALUE, 0, 1));
    assertEquals(1, log.chosenThrough());
  }

  @Test
  void shouldExportTheIntactValuesBeforeTheSnapshotFromWhichItStarts() {
    storeVotes(8);
    store.chosenThrough(8);
    store.corrupt(2);
    log.recover();
    log.startAfter(6);

    assertEquals(2, log.exportableAfter());
    assertFalse(log.export(1, new ValueView()));
    assertTrue(log.export(3, new ValueView()));

    store.corrupt(4);
    assertFalse(log.export(4, new ValueView()));
    assertEquals(4, log.exportableAfter());
    log.raiseCompactedThrough(5);
    assertEquals(5, log.exportableAfter());
  }

  @Test
  void shouldNotExportVotesThatASnapshotHasReplaced() {
    storeVotes(12);
    store.chosenThrough(8);
    log.recover();
    log.startAfter(10);

    assertEquals(10, log.exportableAfter());
    assertFalse(log.export(9, new ValueView()));
  }

  private void storeVotes(final long last) {
    for (long instance = 1; instance <= last; instance++) {
      store.vote(instance, B12, VALUE, 0, 1);
    }
  }
}
