package io.synod.bench.aeroncluster;

import io.aeron.Aeron;
import io.aeron.driver.Configuration;
import io.synod.bench.baseline.BaselineSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The settings that all members of Aeron Cluster and its client share.
 *
 * @param transport the hosts, the first port, buffer sizes and idle strategy, which match those of
 *     the baseline and Synod.
 * @param threads the threading mode of a member.
 * @param fileSyncLevel the sync level of the archive, its catalog and the cluster's files: 0 leaves
 *     write-back to the operating system, and 1 syncs data before it is acknowledged.
 */
public record AeronClusterSettings(BaselineSettings transport, Threads threads, int fileSyncLevel) {
  public static final int MEMBERS = 3;

  /**
   * The system properties for a failover. They give Aeron Cluster the heartbeat interval and the
   * election timeout of Synod, because by default it waits 10 seconds for a silent leader.
   *
   * <p>Term buffers are sparse, because each election creates new ones. Filling them would prolong
   * the election, and could keep a member out for good: the heartbeat timeout also limits the time
   * in which the replication of a missed term must begin.
   */
  public static final Map<String, String> FAST_FAILOVER =
      Map.of(
          Configuration.TERM_BUFFER_SPARSE_FILE_PROP_NAME,
          "true",
          "aeron.cluster.leader.heartbeat.interval",
          "25ms",
          "aeron.cluster.leader.heartbeat.timeout",
          "200ms",
          "aeron.cluster.election.timeout",
          "200ms",
          "aeron.cluster.election.status.interval",
          "25ms");

  /**
   * The system properties for a large state. Sessions outlast a snapshot, whose channel has longer
   * terms and messages than the others. Term buffers are sparse, so that the media driver does not
   * stop to fill those of a snapshot or a catch-up.
   */
  public static final Map<String, String> LONG_SNAPSHOTS =
      Map.of(
          "aeron.cluster.session.timeout",
          "3600s",
          Configuration.TERM_BUFFER_SPARSE_FILE_PROP_NAME,
          "true",
          "aeron.cluster.snapshot.channel",
          "aeron:ipc?alias=snapshot|term-length=4m|mtu=16k");

  private static final int PORTS_PER_MEMBER = 5;
  public static final int PORT_COUNT = MEMBERS * PORTS_PER_MEMBER + 1;

  /**
   * The threading mode of the media driver and the archive. The consensus module and the service
   * always have one thread each.
   */
  public enum Threads {
    /** The media driver and the archive have one thread each. */
    SHARED,
    /** One thread invokes both the media driver and the archive. */
    INVOKER
  }

  /**
   * Returns the members in Aeron Cluster's format: ingress, consensus, log, catch-up and archive
   * endpoints.
   */
  String members() {
    return IntStream.range(0, MEMBERS)
        .mapToObj(
            id ->
                id
                    + ","
                    + IntStream.range(0, PORTS_PER_MEMBER)
                        .mapToObj(index -> endpoint(id, index))
                        .collect(Collectors.joining(",")))
        .collect(Collectors.joining("|"));
  }

  /** Returns the ports of the members' ingress and of the client's egress. */
  public List<Integer> clientPorts() {
    return IntStream.rangeClosed(0, MEMBERS).mapToObj(id -> port(id, 0)).toList();
  }

  String ingressEndpoints() {
    return IntStream.range(0, MEMBERS)
        .mapToObj(id -> id + "=" + endpoint(id, 0))
        .collect(Collectors.joining(","));
  }

  String egressChannel() {
    return "aeron:udp?endpoint=" + endpoint(MEMBERS, 0);
  }

  String archiveChannel(final int id) {
    return "aeron:udp?endpoint=" + endpoint(id, PORTS_PER_MEMBER - 1);
  }

  String replicationChannel(final int id) {
    return "aeron:udp?endpoint=" + transport.hosts().node(id) + ":0";
  }

  /** On several hosts, every system has its leader on the first one. On loopback it is elected. */
  int appointedLeaderId() {
    return transport.hosts().isLoopback() ? Aeron.NULL_VALUE : 0;
  }

  private String endpoint(final int id, final int index) {
    final String host = id == MEMBERS ? transport.hosts().client() : transport.hosts().node(id);
    return host + ":" + port(id, index);
  }

  private int port(final int id, final int index) {
    return transport.basePort() + id * PORTS_PER_MEMBER + index;
  }
}
