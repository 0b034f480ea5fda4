package io.synod.bench.baseline;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FragmentHandler;
import java.nio.ByteOrder;
import org.agrona.concurrent.Agent;

/**
 * A follower of the baseline. It counts the messages that it has received from the leader, or
 * stored if it has a log, and acknowledges that count once per duty cycle.
 */
final class BaselineFollowerAgent implements Agent {
  private static final int FRAGMENT_LIMIT = 64;

  private final BufferClaim claim = new BufferClaim();
  private final Subscription commands;
  private final ExclusivePublication acknowledgements;
  private final FragmentHandler handler;
  private final BaselineSyncer log;
  private long received;
  private long acknowledged;

  /**
   * Creates a follower.
   *
   * @param index the follower's index, starting at 0.
   * @param log stores the received messages, or is null if they are not stored.
   */
  BaselineFollowerAgent(
      final BaselineSettings settings,
      final Aeron aeron,
      final int index,
      final BaselineSyncer log) {
    this.log = log;
    commands = aeron.addSubscription(settings.follower(index), BaselineSettings.STREAM_ID);
    acknowledgements =
        aeron.addExclusivePublication(settings.acknowledgements(index), BaselineSettings.STREAM_ID);
    handler =
        log == null
            ? (buffer, offset, length, header) -> received++
            : (buffer, offset, length, header) -> log.append(buffer, offset);
  }

  @Override
  public int doWork() {
    int workCount = 0;
    if (log == null) {
      workCount += commands.poll(handler, FRAGMENT_LIMIT);
    } else {
      if (log.hasCapacity(FRAGMENT_LIMIT)) {
        workCount += commands.poll(handler, FRAGMENT_LIMIT);
      }
      log.flush();
      received = log.storedCount();
    }
    if (acknowledged < received && acknowledgements.tryClaim(Long.BYTES, claim) > 0) {
      claim.buffer().putLong(claim.offset(), received, ByteOrder.LITTLE_ENDIAN);
      claim.commit();
      acknowledged = received;
      workCount++;
    }
    return workCount;
  }

  @Override
  public String roleName() {
    return "baseline-follower";
  }
}
