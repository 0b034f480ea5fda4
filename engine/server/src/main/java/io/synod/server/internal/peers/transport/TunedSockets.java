package io.synod.server.internal.peers.transport;

import static org.agrona.BitUtil.CACHE_LINE_LENGTH;

import io.aeron.driver.Configuration;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.UdpChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.agrona.BufferUtil;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The sockets of a tuned media driver. They can be read between the driver's full cycles: rarely if
 * nothing arrives, and repeatedly if datagrams arrive faster than duty cycles run.
 */
final class TunedSockets {
  // A socket is polled in every cycle until it has been empty so many times, and then in every
  // DATA_STRIDE-th cycle. Even one client that waits for each reply keeps a socket in use.
  private static final int DATA_IDLE_POLLS = 256;
  private static final int DATA_STRIDE = 4;

  /** A datagram of this length is likely to have a successor. */
  static final int LONG_DATAGRAM = 1024;

  static final int MAX_READS = 1024;

  /** One read may deliver a whole train, so the bytes of a cycle have a limit too. */
  private static final int MAX_READ_BYTES = 2 << 20;

  private final List<PolledReceiveEndpoint> receivers = new ArrayList<>();
  private final List<SendEndpoint> senders = new ArrayList<>();
  private final ByteBuffer bytes =
      BufferUtil.allocateDirectAligned(Configuration.MAX_UDP_PAYLOAD_LENGTH, CACHE_LINE_LENGTH);
  private final DriverGuard guard;
  private boolean pollsStatusMessages = true;

  TunedSockets(final DriverGuard guard) {
    this.guard = guard;
  }

  SendEndpoint newSendEndpoint(
      final UdpChannel channel, final AtomicCounter status, final MediaDriver.Context context) {
    return new SendEndpoint(channel, status, context, guard, () -> pollsStatusMessages) {
      @Override
      public void registerForSend(final NetworkPublication publication) {
        super.registerForSend(publication);
        if (!senders.contains(this)) {
          senders.add(this);
        }
      }

      @Override
      public void close() {
        senders.remove(this);
        super.close();
      }
    };
  }

  ReceiveEndpoint newPolledEndpoint(
      final UdpChannel channel,
      final DataPacketDispatcher dispatcher,
      final AtomicCounter status,
      final MediaDriver.Context context) {
    return new PolledReceiveEndpoint(channel, dispatcher, status, context);
  }

  /** Makes each peer's datagrams form trains, which leave at the next {@link #flush}. */
  void collect() {
    for (int i = 0; i < senders.size(); i++) {
      senders.get(i).collect();
    }
  }

  void flush() {
    for (int i = 0; i < senders.size(); i++) {
      senders.get(i).flush();
    }
  }

  /** Sets whether the sender reads status messages, which costs a system call per socket. */
  void pollStatusMessages(final boolean isEnabled) {
    pollsStatusMessages = isEnabled;
  }

  /**
   * Reads waiting datagrams without a full cycle of the driver.
   *
   * @param isAfterFullCycle whether the driver has just polled every socket.
   * @return bytes read.
   */
  int read(final boolean isAfterFullCycle) {
    int length = 0;
    for (int i = 0; i < receivers.size(); i++) {
      final PolledReceiveEndpoint receiver = receivers.get(i);
      boolean mayHaveMore = isAfterFullCycle ? receiver.policy.hasFound() : receiver.policy.isDue();
      for (int reads = 0; mayHaveMore && reads < MAX_READS && read(receiver); reads++) {
        length += bytes.position();
        mayHaveMore =
            length < MAX_READ_BYTES
                && (isAfterFullCycle
                    || bytes.position() >= LONG_DATAGRAM
                    || receiver.policy.isBursty());
      }
    }
    return length;
  }

  /** Reads one datagram; as in the driver, an exception affects only that datagram. */
  private boolean read(final PolledReceiveEndpoint receiver) {
    try {
      return receiver.readOne(bytes);
    } catch (final RuntimeException e) {
      receiver.errors.onError(e);
      return true;
    }
  }

  private final class PolledReceiveEndpoint extends ReceiveEndpoint {
    private final SocketPollPolicy policy = new SocketPollPolicy(DATA_IDLE_POLLS, DATA_STRIDE);
    private final ErrorHandler errors;

    PolledReceiveEndpoint(
        final UdpChannel channel,
        final DataPacketDispatcher dispatcher,
        final AtomicCounter status,
        final MediaDriver.Context context) {
      super(channel, dispatcher, status, context, guard, 1);
      errors = context.errorHandler();
    }

    @Override
    public void indicateActive() {
      super.indicateActive();
      receivers.add(this);
    }

    @Override
    public void close() {
      receivers.remove(this);
      super.close();
    }

    @Override
    boolean receivesTrains() {
      return true;
    }

    @Override
    boolean readOne(final ByteBuffer buffer) {
      final boolean hasRead = super.readOne(buffer);
      policy.onPolled(!hasRead);
      return hasRead;
    }
  }
}
