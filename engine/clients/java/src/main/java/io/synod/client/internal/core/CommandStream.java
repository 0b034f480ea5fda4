package io.synod.client.internal.core;

import io.synod.net.protocol.FrameChannel;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Numbers and buffers commands, and sends them on every new connection until they have a reply. */
final class CommandStream extends Retransmitter {

  private final InFlightBuffer inFlight;
  private final int maxCommandLength;
  private final boolean isReadOnly;
  private int leaderMaxCommandLength;
  private long firstUnsent = 1;
  private long backPressure;
  private long resent;

  CommandStream(
      final ClientConfig config,
      final LeaderConnection connection,
      final IngressPublisher publisher) {
    super(connection, publisher);
    inFlight = new InFlightBuffer(config.maxInFlightCommands(), config.maxInFlightBytes());
    maxCommandLength = config.maxCommandLength();
    leaderMaxCommandLength = maxCommandLength;
    isReadOnly = config.readOnly();
    restart(inFlight);
  }

  /**
   * Sets the sequence of the first command, before any has been offered.
   *
   * @param unapplied the first sequence that has not been applied. The session's previous owner
   *     sent the earlier ones.
   */
  void start(final long sequence, final long unapplied) {
    inFlight.start(sequence);
    firstUnsent = unapplied;
  }

  /** Adopts a new leader's limits, and resends all in-flight commands to it. */
  void onConnected(final ConnectResponse response) {
    leaderMaxCommandLength = response.maxCommandLength();
    inFlight.window(response.window());
    restart(inFlight);
  }

  long offer(final DirectBuffer buffer, final int offset, final int length) {
    final long result = checkCapacity(length);
    // Check the bounds first, because a partly copied command would be sent.
    buffer.boundsCheck(offset, length);
    return result == 0 ? inFlight.add(buffer, offset, length) : result;
  }

  long tryClaim(final int length, final UnsafeBuffer command) {
    Objects.requireNonNull(command, "command");
    final long result = checkCapacity(length);
    if (result != 0) {
      return result;
    }
    final long sequence = inFlight.add(length);
    inFlight.wrap(sequence, command);
    return sequence;
  }

  boolean withdraw(final long sequence) {
    if (sequence != inFlight.next() - 1 || sequence < firstUnsent || !inFlight.contains(sequence)) {
      return false;
    }
    inFlight.removeLast();
    return true;
  }

  /** Throws {@link IllegalArgumentException} if the client or the cluster forbids the length. */
  void checkLength(final int length) {
    final int max = Math.min(maxCommandLength, leaderMaxCommandLength);
    if (length < 0 || length > max) {
      throw new IllegalArgumentException(
          (length < 0 ? "negative length: length=" : "command or query too long: length=")
              + length
              + (max == maxCommandLength
                  ? " maxCommandLength="
                  : " max.command.length of the cluster=")
              + max);
    }
  }

  /**
   * Completes the oldest command, and returns false for any other. A new connection may first carry
   * the replies to commands that were sent on an earlier one. They arrive again, in order.
   */
  boolean complete(final long sequence) {
    return sequence == inFlight.first() && inFlight.complete(sequence);
  }

  boolean isInFlight(final long sequence) {
    return inFlight.contains(sequence);
  }

  /** Returns the oldest sequence that has no reply. */
  long first() {
    return inFlight.first();
  }

  /** Returns the sequence of the next command. */
  long next() {
    return inFlight.next();
  }

  /** Returns the first sequence that has never been sent to any node. */
  long firstUnsent() {
    return firstUnsent;
  }

  long resent() {
    return resent;
  }

  /** Returns the last back-pressure result of an offer, or 0 if it has been cleared. */
  long backPressure() {
    return backPressure;
  }

  /** Clears the back pressure if all commands are sent and half of the window is free. */
  boolean tryClearBackPressure() {
    if (hasUnsent() || !inFlight.isHalfFree()) {
      return false;
    }
    backPressure = 0;
    return true;
  }

  /** Returns 0 if a command of this length can be accepted, or else an {@link OfferResult}. */
  private long checkCapacity(final int length) {
    checkLength(length);
    if (!connection.isConnected()) {
      return OfferResult.NOT_CONNECTED;
    }
    if (isReadOnly) {
      throw new IllegalStateException("a readOnly client cannot send commands");
    }
    if (isBackPressured()) {
      backPressure = OfferResult.BACK_PRESSURED;
      return backPressure;
    }
    if (!inFlight.hasCapacity(length)) {
      backPressure = OfferResult.WINDOW_FULL;
      return backPressure;
    }
    return 0;
  }

  @Override
  void publish(
      final FrameChannel channel,
      final long first,
      final long end,
      final int offset,
      final int length) {
    publisher.commands(channel, first, inFlight.first() - 1, inFlight.buffer(), offset, length);
    resent += Math.max(0, Math.min(end, firstUnsent) - first);
    firstUnsent = Math.max(firstUnsent, end);
  }
}
