package io.synod.bench.aeroncluster;

import static io.synod.aeron.AuctionHouse.text;
import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Image;
import io.aeron.cluster.ClusterTool;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.service.Cluster;
import io.synod.aeron.AuctionHouse;
import io.synod.aeron.ClusteredServiceMachine;
import io.synod.aeron.HabitualService;
import io.synod.aeron.Inbox;
import io.synod.aeron.LeadingAuctionHouse;
import io.synod.aeron.SynodCluster;
import io.synod.cli.ChildProcess;
import io.synod.cli.Synod;
import io.synod.client.ClientContext;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records logs on Aeron Cluster, and tries and moves their services. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class MigrationTest {
  private static final String ENDPOINT = TestPorts.endpoint();
  private static final String GUIDE = "engine/docs/guides/migrating-from-aeron-cluster.md";

  @TempDir private Path directory;

  /** The directory of the member whose files are read. */
  private Path member;

  @Test
  void shouldMoveTheAuctionsAndTimersOfASnapshotAndOfTheLogAfterIt() throws IOException {
    try (OnAeron aeron = new OnAeron(directory, AuctionHouse::new)) {
      member = aeron.member(aeron.leader());
      aeron.call("open 1 3600000", 1);
      aeron.call("open 5 3600000", 1);
      aeron.call("bid 1 70", 1);
      aeron.snapshot();
      assertImportFails(AuctionHouse.class, "is running");
      aeron.call("withdraw 5", 1);
      aeron.call("open 2 3600000", 1);
      aeron.call("open 4 10", 2);
      // This timer is pending at the end, unless the machine stalls.
      aeron.call("open 3 8000", 1);
      aeron.stop(aeron.leader());
    }
    final List<String> before = listFiles();

    assertMatches(
        "with 2 restarts.*Aeron's snapshot +it loads.*has passed", trial(0, AuctionHouse.class));
    assertImportFails(AuctionHouse.class, "two possible starts");
    assertMatches(
        "from +Aeron's snapshot.*6 events after .* may be uncommitted.*timers +3\nservice messages +0\nsessions to close 1",
        run(
            0,
            "import",
            AuctionHouse.class,
            "--from-snapshot",
            "--to=" + directory.resolve("backup")));
    assertEquals(before, listFiles());

    final NodeContext context = restore(AuctionHouse.class);
    final Inbox inbox = new Inbox();
    try (SynodNode node =
            SynodNode.launch(context, ClusteredServiceMachine.of(new AuctionHouse()));
        SynodCluster client =
            SynodCluster.connect(
                new ClientContext().clusterId(7).ingressEndpoints(ENDPOINT), inbox)) {
      awaitAnswer(client, inbox, "list", "settled {3=1, 4=1}");
      awaitAnswer(client, inbox, "list", "open {1=70, 2=0}");
      awaitAnswer(client, inbox, "sessions", "1 open, {TIMEOUT=1, opened=2}");
      assertTrue(node.isLeader());
    }
  }

  /**
   * The balance depends on the original times, positions and session, and Aeron's snapshot is
   * empty.
   */
  @Test
  void shouldMoveAServiceWithoutASnapshotAsTheGuideSays() throws Exception {
    final String balance;
    try (OnAeron aeron = new OnAeron(directory, HabitualService.WithoutSnapshot::new)) {
      member = aeron.member(aeron.leader());
      aeron.call("stamp", 1);
      aeron.snapshot();
      aeron.call("stamp " + ".".repeat(30_000), 1);
      balance = aeron.answers.get(1);
      final List<String> abort = guide("java -cp aeron-all.jar io.aeron.cluster.ClusterTool", 1);
      final List<String> command = ChildProcess.javaCommand(List.of(), ClusterTool.class.getName());
      command.addAll(abort.subList(3, abort.size()));
      try (ChildProcess tool =
          ChildProcess.piped("ClusterTool", directory.resolve("tool.log"), command)) {
        await(() -> aeron.poll() && !tool.process().isAlive());
      }
      aeron.awaitEnd();
    }

    assertMatches("has saved nothing.*has passed", synod(0, guide("synod trial", 1)));
    assertMatches(
        "the beginning.*not used.*known to be committed", synod(0, guide("synod import", 1)));
    final List<String> init = guide("synod init", 1);
    init.addAll(List.of("--set=profile=small", "--set=warm.up=off"));
    synod(0, init);
    final List<ChildProcess> nodes = new ArrayList<>();
    try {
      for (int id = 1; id <= 3; id++) {
        synod(0, guide("synod restore", id));
        nodes.add(
            ChildProcess.start(
                "node",
                directory.resolve(id + ".log"),
                List.of("-Xmx192m", "-XX:TieredStopAtLevel=1"),
                guide("synod node new", id)));
      }
      await(() -> isHealthy(nodes));
      final Inbox inbox = new Inbox();
      try (SynodCluster client =
          SynodCluster.connect(ClientContext.load(directory.resolve("new/client-app")), inbox)) {
        awaitAnswer(client, inbox, "deposit 0", balance);
      }
      nodes.get(0).terminate();
      assertNotEquals(
          1, nodes.get(0).process().waitFor(), "the exit in onTerminate has blocked the stop");
    } finally {
      CloseHelper.closeAll(nodes);
    }
  }

  @Test
  void shouldKeepTheSeedOfALogAndTheTimersOfALeader() {
    try (OnAeron aeron = new OnAeron(directory, AuctionHouse::new)) {
      aeron.call("open 1 3600000", 1);
      aeron.snapshot();
    }
    for (int id = 0; id < 3; id++) {
      ClusterTool.seedRecordingLogFromSnapshot(
          directory.resolve("member-" + id + "/cluster").toFile());
    }
    try (OnAeron aeron = new OnAeron(directory, LeadingAuctionHouse::new)) {
      member = aeron.member(aeron.leader());
      aeron.call("open 2 3600000", 1);
      // The restarts of the trial fall among these actions, which call no callback.
      IntStream.range(0, 5).forEach(i -> aeron.snapshot());
    }

    assertMatches(
        "import with --as-leader.*with 2 restarts.*no later answer",
        trial(0, LeadingAuctionHouse.class));
    assertMatches(
        "snapshot at position 0.*timers +2",
        run(
            0,
            "import",
            LeadingAuctionHouse.class,
            "--from-beginning",
            "--as-leader",
            "--to=" + directory.resolve("backup")));
  }

  @Test
  void shouldFailAtAnExitAHoleOrTheRecordingLogOfAnotherCluster() throws Exception {
    final Path openCatalog = directory.resolve("catalog");
    try (OnAeron aeron = new OnAeron(directory, HabitualService::new)) {
      member = aeron.member(aeron.leader());
      aeron.call("deposit 1", 1);
      Files.copy(member.resolve("archive/archive.catalog"), openCatalog);
    }
    final List<String> arguments = guide("synod import", 1);
    arguments.set(arguments.size() - 1, HabitualService.Quitting.class.getName());
    try (ChildProcess tool =
        ChildProcess.start("import", directory.resolve("tool.log"), List.of(), arguments)) {
      assertEquals(1, tool.process().waitFor());
      assertMatches("has ended the process", Files.readString(directory.resolve("tool.log")));
    }

    final Path recordingLog = member.resolve("cluster/recording.log");
    final byte[] original = Files.readAllBytes(recordingLog);
    for (final long offsetMs : new long[] {-3_600_000, 3_600_000}) {
      final UnsafeBuffer shifted = new UnsafeBuffer(original.clone());
      shifted.getAndAddLong(RecordingLog.TIMESTAMP_OFFSET, offsetMs);
      Files.write(recordingLog, shifted.byteArray());
      assertImportFails(HabitualService.class, "from another time");
    }
    Files.write(recordingLog, original);

    Files.copy(
        openCatalog,
        member.resolve("archive/archive.catalog"),
        StandardCopyOption.REPLACE_EXISTING);
    final int secondFrame = 96;
    try (FileChannel log =
        FileChannel.open(member.resolve("archive/0-0.rec"), StandardOpenOption.WRITE)) {
      log.write(ByteBuffer.allocate(Integer.BYTES), secondFrame);
    }
    assertImportFails(HabitualService.class, "a hole after position " + secondFrame);
    assertImportFails(
        HabitualService.class,
        "no usable snapshot",
        "--from-snapshot",
        "--to-position=" + secondFrame);
  }

  @Test
  void shouldReportFaultyServicesAndRefuseFaultyRecordings() throws IOException {
    try (OnAeron aeron = new OnAeron(directory, HabitualService.Forgetful::new)) {
      member = aeron.member(aeron.leader());
      aeron.call("deposit 100 " + ".".repeat(70_000), 1);
      aeron.snapshot();
      aeron.call("deposit 1", 1);
    }

    assertMatches(
        "\"deposit 1\".*\"balance 101\".*\"balance 1\".*is incomplete.*Aeron's snapshot +the first differing.*70,012 bytes.*max.command.length=131072",
        trial(1, HabitualService.Forgetful.class));
    assertMatches("not deterministic", trial(1, HabitualService.Erratic.class));
    assertMatches(
        "unsupported calls +Cluster.context.. has no clusterDir",
        trial(1, HabitualService.Curious.class));
    assertMatches(
        "unsupported calls +\\S*Cluster.context.. has no",
        trial(1, HabitualService.Auditing.class));
    assertImportFails(
        HabitualService.Archiving.class, "null from archiveContext()", "--from-beginning");
    assertImportFails(HabitualService.Curious.class, "has no clusterDir()", "--from-beginning");

    final Path segment = member.resolve("archive/0-0.rec");
    try (FileChannel log = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      log.truncate(1_000);
    }
    assertImportFails(HabitualService.class, "truncated");
    Files.copy(member.resolve("archive/1-0.rec"), segment, StandardCopyOption.REPLACE_EXISTING);
    assertImportFails(HabitualService.class, "foreign", "--from-beginning");
    Files.delete(segment);
    assertMatches("missing", trial(1, HabitualService.class));
    Files.write(member.resolve("archive/archive.catalog"), new byte[7]);
    assertImportFails(HabitualService.class, "catalog");
    Files.createFile(member.resolve("cluster/cluster-mark-service-1.dat"));
    assertImportFails(HabitualService.class, "several services");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--from-snapshot", "--from-beginning"})
  void shouldKeepTheAppVersionAndFindMarkFilesElsewhere(final String start) throws IOException {
    member = directory.resolve("member");
    try (LoneMember aeron = new LoneMember(member, 0x20001, new Versioned())) {
      aeron.snapshot();
      assertImportFails(Versioned.class, "is running");
    }
    final Path link = Files.createFile(member.resolve("cluster/cluster-mark-service-1.lnk"));
    assertImportFails(Versioned.class, "several services");
    Files.delete(link);
    run(0, "import", Versioned.class, start, "--to=" + directory.resolve("backup"));
    final NodeContext context = restore(Versioned.class);

    // The second start loads a snapshot that Synod has saved.
    for (int i = 0; i < 2; i++) {
      final Versioned service = new Versioned();
      try (SynodNode node = SynodNode.launch(context, ClusteredServiceMachine.of(service))) {
        await(() -> service.announced != 0);
        assertEquals(List.of(0x20001, 0x20001), List.of(service.announced, service.ofContext));
        await(() -> node.takeSnapshot().handle((instance, e) -> e == null).join());
      }
    }
  }

  /** Notes the versions that it is told in a term in which it leads. */
  public static final class Versioned extends AuctionHouse {
    private Cluster started;
    private volatile int ofContext;
    private volatile int announced;

    @Override
    public void onStart(final Cluster cluster, final Image snapshot) {
      super.onStart(cluster, snapshot);
      started = cluster;
      ofContext = cluster.context().appVersion();
    }

    @Override
    public void onNewLeadershipTermEvent(
        final long termId,
        final long logPosition,
        final long timestamp,
        final long termBaseLogPosition,
        final int leaderId,
        final int logSessionId,
        final TimeUnit timeUnit,
        final int appVersion) {
      if (started.role() == Cluster.Role.LEADER) {
        announced = appVersion == 0 ? -1 : appVersion;
      }
    }
  }

  /** Restores the backup as a cluster of one node, and returns that node's settings. */
  private NodeContext restore(final Class<?> service) throws IOException {
    final Path settings = directory.resolve("node.properties");
    Files.writeString(
        settings,
        "cluster.id=7\nnode.id=1\nmembers=1="
            + ENDPOINT
            + "\ndata.dir="
            + directory.resolve("data"));
    synod(
        0,
        List.of(
            "restore",
            "--from=" + directory.resolve("backup"),
            "--application=" + service.getName(),
            settings.toString()));
    return NodeContext.load(settings).applicationName(service.getSimpleName());
  }

  /**
   * Returns the arguments of the guide's command with a prefix, for a node and with this test's
   * paths.
   */
  private List<String> guide(final String prefix, final int nodeId) {
    try {
      final String line =
          Files.readString(Path.of(System.getProperty("synod.project"), GUIDE))
              .replace("\\\n", "")
              .lines()
              .map(String::strip)
              .filter(each -> each.startsWith(prefix))
              .findFirst()
              .orElseThrow()
              .replaceAll(" (new|imported)", " " + directory + "/$1")
              .replace("node-1", "node-" + nodeId)
              .replace("node0", member.toString())
              .replace("their.jar", directory.toString())
              .replaceAll("host(\\d)", "127.0.0.1:239$10")
              .replace("com.acme.AuctionService", HabitualService.Exiting.class.getName());
      return Stream.of(line.split(" +")).skip(1).collect(Collectors.toCollection(ArrayList::new));
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isHealthy(final List<ChildProcess> nodes) {
    nodes.forEach(ChildProcess::checkAlive);
    final PrintWriter ignored = new PrintWriter(new StringWriter());
    return Synod.run(ignored, ignored, guide("synod status", 1).toArray(String[]::new)) == 0;
  }

  private static void awaitAnswer(
      final SynodCluster client, final Inbox inbox, final String command, final String answer) {
    await(
        () -> {
          client.offer(text(command), 0, command.length());
          client.pollEgress();
          return inbox.messages.contains(answer);
        });
  }

  private static void assertMatches(final String pattern, final String output) {
    assertTrue(output.matches("(?s).*" + pattern + ".*"), output);
  }

  private void assertImportFails(
      final Class<?> service, final String reason, final String... options) {
    final Path backup = directory.resolve("backup");
    final String output = run(1, "import", service, ArrayUtil.add(options, "--to=" + backup));
    assertTrue(output.contains(reason), output);
    assertFalse(Files.exists(backup));
  }

  private String trial(final int exitCode, final Class<?> service) {
    return run(exitCode, "trial", service, "--restarts=2");
  }

  private String run(
      final int exitCode, final String command, final Class<?> service, final String... options) {
    final Stream<String> common =
        Stream.of(
            command,
            "--cluster-dir=" + member.resolve("cluster"),
            "--archive-dir=" + member.resolve("archive"),
            "--application=" + service.getName());
    return synod(exitCode, Stream.concat(common, Stream.of(options)).toList());
  }

  private List<String> listFiles() throws IOException {
    try (Stream<Path> files = Files.walk(member)) {
      return files.map(file -> file + " " + file.toFile().lastModified()).sorted().toList();
    }
  }

  static String synod(final int exitCode, final List<String> arguments) {
    final StringWriter output = new StringWriter();
    final PrintWriter writer = new PrintWriter(output, true);
    assertEquals(
        exitCode, Synod.run(writer, writer, arguments.toArray(String[]::new)), output::toString);
    return output.toString();
  }
}
