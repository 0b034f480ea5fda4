package io.synod.bench.baseline;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The leader of the baseline. It forwards each command to both followers, and echoes it to the
 * client once two of the three nodes have it. The leader itself counts immediately, or after
 * storing the command if it has a log. A follower counts after its acknowledgement.
 */
final class BaselineLeaderAgent implements Agent {
  private static final int WINDOW = 1 << 14;
  private static final int FRAGMENT_LIMIT = 64;

  private final int length;
  private final int slotLength;
  private final UnsafeBuffer window;
  private final BufferClaim claim = new BufferClaim();
  private final Subscription ingress;
  private final ExclusivePublication followers;
  private final Subscription[] acknowledgements = new Subscription[BaselineSettings.FOLLOWERS];
  private final ExclusivePublication egress;
  private final ControlledFragmentHandler ingressHandler = this::onCommand;
  private final FragmentHandler acknowledgementHandler = this::onAcknowledgement;
  private final BaselineSyncer log;
  private final long[] acknowledged = new long[BaselineSettings.FOLLOWERS];
  private int follower;
  private long received;
  private long replied;

  /**
   * Creates the leader.
   *
   * @param log stores the received messages, or is null if they are not stored.
   */
  BaselineLeaderAgent(
      final BaselineSettings settings, final Aeron aeron, final BaselineSyncer log) {
    this.log = log;
    length = settings.messageLength();
    slotLength = BitUtil.align(length, Long.BYTES);
    window = new UnsafeBuffer(new byte[WINDOW * slotLength]);
    ingress = aeron.addSubscription(settings.ingress(), BaselineSettings.STREAM_ID);
    followers = aeron.addExclusivePublication(settings.log(), BaselineSettings.STREAM_ID);
    for (int i = 0; i < BaselineSettings.FOLLOWERS; i++) {
      followers.addDestination(settings.follower(i));
      acknowledgements[i] =
          aeron.addSubscription(settings.acknowledgements(i), BaselineSettings.STREAM_ID);
    }
    egress = aeron.addExclusivePublication(settings.egress(), BaselineSettings.STREAM_ID);
  }

  @Override
  public int doWork() {
    int workCount = 0;
    for (follower = 0; follower < acknowledgements.length; follower++) {
      workCount += acknowledgements[follower].poll(acknowledgementHandler, FRAGMENT_LIMIT);
    }
    workCount += ingress.controlledPoll(ingressHandler, FRAGMENT_LIMIT);
    if (log != null) {
      log.flush();
    }
    return workCount + reply();
  }

  @Override
  public String roleName() {
    return "baseline-leader";
  }

  private ControlledFragmentHandler.Action onCommand(
      final DirectBuffer buffer, final int offset, final int fragmentLength, final Header header) {
    if (received - replied >= WINDOW
        || (log != null && !log.hasCapacity(1))
        || !send(followers, buffer, offset)) {
      return ControlledFragmentHandler.Action.ABORT;
    }
    if (log != null) {
      log.append(buffer, offset);
    }
    window.putBytes(slot(received), buffer, offset, length);
    received++;
    return ControlledFragmentHandler.Action.CONTINUE;
  }

  private void onAcknowledgement(
      final DirectBuffer buffer, final int offset, final int fragmentLength, final Header header) {
    acknowledged[follower] = buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN);
  }

  private int reply() {
    final long own = log == null ? received : log.storedCount();
    final long low = Math.min(acknowledged[0], acknowledged[1]);
    final long high = Math.max(acknowledged[0], acknowledged[1]);
    final long quorumCount = Math.max(low, Math.min(high, own));
    int sent = 0;
    while (replied < quorumCount && send(egress, window, slot(replied))) {
      replied++;
      sent++;
    }
    return sent;
  }

  private boolean send(
      final ExclusivePublication publication, final DirectBuffer buffer, final int offset) {
    final long position = publication.tryClaim(length, claim);
    if (position > 0) {
      claim.buffer().putBytes(claim.offset(), buffer, offset, length);
      claim.commit();
      return true;
    }
    if (position == Publication.CLOSED || position == Publication.MAX_POSITION_EXCEEDED) {
      throw new IllegalStateException("the publication is closed: position=" + position);
    }
    return false;
  }

  private int slot(final long number) {
    return (int) (number & (WINDOW - 1)) * slotLength;
  }
}
