package io.synod.bench.jmh;

import io.synod.api.CommandContext;
import org.agrona.DirectBuffer;

/**
 * A command context for running a state machine without a cluster. It discards replies, events and
 * timers.
 */
final class NoOpCommandContext implements CommandContext {
  private long sequence;
  private int replyLength;

  /** Returns the length of the last reply in bytes. */
  int replyLength() {
    return replyLength;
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
    return "";
  }

  @Override
  public long sequence() {
    return sequence;
  }

  @Override
  public void reply(final DirectBuffer buffer, final int offset, final int length) {
    replyLength = length;
  }

  @Override
  public boolean schedule(final long timerId, final long deadlineNs, final long intervalNs) {
    return true;
  }

  @Override
  public void cancel(final long timerId) {}

  @Override
  public void push(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {}

  @Override
  public void publish(final DirectBuffer buffer, final int offset, final int length) {}
}
