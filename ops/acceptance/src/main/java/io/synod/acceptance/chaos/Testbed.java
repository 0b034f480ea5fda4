package io.synod.acceptance.chaos;

import io.synod.bench.process.ProcessCluster;
import io.synod.bench.process.Shell;
import io.synod.cli.AdminClient;
import io.synod.cli.ChildProcess;
import io.synod.cli.Choice;
import io.synod.cli.UserException;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.internal.storage.datadir.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/**
 * The hosts of one round, connected by a bridge. The campaign names a node by the number of its
 * host, which is also its member id until it is replaced. This changes the network and the mounts
 * of the calling process, so it may only be created inside a {@link Sandbox}.
 */
final class Testbed extends ProcessCluster {
  static final long CLUSTER_ID = 29;

  private static final int PORT = 9000;
  private static final String ADMIN_TOKEN_FILE = "admin-token";
  private static final int BRIDGE_ID = 254;

  /** With the writers, these are more sessions than a node reads without its selector. */
  private static final int IDLE_CLIENTS = 7;

  private static final long IDLE_POLL_MS = 8;

  /** The session of a killed client must outlive any restart. */
  private static final int SESSION_TIMEOUT_MS = 300_000;

  /** Much shorter than the scenario, so that a client that fails to follow loses its session. */
  private static final int MEMBERSHIP_SESSION_TIMEOUT_MS = 30_000;

  private static final int SESSION_LIMIT = 16;

  /** Each killed gateway leaves the sessions of its accounts behind. */
  private static final int EXCHANGE_SESSION_LIMIT = 64;

  private static final String SET_UP =
      """
      mount -t tmpfs -o mode=700 hosts "$1"
      mount --make-shared "$1"
      ip link set lo up
      ip link add name br0 mtu 1500 type bridge
      ip addr add "$2/24" dev br0
      ip link set br0 address 02:00:00:00:00:fe up
      """;

  /**
   * Small files and windows make every round roll and delete segments, take snapshots, and catch up
   * across more than one window.
   */
  private static final String SETTINGS =
      """
      idle.strategy=back-off
      warm.up.timeout.ms=5s
      election.timeout.ms=500
      window.instances=128
      segment.length=1048576
      snapshot.interval.bytes=4194304
      history.max.bytes=4194304
      disk.reserve.bytes=4194304
      state.hash.interval.ms=100
      """;

  private final RoundPlan plan;
  private final Topology topology;
  private final Path output;
  private final Path scratch;
  private final Map<Integer, EmulatedHost> hosts = new TreeMap<>();
  private final Map<Integer, Volume> disks = new TreeMap<>();
  private final Set<Integer> nodes = new TreeSet<>();
  private final Map<Integer, AdapterClient> clients = new TreeMap<>();

  /** Null without TLS. */
  private final TemporaryAuthority authority;

  private final AdminClient admin;

  /** These run in this process, and only keep their sessions alive. */
  private List<AsyncClient> idleClients = List.of();

  private int kills;
  private Path clientSettings;

  /**
   * Creates the hosts and does not start their processes.
   *
   * @param output takes the settings, logs and histories.
   */
  Testbed(final RoundPlan plan, final Path output) throws IOException, InterruptedException {
    this.plan = plan;
    topology = plan.topology();
    this.output = output;
    scratch = Files.createDirectories(output.resolve("hosts"));
    Shell.run(SET_UP, scratch, EmulatedHost.address(BRIDGE_ID));
    // The exchange tells its accounts apart by their certificates.
    final boolean hasTls = topology.hasTls || plan.isExchange();
    authority = hasTls ? new TemporaryAuthority(scratch, CLUSTER_ID) : null;
    final String token = UUID.randomUUID().toString();
    TemporaryAuthority.write(scratch, ADMIN_TOKEN_FILE, token);
    admin =
        hasTls
            ? new AdminClient(TlsContext.of(operatorDirectory()), null, null)
            : new AdminClient(null, null, token);
    installRelease(1);
    nodes.addAll(topology.nodes());
    for (final int id : nodes) {
      addNode(id);
      Files.write(settingsFile(id), bootstrapSettings(id));
    }

    for (final int id : clientHosts()) {
      if (plan.isExchange()) {
        addGateway(id);
      } else {
        addClient(id);
      }
    }
  }

  static Endpoint endpoint(final int node) {
    return new Endpoint(EmulatedHost.address(node), PORT);
  }

  EmulatedHost host(final int id) {
    return hosts.get(id);
  }

  Volume disk(final int node) {
    return disks.get(node);
  }

  SyncDelay syncDelay(final int node) {
    return new SyncDelay(scratch.resolve(node + "/sync-delay"));
  }

  /** Whether a node has begun a snapshot and has not published it yet. */
  boolean isSaving(final int node) {
    return Files.exists(dataDirectory(node).resolve("snapshots/own.part"));
  }

  /** The hosts of the current members. */
  List<Integer> nodes() {
    return List.copyOf(nodes);
  }

  /** The hosts that have ever run a node. */
  List<Integer> allNodes() {
    return disks.keySet().stream().filter(id -> !clientHosts().contains(id)).toList();
  }

  /** The hosts of the clients, or of the gateways in an exchange round. */
  List<Integer> clientHosts() {
    return plan.isExchange() ? Venue.GATEWAYS : Schedule.CLIENTS;
  }

  /** Returns a new context for a client in this process, with the settings of an adapter. */
  ClientContext adapterContext() {
    return ClientContext.load(clientSettings);
  }

  /** Returns a new context for a client in this process. This needs TLS. */
  ClientContext clientContext(final String name) {
    return new ClientContext()
        .clusterId(CLUSTER_ID)
        .ingressEndpoints(addresses().split(","))
        .tls(clientDirectory(name));
  }

  AdminClient admin() {
    return admin;
  }

  /** The option with which a {@code synod} command gets an operator's rights. */
  String operatorOption() {
    return authority == null ? "--token=" + adminTokenFile() : "--identity=" + operatorDirectory();
  }

  /** The addresses of the current members, separated by commas. */
  String addresses() {
    return addresses(nodes);
  }

  /** The number of times that {@link #crash} has killed a node or a gateway. */
  int kills() {
    return kills;
  }

  /** Selects the release of the state machine for all nodes that start from now on. */
  void installRelease(final int release) throws IOException {
    Files.writeString(releaseFile(), Integer.toString(release));
  }

  /** Starts a node with {@code --join} on a new or wiped host. It waits until it is added. */
  void join(final int id) throws IOException, InterruptedException {
    if (!hosts.containsKey(id)) {
      addNode(id);
    }
    nodes.remove(id);
    Files.write(settingsFile(id), localSettings(id));
    host(id).setArguments(nodeArguments(id, "--join=" + addresses(), "--address=" + endpoint(id)));
    start(id);
    nodes.add(id);
  }

  /** Records that the node on a host is no longer a member. */
  void leave(final int id) {
    nodes.remove(id);
  }

  /** Kills a node or a client as a fault. */
  void crash(final int id) {
    kill(id);
    kills += disks.containsKey(id) ? 1 : 0;
  }

  /** Kills a node and deletes its data directory. */
  void wipe(final int id) throws IOException {
    crash(id);
    Directories.delete(dataDirectory(id));
    host(id).reboot();
  }

  /** Bootstraps the cluster and starts the clients. */
  void startAll() {
    topology.nodes().forEach(id -> start(id, "--set", "bootstrap=true"));
    clientHosts().forEach(this::start);
  }

  @Override
  protected ChildProcess launch(final int id, final List<String> arguments) {
    if (!clients.containsKey(id)) {
      return host(id).launch(arguments);
    }
    final ChildProcess adapter = host(id).launchAdapter(plan.adapter(id));
    clients.get(id).attach(adapter.process());
    return adapter;
  }

  /** Throws a {@link UserException} if a client has failed, or has lost its session. */
  void checkClients() {
    clients.values().forEach(AdapterClient::check);
    for (final AsyncClient client : idleClients) {
      if (client.isPermanentlyRejected()) {
        throw new UserException("an idle client has stopped: " + client.connectionProblem());
      }
    }
  }

  /** Kills all processes, and completes the clients' histories. */
  void killAll() throws InterruptedException {
    hosts.keySet().forEach(this::kill);
    for (final AdapterClient client : clients.values()) {
      client.awaitEnd();
    }
  }

  /** Copies the data directories to the output, because the disks vanish with the round. */
  void saveData() throws InterruptedException {
    for (final int id : disks.keySet()) {
      Shell.run(
          "[ ! -d \"$1\" ] || cp -a --sparse=always \"$1\" \"$2\"",
          dataDirectory(id),
          output.resolve("node-" + id + ".data"));
    }
  }

  private void addNode(final int id) throws IOException, InterruptedException {
    addHost(id, "node", nodeArguments(id));
    if (plan.isLargeState()) {
      host(id).useLargeHeap();
    }
    disks.put(id, new Volume(scratch.resolve(id + "/disk"), plan.hasLoopDevices()));
  }

  private List<String> nodeArguments(final int id, final String... options) {
    if (plan.isExchange()) {
      return List.of("node", settingsFile(id).toString(), "--application=exchange");
    }
    final List<String> arguments =
        new ArrayList<>(List.of("chaos-node", settingsFile(id).toString()));
    arguments.addAll(
        List.of("--applied=" + AppliedCommands.file(output, id), "--release=" + releaseFile()));
    if (plan.isLargeState()) {
      arguments.add("--bulk-entries=" + LargeStateScenario.ENTRIES);
    }
    if (plan.kind() == RoundPlan.Kind.FAULTS
        && plan.faults().stream()
            .anyMatch(fault -> fault.action == ChaosFault.Action.DELAY_SYNCS)) {
      arguments.add("--sync-delay=" + syncDelay(id).file());
    }
    arguments.addAll(List.of(options));
    return arguments;
  }

  private List<String> bootstrapSettings(final int id) {
    final String members =
        topology.nodes().stream()
            .map(node -> node + "=" + endpoint(node) + topology.roleSuffix(node))
            .collect(Collectors.joining(","));
    return List.of(
        "cluster.id=" + CLUSTER_ID,
        "node.id=" + id,
        "members=" + members,
        "quorum.phase1=" + topology.phase1,
        "quorum.phase2=" + topology.phase2,
        String.join("\n", localSettings(id)));
  }

  private List<String> localSettings(final int id) {
    final Map<String, String> tls =
        authority == null
            ? Map.of("tls.required", "false")
            : authority.nodeSettings(endpoint(id).toString());
    return List.of(
        "data.dir=" + dataDirectory(id),
        "session.timeout.ms="
            + (plan.isMembership() ? MEMBERSHIP_SESSION_TIMEOUT_MS : SESSION_TIMEOUT_MS),
        "feed.max.bytes=" + (plan.isExchange() ? "256MiB" : "0"),
        "session.limit=" + (plan.isExchange() ? EXCHANGE_SESSION_LIMIT : SESSION_LIMIT),
        "durability=" + Choice.word(topology.durability),
        tls.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n")),
        "warm.up=" + (plan.warmsUp() ? "auto" : "off"),
        "admin.token.file=" + adminTokenFile(),
        SETTINGS);
  }

  private void addClient(final int id) throws IOException, InterruptedException {
    final List<Integer> seeds = new ArrayList<>(topology.nodes());
    if (id == Schedule.READER) {
      // A read-only client uses the first node that answers, so it starts with the observer.
      seeds.removeIf(node -> !topology.isLearner(node));
      Collections.reverse(seeds);
    }
    final String name = "client-" + id;
    final Path directory =
        TemporaryAuthority.writeClientSettings(
            authority == null ? scratch.resolve(name) : clientDirectory(name),
            CLUSTER_ID,
            addresses(seeds));
    clientSettings = directory;
    clients.put(id, new AdapterClient(id, directory, plan, output));
    if (id == Schedule.READER && plan.seed() % 2 != 0 && !plan.isMembership()) {
      idleClients =
          Stream.generate(
                  () ->
                      AsyncClient.launch(
                          ClientContext.load(directory)
                              .idleStrategy(new SleepingMillisIdleStrategy(IDLE_POLL_MS))))
              .limit(IDLE_CLIENTS)
              .toList();
    }
    addHost(id, "client", List.of());
  }

  private static String addresses(final Collection<Integer> ids) {
    return ids.stream().map(id -> endpoint(id).toString()).collect(Collectors.joining(","));
  }

  private void addGateway(final int id) throws IOException, InterruptedException {
    final Path settings =
        TemporaryAuthority.write(
            output, "gateway-" + id + ".cfg", Venue.gatewaySettings(id, this::clientDirectory));
    addHost(id, "gateway", List.of());
    disks.put(id, new Volume(scratch.resolve(id + "/disk"), plan.hasLoopDevices()));
    final List<String> arguments = new ArrayList<>(List.of("exchange", "gateway"));
    arguments.addAll(List.of("--nodes=" + addresses(), "--cluster=" + CLUSTER_ID));
    arguments.addAll(List.of("--sessions=" + settings, "--store=" + dataDirectory(id)));

    host(id).setArguments(arguments);
  }

  private void addHost(final int id, final String kind, final List<String> arguments)
      throws IOException, InterruptedException {
    final Path directory = Files.createDirectory(scratch.resolve(Integer.toString(id)));
    final Path log = output.resolve(kind + "-" + id + ".log");
    hosts.put(id, new EmulatedHost(id, kind + " " + id, directory, log, arguments));
  }

  private Path dataDirectory(final int node) {
    return disk(node).path().resolve("data");
  }

  private Path adminTokenFile() {
    return scratch.resolve(ADMIN_TOKEN_FILE);
  }

  private Path settingsFile(final int node) {
    return output.resolve("node-" + node + ".properties");
  }

  private Path releaseFile() {
    return scratch.resolve("release");
  }

  private Path clientDirectory(final String name) {
    return authority.directory(Role.CLIENT, name);
  }

  private Path operatorDirectory() {
    return authority.directory(Role.OPERATOR, "admin");
  }
}
