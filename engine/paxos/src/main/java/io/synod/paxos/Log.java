package io.synod.paxos;

import static io.synod.paxos.Invariant.BALLOT_PROMISED;
import static io.synod.paxos.Invariant.CHOSEN_GROWS;
import static io.synod.paxos.Invariant.CHOSEN_HELD;
import static io.synod.paxos.Invariant.LEARNED_IN_ORDER;
import static io.synod.paxos.Invariant.NOT_COMPACTED;
import static io.synod.paxos.Invariant.ONE_VALUE;
import static io.synod.paxos.Invariant.PROMISE_DURABLE;
import static io.synod.paxos.Invariant.PROMISE_INCREASES;
import static io.synod.paxos.Invariant.PROMISE_KEPT;
import static io.synod.paxos.Invariant.VOTE_EFFECTIVE;
import static io.synod.paxos.Invariant.VOTE_PROMISES;

import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * The replica's view of its promises, its votes and the chosen prefix. It wraps the {@link
 * VoteStore} and keeps the ballot and state of every record in memory. It checks each {@link
 * Invariant} of the log before a caller can break it.
 *
 * <p>A corrupt record is tracked as faulty and is never treated as absent, because it may have been
 * a vote (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage").
 *
 * <p>The log also determines the effective configuration, which is the newest one in the held
 * prefix: the chosen instances before the first corrupt record. See {@link #sealHeldChanges}.
 */
final class Log {
  /**
   * The ballot given to missing records if nothing was ever promised. Messages cannot carry {@link
   * Ballot#NONE}.
   */
  private static final long LOWEST_BALLOT = Ballot.of(1, 0);

  /**
   * No correct leader proposes a value this far beyond the chosen prefix. A vote that a defective
   * peer has caused even further ahead would make every later leader fill the gap with no-ops.
   */
  static final long MAX_GAP = 2L * ReplicaSettings.MAX_WINDOW_INSTANCES;

  private final VoteStore store;
  private final VoteRanges records = new VoteRanges();
  private final ValueView duplicate = new ValueView();
  private long chosenThrough;
  private long compactedThrough;
  private long exportableAfter;
  private long lastPosition;
  private long promisePosition;
  private long firstFaulty = Long.MAX_VALUE;
  private long highestRecorded = Ballot.NONE;

  private Configuration configuration;
  private Consumer<Configuration> sealCheck;

  /** The seal's implicit promise not to vote in any earlier configuration. */
  private long sealedBallot;

  /** No record above this instance holds a change, so later values need not be read to find one. */
  private long lastPossibleChange;

  /** Every change up to this instance is sealed. */
  private long searchedThrough;

  Log(final VoteStore store, final Configuration first) {
    this.store = store;
    configuration = store.sealed() == null ? first : store.sealed();
    sealedBallot = Ballot.floor(configuration.number());
  }

  void recover() {
    store.recover(
        new VoteStore.Recovery() {
          private long truncatedThrough;

          @Override
          public void onRecord(final long instance, final long ballot, final byte state) {
            records.record(instance, ballot, state);
            highestRecorded = Math.max(highestRecorded, ballot);
          }

          @Override
          public void onFaulty(final long first, final long last, final long ballot) {
            records.record(first, last, ballot, VoteRanges.FAULTY);
            highestRecorded = Math.max(highestRecorded, ballot);
          }

          @Override
          public void onChosenThrough(final long instance) {
            chosenThrough = Math.max(truncatedThrough, instance);
          }

          @Override
          public void onTruncated(final long through, final long ballot) {
            // These instances are chosen, but their values are gone unless a snapshot covers them.
            // They must never be reported as having no vote.
            records.record(1, through, Math.max(ballot, LOWEST_BALLOT), VoteRanges.FAULTY);
            truncatedThrough = through;
            chosenThrough = through;
          }
        });
    lastPosition = store.durablePosition();
    lastPossibleChange = records.tail();
    dropSealedVotes();
  }

  /**
   * Seals the changes that the held prefix has reached. There are several only if a seal was lost.
   * This must be called before the node's next promise, because a leader would skip over a change
   * that a promise reports as held.
   *
   * <p>A corrupt record before a change delays the seal until it is repaired. The quorum that
   * settles the next configuration therefore holds every earlier value on stable storage, and the
   * removed nodes take no needed copy with them.
   */
  void sealHeldChanges() {
    while (searchedThrough < Math.min(heldThrough(), lastPossibleChange)) {
      // A change is the last value of its ballot, so only the end of a range can hold one.
      final long instance =
          Math.min(records.last(records.indexAtOrAfter(searchedThrough + 1)), heldThrough());
      if (instance > configuration.instance() && holdsChange(instance)) {
        seal(ConfigurationCodec.decode(duplicate.buffer(), duplicate.offset(), duplicate.length()));
      }
      // The read may have found the record corrupt.
      searchedThrough = Math.min(instance, heldThrough());
    }
  }

  /**
   * Returns true if the value read from a chosen instance is a change whose seal waits for a
   * repair. The faulty record may be that of the change itself, because a read error can pass.
   */
  boolean isSealDelayed(final long instance, final ValueView value) {
    return firstFaulty <= instance
        && instance > configuration.instance()
        && ConfigurationCodec.isChange(value.buffer(), value.offset(), value.length());
  }

  /** Returns true if a recovered record belongs to a later configuration than the effective one. */
  boolean isSealLost() {
    return Ballot.configuration(highestRecorded) > configuration.number();
  }

  /** Returns the effective configuration. */
  Configuration configuration() {
    return configuration;
  }

  /** See {@link Replica#sealCheck}. */
  void sealCheck(final Consumer<Configuration> check) {
    sealCheck = check;
  }

  /** Makes a chosen configuration effective, unless it or a later one already is. */
  void seal(final Configuration next) {
    if (next.number() > configuration.number()) {
      if (sealCheck != null) {
        sealCheck.accept(next);
      }
      store.seal(next);
      configuration = next;
      sealedBallot = Ballot.floor(next.number());
      dropSealedVotes();
    }
  }

  /**
   * Forgets the votes of earlier configurations above the change, which can never be chosen. They
   * remain in the store, so every recovery drops them again.
   */
  private void dropSealedVotes() {
    records.removeOlder(Math.max(chosenThrough, configuration.instance()), sealedBallot);
    firstFaulty = records.firstFaulty();
  }

  /** Returns true if an instance has an intact record whose value is a change. */
  boolean holdsChange(final long instance) {
    return instance <= lastPossibleChange
        && read(instance, duplicate) > VoteStore.NOT_HELD
        && ConfigurationCodec.isChange(duplicate.buffer(), duplicate.offset(), duplicate.length());
  }

  /** Returns false if the record of an instance may hold a change and proves to be corrupt. */
  boolean isReadableIfChange(final long instance) {
    return instance > lastPossibleChange || read(instance, duplicate) > VoteStore.NOT_HELD;
  }

  /** Returns true if this node's store is the one with which a member may vote and lead. */
  boolean isDiskOf(final Member member) {
    return store.isDiskOf(member);
  }

  /**
   * Marks chosen instances as faulty if they have no record and no remaining snapshot covers them.
   * Their values came with a snapshot that has been lost, so they are fetched like corrupt records.
   * No vote for them can have had a ballot above the promise.
   */
  void markUnheldAsFaulty() {
    final long ballot = Math.max(store.promised(), LOWEST_BALLOT);
    long instance = compactedThrough + 1;
    while (instance <= chosenThrough) {
      final int at = records.indexAtOrAfter(instance);
      final long first = at < records.size() ? records.first(at) : Long.MAX_VALUE;
      if (first <= instance) {
        instance = records.last(at) + 1;
      } else {
        records.record(instance, Math.min(first - 1, chosenThrough), ballot, VoteRanges.FAULTY);
      }
    }
    firstFaulty = records.firstFaulty();
  }

  long promised() {
    return Math.max(store.promised(), sealedBallot);
  }

  long chosenThrough() {
    return chosenThrough;
  }

  /** Returns the last instance that is held only in a snapshot. */
  long compactedThrough() {
    return compactedThrough;
  }

  /**
   * Discards the records up to an instance, which a durable snapshot now covers. Neither the
   * compacted prefix nor the chosen prefix ever shrinks.
   */
  void raiseCompactedThrough(final long instance) {
    exportableAfter = Math.max(exportableAfter, instance);
    if (instance <= compactedThrough) {
      return;
    }
    if (instance > chosenThrough) {
      chosenThrough = instance;
      store.installed(instance);
    }
    compactedThrough = instance;
    searchedThrough = Math.max(searchedThrough, instance);
    records.truncateBelow(instance + 1);
    firstFaulty = records.firstFaulty();
  }

  /**
   * Continues after the snapshot from which the node starts. The protocol forgets the records that
   * it covers, but the last run of intact, chosen ones can still be exported.
   */
  void startAfter(final long snapshot) {
    long after = snapshot;
    int at = snapshot <= chosenThrough ? records.indexOf(snapshot) : -1;
    while (at >= 0 && records.state(at) == VoteRanges.VOTE) {
      after = records.first(at) - 1;
      at = records.indexOf(after);
    }
    raiseCompactedThrough(snapshot);
    exportableAfter = after;
  }

  /** See {@link ChosenPrefix#exportableAfter}. */
  long exportableAfter() {
    return exportableAfter;
  }

  /** See {@link ChosenPrefix#export}. */
  boolean export(final long instance, final ValueView view) {
    if (instance > compactedThrough) {
      return read(instance, view) > VoteStore.NOT_HELD;
    }
    if (instance > exportableAfter && store.read(instance, view) <= VoteStore.NOT_HELD) {
      // Nothing repairs a record that a snapshot covers.
      exportableAfter = instance;
    }
    return instance > exportableAfter;
  }

  /**
   * Returns the end of the chosen prefix, or the instance before the first known corrupt record if
   * that is lower.
   */
  long heldThrough() {
    return Math.min(chosenThrough, firstFaulty - 1);
  }

  /** Returns the first instance whose record is known to be corrupt, or {@link Long#MAX_VALUE}. */
  long firstFaulty() {
    return firstFaulty;
  }

  /**
   * Returns the first instance above the given one whose record is known to be corrupt, or {@link
   * Long#MAX_VALUE}.
   */
  long firstFaultyAbove(final long instance) {
    if (firstFaulty > instance) {
      return firstFaulty;
    }
    for (int i = records.indexAtOrAfter(instance + 1); i < records.size(); i++) {
      if (records.state(i) == VoteRanges.FAULTY) {
        return Math.max(instance + 1, records.first(i));
      }
    }
    return Long.MAX_VALUE;
  }

  /**
   * The first instance at or after another with an intact vote in a ballot, or {@link
   * Long#MAX_VALUE}.
   */
  long firstVoteFrom(final long instance, final long ballot) {
    for (int i = records.indexAtOrAfter(instance); i < records.size(); i++) {
      if (records.ballot(i) == ballot && records.state(i) == VoteRanges.VOTE) {
        return Math.max(instance, records.first(i));
      }
    }
    return Long.MAX_VALUE;
  }

  /** Returns the last instance that has a record or is chosen. */
  long lastInstance() {
    return Math.max(chosenThrough, records.tail());
  }

  VoteRanges records() {
    return records;
  }

  /**
   * Returns the highest ballot among the recovered records. A learned record may have a ballot
   * above the promise.
   */
  long highestRecorded() {
    return highestRecorded;
  }

  /**
   * Returns the store position of the newest record, for comparison with {@link
   * #durablePosition()}.
   */
  long lastPosition() {
    return lastPosition;
  }

  long durablePosition() {
    return store.durablePosition();
  }

  /**
   * Returns true if the store can append votes. If it cannot, the node neither promises nor
   * campaigns.
   */
  boolean hasCapacity() {
    return store.hasCapacity();
  }

  long incarnation() {
    return store.incarnation();
  }

  boolean hasForgotten(final long incarnation) {
    return store.hasForgotten(incarnation);
  }

  /**
   * Stops the node if the leader has seen an incarnation of it that the store lacks, because it has
   * then forgotten promises.
   */
  void checkStart(final long named) {
    if (hasForgotten(named)) {
      throw new SafetyViolationException(
          "the cluster has seen an incarnation of this node that its files do not record, so its"
              + " data directory was wiped or restored from an older copy. It has forgotten promises"
              + " and votes, and must not run under the same id; run synod members replace ID, and"
              + " start the replacement on an empty data directory with synod node --join:"
              + " incarnation="
              + store.incarnation()
              + " heard="
              + named);
    }
  }

  boolean mayHaveLostVotes() {
    return store.mayHaveLostVotes();
  }

  void votesRecovered() {
    store.votesRecovered();
  }

  long promise(final long ballot) {
    PROMISE_INCREASES.check(ballot > promised(), ballot, promised());
    lastPosition = store.promise(ballot);
    promisePosition = lastPosition;
    return lastPosition;
  }

  /** Checks that a message may rely on the promise of a ballot. */
  void checkPromised(final long ballot) {
    BALLOT_PROMISED.check(ballot == promised(), ballot, promised());
    PROMISE_DURABLE.check(!isPromising(), promisePosition, durablePosition());
  }

  /** Returns true while the newest promise waits for its fsync. */
  boolean isPromising() {
    return store.durablePosition() < promisePosition;
  }

  /**
   * Appends a vote, unless the instance already has an intact record of this or a higher ballot.
   * Voting below the promise would violate rule P1a of "Paxos Made Simple".
   *
   * @return false if the store has no capacity.
   */
  boolean vote(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    NOT_COMPACTED.check(instance > compactedThrough, instance, compactedThrough);
    PROMISE_KEPT.check(ballot >= promised(), instance, ballot, promised());
    final int effective = configuration.number();
    VOTE_EFFECTIVE.check(Ballot.configuration(ballot) == effective, ballot, effective);
    final int held = records.indexOf(instance);
    if (held >= 0 && records.state(held) == VoteRanges.VOTE && records.ballot(held) >= ballot) {
      if (records.ballot(held) == ballot) {
        checkSameValue(instance, ballot, value, offset, length);
      }
      return true;
    }
    final long position = store.vote(instance, ballot, value, offset, length);
    if (position == VoteStore.REFUSED) {
      return false;
    }
    lastPosition = position;
    record(instance, ballot, VoteRanges.VOTE);
    noteIfChange(instance, value, offset, length);
    VOTE_PROMISES.check(ballot == promised(), ballot, promised());
    return true;
  }

  /**
   * Stores a chosen value, either for the instance after the chosen prefix or to repair a corrupt
   * record.
   *
   * @return false if the store has no capacity.
   */
  boolean learn(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    NOT_COMPACTED.check(instance > compactedThrough, instance, compactedThrough);
    LEARNED_IN_ORDER.check(instance <= chosenThrough + 1, instance, chosenThrough);
    final int held = records.indexOf(instance);
    if (held >= 0 && records.state(held) == VoteRanges.VOTE && records.ballot(held) >= ballot) {
      // Once a value is chosen in a ballot, every vote in that or a higher ballot is for the same
      // value (P2a in "Paxos Made Simple").
      checkSameValue(instance, records.ballot(held), value, offset, length);
    } else {
      final long position = store.learned(instance, ballot, value, offset, length);
      if (position == VoteStore.REFUSED) {
        return false;
      }
      lastPosition = position;
      record(instance, ballot, VoteRanges.VOTE);
    }
    if (instance == chosenThrough + 1) {
      chosen(instance);
    }
    noteIfChange(instance, value, offset, length);
    return true;
  }

  private void noteIfChange(
      final long instance, final DirectBuffer value, final int offset, final int length) {
    if (ConfigurationCodec.isChange(value, offset, length)) {
      lastPossibleChange = Math.max(lastPossibleChange, instance);
    }
  }

  /**
   * Extends the chosen prefix. The newest record of every instance up to {@code through} must hold
   * the chosen value.
   */
  void chosen(final long through) {
    CHOSEN_GROWS.check(through >= chosenThrough, through, chosenThrough);
    CHOSEN_HELD.check(through <= records.tail(), through, records.tail());
    chosenThrough = through;
    store.chosenThrough(through);
  }

  /**
   * Returns the instance that this node may acknowledge in a ballot. Every instance from {@code
   * base} up to it has a vote in that ballot or is known to be chosen.
   */
  long acceptedThrough(final long base, final long ballot) {
    return records.votedThrough(Math.max(base, chosenThrough + 1), ballot);
  }

  /**
   * Reads the newest record of an instance, like {@link VoteStore#read}. A record that proves to be
   * corrupt is reported as faulty in promises until a vote or a learned value replaces it.
   */
  long read(final long instance, final ValueView view) {
    if (instance <= compactedThrough || isDropped(instance)) {
      return VoteStore.NOT_HELD;
    }
    final long held = store.read(instance, view);
    if (held == VoteStore.FAULTY) {
      final int index = records.indexOf(instance);
      if (index >= 0 && records.state(index) == VoteRanges.VOTE) {
        record(instance, records.ballot(index), VoteRanges.FAULTY);
      }
    }
    return held;
  }

  private boolean isDropped(final long instance) {
    return instance > chosenThrough && sealedBallot != Ballot.NONE && records.indexOf(instance) < 0;
  }

  private void record(final long instance, final long ballot, final byte state) {
    records.record(instance, ballot, state);
    if (state == VoteRanges.FAULTY || firstFaulty != Long.MAX_VALUE) {
      firstFaulty = records.firstFaulty();
    }
  }

  private void checkSameValue(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    if (read(instance, duplicate) == ballot) {
      ONE_VALUE.check(duplicate.hasBytes(value, offset, length), instance, ballot);
    }
  }
}
