package io.synod.aeron.internal;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.codecs.ClientSessionDecoder;
import io.aeron.cluster.codecs.ClusterActionRequestDecoder;
import io.aeron.cluster.codecs.ConsensusModuleDecoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.NewLeadershipTermEventDecoder;
import io.aeron.cluster.codecs.SessionCloseEventDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionOpenEventDecoder;
import io.aeron.cluster.codecs.SnapshotMark;
import io.aeron.cluster.codecs.SnapshotMarkerDecoder;
import io.aeron.cluster.codecs.TimerDecoder;
import io.aeron.cluster.codecs.TimerEventDecoder;
import io.aeron.cluster.codecs.mark.MarkFileHeaderDecoder;
import io.aeron.cluster.service.ClusterClock;
import io.aeron.cluster.service.ClusterMarkFile;
import io.synod.aeron.internal.RequestList.Kind;
import io.synod.api.EventContext;
import io.synod.api.SnapshotOutput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Converts the newest snapshot of a stopped member of Aeron Cluster to the format of {@link
 * io.synod.aeron.ClusteredServiceMachine}. It only reads the member's files.
 *
 * <p>The timers and the service's messages to itself become pending requests, which the first
 * leader appends to the log. So does the end of each open session, whose client cannot return.
 */
public final class MemberSnapshot {
  /** Aeron also takes a member for running if it has updated its mark file within this time. */
  private static final long ACTIVITY_TIMEOUT_MS = 10_000;

  private static final String SHUT_DOWN =
      "stop the clients, and stop the cluster with ClusterTool shutdown, which takes a snapshot";

  private record Timer(long id, long deadline) {}

  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final List<Timer> timers = new ArrayList<>();
  private final ArchiveRecording service;
  private final ContainerState state;

  /** The position of the service's first message, after those of its container, or -1. */
  private long serviceStart = -1;

  private long nextSessionId;
  private int messages;

  private MemberSnapshot(final ArchiveRecording service, final RecordingLog.Entry entry) {
    this.service = service;
    state = new ContainerState(TimeUnit.MILLISECONDS, service.termLength(), service.mtu());
    state.time = entry.timestamp;
    state.logPosition = entry.logPosition;
    state.leadershipTermId = entry.leadershipTermId;
  }

  /**
   * Reads all of the snapshot but the service's own messages.
   *
   * @param cluster the consensus module's directory, which has the file {@code recording.log}.
   * @param archive the directory of the member's archive.
   * @throws IllegalArgumentException if the member runs, has no snapshot, has several services, or
   *     has commands or expired timers in its log after the snapshot.
   * @throws IOException if a file is missing or damaged.
   */
  public static MemberSnapshot open(final Path cluster, final Path archive) throws IOException {
    checkStopped(cluster);
    // RecordingLog opens its file for writing.
    final Path copy = Files.createTempDirectory("synod-import-");
    try {
      final String name = RecordingLog.RECORDING_LOG_FILE_NAME;
      Files.write(copy.resolve(name), Files.readAllBytes(cluster.resolve(name)));
      try (RecordingLog log = new RecordingLog(copy.toFile(), false)) {
        return open(log, archive);
      }
    } finally {
      IoUtil.delete(copy.toFile(), true);
    }
  }

  /** Writes the snapshot, and reports how many of its {@link #length} bytes it has read. */
  public void writeTo(final SnapshotOutput output, final LongConsumer progress) throws IOException {
    state.save(output);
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
    return service.stop() - service.start();
  }

  /** Returns the time of the snapshot, in nanoseconds since 1970-01-01T00:00:00Z. */
  public long clusterTimeNs() {
    return state.timeUnit.toNanos(state.time);
  }

  public long logPosition() {
    return state.logPosition;
  }

  /** Returns a positive number above the id of every session that the cluster has had. */
  public long nextSessionId() {
    return Math.max(1, nextSessionId);
  }

  public int sessionCount() {
    return state.principals.size();
  }

  public int timerCount() {
    return timers.size();
  }

  /** Returns how many messages the service had offered to itself and not yet received. */
  public int messageCount() {
    return messages;
  }

  private static MemberSnapshot open(final RecordingLog log, final Path archive)
      throws IOException {
    final RecordingLog.Entry module =
        log.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
    require(module != null, "the member has no snapshot: " + SHUT_DOWN);
    final long services =
        log.entries().stream()
            .filter(each -> each.type == RecordingLog.ENTRY_TYPE_SNAPSHOT && each.isValid)
            .filter(each -> each.logPosition == module.logPosition && each.serviceId >= 0)
            .mapToInt(each -> each.serviceId)
            .distinct()
            .count();
    final RecordingLog.Entry entry = log.getLatestSnapshot(0);
    require(
        services == 1 && entry != null && entry.logPosition == module.logPosition,
        "the snapshot is of "
            + services
            + " services, but Synod runs one: combine them in one service on Aeron Cluster first");
    checkNothingFollows(ArchiveRecording.find(archive, log.findLastTermRecordingId()), entry);

    final MemberSnapshot snapshot = new MemberSnapshot(complete(archive, entry), entry);
    snapshot.service.read(snapshot.service.start(), snapshot::onContainerMessage);
    require(snapshot.serviceStart >= 0, "the service's snapshot is incomplete: use another member");
    final ArchiveRecording consensus = complete(archive, module);
    consensus.read(consensus.start(), snapshot::onConsensusMessage);
    require(
        snapshot.timerCount() <= EventContext.MAX_TIMERS,
        "the snapshot has more than " + EventContext.MAX_TIMERS + " timers: cancel some first");
    // Overdue timers fire in the order of their requests.
    snapshot.timers.sort(Comparator.comparingLong(Timer::deadline));
    snapshot.timers.forEach(each -> snapshot.request(Kind.SCHEDULE_TIMER, each.id, each.deadline));
    snapshot.state.principals.keySet().forEach(id -> snapshot.request(Kind.EXPIRE_SESSION, id, 0));
    return snapshot;
  }

  private static ArchiveRecording complete(final Path archive, final RecordingLog.Entry entry)
      throws IOException {
    final ArchiveRecording recording = ArchiveRecording.find(archive, entry.recordingId);
    require(recording.stop() >= 0, "the snapshot's recording was not closed: " + SHUT_DOWN);
    return recording;
  }

  private static void checkStopped(final Path cluster) throws IOException {
    final Path file = cluster.resolve(ClusterMarkFile.FILENAME);
    if (!Files.exists(file)) {
      return;
    }
    final int prefixLength =
        MessageHeaderDecoder.ENCODED_LENGTH + MarkFileHeaderDecoder.BLOCK_LENGTH;
    final UnsafeBuffer mark = new UnsafeBuffer(new byte[prefixLength]);
    try (InputStream input = Files.newInputStream(file)) {
      mark.putBytes(0, input.readNBytes(prefixLength));
    }
    // Older versions of Aeron write no message header.
    final boolean hasHeader =
        new MessageHeaderDecoder().wrap(mark, 0).schemaId() == MarkFileHeaderDecoder.SCHEMA_ID;
    final long activeMs =
        mark.getLong(
            (hasHeader ? MessageHeaderDecoder.ENCODED_LENGTH : 0)
                + MarkFileHeaderDecoder.activityTimestampEncodingOffset(),
            ByteOrder.LITTLE_ENDIAN);
    require(
        System.currentTimeMillis() - activeMs > ACTIVITY_TIMEOUT_MS,
        "the member was running less than 10 s ago: " + SHUT_DOWN);
  }

  /** Elections, and sessions that have sent nothing, may follow the snapshot. */
  private static void checkNothingFollows(
      final ArchiveRecording log, final RecordingLog.Entry entry) throws IOException {
    require(log.start() <= entry.logPosition, "the log after the snapshot is gone: " + SHUT_DOWN);
    final MessageHeaderDecoder type = new MessageHeaderDecoder();
    final long[] commandsAndTimers = new long[2];
    log.read(
        entry.logPosition,
        (buffer, length, reservedValue, position) -> {
          switch (type.wrap(buffer, 0).templateId()) {
            case NewLeadershipTermEventDecoder.TEMPLATE_ID,
                ClusterActionRequestDecoder.TEMPLATE_ID,
                SessionOpenEventDecoder.TEMPLATE_ID,
                SessionCloseEventDecoder.TEMPLATE_ID -> {}
            case TimerEventDecoder.TEMPLATE_ID -> commandsAndTimers[1]++;
            default -> commandsAndTimers[0]++;
          }
        });
    require(
        commandsAndTimers[0] + commandsAndTimers[1] == 0,
        "the log has "
            + commandsAndTimers[0]
            + " commands and "
            + commandsAndTimers[1]
            + " expired timers after the newest snapshot, which would be lost: start the cluster again, "
            + SHUT_DOWN);
  }

  private void onContainerMessage(
      final DirectBuffer buffer, final int length, final long reserved, final long position) {
    if (serviceStart >= 0) {
      return;
    }
    if (header.wrap(buffer, 0).templateId() == ClientSessionDecoder.TEMPLATE_ID) {
      final ClientSessionDecoder session =
          new ClientSessionDecoder().wrapAndApplyHeader(buffer, 0, header);
      session.skipResponseChannel();
      final byte[] principal = new byte[session.encodedPrincipalLength()];
      session.getEncodedPrincipal(principal, 0, principal.length);
      state.principals.put(session.clusterSessionId(), principal);
    } else if (header.templateId() == SnapshotMarkerDecoder.TEMPLATE_ID) {
      final SnapshotMarkerDecoder marker =
          new SnapshotMarkerDecoder().wrapAndApplyHeader(buffer, 0, header);
      require(
          marker.logPosition() == state.logPosition,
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
      case TimerDecoder.TEMPLATE_ID -> {
        final TimerDecoder timer = new TimerDecoder().wrapAndApplyHeader(buffer, 0, header);
        timers.add(new Timer(timer.correlationId(), timer.deadline()));
      }
      case SessionMessageHeaderDecoder.TEMPLATE_ID -> {
        state.requests.pending.addMessage(
            state.logPosition, buffer, SESSION_HEADER_LENGTH, length - SESSION_HEADER_LENGTH);
        messages++;
      }
      default -> {
        // The rest describes the members and the connections of the old cluster.
      }
    }
  }

  private void request(final Kind kind, final long id, final long value) {
    state.requests.pending.add(state.logPosition, kind, id, value);
  }

  private static void require(final boolean condition, final String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
