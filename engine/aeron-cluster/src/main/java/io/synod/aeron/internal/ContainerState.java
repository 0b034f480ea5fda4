package io.synod.aeron.internal;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.SystemUtil;
import org.agrona.collections.LongHashSet;

/** What a container keeps beside its service. It precedes the service's messages in a snapshot. */
public final class ContainerState {
  /** The letters "ACS1", of which the digit is the version of the format. */
  private static final int MAGIC = 0x31534341;

  /** The letters "ACS2". The application version follows them, and then the rest of version 1. */
  private static final int MAGIC_WITH_APP_VERSION = 0x32534341;

  private static final String DEFAULT_TERM_LENGTH = "64m";
  private static final String DEFAULT_MTU_LENGTH = "1408";

  final DigestCheck digests = new DigestCheck(this);
  final ServiceRequests requests = new ServiceRequests(digests);

  /** The open sessions, by their ids and in the order that the service sees. */
  final Map<Long, SessionOrigin> sessions = new LinkedHashMap<>();

  final LongHashSet closingSessions = new LongHashSet();

  TimeUnit timeUnit;
  long time;

  /** The length that Aeron Cluster's log would have, in bytes. */
  long logPosition;

  long leadershipTermId = Aeron.NULL_VALUE;
  int leaderId = Aeron.NULL_VALUE;

  /** The application version of the cluster that was imported, which each new term announces. */
  int appVersion;

  /** The number and the hash of the messages to clients in the current second of cluster time. */
  long sentCount;

  long sentHash;

  /** The lengths of the snapshot's terms and frames, which determine what a service may offer. */
  int termLength;

  int mtuLength;

  ContainerState(final TimeUnit timeUnit, final int termLength, final int mtuLength) {
    this.timeUnit = timeUnit;
    this.termLength = termLength;
    this.mtuLength = mtuLength;
  }

  /** Creates the state of a new cluster, with the lengths of Aeron's system properties. */
  public static ContainerState initial(final TimeUnit timeUnit) {
    final ChannelUri channel =
        ChannelUri.parse(ClusteredServiceContainer.Configuration.snapshotChannel());
    return new ContainerState(
        timeUnit,
        size(channel, CommonContext.TERM_LENGTH_PARAM_NAME, DEFAULT_TERM_LENGTH),
        size(channel, CommonContext.MTU_LENGTH_PARAM_NAME, DEFAULT_MTU_LENGTH));
  }

  private static int size(final ChannelUri channel, final String name, final String otherwise) {
    return Math.toIntExact(SystemUtil.parseSize(name, channel.get(name, otherwise)));
  }

  public ServiceRequests requests() {
    return requests;
  }

  public DigestCheck digests() {
    return digests;
  }

  public TimeUnit timeUnit() {
    return timeUnit;
  }

  /**
   * {@code hasMessages} is false only at the start of an imported log, where the service has no
   * snapshot.
   */
  void save(final SnapshotOutput output, final boolean hasMessages) {
    if (appVersion == 0) {
      output.writeInt(MAGIC);
    } else {
      output.writeInt(MAGIC_WITH_APP_VERSION);
      output.writeInt(appVersion);
    }
    output.writeString(timeUnit.name());
    output.writeLong(time);
    output.writeLong(logPosition);
    output.writeLong(leadershipTermId);
    output.writeInt(leaderId);
    output.writeLong(sentCount);
    output.writeLong(sentHash);
    output.writeInt(termLength);
    output.writeInt(mtuLength);
    output.writeInt(sessions.size());
    sessions.forEach(
        (id, origin) -> {
          output.writeLong(id);
          output.writeByte((byte) (closingSessions.contains(id) ? 1 : 0));
          origin.save(output);
        });
    requests.save(output);
    output.writeByte((byte) (hasMessages ? 1 : 0));
  }

  /**
   * Replaces the state, and returns whether the service's messages follow. The lengths only grow,
   * so that the service can save what it has loaded.
   */
  boolean load(final SnapshotInput input) {
    final int magic = input.readInt();
    if (magic != MAGIC && magic != MAGIC_WITH_APP_VERSION) {
      throw new IllegalArgumentException("it is not the snapshot of a ClusteredService");
    }
    appVersion = magic == MAGIC ? 0 : input.readInt();
    timeUnit = TimeUnit.valueOf(input.readString());
    time = input.readLong();
    logPosition = input.readLong();
    leadershipTermId = input.readLong();
    leaderId = input.readInt();
    sentCount = input.readLong();
    sentHash = input.readLong();
    termLength = Math.max(termLength, input.readInt());
    mtuLength = Math.max(mtuLength, input.readInt());
    sessions.clear();
    closingSessions.clear();
    for (int left = input.readInt(); left > 0; left--) {
      final long id = input.readLong();
      if (input.readByte() != 0) {
        closingSessions.add(id);
      }
      sessions.put(id, SessionOrigin.load(input));
    }
    requests.load(input);
    digests.onLoaded();
    return input.readByte() != 0;
  }
}
