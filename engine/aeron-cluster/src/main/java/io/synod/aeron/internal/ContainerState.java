package io.synod.aeron.internal;

import io.aeron.Aeron;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/** What a container keeps beside its service. It precedes the service's messages in a snapshot. */
public final class ContainerState {
  /**
   * The letters "ACS1", of which the digit is the version of the format. By this value the engine
   * knows that the snapshots of equal states may differ.
   */
  private static final int MAGIC = 0x31534341;

  final ServiceRequests requests = new ServiceRequests();

  /** The encoded principals of the open sessions, by their ids. */
  final SortedMap<Long, byte[]> principals = new TreeMap<>();

  final LongHashSet closingSessions = new LongHashSet();

  TimeUnit timeUnit;
  long time;

  /** The length that Aeron Cluster's log would have, in bytes. */
  long logPosition;

  long leadershipTermId = Aeron.NULL_VALUE;
  int leaderId = Aeron.NULL_VALUE;

  /** The number and the hash of the messages to clients in the current second of cluster time. */
  long sentCount;

  long sentHash;

  /** The lengths of the snapshot's terms and frames, which determine what a service may offer. */
  int termLength;

  int mtuLength;

  /** Creates the state of a new cluster. */
  public ContainerState(final TimeUnit timeUnit, final int termLength, final int mtuLength) {
    this.timeUnit = timeUnit;
    this.termLength = termLength;
    this.mtuLength = mtuLength;
  }

  public ServiceRequests requests() {
    return requests;
  }

  public TimeUnit timeUnit() {
    return timeUnit;
  }

  void save(final SnapshotOutput output) {
    output.writeInt(MAGIC);
    output.writeString(timeUnit.name());
    output.writeLong(time);
    output.writeLong(logPosition);
    output.writeLong(leadershipTermId);
    output.writeInt(leaderId);
    output.writeLong(sentCount);
    output.writeLong(sentHash);
    output.writeInt(termLength);
    output.writeInt(mtuLength);
    output.writeInt(principals.size());
    principals.forEach(
        (id, principal) -> {
          output.writeLong(id);
          output.writeByte((byte) (closingSessions.contains(id) ? 1 : 0));
          output.writeInt(principal.length);
          output.write(new UnsafeBuffer(principal), 0, principal.length);
        });
    requests.save(output);
  }

  /** Replaces the state. The lengths only grow, so that the service can save what it has loaded. */
  void load(final SnapshotInput input) {
    if (input.readInt() != MAGIC) {
      throw new IllegalArgumentException("it is not the snapshot of a ClusteredService");
    }
    timeUnit = TimeUnit.valueOf(input.readString());
    time = input.readLong();
    logPosition = input.readLong();
    leadershipTermId = input.readLong();
    leaderId = input.readInt();
    sentCount = input.readLong();
    sentHash = input.readLong();
    termLength = Math.max(termLength, input.readInt());
    mtuLength = Math.max(mtuLength, input.readInt());
    principals.clear();
    closingSessions.clear();
    for (int left = input.readInt(); left > 0; left--) {
      final long id = input.readLong();
      if (input.readByte() != 0) {
        closingSessions.add(id);
      }
      final byte[] principal = new byte[input.readInt()];
      input.read(new UnsafeBuffer(principal), 0, principal.length);
      principals.put(id, principal);
    }
    requests.load(input);
  }
}
