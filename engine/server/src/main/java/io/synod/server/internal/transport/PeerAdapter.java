package io.synod.server.internal.transport;

import io.synod.server.internal.runtime.ErrorLog;
import io.synod.server.internal.wire.PeerDecoder;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * Polls the streams of all peers. The streams that commits depend on are polled before catch-up
 * traffic.
 */
final class PeerAdapter implements AutoCloseable {
  private static final int FRAGMENT_LIMIT = 64;

  /** Catch-up traffic must not delay the other streams. */
  private static final int BULK_FRAGMENT_LIMIT = 16;

  private final PeerReceiver[] receivers;

  private final ErrorLog listener;
  private final TransportCounts counts;
  private final long pollIntervalNs;
  private long nextPollNs;
  private boolean isFirstPoll = true;

  PeerAdapter(final AeronRuntime runtime, final TransportCounts counts, final ErrorLog listener) {
    final TransportSettings settings = runtime.settings();

    final PeerChannels channels = new PeerChannels(settings, runtime.socketBufferBytes());
    this.listener = listener;
    this.counts = counts;
    this.pollIntervalNs =
        TimeUnit.MILLISECONDS.toNanos(settings.limits().rejoinMs())
            / PeerSubscription.STALLED_CHECKS;
    final int members = settings.configuration().members().size();
    final int self = settings.configuration().indexOf(settings.nodeId());
    receivers = new PeerReceiver[members - 1];
    try {
      int next = 0;
      for (int i = 0; i < members; i++) {
        if (i != self) {
          receivers[next++] = new PeerReceiver(runtime, channels, settings, i);
        }
      }
    } catch (final RuntimeException ex) {
      close();
      throw ex;
    }
  }

  /**
   * Delivers a bounded number of received fragments to the decoder, and returns their number. An
   * exception from a message handler is rethrown.
   */
  int poll(final PeerDecoder decoder) {
    int fragments = 0;
    for (final PeerReceiver receiver : receivers) {
      fragments += receiver.pollControl(decoder, FRAGMENT_LIMIT);
    }
    for (final PeerReceiver receiver : receivers) {
      fragments += receiver.pollBroadcast(decoder, FRAGMENT_LIMIT);
    }
    for (final PeerReceiver receiver : receivers) {
      fragments += receiver.pollBulk(decoder, BULK_FRAGMENT_LIMIT);
    }

    return fragments;
  }

  /** Rejoins stalled streams, and returns the work count. */
  int doWork(final long nowNs) {
    if (!isFirstPoll && nowNs - nextPollNs < 0) {
      return 0;
    }
    isFirstPoll = false;
    nextPollNs = nowNs + pollIntervalNs;
    int workCount = 0;
    for (final PeerReceiver receiver : receivers) {
      if (receiver.rejoinIfStalled()) {
        listener.onWarning(receiver.problem());
        counts.onRejoined();
        workCount++;
      }
    }
    return workCount;
  }

  /** Returns the receiver for a peer, by its index among the other members. */
  PeerReceiver receiver(final int peerIndex) {
    return receivers[peerIndex];
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(receivers);
  }
}
