package io.synod.server.internal.runtime.metrics;

import static io.synod.server.internal.runtime.metrics.Metric.Kind.COUNTER;
import static io.synod.server.internal.runtime.metrics.Metric.Kind.GAUGE;

import java.util.List;
import java.util.Locale;

/**
 * The declarations of all metrics of a node. {@code engine/docs/reference/metrics.md} is generated
 * from them.
 *
 * <p>The published name follows the Prometheus conventions and is derived from the constant: {@code
 * IS_LEADER} is {@code synod_is_leader}, and the counter {@code VOTES} is {@code
 * synod_votes_total}. A constant ends with its unit, if it has one. Renaming a constant therefore
 * breaks users' dashboards.
 */
public enum Metric {
  // Role and log
  IS_LEADER(GAUGE, "1 if this node is the leader and has ended its replay."),
  LEADER_ID(GAUGE, "Id of the node that this node knows as the leader, or -1 if it knows none."),
  IS_RECOVERING_VOTES(
      GAUGE, "1 if this node takes no part in elections because it may have lost votes."),
  FIRST_CORRUPT_INSTANCE(
      GAUGE, "First instance whose record is corrupt and not yet repaired, or 0."),
  BALLOT(GAUGE, "Highest ballot that this node has promised or has seen a leader use."),
  CONFIGURATION(GAUGE, "Number of the configuration that is in effect on this node."),
  MEMBERS(GAUGE, "Members of the effective configuration."),
  VOTERS(GAUGE, "Voting members of the effective configuration."),
  VOTERS_NEEDED(GAUGE, "Voters that a new leader needs: the larger quorum. Only voters report it."),
  CAN_TAKE_OVER(
      GAUGE,
      "1 if this node is ready, may lead, and has contact with enough voters besides the leader."),
  SLOWNESS_PERCENT(
      GAUGE, "Share of the last seconds in which slow instances or pauses held up this node."),
  PHASE2_QUORUM(GAUGE, "Voters that must store a command before it is chosen."),
  CHOSEN_INSTANCE(GAUGE, "All instances up to this one are chosen (Raft's commit index)."),
  APPLIED_INSTANCE(GAUGE, "Last instance that was applied to the state machine."),
  LAG_INSTANCES(GAUGE, "Instances that this node knows to be chosen and has not applied yet."),
  LEADER_SILENCE_NANOSECONDS(GAUGE, "Time since this node last heard a leader; 0 on the leader."),
  LAST_INSTANCE(GAUGE, "Last instance that this node has stored or proposed."),
  IN_FLIGHT_INSTANCES(GAUGE, "Instances that this node has proposed and that are not chosen yet."),
  IN_FLIGHT_BYTES(GAUGE, "Size of the values of the in-flight instances."),

  // Peers
  PEER_IS_UP(GAUGE, "1 if this node has heard the peer within the last two seconds.", "peer", ""),
  PEER_SILENCE_NANOSECONDS(
      GAUGE,
      "Time since the peer's last clock probe or answer; these are sent four times a second.",
      "peer",
      ""),
  PEER_LAG_INSTANCES(
      GAUGE,
      "Chosen instances that a voter has not reported as applied (a witness: as stored). Only the"
          + " leader has this metric.",
      "peer",
      ""),

  // Elections
  LAST_PRE_VOTE_NANOSECONDS(
      GAUGE, "Monotonic time of the first pre-vote after this node last lost its leader."),
  LAST_PREPARE_NANOSECONDS(GAUGE, "Monotonic time at which this node last began phase 1."),
  LAST_REPROPOSAL_NANOSECONDS(GAUGE, "Monotonic time at which this node last completed phase 1."),
  LEADER_SINCE_NANOSECONDS(
      GAUGE, "Monotonic time at which this node last began to accept commands as leader."),
  CRASH_HINTS(COUNTER, "Hints that the process of this node's leader has died."),
  CRASH_HINTS_REFUTED(COUNTER, "Crash hints that were false, because the leader answered."),
  CRASH_HINT_CONNECTIONS(
      GAUGE, "Other nodes to which this node has a control connection, which gives crash hints."),
  PRE_VOTES(COUNTER, "Pre-votes that this node has started."),
  ELECTIONS(COUNTER, "Times that this node began phase 1."),
  ELECTIONS_WON(COUNTER, "Times that this node became the leader."),
  STEP_DOWNS(COUNTER, "Times that this node stepped down as leader."),
  LEADERSHIP_TRANSFERS(COUNTER, "Times that this node transferred leadership to another node."),

  // Replication
  PROPOSALS(COUNTER, "Values proposed by this node, including no-ops."),
  PROPOSED_BYTES(COUNTER, "Size of the values proposed by this node."),
  REPROPOSALS(COUNTER, "Values from earlier ballots that this node proposed again."),
  NO_OPS(COUNTER, "No-ops proposed by this node."),
  VOTES(COUNTER, "Votes cast by this node."),
  REJECTS_SENT(COUNTER, "Prepare and Accept messages that this node rejected."),
  REJECTS_RECEIVED(COUNTER, "Prepare and Accept messages of this node that were rejected."),
  RESEND_REQUESTS(COUNTER, "Requests that this node sent for lost Accept messages."),
  ACCEPTS_RESENT(COUNTER, "Accept messages that this node retransmitted."),
  TAIL_LOSS_PROBES(
      COUNTER, "Heartbeats that this node sent early because acknowledgements were overdue."),
  CATCH_UP_REQUESTS(COUNTER, "Requests that this node sent for chosen values."),
  CATCH_UP_VALUES(COUNTER, "Chosen values that this node fetched from other nodes."),
  STALE_MESSAGES(
      COUNTER,
      "Messages ignored because they belong to an earlier ballot, incarnation or attempt."),
  REPLICA_BACK_PRESSURE(
      COUNTER, "Protocol messages that the transport did not accept at the first attempt."),
  READ_ROUNDS(
      COUNTER,
      "Rounds that confirmed leadership for linearizable reads. One round can serve many reads."),
  JOURNAL_BACK_PRESSURE(COUNTER, "Writes that the journal did not accept at the first attempt."),
  BATCHES_PROPOSED(COUNTER, "Batches of commands proposed by this node."),
  BATCHES_DELAYED(COUNTER, "Times that a batch waited because the window or the journal was full."),

  // Duty cycle
  DUTY_CYCLE_STALLS(
      COUNTER, "Gaps between duty cycles that exceeded a quarter of the election timeout."),
  LOG_EVENTS_DROPPED(
      COUNTER, "Events that were not logged, because the logging backend was blocked or failed."),
  IS_SPINNING(
      GAUGE,
      "1 while the node's own thread busy-spins. With idle.strategy=auto, 0 means that it shares its core."),
  DUTY_CYCLE_MAX_NANOSECONDS(GAUGE, "Longest duty cycle since the node started."),
  DUTY_CYCLE_BUSY_NANOSECONDS(COUNTER, "Time spent in duty cycles that did work."),
  DUTY_CYCLE_ALLOCATED_BYTES(
      COUNTER, "Heap allocated by the node's thread, which includes the state machine."),

  // Pauses and heap
  PAUSE_NANOSECONDS(COUNTER, "Total length of the node's pauses.", "cause", Metric.PAUSE_CAUSES),
  PAUSE_MAX_NANOSECONDS(
      GAUGE, "Longest pause since the node started.", "cause", Metric.PAUSE_CAUSES),
  LONG_PAUSES(COUNTER, "Pauses of 50 ms or more.", "cause", Metric.PAUSE_CAUSES),
  HEAP_USED_BYTES(GAUGE, "Used heap of the JVM, including garbage."),
  HEAP_RETAINED_BYTES(GAUGE, "Heap that was still in use after the last collection, or 0."),
  HEAP_MAX_BYTES(GAUGE, "Limit of the JVM's heap."),

  // Network
  PEER_SENT_BYTES(
      COUNTER, "Size of the messages sent to other nodes, without Aeron and UDP headers."),
  PEER_RECEIVED_BYTES(COUNTER, "Size of the valid messages received from other nodes."),
  PEER_STREAMS_REOPENED(COUNTER, "Publications to other nodes that had to be opened again."),
  PEER_STREAMS_REJOINED(
      COUNTER, "Stalled streams from other nodes that were left and joined again."),
  PEER_MESSAGES_DROPPED(
      COUNTER,
      "Messages from other nodes that failed validation.",
      "reason",
      "corrupted malformed unsupported_version unknown_type foreign_cluster foreign_group foreign_configuration other_durability unknown_sender"),
  PEER_SEND_FAILURES(
      COUNTER,
      "Messages to other nodes that Aeron did not accept.",
      "reason",
      "not_connected back_pressured admin_action closed max_position_exceeded not_open"),
  DATAGRAMS_DROPPED(
      COUNTER,
      "Datagrams dropped before they reached the embedded media driver.",
      "reason",
      "unknown_key forged replayed malformed unknown_source duplicate overlapping over_limit no_space"),
  STUCK_STREAMS_RESET(
      COUNTER, "Streams that were set up again because they received data without advancing."),
  STREAMS_REJECTED(COUNTER, "New streams rejected for lack of shared memory or file descriptors."),

  // TCP port
  CONNECTIONS(GAUGE, "Established TCP connections from clients, subscribers and members."),
  CONNECTIONS_UNFINISHED(GAUGE, "TCP connections that are in the greeting or the TLS handshake."),
  CONNECTIONS_FORWARDED(GAUGE, "TCP connections that this node forwards to another member."),
  CONNECTIONS_REFUSED(
      COUNTER,
      "TCP connections refused for a limit, a timeout, a certificate or a wrong greeting."),

  // Clients
  CLIENT_CONNECTIONS(GAUGE, "Clients that are connected to this node."),
  CLIENT_CONNECT_REQUESTS(COUNTER, "Connect requests that this node has handled."),
  CLIENT_REJECTIONS(COUNTER, "Client connections that were ended with a rejection."),
  CLIENT_AUTHENTICATION_FAILURES(COUNTER, "Clients that failed to authenticate."),
  CLIENT_AUTHORISATION_FAILURES(COUNTER, "Commands and queries that the authoriser denied."),
  SLOW_CLIENTS_EVICTED(
      COUNTER, "Clients that were disconnected because they did not read their messages in time."),
  CLIENT_TIMEOUTS(
      COUNTER,
      "Connections that were closed because the client was silent, unreachable or slow"
          + " to authenticate."),
  CLIENTS_OVER_LIMIT(
      COUNTER,
      "Client connections that were closed because the node or their principal had too many."),
  INGRESS_BACK_PRESSURE(
      COUNTER, "Reads of a client's connection that stopped early because of back pressure."),
  CLIENT_MESSAGES_DROPPED(
      COUNTER,
      "Frames from clients that were malformed, which ends the connection, or of an unknown type.",
      "reason",
      "malformed unknown_type"),
  COMMANDS_RECEIVED(COUNTER, "Commands that this node accepted from clients."),
  COMMANDS_RECEIVED_BYTES(COUNTER, "Size of the commands that this node accepted from clients."),
  REPLIES_SENT(COUNTER, "Replies sent to clients."),
  REPLIES_SENT_BYTES(COUNTER, "Size of the replies sent to clients."),
  REPLIES_DELAYED(COUNTER, "Replies that had to wait for a slow client."),
  PUSHES_SENT(COUNTER, "Pushed messages sent to clients."),
  PUSHES_DELAYED(COUNTER, "Pushed messages that had to wait for a slow client."),

  // State machine
  COMMANDS_APPLIED(COUNTER, "Commands applied to the state machine."),
  COMMANDS_DEDUPLICATED(
      COUNTER, "Chosen commands that were not applied because they had been applied before."),
  COMMANDS_SKIPPED(
      COUNTER,
      "Chosen commands that were skipped for a reason other than deduplication.",
      "reason",
      "sequence_gap session_ended stale_connection"),
  CALLBACK_FAILURES(
      COUNTER,
      "Callbacks that threw, including those that were replayed.",
      "callback",
      "command timer session leader_message activation query authoriser throttle lifecycle state_hash"),
  QUERIES_ANSWERED(COUNTER, "Queries that this node answered."),
  LEASE_QUERIES_ANSWERED(
      COUNTER, "Queries answered under a leader lease, without a round of messages."),
  QUERIES_REJECTED(COUNTER, "Queries that this node rejected."),
  SESSIONS(GAUGE, "Open client sessions."),
  SESSION_LIMIT(GAUGE, "Sessions that may be open while this node leads."),
  SESSIONS_EXPIRED(COUNTER, "Sessions that ended by timeout."),
  REPLY_CACHE_BYTES(GAUGE, "Size of the replies kept for deduplication."),
  REPLY_CACHE_LIMIT_BYTES(GAUGE, "Limit of the reply cache, as set by the leader."),
  REPLY_CACHE_EVICTIONS(COUNTER, "Replies evicted from the reply cache."),
  TIMERS(GAUGE, "Scheduled timers."),
  TIMER_LIMIT(GAUGE, "The number of timers that may be set at once."),
  TIMERS_REFUSED(COUNTER, "Timers that were not set, because the limit was reached."),
  CLUSTER_TIME_NANOSECONDS(GAUGE, "Cluster time of the last applied entry, since the Unix epoch."),
  STATE_HASHES(COUNTER, "State hashes that this node computed for divergence detection."),
  STATE_AGREED_INSTANCE(
      GAUGE, "Last instance at which all reporting nodes had this node's state hash, or 0."),
  STATE_RECORDED_INSTANCE(
      GAUGE,
      "Newest instance whose hash is recorded in the log and has matched the state of this node."),
  PEER_DIVERGED_INSTANCE(
      GAUGE, "Last instance at which another node's state differed from the majority's, or 0."),

  // Certificates
  CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS(
      GAUGE, "Time at which this node's certificate expires. Only with TLS."),
  AUTHORITY_EXPIRY_TIMESTAMP_SECONDS(
      GAUGE, "Time at which the first trusted authority expires. Only with TLS."),

  // Journal
  JOURNAL_HAS_CAPACITY(
      GAUGE, "1 if the journal has room for more votes. If 0, the log gives the cause."),
  JOURNAL_COMPACTED_INSTANCE(GAUGE, "All instances up to this one were removed from the journal."),
  JOURNAL_WRITTEN_BYTES(COUNTER, "Size of the records appended to the journal."),
  JOURNAL_SIZE_BYTES(GAUGE, "Upper bound of the disk space that the journal's segments occupy."),
  JOURNAL_SEGMENTS(GAUGE, "Segments of the journal."),
  JOURNAL_RECYCLED_SEGMENTS(GAUGE, "Compacted segments that are kept for reuse."),
  DISK_FREE_BYTES(GAUGE, "Free space on the file system of the data directory."),

  // Snapshots
  SNAPSHOT_INSTANCE(GAUGE, "Instance of the newest snapshot, or 0."),
  SNAPSHOTS_RETAINED(GAUGE, "Snapshots in the data directory, without those of the history."),
  OLDEST_APPLICATION_VERSION(
      GAUGE,
      "Oldest application version that a replay from this node's snapshots or journal needs."),
  SNAPSHOTS_TAKEN(COUNTER, "Snapshots that this node has written."),
  SNAPSHOTS_FETCHED(COUNTER, "Snapshots that this node has fetched from other nodes."),
  SNAPSHOTS_INSTALLED(COUNTER, "Snapshots that replaced a part of the log which this node lacked."),
  SNAPSHOTS_FAILED(COUNTER, "Attempts to write or fetch a snapshot that failed."),
  SNAPSHOT_SAVE_FAILING(GAUGE, "1 from a failed save until the node has a newer snapshot."),
  SNAPSHOT_NEEDED(GAUGE, "1 if the journal is half full and the node takes no snapshot unasked."),
  SNAPSHOT_FETCH_BYTES(GAUGE, "Received part of the snapshot that is being fetched."),
  SNAPSHOT_SAVE_MAX_NANOSECONDS(
      GAUGE, "Longest time that the state machine took to save a snapshot."),

  // History
  HISTORY_SIZE_BYTES(GAUGE, "Disk space of the older snapshots and log, which yield it on demand."),
  HISTORY_START_INSTANCE(
      GAUGE,
      "Oldest snapshot after which the log is unbroken, or 0 for the beginning. It is absent if there is none."),
  HISTORY_START_TIME_NANOSECONDS(
      GAUGE, "Cluster time of that snapshot since the epoch. It is absent for the beginning."),

  // Archive
  ARCHIVE_INSTANCE(GAUGE, "Last archived instance. It is absent until an archiver reports."),
  ARCHIVE_LAG_INSTANCES(GAUGE, "Chosen instances that are not archived."),
  ARCHIVE_LAG_NANOSECONDS(GAUGE, "Age of the oldest value that is not archived, or 0."),
  ARCHIVE_ROOM_BYTES(
      GAUGE,
      "Space that is left for log that is not archived. It is absent unless compaction waits for the archive."),
  ARCHIVE_GAPS(GAUGE, "Gaps in the archive that no operator has acknowledged."),

  // Event feed
  EVENTS_REFUSED(COUNTER, "Events that were not published, because they were too long."),
  EVENTS_PUBLISHED(
      COUNTER, "Events that the state machine has published since the cluster was created."),
  FEED_STORED_SEQUENCE(GAUGE, "Sequence number of the last event in this node's event queue."),
  FEED_BUFFER_OVERFLOWS(
      COUNTER,
      "Events that this node dropped while its feed was not running. It fetches them from a peer."),
  FEED_CONNECTIONS(GAUGE, "Connections that read the event feed from this node.");

  /** Ends the name of every counter, and of no gauge. */
  public static final String COUNTER_SUFFIX = "_total";

  /** How the value changes over time. */
  public enum Kind {
    /** The value only increases while the node runs. */
    COUNTER,
    /** The value can increase and decrease. */
    GAUGE
  }

  private static final String PAUSE_CAUSES =
      "host gc allocation callback disk fsync engine unsampled snapshot";

  private final Kind kind;
  private final String help;
  private final String label;
  private final String labelValues;
  private final String metricName;

  Metric(final Kind kind, final String help) {
    this(kind, help, "", "");
  }

  Metric(final Kind kind, final String help, final String label, final String labelValues) {
    this.kind = kind;
    this.help = help;
    this.label = label;
    this.labelValues = labelValues;
    metricName =
        "synod_" + name().toLowerCase(Locale.ROOT) + (kind == COUNTER ? COUNTER_SUFFIX : "");
  }

  /** Returns the published name without labels, such as {@code synod_votes_total}. */
  public String metricName() {
    return metricName;
  }

  public Kind kind() {
    return kind;
  }

  public String help() {
    return help;
  }

  /** Returns the name of the metric's label, or an empty string if it has none. */
  public String label() {
    return label;
  }

  /** Returns the values of the label, or none if they are node ids. Each has one series. */
  public List<String> labelValues() {
    return labelValues.isEmpty() ? List.of() : List.of(labelValues.split(" "));
  }

  /**
   * Returns the key of the metric's only series in the counters file and the status document.
   *
   * @throws IllegalArgumentException if the metric has a label.
   */
  public String key() {
    if (!label.isEmpty()) {
      throw new IllegalArgumentException(metricName + " needs a value for the label " + label);
    }
    return metricName;
  }

  /**
   * Returns the key of one series in Prometheus notation, such as {@code
   * synod_datagrams_dropped_total{reason="malformed"}}.
   *
   * @throws IllegalArgumentException if the label value is not declared.
   */
  public String key(final String labelValue) {
    if (!labelValues().contains(labelValue)) {
      throw new IllegalArgumentException(
          metricName + " has the label values " + labelValues() + ", but not " + labelValue);
    }
    return key(metricName, label, labelValue);
  }

  /** Returns the key of a peer's series, such as {@code synod_peer_is_up{peer="2"}}. */
  public String key(final int peerId) {
    return key(metricName, label, Integer.toString(peerId));
  }

  /** Returns the key of one series of any metric. The label is empty if there is none. */
  public static String key(final String name, final String label, final String labelValue) {
    return label.isEmpty() ? name : name + "{" + label + "=\"" + labelValue + "\"}";
  }

  /** Returns the key of the series whose label value is the constant's name in lower case. */
  public String key(final Enum<?> labelValue) {
    return key(labelValue.name().toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the name under which Prometheus gets a metric. A node counts integer nanoseconds, and
   * Prometheus expects seconds, so the result differs exactly if the value must be converted.
   */
  public static String exportedName(final String name) {
    return name.replaceFirst("_nanoseconds(_total)?$", "_seconds$1");
  }
}
