package io.synod.bench.jmh;

import io.synod.paxos.Configuration;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteStore;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A vote store that keeps the newest records in a ring in memory and reports them as durable
 * immediately. It serves to time the Paxos core alone and to show that the core does not allocate.
 * Values may have up to 64 bytes.
 */
public final class RingStore implements VoteStore {
  private static final int RECORDS = 1 << 12;
  private static final int LENGTH = 64;

  private final UnsafeBuffer values = new UnsafeBuffer(new byte[RECORDS * LENGTH]);
  private final long[] ballots = new long[RECORDS];
  private final int[] lengths = new int[RECORDS];
  private Configuration sealed;
  private long promised;
  private long position;

  @Override
  public long promised() {
    return promised;
  }

  @Override
  public long promise(final long ballot) {
    promised = ballot;
    return ++position;
  }

  @Override
  public long vote(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    final int slot = (int) instance & RECORDS - 1;
    values.putBytes(slot * LENGTH, value, offset, length);
    ballots[slot] = ballot;
    lengths[slot] = length;
    promised = Math.max(promised, ballot);
    return ++position;
  }

  @Override
  public long learned(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    return vote(instance, ballot, value, offset, length);
  }

  @Override
  public void chosenThrough(final long instance) {
    position++;
  }

  @Override
  public void installed(final long instance) {
    position++;
  }

  @Override
  public long durablePosition() {
    return position;
  }

  @Override
  public long read(final long instance, final ValueView view) {
    final int slot = (int) instance & RECORDS - 1;
    view.wrap(values, slot * LENGTH, lengths[slot]);
    return ballots[slot];
  }

  @Override
  public Configuration sealed() {
    return sealed;
  }

  @Override
  public void seal(final Configuration configuration) {
    sealed = configuration;
  }

  @Override
  public long diskId() {
    return 1;
  }

  @Override
  public boolean isBootstrapped() {
    return true;
  }

  @Override
  public long incarnation() {
    return 1;
  }

  @Override
  public boolean mayHaveLostVotes() {
    return false;
  }

  @Override
  public void votesRecovered() {}

  @Override
  public void recover(final Recovery recovery) {
    recovery.onChosenThrough(0);
  }
}
