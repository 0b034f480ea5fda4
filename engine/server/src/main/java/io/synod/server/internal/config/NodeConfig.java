package io.synod.server.internal.config;

import io.aeron.protocol.DataHeaderFlyweight;
import io.synod.api.Authoriser;
import io.synod.api.Durability;
import io.synod.api.EventFilter;
import io.synod.api.SnapshotPolicy;
import io.synod.api.Throttle;
import io.synod.api.WarmUpWorkload;
import io.synod.codec.peer.AcceptEncoder;
import io.synod.codec.peer.MessageHeaderEncoder;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.PrivateFile;
import io.synod.net.tls.TlsContext;
import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Configuration;
import io.synod.paxos.LeaseSettings;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.ReplicaSettings;
import io.synod.server.common.DriverMode;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.internal.statemachine.BatchBuilder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.agrona.concurrent.EpochNanoClock;

/**
 * The validated, immutable settings of a node. {@link NodeSettings} documents each setting.
 *
 * <p>An accessor looks its value up in a map, so copy a value into a field if it is needed on the
 * hot path.
 */
public final class NodeConfig {

  private final Map<String, Object> values;

  private final int highestFormatVersion;
  private final List<ClusterMember> listedMembers;
  private final Set<String> statedNames;

  /** Null until {@link #withIdentity} if the settings do not describe a new cluster. */
  private NodeIdentity identity;

  private final TlsContext tls;
  private final String adminToken;
  private final String readToken;
  private final Authoriser authoriser;
  private final Throttle throttle;
  private final EventFilter eventFilter;
  private final EpochNanoClock wallClock;
  private NetworkTap networkTap = NetworkTap.NONE;
  private final WarmUpWorkload warmUpWorkload;

  private long indexableJournalBytes;

  /** Resolved on first use, because tools and the simulator must not look up host names. */
  private BindAddress bind;

  /** Collects settings. A later value replaces an earlier one, and {@link #build} checks them. */
  public static final class Builder {
    private final Map<String, String> texts = new LinkedHashMap<>();
    private final List<String> fileProblems = new ArrayList<>();
    private Authoriser authoriser;
    private Throttle throttle;
    private EventFilter eventFilter;

    private EpochNanoClock wallClock;
    private WarmUpWorkload warmUpWorkload;
    private int highestFormatVersion = AgreedSettings.HIGHEST_FORMAT_VERSION;

    /**
     * Adds the settings of a file.
     *
     * @throws IllegalArgumentException if the file cannot be read.
     */
    public Builder load(final Path file) {
      texts.putAll(SettingsParser.read(file, fileProblems));
      return this;
    }

    /** Adds the settings in environment variables; see {@link EnvironmentSettings}. */
    public Builder environment(final Map<String, String> variables) {
      texts.putAll(EnvironmentSettings.read(variables, fileProblems));
      return this;
    }

    public Builder set(final String name, final String text) {
      texts.put(Objects.requireNonNull(name, "name"), Objects.requireNonNull(text, name));
      return this;
    }

    public <T> Builder set(final Setting<T> setting, final T value) {
      return set(setting.name(), Setting.format(Objects.requireNonNull(value, setting.name())));
    }

    public Builder set(final Setting<Long> setting, final long value) {
      return set(setting.name(), Long.toString(value));
    }

    /** Forgets the value of a setting, wherever it came from. */
    public Builder unset(final Setting<?> setting) {
      texts.remove(setting.name());
      return this;
    }

    /** Returns the unvalidated text of a setting or else its default, or null if it has neither. */
    public String get(final String name) {
      return texts.containsKey(name)
          ? texts.get(name)
          : NodeSettings.all().stream()
              .filter(setting -> setting.name().equals(name) && setting.defaultValue() != null)
              .map(setting -> Setting.format(setting.defaultValue()))
              .findFirst()
              .orElse(null);
    }

    /**
     * Validates and returns one setting, regardless of the others. A tool that only contacts a
     * cluster uses this, because it has no node id or data directory.
     *
     * @throws IllegalArgumentException if a file is malformed, or the setting is invalid or
     *     missing.
     */
    public <T> T parse(final Setting<T> setting) {
      final List<String> problems = new ArrayList<>(fileProblems);
      return unlessInvalid(
          SettingsParser.parse(setting, texts.get(setting.name()), problems), problems);
    }

    /** Validates and returns the members in ascending order of id, as {@link #parse} does. */
    public List<ClusterMember> parseMembers() {
      final List<String> problems = new ArrayList<>();
      return unlessInvalid(ClusterMember.parse(parse(NodeSettings.MEMBERS), problems), problems);
    }

    private static <T> T unlessInvalid(final T value, final List<String> problems) {
      if (!problems.isEmpty()) {
        throw new IllegalArgumentException(String.join("; ", problems));
      }
      return value;
    }

    /** Makes the node report and accept the format versions of another build, for upgrade tests. */
    public Builder highestFormatVersion(final int value) {
      highestFormatVersion = value;
      return this;
    }

    public Builder authoriser(final Authoriser value) {
      authoriser = value;
      return this;
    }

    public Builder throttle(final Throttle value) {
      throttle = value;
      return this;
    }

    public Builder eventFilter(final EventFilter value) {
      eventFilter = value;
      return this;
    }

    public Builder warmUpWorkload(final WarmUpWorkload value) {
      warmUpWorkload = value;
      return this;
    }

    public Builder wallClock(final EpochNanoClock value) {
      wallClock = value;
      return this;
    }

    /**
     * Validates the settings and reads the certificate, key and token files.
     *
     * @throws IllegalArgumentException with one line for each problem.
     */
    public NodeConfig build() {
      return new NodeConfig(this);
    }
  }

  public static Builder builder() {
    return new Builder();
  }

  private NodeConfig(final Builder builder) {
    final List<String> problems = new ArrayList<>(builder.fileProblems);
    values = SettingsParser.parse(Profile.apply(builder.texts), problems);

    highestFormatVersion = builder.highestFormatVersion;
    statedNames = Set.copyOf(builder.texts.keySet());
    listedMembers = members() == null ? List.of() : ClusterMember.parse(members(), problems);

    tls = readTls(problems);
    adminToken = readFile(NodeSettings.ADMIN_TOKEN_FILE, PrivateFile::token, problems);
    readToken = readFile(NodeSettings.ADMIN_READ_TOKEN_FILE, PrivateFile::token, problems);
    authoriser = builder.authoriser;
    throttle = builder.throttle;
    eventFilter = builder.eventFilter;
    wallClock = builder.wallClock;
    warmUpWorkload = builder.warmUpWorkload;
    final List<String> firstStartProblems = new ArrayList<>();
    new ConfigChecks(this, firstStartProblems).checkFirstStart();
    if (!firstStartProblems.isEmpty() && (bootstrap() || !hasData())) {
      problems.addAll(firstStartProblems);
    }
    new ConfigChecks(this, problems).checkAll();
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(
          "the node cannot start with these settings:\n  " + String.join("\n  ", problems));
    }
    identity = isJoining() || !firstStartProblems.isEmpty() ? null : bootstrapIdentity(1);
  }

  private NodeIdentity bootstrapIdentity(final int defaultVersion) {
    final Quorums quorums =
        new Quorums(
            acceptorCount(),
            quorum(NodeSettings.QUORUM_PHASE1),
            quorum(NodeSettings.QUORUM_PHASE2));
    final Configuration origin =
        new Configuration(1, protocolMembers(), quorums)
            .withAgreedSettings(bootstrapSettings(defaultVersion));
    return new NodeIdentity(clusterId(), origin.member(nodeId()), origin, origin);
  }

  boolean hasData() {
    final String path = get(NodeSettings.DATA_DIR);
    return path != null
        && PathSyntax.check(path) == null
        && !Files.notExists(Path.of(path, NodeSettings.MANIFEST_FILE_NAME));
  }

  private NodeConfig(final NodeConfig other) {
    indexableJournalBytes = other.indexableJournalBytes;
    highestFormatVersion = other.highestFormatVersion;
    values = new LinkedHashMap<>(other.values);

    listedMembers = other.listedMembers;
    statedNames = other.statedNames;
    identity = other.identity;

    tls = other.tls;
    adminToken = other.adminToken;
    readToken = other.readToken;
    authoriser = other.authoriser;
    throttle = other.throttle;
    eventFilter = other.eventFilter;
    wallClock = other.wallClock;
    networkTap = other.networkTap;
    warmUpWorkload = other.warmUpWorkload;
  }

  <T> NodeConfig with(final Setting<T> setting, final T value) {
    final NodeConfig copy = new NodeConfig(this);
    copy.values.put(setting.name(), value);
    return copy;
  }

  private TlsContext readTls(final List<String> problems) {
    final List<Path> files =
        Stream.of(
                NodeSettings.TLS_CERTIFICATE_FILE,
                NodeSettings.TLS_KEY_FILE,
                NodeSettings.TLS_CA_FILE)
            .map(this::get)
            .filter(file -> !file.isEmpty())
            .map(Path::of)
            .toList();
    if (files.size() < 3) {
      if (!files.isEmpty()) {
        problems.add(
            "TLS needs tls.certificate.file, tls.key.file and tls.ca.file: set all or none");
      }
      return null;
    }
    try {
      return new TlsContext(files.get(0), files.get(1), files.get(2));
    } catch (final IllegalArgumentException e) {
      problems.add("TLS: " + e.getMessage());
      return null;
    }
  }

  /** Returns this node's certificate and authorities, or null without TLS. All copies share it. */
  public TlsContext tls() {
    return tls;
  }

  private <T> T readFile(
      final Setting<String> file, final Function<Path, T> reader, final List<String> problems) {
    try {
      return get(file).isEmpty() ? null : reader.apply(Path.of(get(file)));
    } catch (final IllegalArgumentException e) {
      problems.add(file.name() + ": " + e.getMessage());
      return null;
    }
  }

  /** Returns a copy whose journal is limited to this length unless journal.max.bytes is set. */
  public NodeConfig withIndexableJournalBytes(final long bytes) {
    final NodeConfig copy = new NodeConfig(this);
    copy.indexableJournalBytes = bytes;
    return copy;
  }

  /**
   * Returns a copy that has no snapshot interval by default, if the policy demands that. Call it
   * after {@link DataVolume#fit}, because it checks the journal's limit against the final defaults.
   *
   * @throws IllegalArgumentException if journal.max.bytes is too small.
   */
  public NodeConfig withDefaultsOf(final SnapshotPolicy policy) {
    final NodeConfig copy =
        policy == SnapshotPolicy.ON_REQUEST && !isStated(NodeSettings.SNAPSHOT_INTERVAL_BYTES)
            ? with(NodeSettings.SNAPSHOT_INTERVAL_BYTES, 0L)
            : this;
    final String problem = copy.journalLimitProblem();
    if (!problem.isEmpty()) {
      throw new IllegalArgumentException(problem);
    }
    return copy;
  }

  /** Says why journal.max.bytes is too small for these settings, or returns an empty string. */
  public String journalLimitProblem() {
    final List<String> problems = new ArrayList<>();
    new ConfigChecks(this, problems).checkJournalLimit();
    return String.join("; ", problems);
  }

  /** Returns a copy with this application name, unless application.name is set. */
  public NodeConfig withDefaultApplicationName(final String name) {
    return applicationName().isEmpty() ? with(NodeSettings.APPLICATION_NAME, name) : this;
  }

  /**
   * Returns a copy that starts a new cluster at this application version, unless
   * application.version is set. Call it before {@link #withIdentity}, because an existing cluster
   * has its own version.
   */
  public NodeConfig withDefaultApplicationVersion(final int version) {
    return hasIdentity() ? withIdentity(bootstrapIdentity(version)) : this;
  }

  /**
   * Returns a copy whose durability and max.command.length are raised to the needs of a
   * configuration. A node calls this before it allocates its buffers.
   *
   * @throws IllegalArgumentException if the node cannot run under the configuration, for example
   *     because its format version is too new for this build.
   */
  public NodeConfig supporting(final Configuration effective) {
    final AgreedSettings agreed = effective.agreed();
    final NodeConfig copy = new NodeConfig(this);
    if (durability() == Durability.REPLICATED
        && agreed.durability() == io.synod.codec.peer.Durability.DURABLE) {
      copy.values.put(NodeSettings.DURABILITY.name(), Durability.DURABLE);
    }
    // After a change, clients may still resend commands that an earlier limit allowed.
    if (effective.number() > 1 || capabilities().lengthShortfall(agreed) != null) {
      copy.values.put(
          NodeSettings.MAX_COMMAND_LENGTH.name(),
          (long) Math.max(maxCommandLength(), Capabilities.commandCapacityFor(agreed)));
    }
    final List<String> problems = new ArrayList<>();
    final String shortfall = copy.capabilities().shortfall(agreed);
    if (shortfall != null) {
      problems.add("node " + nodeId() + " " + shortfall);
    }
    new ConfigChecks(copy, problems).checkLengths();
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(
          "the node cannot run under the settings that its cluster has agreed on: "
              + String.join("; ", problems));
    }
    return copy;
  }

  /** Returns the limits within which this node can follow its cluster without a restart. */
  public Capabilities capabilities() {
    return new Capabilities(
        io.synod.codec.peer.Durability.valueOf(durability().name()),
        maxCommandLength(),
        maxValueLength(),
        highestFormatVersion);
  }

  /** Returns the format version with which this node would bootstrap a cluster. */
  int bootstrapFormatVersion() {
    final int stated = getInt(NodeSettings.FORMAT_VERSION);
    return stated == 0 ? highestFormatVersion : stated;
  }

  /** Derives a valid application name from a state machine's simple class name. */
  public static String applicationNameOf(final Class<?> stateMachine) {
    final String name =
        stateMachine.isAnonymousClass() ? "anonymous" : stateMachine.getSimpleName();
    return name.substring(0, Math.min(name.length(), 128)).replaceAll("[^A-Za-z0-9$]", "_");
  }

  @SuppressWarnings("unchecked") // The setting's own parser produced the value.
  public <T> T get(final Setting<T> setting) {
    return (T) values.get(setting.name());
  }

  private int getInt(final Setting<Long> setting) {
    return (int) (long) get(setting);
  }

  /** Returns every setting by name, in the order of the table. */
  public Map<String, String> asText() {
    final Map<String, String> texts = new LinkedHashMap<>();
    values.forEach((name, value) -> texts.put(name, value == null ? "" : Setting.format(value)));
    return Collections.unmodifiableMap(texts);
  }

  /** Returns a copy for a node whose identity comes from its data directory or from a seed. */
  public NodeConfig withIdentity(final NodeIdentity value) {
    final NodeConfig copy =
        with(NodeSettings.CLUSTER_ID, value.clusterId())
            .with(NodeSettings.NODE_ID, (long) value.self().id());
    copy.identity = value;
    if (!isStated(NodeSettings.DURABILITY)) {
      // The default is only for new clusters.
      copy.values.put(
          NodeSettings.DURABILITY.name(),
          Durability.valueOf(value.latest().agreed().durability().name()));
    }
    return copy;
  }

  /** Returns a copy with http.port=off. */
  public NodeConfig withoutHttp() {
    return with(NodeSettings.HTTP_PORT, NodeSettings.OFF);
  }

  /** Returns false until {@link #withIdentity} if the settings do not describe a new cluster. */
  public boolean hasIdentity() {
    return identity != null;
  }

  private NodeIdentity identity() {
    if (identity == null) {
      throw new IllegalStateException("the node has not joined its cluster yet: start it first");
    }
    return identity;
  }

  /** Returns true if {@code join} is set. */
  public boolean isJoining() {
    return !get(NodeSettings.JOIN).isEmpty();
  }

  /** The members that {@code join} names. */
  public List<Endpoint> seeds() {
    return ClusterMember.parseEndpoints(get(NodeSettings.JOIN));
  }

  /** The entries of {@code members} in ascending order of id. They may be out of date. */
  public List<ClusterMember> listedMembers() {
    return listedMembers;
  }

  /** Returns true if a setting was given, even with its default value. */
  boolean isStated(final Setting<?> setting) {
    return statedNames.contains(setting.name());
  }

  /** The members of {@link #latestConfiguration} in ascending order of id. */
  public List<ClusterMember> clusterMembers() {
    return latestConfiguration().members().stream()
        .map(member -> new ClusterMember(member, endpointOf(member)))
        .toList();
  }

  /** This node as of its start. Its roles may change later, except for the learner role. */
  public ClusterMember self() {
    return new ClusterMember(identity().self(), endpointOf(identity().self()));
  }

  /** Returns a member's address, after applying {@code address} and {@code address.overrides}. */
  public Endpoint endpointOf(final Member member) {
    final Endpoint override = overrideOf(member.id());
    return override == null ? Endpoint.parse(member.address()) : override;
  }

  /** Returns a member with the address that the settings impose on it, if they impose one. */
  public Member located(final Member member) {
    final Endpoint override = overrideOf(member.id());
    return override == null ? member : member.withAddress(override.toString());
  }

  /** Returns the address that the settings impose on a member, or null if they impose none. */
  public Endpoint overrideOf(final int id) {
    return identity != null && id == nodeId() && address() != null
        ? address()
        : ClusterMember.parseOverrides(get(NodeSettings.ADDRESS_OVERRIDES)).get(id);
  }

  /** The value of {@code address}, or null if it is not set. */
  public Endpoint address() {
    final String text = get(NodeSettings.ADDRESS);
    return text.isEmpty() ? null : ClusterMember.parseEndpoint(text);
  }

  /**
   * This node's advertised address. Unlike {@link #self}, it is known before the node has joined.
   */
  public Endpoint ownEndpoint() {
    return hasIdentity() ? self().endpoint() : address();
  }

  /** The cluster's first configuration. A node that has joined later is not a member of it. */
  public Configuration configuration() {
    return identity().origin();
  }

  /** The newest configuration that is known when the node starts. */
  public Configuration latestConfiguration() {
    return identity().latest();
  }

  /**
   * A checksum of everything on which the nodes must agree at the bootstrap. Peer messages carry
   * it, so that nodes that would count votes differently drop each other's messages.
   */
  public int fingerprint() {
    return fingerprint(configuration(), applicationName());
  }

  /**
   * Computes the {@link #fingerprint()} of a cluster. It must never change between builds, so it
   * covers field values and not the encoding. It omits addresses, which do not affect safety.
   */
  public static int fingerprint(final Configuration origin, final String application) {
    final AgreedSettings agreed = origin.agreed();
    final List<Object> shared = new ArrayList<>();
    for (final Member member : origin.members()) {
      shared.addAll(
          List.of(member.id(), member.isProposer(), member.isAcceptor(), member.isLearner()));
    }
    shared.addAll(
        List.of(
            origin.quorums().phase1(),
            origin.quorums().phase2(),
            agreed.lease().durationNs(),
            agreed.lease().driftPercent(),
            agreed.durability().value(),
            agreed.maxCommandLength(),
            agreed.maxValueLength(),
            agreed.applicationVersion(),
            agreed.formatVersion(),
            application));
    if (origin.requestId() != 0) {
      // The cluster was restored, and its nodes must also agree on the backup.
      shared.add(origin.requestId());
    }
    final CRC32C checksum = new CRC32C();
    checksum.update(shared.toString().getBytes(StandardCharsets.UTF_8));
    return (int) checksum.getValue();
  }

  private AgreedSettings bootstrapSettings(final int defaultVersion) {
    final int statedVersion = getInt(NodeSettings.APPLICATION_VERSION);
    return new AgreedSettings(
        new LeaseSettings(
            TimeUnit.MILLISECONDS.toNanos(leaseMs()), getInt(NodeSettings.LEASE_DRIFT_PERCENT)),
        io.synod.codec.peer.Durability.valueOf(durability().name()),
        maxCommandLength(),
        maxValueLength(),
        statedVersion == 0 ? defaultVersion : statedVersion,
        bootstrapFormatVersion(),
        List.of());
  }

  List<Member> protocolMembers() {
    return listedMembers.stream()
        .map(each -> each.member().withAddress(each.endpoint().toString()))
        .toList();
  }

  int acceptorCount() {
    return (int) protocolMembers().stream().filter(Member::isAcceptor).count();
  }

  int quorum(final Setting<Long> setting) {
    return get(setting) == 0 ? acceptorCount() / 2 + 1 : getInt(setting);
  }

  public ReplicaSettings replicaSettings() {
    final ReplicaSettings defaults = ReplicaSettings.defaults(1, Configuration.servers(1));
    return new ReplicaSettings(
        nodeId(),
        self().member().isLearner(),
        configuration(),
        windowInstances(),
        termLength(),
        heartbeatIntervalNs(),
        TimeUnit.MILLISECONDS.toNanos(electionTimeoutMs()),
        defaults.retryIntervalNs(),
        defaults.applyLimit());
  }

  /** A few lost heartbeats must not start an election. A small node saves CPU time. */
  private long heartbeatIntervalNs() {
    return TimeUnit.MILLISECONDS.toNanos(
        Math.min(profile() == Profile.SMALL ? 50 : 25, electionTimeoutMs() / 4));
  }

  /** The length of the longest batch whose Accept fits one datagram. */
  public int batchLength() {
    final int headerLength =
        DataHeaderFlyweight.HEADER_LENGTH
            + MessageHeaderEncoder.ENCODED_LENGTH
            + AcceptEncoder.BLOCK_LENGTH
            + AcceptEncoder.valueHeaderLength();
    return mtu() - headerLength - (encryptsDatagrams() ? NodeSettings.ENCRYPTION_OVERHEAD : 0);
  }

  /** Returns true if the datagrams between members are encrypted and authenticated. */
  public boolean encryptsDatagrams() {
    return tls() != null && !get(NodeSettings.NETWORK_ENCRYPTED);
  }

  /** The length of the longest value in the log. */
  public int maxValueLength() {
    // With TLS, a change of the configuration holds certificates.
    return Math.max(
        BatchBuilder.maxLength(batchLength(), maxCommandLength()),
        tls() == null ? 0 : Configuration.MAX_LENGTH);
  }

  /** The admin token, or null if there is none. */
  public String adminToken() {
    return adminToken;
  }

  /** The token that allows only reading, or null if reading needs no token. */
  public String readToken() {
    return readToken;
  }

  /** The authoriser, or null if every client may do everything. */
  public Authoriser authoriser() {
    return authoriser;
  }

  /** The throttle, or null if every request passes. */
  public Throttle throttle() {
    return throttle;
  }

  /** The filter, or null if every subscriber reads every event. */
  public EventFilter eventFilter() {
    return eventFilter;
  }

  /** Returns the wall clock. The default one has state, so each call creates another. */
  public EpochNanoClock wallClock() {
    return wallClock == null ? new HostWallClock() : wallClock;
  }

  public NetworkTap networkTap() {
    return networkTap;
  }

  public NodeConfig withNetworkTap(final NetworkTap tap) {
    final NodeConfig copy = new NodeConfig(this);
    copy.networkTap = tap;
    return copy;
  }

  /** The local address of all listening sockets. The first call may look up host names. */
  public Endpoint bindAddress() {
    return bind().endpoint();
  }

  public synchronized BindAddress bind() {
    if (bind == null) {
      final List<Endpoint> peers =
          (hasIdentity() ? clusterMembers() : listedMembers)
              .stream()
                  .map(ClusterMember::endpoint)
                  .filter(endpoint -> !endpoint.equals(ownEndpoint()))
                  .toList();
      bind =
          BindAddress.choose(
              get(NodeSettings.BIND_ADDRESS), ownEndpoint(), peers, HostNames.SYSTEM);
    }
    return bind;
  }

  public List<Integer> preferredLeaders() {
    final String ids = get(NodeSettings.PREFERRED_LEADERS);
    return ids.isBlank()
        ? List.of()
        : Arrays.stream(ids.split(",")).map(id -> Integer.valueOf(id.strip())).toList();
  }

  /** The effective limit on the journal: journal.max.bytes, or else what the heap can index. */
  public long journalLimitBytes() {
    return journalMaxBytes() > 0 ? journalMaxBytes() : indexableJournalBytes;
  }

  /** The application's name. It is empty only if there is no state machine to derive it from. */
  public String applicationName() {
    return get(NodeSettings.APPLICATION_NAME);
  }

  public long clusterId() {
    return get(NodeSettings.CLUSTER_ID);
  }

  public int nodeId() {
    return getInt(NodeSettings.NODE_ID);
  }

  public String members() {
    return get(NodeSettings.MEMBERS);
  }

  public Path dataDirectory() {
    return Path.of(get(NodeSettings.DATA_DIR));
  }

  public boolean bootstrap() {
    return get(NodeSettings.BOOTSTRAP);
  }

  public Durability durability() {
    return get(NodeSettings.DURABILITY);
  }

  public Profile profile() {
    return get(NodeSettings.PROFILE);
  }

  public int windowInstances() {
    return getInt(NodeSettings.WINDOW_INSTANCES);
  }

  public int maxCommandLength() {
    return getInt(NodeSettings.MAX_COMMAND_LENGTH);
  }

  public long electionTimeoutMs() {
    return get(NodeSettings.ELECTION_TIMEOUT_MS);
  }

  public long leaseMs() {
    return get(NodeSettings.LEASE_MS);
  }

  public IdleStrategyType idleStrategy() {
    return get(NodeSettings.IDLE_STRATEGY);
  }

  public int cpu() {
    return getInt(NodeSettings.CPU);
  }

  public WarmUpMode warmUp() {
    return get(NodeSettings.WARM_UP);
  }

  public long warmUpTimeoutMs() {
    return get(NodeSettings.WARM_UP_TIMEOUT_MS);
  }

  /** The workload of the warm-up, or null if the program that runs the node has given none. */
  public WarmUpWorkload warmUpWorkload() {
    return warmUpWorkload;
  }

  public DriverMode driverMode() {
    return get(NodeSettings.DRIVER_MODE);
  }

  public String aeronDirectory() {
    return get(NodeSettings.AERON_DIR);
  }

  public int mtu() {
    return getInt(NodeSettings.MTU);
  }

  public int termLength() {
    return getInt(NodeSettings.TERM_LENGTH);
  }

  public int segmentLength() {
    return getInt(NodeSettings.SEGMENT_LENGTH);
  }

  public long snapshotIntervalBytes() {
    return get(NodeSettings.SNAPSHOT_INTERVAL_BYTES);
  }

  public long diskReserveBytes() {
    return get(NodeSettings.DISK_RESERVE_BYTES);
  }

  public long journalMaxBytes() {
    return get(NodeSettings.JOURNAL_MAX_BYTES);
  }

  /** Returns the budget of the history. This may ask the file system for its size. */
  public long historyMaxBytes() {
    return HistoryBudget.bytes(get(NodeSettings.HISTORY_MAX_BYTES), dataDirectory());
  }

  /** Returns the number of snapshots from which the node must be able to start. */
  public int keptSnapshots() {
    return HistoryBudget.isZero(get(NodeSettings.HISTORY_MAX_BYTES)) ? 1 : 2;
  }

  public int sessionLimit() {
    return getInt(NodeSettings.SESSION_LIMIT);
  }

  public long replyCacheBytes() {
    return get(NodeSettings.REPLY_CACHE_BYTES);
  }

  public int replyBufferLength() {
    return getInt(NodeSettings.REPLY_BUFFER_LENGTH);
  }

  public String httpPort() {
    return get(NodeSettings.HTTP_PORT);
  }

  public boolean hasHttp() {
    return !httpPort().equals(NodeSettings.OFF);
  }

  /** Returns whether the node has a feed. A witness applies no commands, so it never has one. */
  public boolean hasFeed() {
    return isFeedEnabled() && self().member().isLearner();
  }

  /** Returns true if {@code feed.readers} gives a principal the event feed. */
  public boolean isFeedReader(final String principal) {
    final List<String> readers = List.of(get(NodeSettings.FEED_READERS).strip().split("\\s*,\\s*"));
    return readers.contains("*") || readers.contains(principal);
  }

  public boolean isFeedEnabled() {
    return !FeedBudget.isZero(get(NodeSettings.FEED_MAX_BYTES));
  }

  /** Returns true if the operator has not sized the feed, so the service may well not use it. */
  public boolean isFeedAutomatic() {
    return get(NodeSettings.FEED_MAX_BYTES).equals(FeedBudget.AUTO);
  }

  /** Returns the budget of the feed. This may ask the file system for its size. */
  public long feedMaxBytes() {
    return FeedBudget.bytes(get(NodeSettings.FEED_MAX_BYTES), dataDirectory());
  }
}
