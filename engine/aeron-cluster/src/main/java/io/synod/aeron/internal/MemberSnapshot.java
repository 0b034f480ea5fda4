package io.synod.aeron.internal;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;

import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.codecs.ClientSessionDecoder;
import io.aeron.cluster.codecs.ConsensusModuleDecoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.codecs.SnapshotMark;
import io.aeron.cluster.codecs.SnapshotMarkerDecoder;
import io.aeron.cluster.codecs.TimerDecoder;
import io.aeron.cluster.service.ClusterClock;
import io.synod.api.SnapshotOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;

/**
 * The state from which a recorded log is replayed: a snapshot of Aeron Cluster, or the state before
 * the first event. It converts that to a snapshot of {@link
 * io.synod.aeron.ClusteredServiceMachine}.
 */
public final class MemberSnapshot {
  final ContainerState state;
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final OpenRequests requests = new OpenRequests();

  /** It is null before the first event. */
  private final ArchiveRecording service;

  /** The position of the service's first message, after those of its container, or -1. */
  private long serviceStart = -1;

  private boolean hasContent;
  private long nextSessionId = 1;

  /** Creates the state before the first event. */
  MemberSnapshot(final TimeUnit timeUnit) {
    service = null;
    state = ContainerState.initial(timeUnit);
  }

  /**
   * Reads a snapshot, for which the recording log has an entry of the consensus module and of the
   * service.
   */
  MemberSnapshot(
      final Path archive, final RecordingLog.Entry module, final RecordingLog.Entry entry)
      throws IOException {
    service = ArchiveRecording.find(archive, entry.recordingId);
    state = new ContainerState(TimeUnit.MILLISECONDS, service.termLength(), service.mtu());
    state.time = entry.timestamp;
    state.logPosition = entry.logPosition;
    state.leadershipTermId = entry.leadershipTermId;
    service.read(service.start(), this::onContainerMessage);
    require(serviceStart >= 0, "the service's snapshot is incomplete: use another member");
    final ArchiveRecording consensus = ArchiveRecording.find(archive, module.recordingId);
    consensus.read(consensus.start(), this::onConsensusMessage);
  }

  /**
   * Writes the snapshot, and reports how many of its {@link #length} bytes it has read.
   *
   * @param appVersion the application version with which the new cluster continues.
   */
  public void writeTo(
      final SnapshotOutput output, final int appVersion, final LongConsumer progress)
      throws IOException {
    state.appVersion = appVersion;
    state.save(output, service != null);
    if (service == null) {
      return;
    }
    service.read(
        serviceStart,
        (buffer, length, reservedValue, position) -> {
          SnapshotChannel.write(output, reservedValue, buffer, 0, length);
          progress.accept(position - service.start());
        });
    SnapshotChannel.writeEnd(output);
  }

  /** Returns the length of the service's recording in bytes. */
  public long length() {
    return service == null ? 0 : service.stop() - service.start();
  }

  /** Returns the time of the snapshot, in nanoseconds since 1970-01-01T00:00:00Z. */
  public long clusterTimeNs() {
    return state.timeUnit.toNanos(state.time);
  }

  public long logPosition() {
    return state.logPosition;
  }

  /** Returns a positive number above the id of every session that the cluster has had. */
  long nextSessionId() {
    return Math.max(1, nextSessionId);
  }

  /** Returns the requests that were open at the snapshot. A replay may go on to update them. */
  public OpenRequests requests() {
    return requests;
  }

  /** Whether the service has saved anything. */
  public boolean hasContent() {
    return hasContent;
  }

  @Override
  public String toString() {
    return service == null
        ? "the beginning of the log"
        : "Aeron's snapshot at position " + logPosition();
  }

  private void onContainerMessage(
      final DirectBuffer buffer, final int length, final long reserved, final long position) {
    if (serviceStart >= 0) {
      if (length > 0 || reserved != 0) {
        hasContent = true;
      }
      return;
    }
    if (header.wrap(buffer, 0).templateId() == ClientSessionDecoder.TEMPLATE_ID) {
      final ClientSessionDecoder session =
          new ClientSessionDecoder().wrapAndApplyHeader(buffer, 0, header);
      final String channel = session.responseChannel();
      final byte[] principal = new byte[session.encodedPrincipalLength()];
      session.getEncodedPrincipal(principal, 0, principal.length);
      state.sessions.put(
          session.clusterSessionId(),
          new SessionOrigin(session.responseStreamId(), channel, principal));
    } else if (header.templateId() == SnapshotMarkerDecoder.TEMPLATE_ID) {
      final SnapshotMarkerDecoder marker =
          new SnapshotMarkerDecoder().wrapAndApplyHeader(buffer, 0, header);
      // ClusterTool moves a snapshot to position 0 to seed a new log.
      require(
          marker.logPosition() == state.logPosition || state.logPosition == 0,
          "the archive has another snapshot under this id: name the archive of the same member");
      state.timeUnit = ClusterClock.map(marker.timeUnit());
      serviceStart = marker.mark() == SnapshotMark.END ? position : -1;
    }
  }

  private void onConsensusMessage(
      final DirectBuffer buffer, final int length, final long reserved, final long position) {
    switch (header.wrap(buffer, 0).templateId()) {
      case ConsensusModuleDecoder.TEMPLATE_ID ->
          nextSessionId =
              new ConsensusModuleDecoder().wrapAndApplyHeader(buffer, 0, header).nextSessionId();
      case SnapshotMarkerDecoder.TEMPLATE_ID ->
          state.appVersion =
              new SnapshotMarkerDecoder().wrapAndApplyHeader(buffer, 0, header).appVersion();
      case TimerDecoder.TEMPLATE_ID -> {
        final TimerDecoder timer = new TimerDecoder().wrapAndApplyHeader(buffer, 0, header);
        requests.addTimer(timer.correlationId(), timer.deadline());
      }
      case SessionMessageHeaderDecoder.TEMPLATE_ID ->
          requests.addMessage(buffer, SESSION_HEADER_LENGTH, length - SESSION_HEADER_LENGTH);
      default -> {
        // The rest describes the members and the connections of the old cluster.
      }
    }
  }

  private static void require(final boolean condition, final String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
