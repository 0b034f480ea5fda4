package io.synod.bench.compare;

import io.aeron.Aeron;
import io.synod.bench.aeroncluster.AeronClusterSettings.Threads;
import io.synod.bench.load.Idle;
import io.synod.bench.load.Pacing;
import io.synod.bench.network.EmulatedNetwork;
import io.synod.bench.network.NetworkNamespace;
import io.synod.bench.network.NetworkOptions;
import io.synod.bench.orders.OrderMap;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.report.HostInfo;
import io.synod.bench.report.Report;
import io.synod.bench.report.ReportOptions;
import io.synod.cli.Arguments;
import io.synod.cli.Choice;
import io.synod.cli.DurationConverter;
import io.synod.cli.FileProblem;
import io.synod.cli.JvmFlags;
import io.synod.cli.UserException;
import io.synod.server.internal.runtime.OwnedDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * Runs {@code synod bench compare}, which measures Synod, Aeron Cluster and the plain Aeron
 * baseline under the same loads and in the same situations. It turns the options into a {@link
 * Plan}.
 */
@Command(
    name = "compare",
    description = {
      "Compares Synod, Aeron Cluster and bare Aeron.",
      "The systems run interleaved, each in new JVMs, on loopback or on --hosts. Writes a page with tables, plots"
          + " and all settings. Separate multiple values of an option with commas. --quick"
          + " defaults to one short round.",
      "large-state defaults to --rate=5000 and the idle strategy that each system ships with. It exits with 1 if Synod has an unplanned election."
    })
public final class CompareCommand implements Callable<Integer> {

  /** The value in {@link #loads} that stands for the open loops. */
  private static final int OPEN = 0;

  private static final int MAX_STATE_MB = 100_000;
  private static final int MAX_ORDER_LENGTH = 1344;

  /** The memory of the client, and that of three nodes outside their heaps. */
  private static final long OTHER_MEMORY_MIB = 2560;

  @Spec private CommandSpec spec;
  @Mixin private ReportOptions options;
  @Mixin private NetworkOptions networks;

  @Option(
      names = "--situations",
      paramLabel = "NAME",
      split = ",",
      defaultValue = "steady",
      description =
          "Any of steady, failover, many-clients, reads and interfaces, or large-state alone (default: ${DEFAULT-VALUE}). Only steady covers several --loads, --payloads and kinds of storage, and runs on --hosts.")
  private List<Situation> situations;

  @Option(
      names = "--sessions",
      paramLabel = "N",
      description = "Sessions of many-clients (default: 1000; with --quick: 100).")
  private Integer sessions;

  @Option(
      names = "--storage",
      paramLabel = "disk|memory",
      split = ",",
      defaultValue = "disk",
      description =
          "Whether the nodes keep their files in --data or in /dev/shm (default: ${DEFAULT-VALUE}).")
  private List<Storage> storages;

  @Option(
      names = "--state-sizes",
      paramLabel = "MB",
      split = ",",
      description =
          "Sizes of the state on the heap in large-state (default: 10,1000,2000; with --quick: 10).")
  private List<Integer> stateSizes;

  @Option(
      names = "--collector",
      paramLabel = "zgc|serial|g1|shenandoah",
      description = "Garbage collector of all nodes and clients (default: that of synod node).")
  private CollectorChoice collector = CollectorChoice.DEFAULT;

  @Option(
      names = "--port",
      paramLabel = "N",
      defaultValue = "9000",
      description = "First port (default: ${DEFAULT-VALUE}).")
  private int port;

  @Option(
      names = "--hosts",
      paramLabel = "[USER@]HOST",
      split = ",",
      description =
          "Three hosts for the nodes, which are started with ssh. The leader runs on the first, and the"
              + " client on this host (default: everything runs on loopback).")
  private List<String> hosts;

  @Option(
      names = "--rsh",
      paramLabel = "COMMAND",
      defaultValue = "ssh -T -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=10",
      description =
          "The remote shell for --hosts. Its two further arguments are a host and a command line (default: ${DEFAULT-VALUE}).")
  private String rsh;

  @Option(
      names = "--remote-synod",
      paramLabel = "COMMAND",
      defaultValue = "synod",
      description = "The command that runs Synod on --hosts (default: ${DEFAULT-VALUE}).")
  private String remoteSynod;

  @Option(
      names = "--systems",
      paramLabel = "NAME",
      split = ",",
      defaultValue = "aeron-cluster,synod,synod-tls,baseline,round-trip,tcp-echo",
      description =
          "Systems under test (default: ${DEFAULT-VALUE}). synod-tls does not run on --hosts. baseline is bare Aeron. order-book runs the exchange on Synod."
              + " synod-adapter runs Aeron Cluster's echo service on Synod."
              + " round-trip is one echo over plain Aeron; latencies are also given in multiples of it."
              + " tcp-echo is the reference for many-clients.")
  private List<SystemUnderTest> systems;

  @Option(
      names = "--payloads",
      paramLabel = "BYTES",
      split = ",",
      defaultValue = "64",
      description =
          "Command lengths, from 8 to 65536. The bare systems run only those that fit a datagram (default: ${DEFAULT-VALUE}).")
  private List<Integer> payloads;

  @Option(
      names = "--orders",
      paramLabel = "FILE",
      description =
          "A LOBSTER message file that order-book replays repeatedly (default: a generated flow).")
  private Path orders;

  @Option(
      names = "--durability",
      paramLabel = "replicated|durable",
      split = ",",
      defaultValue = "replicated",
      description = "Whether to fsync before acknowledging (default: ${DEFAULT-VALUE}).")
  private List<Level> levels;

  @Option(
      names = "--loads",
      paramLabel = "N|open",
      split = ",",
      converter = LoadConverter.class,
      defaultValue = "256,1,open",
      description =
          "Commands in flight in a closed loop, or an open loop at each --rate (default: ${DEFAULT-VALUE}).")
  private List<Integer> loads;

  @Option(
      names = "--rate",
      paramLabel = "N",
      split = ",",
      description =
          "Commands per second of the open loop. A system stops at the first rate that overloads it. The situation reads sends its commands at the first rate (default: 10000,50000,100000; with --quick: 10000).")
  private List<Long> rates;

  @Option(names = "--rounds", paramLabel = "N", description = "Repetitions (default: 3).")
  private Integer rounds;

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "Warm-up under each load (default: 60s; with --quick: 15s).")
  private Duration warmUp;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "How long each load or period is measured (default: 60s; with --quick: 2s).")
  private Duration duration;

  @Option(
      names = "--aeron-cluster-idle-strategy",
      paramLabel = "busy-spin|yield|yield-only|back-off",
      description =
          "Aeron Cluster's idle strategy; yield also sleeps occasionally (default: try each and use"
              + " the best, which takes four minutes; with --quick: yield,"
              + " or auto with --hosts).")
  private Idle idle;

  @Option(
      names = "--aeron-cluster-threads",
      paramLabel = "shared|invoker",
      defaultValue = "shared",
      description =
          "A thread each for the media driver and the archive, or one for both (default: ${DEFAULT-VALUE}).")
  private Threads threads;

  @Option(
      names = "--idle-strategy",
      paramLabel = "auto|busy-spin|yield|back-off",
      description =
          "Idle strategy of Synod, the baseline and the clients (default: auto)."
              + " busy-spin needs a core for each thread.")
  private Idle idleStrategy = Idle.AUTO;

  @Option(
      names = "--mtu",
      paramLabel = "BYTES",
      description =
          "MTU of every system, a multiple of 32 from 1408 to 65504 (default: 1408, as in synod init).")
  private int mtu = Deployment.MIN_MTU;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory on the disk to measure, on the nodes' hosts (default: the temporary directory).")
  private Path data;

  /** See {@link TrialRunner#saved}. */
  private final Path saved;

  private RemoteHosts remote = RemoteHosts.NONE;
  private Plan plan;
  private Results results;
  private Map<String, Object> conditions;

  private enum Level {
    REPLICATED,
    DURABLE
  }

  private enum Storage {
    DISK,
    MEMORY
  }

  private static final class LoadConverter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(final String text) {
      try {
        return "open".equalsIgnoreCase(text)
            ? OPEN
            : Pacing.closed(Integer.parseInt(text)).window();
      } catch (final IllegalArgumentException e) {
        throw new TypeConversionException(
            "'" + text + "' is neither open nor a number from 1 to " + Pacing.MAX_WINDOW);
      }
    }
  }

  /** Creates a command that runs all of its trials. */
  public CompareCommand() {
    this(null);
  }

  /**
   * Creates a command that saves its trials in a directory, and skips those that it finds there.
   */
  CompareCommand(final Path saved) {
    this.saved = saved;
  }

  @Override
  public Integer call() throws Exception {
    prepare();
    compare().checkLargeStates();
    return 0;
  }

  /** Checks the options and this host, and returns the plan. */
  Plan prepare() throws IOException, InterruptedException {
    Arguments.checkRange(spec, "--rounds", orDefault(rounds, 1, 3), 1, 1000);
    rates().forEach(rate -> Arguments.checkRange(spec, "--rate", rate, 1, Pacing.MAX_RATE));
    Arguments.checkRange(spec, "--port", port, Deployment.MIN_PORT, Deployment.MAX_PORT);
    Arguments.checkRange(spec, "--sessions", orDefault(sessions, 100, 1000), 20, 10_000);
    if (situations.contains(Situation.LARGE_STATE)) {
      applyLargeStateDefaults();
      checkLargeState();
    }
    checkHosts();
    checkStorage();
    Arguments.checkRange(spec, "--mtu", mtu, Deployment.MIN_MTU, Deployment.MAX_MTU);
    Arguments.check(spec, mtu % 32 == 0, "--mtu=" + mtu + " is not a multiple of 32");
    final Idle clusterIdle = idle == null ? defaultIdle() : idle;
    plan =
        plan(
            new Tuning(
                clusterIdle, clusterIdle, clusterIdle, threads, idleStrategy, mtu, collector));
    checkSystems();
    checkOrders();
    Arguments.createDirectory("--data", localData());
    if (!networks.areLoopback()) {
      // Fail now if this host cannot delay packets, and not after the trials on loopback.
      NetworkNamespace.launcher();
    }
    return plan;
  }

  /** Runs the plan that {@link #prepare} has made, and writes its report. */
  Results compare() throws Exception {
    options.run("comparison", "Synod, Aeron Cluster and bare Aeron", this::run);
    return results;
  }

  /** Returns the conditions in the report of {@link #compare}. */
  Map<String, Object> conditions() {
    return conditions;
  }

  private void applyLargeStateDefaults() {
    rates = Objects.requireNonNullElse(rates, List.of(5_000L));
    idle = Objects.requireNonNullElse(idle, Idle.BACK_OFF);
  }

  private void checkLargeState() throws IOException {
    Arguments.check(
        spec,
        situations.size() == 1,
        "large-state has its own defaults: run it without other --situations");
    final Setup setup = setups().get(0);
    Arguments.checkRange(
        spec, "--payloads", setup.length(), OrderMap.MIN_COMMAND_LENGTH, MAX_ORDER_LENGTH);
    final long availableMib = HostInfo.availableMemory() >> 20;
    for (final int size : statesMb()) {
      Arguments.checkRange(spec, "--state-sizes", size, 1, MAX_STATE_MB);
      final long heapMib = setup.withState(size).heapMib();
      final long neededMib = LoopbackCluster.NODES * heapMib + OTHER_MEMORY_MIB;
      if (neededMib > availableMib) {
        throw new UserException(
            String.format(
                Locale.ROOT,
                "a state of %,d MB needs %,d MiB of memory, including three heaps of %,d MiB, but %,d MiB are available: free some, or choose smaller --state-sizes",
                size,
                neededMib,
                heapMib,
                availableMib));
      }
    }
  }

  private List<Integer> statesMb() {
    return orDefault(stateSizes, List.of(10), List.of(10, 1000, 2000));
  }

  private void checkSystems() {
    for (final Situation situation : situations) {
      Arguments.check(
          spec,
          plan.trials(1).stream().anyMatch(trial -> trial.situation() == situation),
          "--situations=%s needs one of these --systems: %s"
              .formatted(
                  Choice.word(situation),
                  situation.systems().stream()
                      .map(Choice::word)
                      .collect(Collectors.joining(", "))));
    }
  }

  /** Reads the file now, so that a mistake in it does not end the comparison after an hour. */
  private void checkOrders() {
    if (orders != null) {
      Arguments.check(
          spec,
          systems.contains(SystemUnderTest.ORDER_BOOK),
          "--orders needs order-book in --systems");
      FileProblem.checkReadable("--orders", orders);
      SystemUnderTest.ORDER_BOOK.source(0, orders.toString());
    }
  }

  private void checkHosts() {
    if (hosts != null) {
      Arguments.check(
          spec,
          hosts.size() == LoopbackCluster.NODES,
          "--hosts needs three hosts, separated by commas");
      Arguments.check(
          spec,
          situations.stream().allMatch(Situation.STEADY::equals),
          "only --situations=steady can run on several --hosts");
      Arguments.check(
          spec, networks.areLoopback(), "--round-trip cannot be emulated between --hosts");
      Arguments.check(
          spec,
          !storages.contains(Storage.MEMORY),
          "to measure in memory on --hosts, use --data=/dev/shm instead of --storage");
    }
  }

  private void checkStorage() {
    Arguments.check(
        spec,
        !storages.contains(Storage.MEMORY) || !levels.contains(Level.DURABLE),
        "an fsync does nothing in memory: measure --durability=durable with --storage=disk");
    Arguments.check(
        spec,
        !storages.contains(Storage.MEMORY)
            || HostInfo.isMemory(HostInfo.disk(OwnedDirectory.memory())),
        "--storage=memory needs a writable tmpfs at /dev/shm");
  }

  /** Returns the directory of the trials on this host. */
  private Path localData() {
    return hosts == null && data != null ? data : Path.of(System.getProperty("java.io.tmpdir"));
  }

  private Idle defaultIdle() {
    return hosts == null ? Idle.YIELD : Idle.AUTO;
  }

  private void run(final Report report) throws IOException, InterruptedException {
    if (hosts != null) {
      remote = RemoteHosts.contact(hosts, rsh, remoteSynod, data, report);
      plan = plan(plan.tuning());
    } else {
      report.condition("disk", HostInfo.disk(localData()));
      if (HostInfo.isMemory(HostInfo.disk(localData()))) {
        report.progress(
            localData() + " is in memory, where fsync does nothing; choose a disk with --data");
      }
    }
    report.condition("Aeron", Aeron.class.getPackage().getImplementationVersion());
    report.condition("rounds", plan.rounds());
    report.condition("warm-up under each load", plan.workload().warmUpMs() / 1e3 + " s");
    report.condition("duration of each load", plan.workload().measuredMs() / 1e3 + " s");
    report.condition("Aeron Cluster's threads", threads);
    report.condition("idle strategy of the other systems", Choice.word(idleStrategy));
    report.condition(
        "orders", orders == null ? SystemUnderTest.ORDERS : orders.getFileName().toString());
    report.condition("MTU", mtu);
    plan.tuning().collector().jvmFlags().stream()
        .filter(flag -> flag.matches("-XX:\\+Use\\w+GC"))
        .forEach(flag -> report.condition("collector", flag.substring("-XX:+Use".length())));
    if (situations.contains(Situation.LARGE_STATE)) {
      report.condition("commands/s", rates().get(0));
      statesMb().stream()
          .map(plan.setups().get(0)::withState)
          .forEach(
              each ->
                  report.condition(
                      "state of " + each.describeState(),
                      "%,d orders in a heap of %,d MiB".formatted(each.orders(), each.heapMib())));
    }
    report.condition(
        "flags of every JVM",
        "`%s %s`"
            .formatted(
                String.join(" ", collector.jvmFlags()), String.join(" ", JvmFlags.current())));
    if (idle == null
        && !options.isQuick()
        && situations.contains(Situation.STEADY)
        && systems.contains(SystemUnderTest.AERON_CLUSTER)) {
      plan = plan(IdleSearch.tune(plan, report));
    } else {
      report.condition("Aeron Cluster's idle strategy", Choice.word(plan.tuning().idle()));
    }
    results = new Comparison(plan, report).run();
    conditions = report.conditions();
  }

  private Plan plan(final Tuning tuning) {
    return new Plan(
        orDefault(rounds, 1, 3),
        situations.stream().distinct().toList(),
        systems.stream().distinct().sorted().toList(),
        setups(),
        pacings(),
        new TrialSizes(
            orDefault(warmUp, Duration.ofSeconds(15), Duration.ofSeconds(60)).toMillis(),
            orDefault(duration, Duration.ofSeconds(2), Duration.ofSeconds(60)).toMillis(),
            rates().get(0),
            orDefault(sessions, 100, 1000),
            statesMb(),
            orders == null ? null : orders.toAbsolutePath().toString()),
        port,
        tuning,
        new TrialRunner(localData(), saved),
        remote);
  }

  private List<Long> rates() {
    return orDefault(rates, List.of(10_000L), List.of(10_000L, 50_000L, 100_000L));
  }

  /** The open loops come last and in ascending order, because an overload ends a trial. */
  private List<Pacing> pacings() {
    return loads.stream()
        .flatMap(
            load ->
                load == OPEN ? rates().stream().map(Pacing::open) : Stream.of(Pacing.closed(load)))
        .distinct()
        .sorted(Comparator.comparingLong(Pacing::ratePerSecond))
        .toList();
  }

  private List<Setup> setups() {
    for (final int length : payloads) {
      Arguments.checkRange(
          spec, "--payloads", length, Deployment.MIN_PAYLOAD, Deployment.MAX_PAYLOAD);
    }
    final Set<Setup> setups = new LinkedHashSet<>();
    for (final Level level : levels) {
      for (final Storage storage : storages) {
        for (final int length : payloads) {
          for (final EmulatedNetwork network : networks.all()) {
            setups.add(
                new Setup(level == Level.DURABLE, storage == Storage.MEMORY, length, network, 0));
          }
        }
      }
    }
    return List.copyOf(setups);
  }

  private <T> T orDefault(final T given, final T quickDefault, final T fullDefault) {
    return given != null ? given : options.isQuick() ? quickDefault : fullDefault;
  }
}
