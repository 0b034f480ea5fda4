package io.synod.server.internal.peers.transport;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.runtime.ErrorLogger;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Polls the streams of all peers. The streams that commits depend on are polled before catch-up
 * traffic.
 */
final class PeerAdapter implements AutoCloseable {
  private static final int FRAGMENT_LIMIT = 64;

  /** Catch-up traffic must not delay the other streams. */
  private static final int BULK_FRAGMENT_LIMIT = 16;

  private final UnsafeBuffer assembled = new UnsafeBuffer(0, 0);
  private final List<PeerReceiver> closing = new ArrayList<>();
  private final AeronRuntime runtime;
  private final PeerChannels channels;

  private final ErrorLogger listener;
  private final TransportCounts counts;
  private final long pollIntervalNs;
  private PeerReceiver[] receivers = {};
  private long nextPollNs;
  private boolean isFirstPoll = true;

  PeerAdapter(
      final AeronRuntime runtime,
      final PeerChannels channels,
      final TransportCounts counts,
      final ErrorLogger listener) {
    this.runtime = runtime;
    this.channels = channels;
    final TransportSettings settings = runtime.settings();
    this.listener = listener;
    this.counts = counts;
    this.pollIntervalNs =
        TimeUnit.MILLISECONDS.toNanos(settings.limits().rejoinMs())
            / PeerSubscription.STALLED_CHECKS;
  }

  /** Receives from the given peers from now on. */
  void connect(final List<Member> peers) {
    final PeerReceiver[] next = new PeerReceiver[peers.size()];
    for (final PeerReceiver receiver : receivers) {
      final int index = Configuration.indexOf(peers, receiver.senderId());
      if (index >= 0 && peers.get(index).slot() == receiver.slot()) {
        next[index] = receiver;
      } else if (!receiver.tryClose()) {
        closing.add(receiver);
      }
    }
    for (int i = 0; i < next.length; i++) {
      if (next[i] == null) {
        next[i] = new PeerReceiver(runtime, channels, peers.get(i), assembled);
      }
    }
    receivers = next;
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

  /** Rejoins stalled streams, completes opening and closing, and returns the work count. */
  int doWork(final long nowNs) {
    if (!isFirstPoll && nowNs - nextPollNs < 0) {
      return 0;
    }
    isFirstPoll = false;
    nextPollNs = nowNs + pollIntervalNs;
    if (!closing.isEmpty()) {
      closing.removeIf(PeerReceiver::tryClose);
    }
    int workCount = 0;
    for (final PeerReceiver receiver : receivers) {
      receiver.retry(listener);
      if (receiver.rejoinIfStalled()) {
        listener.onWarning(receiver.stall());
        counts.onRejoined();
        workCount++;
      }
    }
    return workCount;
  }

  /** Returns the receiver for a peer, by its index in the last call of {@link #connect}. */
  PeerReceiver receiver(final int peerIndex) {
    return receivers[peerIndex];
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(receivers);
  }
}
