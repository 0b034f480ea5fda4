package io.synod.server.internal.peers.transport;

import io.synod.codec.frame.DropReason;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;

/**
 * Counts the messages that the transport has sent, failed to send, received and dropped since it
 * started. Only the node's thread reads and writes the counters; the metrics publish copies of
 * them.
 */
@SuppressWarnings("EnumOrdinal") // Arrays indexed by ordinal avoid boxing and map lookups.
public final class TransportCounts {
  private final long[] sent = new long[MessageKind.COUNT];
  private final long[] received = new long[MessageKind.COUNT];
  private final long[] refused = new long[SendFailure.COUNT];
  private final long[] dropped = new long[DropReason.COUNT];
  private long bytesSent;
  private long bytesReceived;
  private long reopened;
  private long rejoined;
  private int crashHintConnections;

  TransportCounts() {}

  /** Returns the number of messages of a kind that Aeron accepted. A broadcast counts once. */
  public long sent(final MessageKind kind) {
    return sent[kind.ordinal()];
  }

  /** Returns the number of valid messages of a kind that were received. */
  public long received(final MessageKind kind) {
    return received[kind.ordinal()];
  }

  /** Returns the number of sends that failed for a reason. */
  public long refused(final SendFailure refusal) {
    return refused[refusal.ordinal()];
  }

  /** Returns the number of received messages that were dropped for a reason. */
  public long dropped(final DropReason reason) {
    return dropped[reason.ordinal()];
  }

  /**
   * Returns the total length of the messages that Aeron accepted, without Aeron's and the network's
   * headers.
   */
  public long bytesSent() {
    return bytesSent;
  }

  /** Returns the total length of the valid messages that were received. */
  public long bytesReceived() {
    return bytesReceived;
  }

  /** Returns how many times a publication was reopened. */
  public long reopened() {
    return reopened;
  }

  /** Returns how many times a stalled stream from a peer was rejoined. */
  public long rejoined() {
    return rejoined;
  }

  void crashHintConnections(final int count) {
    crashHintConnections = count;
  }

  public void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.PEER_SENT_BYTES, this::bytesSent);
    metrics.register(Metric.PEER_RECEIVED_BYTES, this::bytesReceived);
    metrics.register(Metric.CRASH_HINT_CONNECTIONS, () -> crashHintConnections);
    metrics.register(Metric.PEER_STREAMS_REOPENED, this::reopened);
    metrics.register(Metric.PEER_STREAMS_REJOINED, this::rejoined);
    for (final DropReason reason : DropReason.values()) {
      metrics.register(Metric.PEER_MESSAGES_DROPPED, reason, () -> dropped(reason));
    }
    for (final SendFailure refusal : SendFailure.values()) {
      metrics.register(Metric.PEER_SEND_FAILURES, refusal, () -> refused(refusal));
    }
  }

  void onSent(final MessageKind kind, final int bytes) {
    sent[kind.ordinal()]++;
    bytesSent += bytes;
  }

  void onReceived(final MessageKind kind, final int bytes) {
    received[kind.ordinal()]++;
    bytesReceived += bytes;
  }

  void onRefused(final SendFailure refusal) {
    refused[refusal.ordinal()]++;
  }

  void onDropped(final DropReason reason) {
    dropped[reason.ordinal()]++;
  }

  void onReopened() {
    reopened++;
  }

  void onRejoined() {
    rejoined++;
  }
}
