package io.synod.bench.flow;

import io.synod.api.CommandContext;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.protocol.Messages;
import org.agrona.DirectBuffer;

/**
 * A command context for running the exchange without a cluster. It discards pushes, events and
 * timers.
 */
public class NoOpCommandContext implements CommandContext {
  private static final int REASON_OFFSET =
      Messages.HEADER_LENGTH + ResultDecoder.reasonEncodingOffset();

  private long sequence;
  private byte reason;
  private long rejections;
  private String principal = "";

  /** Sets the sender of the following commands, which is the empty principal at first. */
  public void principal(final String sender) {
    principal = sender;
  }

  /** Returns the reason in the last reply. */
  public Reason reason() {
    return Reason.get(reason);
  }

  /** Returns the number of commands that the exchange has rejected. */
  public long rejections() {
    return rejections;
  }

  @Override
  public long instance() {
    return ++sequence;
  }

  @Override
  public int applicationVersion() {
    return 1;
  }

  @Override
  public long clusterTimeNs() {
    return sequence;
  }

  @Override
  public long sessionId() {
    return 1;
  }

  @Override
  public String principal() {
    return principal;
  }

  @Override
  public long sequence() {
    return sequence;
  }

  @Override
  public void reply(final DirectBuffer buffer, final int offset, final int length) {
    reason = buffer.getByte(offset + REASON_OFFSET);
    if (reason != Reason.NONE.value()) {
      rejections++;
    }
  }

  @Override
  public boolean schedule(final long timerId, final long deadlineNs, final long intervalNs) {
    return true;
  }

  @Override
  public void cancel(final long timerId) {}

  @Override
  public void closeSession(final long sessionId) {}

  @Override
  public void push(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {}

  @Override
  public boolean publish(final DirectBuffer buffer, final int offset, final int length) {
    return length <= MAX_MESSAGE_LENGTH;
  }
}
