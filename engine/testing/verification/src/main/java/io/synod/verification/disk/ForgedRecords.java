package io.synod.verification.disk;

import io.synod.codec.journal.LearnedEncoder;
import io.synod.codec.journal.MessageHeaderEncoder;
import io.synod.codec.journal.RecordEncoder;
import io.synod.paxos.Ballot;
import io.synod.simulator.CommandSource;
import java.util.random.RandomGenerator;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A hostile workload: some commands consist of framed journal records that say "learned: no-op".
 * They are valid in everything that a client can know, which is everything except the salt.
 */
final class ForgedRecords implements CommandSource {
  /** The client's guess. The simulator's own checks recognise a forgery by it. */
  static final long TAG = 0x464F_5247_4544_2121L;

  /** No simulated node gets as far as this ballot. */
  static final long BALLOT = Ballot.of(1_000_000, 1);

  private static final int ONE_IN = 3;
  private static final int MAX_INSTANCE = 8;
  private static final long RECORD_NUMBER = 1_000_000;
  private static final int RECORD_LENGTH =
      MessageHeaderEncoder.ENCODED_LENGTH + RecordEncoder.ENCODED_LENGTH;

  /** One byte longer than a frame, so that one of four copies is aligned in any batch. */
  private static final int STRIDE = Integer.BYTES + RECORD_LENGTH + 1;

  private final CommandSource honest;

  ForgedRecords(final CommandSource honest) {
    this.honest = honest;
  }

  @Override
  public byte[] next(final RandomGenerator random, final int client, final long sequence) {
    if (random.nextInt(ONE_IN) != 0) {
      return honest.next(random, client, sequence);
    }
    final byte[] frame = frame(1 + random.nextInt(MAX_INSTANCE));
    final byte[] command = new byte[Integer.BYTES * STRIDE];
    for (int at = 0; at < command.length; at += STRIDE) {
      System.arraycopy(frame, 0, command, at, frame.length);
    }
    return command;
  }

  /** A client can guess only the number of the first incarnation. */
  private static byte[] frame(final long instance) {
    final byte[] frame = new byte[Integer.BYTES + RECORD_LENGTH];
    final UnsafeBuffer buffer = new UnsafeBuffer(frame);
    buffer.putInt(0, RECORD_LENGTH);
    final RecordEncoder record =
        new LearnedEncoder()
            .wrapAndApplyHeader(buffer, Integer.BYTES, new MessageHeaderEncoder())
            .record()
            .tag(TAG)
            .recordNumber(RECORD_NUMBER)
            .incarnation(1)
            .instance(instance)
            .ballot(BALLOT)
            .highestInstance(instance);
    record.headerChecksum(
        SegmentRecords.checksum(frame, Integer.BYTES, RECORD_LENGTH - Integer.BYTES));
    return frame;
  }
}
