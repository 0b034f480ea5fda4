package io.synod.acceptance.system;

import static io.synod.acceptance.faulty.FaultyLedger.AUDIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.acceptance.faulty.BackgroundArchiver;
import io.synod.acceptance.faulty.FaultyLedger;
import io.synod.acceptance.faulty.FaultyLedger.Hashed;
import io.synod.acceptance.faulty.LedgerClient;
import io.synod.acceptance.faulty.Mistake;
import io.synod.api.Application;
import io.synod.api.StateMachine;
import io.synod.cli.CommandRun;
import io.synod.client.ClientContext;
import io.synod.net.tls.TlsContext;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Executes the commands of repair.md on installed hosts. The page has alternatives, so a comment
 * names each block, and each test takes one path through them.
 */
@Tag("slow")
@Tag("runbooks")
@Timeout(600)
class RepairRunbookTest {
  private static final Path PAGE =
      Path.of(System.getProperty("synod.project"), "engine/docs/operations/repair.md");
  private static final Pattern BLOCK =
      Pattern.compile("(?ms)(?:^<!-- step: ([a-z ]+) -->\n)?^```sh\n(.*?)^```$");
  private static final List<String> HOSTS = List.of("10.0.0.1", "10.0.0.2", "10.0.0.3");
  private static final String FIRST = HOSTS.get(0);
  private static final String ACCEPT = " --accept-differences";
  private static final int PADDED_LENGTH = 60_000;

  /** This many padded commands fill more than a segment. */
  private static final int PADDED_COMMANDS = 150;

  private enum Step {
    REHEARSE,
    DEPLOY,
    REPLAY_FILES,
    REPLAY_ARCHIVE,
    STOP,
    RESTORE_FILES,
    RESTORE_ARCHIVE,
    RESTORE_BOTH,
    RESTORE_OTHERS,
    START,
    RECONCILE
  }

  private final Map<Step, String> steps = new EnumMap<>(Step.class);
  private final LedgerClient client = new LedgerClient();
  @TempDir private Path directory;
  private RunbookHosts hosts;

  /** The application of each jar. The jar holds only the name of its mistake and of its hash. */
  public static final class Ledger implements Application {
    private final String[] build;

    public Ledger() throws IOException {
      try (InputStream text =
          Thread.currentThread().getContextClassLoader().getResourceAsStream("ledger.build")) {
        build = new String(text.readAllBytes(), StandardCharsets.US_ASCII).split(" ");
      }
    }

    @Override
    public String name() {
      return "ledger";
    }

    @Override
    public StateMachine createStateMachine() {
      return new FaultyLedger(Mistake.valueOf(build[0]), Hashed.valueOf(build[1]));
    }
  }

  @BeforeEach
  void readPage() throws IOException {
    final String page = Files.readString(PAGE);
    assertTrue(page.startsWith("# Repair a faulty snapshot\n"), "error messages quote the title");
    for (final MatchResult block : BLOCK.matcher(page).results().toList()) {
      assertNotNull(block.group(1), "no test runs " + block.group(2));
      steps.put(
          Step.valueOf(block.group(1).toUpperCase(Locale.ROOT).replace(' ', '_')),
          block.group(2).strip().replace("s3://ledger-history/cluster-7", archive().toString()));
    }
  }

  @AfterEach
  void close() {
    CloseHelper.closeAll(client, hosts);
  }

  @Test
  void shouldRebuildFromANodesHistoryAfterWrongAnswers() throws Exception {
    bootstrap(Mistake.RESET_FIELD, Hashed.OUTPUT_AND_STATE, "1GiB");
    compactLog();
    for (final String host : HOSTS) {
      hosts.run(host, "systemctl restart synod");
    }
    reconnect();
    assertFalse(client.getsRightReply(AUDIT, 1), "all nodes have lost the fees");
    client.close();

    assertContains("cannot load", output(1, steps.get(Step.REHEARSE)));
    // The correction has also added a state hash, whose difference must not hide that of the
    // answers.
    assertContains("another stateHash()", output(1, steps.get(Step.REPLAY_FILES)));
    assertContains("from          instance 1", output(0, steps.get(Step.REPLAY_FILES) + ACCEPT));
    run(Step.STOP, HOSTS);
    assertContains(ACCEPT, output(1, steps.get(Step.RESTORE_FILES)));
    final String restored = output(0, steps.get(Step.RESTORE_FILES) + ACCEPT);
    final Matcher range =
        Pattern.compile("instances ([0-9]+) to [^\n]* give other answers").matcher(restored);
    assertTrue(range.find(), restored);

    final String replies = output(0, steps.get(Step.RECONCILE).replace("1200", range.group(1)));
    assertContains(
        HexFormat.of().formatHex(client.rightState().getBytes(StandardCharsets.US_ASCII)), replies);
    assertTrue(replies.lines().count() < PADDED_COMMANDS, "the range leaves out the right answers");
    startNewCluster();
  }

  @Test
  void shouldRebuildFromTheArchiveIfTheNodesHaveNoHistory() throws Exception {
    archiveAndDropHistory();

    assertContains("the source has no earlier state", output(1, steps.get(Step.REPLAY_FILES)));
    assertContains("from          instance 1", output(0, steps.get(Step.REPLAY_ARCHIVE)));
    run(Step.STOP, HOSTS);
    output(0, steps.get(Step.RESTORE_ARCHIVE));
    startNewCluster();
  }

  @Test
  void shouldContinueFromTheEndOfTheArchiveWithANodesLog() throws Exception {
    archiveAndDropHistory();
    reconnect();
    client.commit(1, 2, 3);
    client.close();
    hosts.awaitSameInstance();

    run(Step.STOP, HOSTS);
    final List<String> restores = steps.get(Step.RESTORE_BOTH).lines().toList();
    output(0, restores.get(0));
    assertContains("of the 3 replayed commands", output(0, expandWildcard(restores.get(1))));
    startNewCluster();
  }

  @Test
  void shouldUndoABadDeploymentAndALoadThatThrows() throws Exception {
    bootstrap(Mistake.NONE, Hashed.OUTPUT, "1GiB");
    deployAndRepair(Mistake.CHANGED_CODE, "than the log records");
    snapshotEachNode();
    deployAndRepair(Mistake.THROWING_LOAD, "Repair a faulty snapshot");
  }

  private void archiveAndDropHistory() throws Exception {
    bootstrap(Mistake.IGNORED_FIELD, Hashed.OUTPUT, "0");
    try (BackgroundArchiver archiver =
        new BackgroundArchiver(
            archive(),
            ClientContext.load(hosts.clientDirectory()),
            TlsContext.of(directory.resolve("cluster/archiver")))) {
      archiver.awaitSnapshot();
      compactLog();
      client.commit(AUDIT);
      client.close();
      archiver.awaitLog();
    }
  }

  /** The commands run without a shell. */
  private String expandWildcard(final String line) throws IOException {
    try (Stream<Path> files =
        Files.list(directory.resolve(FIRST + "/var/tmp/archived/snapshots"))) {
      return line.replace(
          "*", files.map(file -> file.getFileName().toString()).collect(Collectors.joining(" ")));
    }
  }

  private void deployAndRepair(final Mistake mistake, final String error) throws Exception {
    hosts.run(FIRST, "systemctl stop synod");
    deploy(FIRST, mistake);
    hosts.run(FIRST, "systemctl start synod");
    hosts.awaitFailure(FIRST, error);

    output(0, steps.get(Step.REHEARSE));
    run(Step.DEPLOY, List.of(FIRST));
    reconnect();
    transferTo(1);
    client.commit(1, AUDIT);
  }

  private void bootstrap(final Mistake mistake, final Hashed corrected, final String history)
      throws Exception {
    hosts =
        new RunbookHosts(directory, "application.name=ledger\nhistory.max.bytes=" + history + "\n");
    for (final String host : HOSTS) {
      hosts.run(host, "mkdir -p /etc/synod /opt/ledger");
      deploy(host, mistake);
      writeJar(host, "good.jar", Mistake.NONE, corrected);
    }
    hosts.bootstrap();
    client.connect(ClientContext.load(hosts.clientDirectory()));
    client.commit(1, 2, 3, AUDIT);
  }

  private void deploy(final String host, final Mistake mistake) throws Exception {
    writeJar(host, mistake + ".jar", mistake, Hashed.OUTPUT);
    hosts.run(host, "echo SYNOD_CLASS_PATH=/opt/ledger/" + mistake + ".jar > /etc/synod/synod.env");
  }

  private void writeJar(
      final String host, final String name, final Mistake mistake, final Hashed hashed)
      throws IOException {
    try (ZipOutputStream jar =
        new ZipOutputStream(
            Files.newOutputStream(directory.resolve(host + "/opt/ledger/" + name)))) {
      jar.putNextEntry(new ZipEntry("META-INF/services/" + Application.class.getName()));
      jar.write(Ledger.class.getName().getBytes(StandardCharsets.US_ASCII));
      jar.putNextEntry(new ZipEntry("ledger.build"));
      jar.write((mistake + " " + hashed).getBytes(StandardCharsets.US_ASCII));
    }
  }

  /** Takes snapshots until the first segment has left the first node's journal. */
  private void compactLog() throws Exception {
    final Path segment = firstSegment();
    do {
      for (int i = 0; i < PADDED_COMMANDS; i++) {
        assertTrue(client.getsRightReply(1, PADDED_LENGTH));
      }
      snapshotEachNode();
    } while (Files.exists(segment));
  }

  private Path firstSegment() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve(FIRST + "/var/lib/synod/journal"))) {
      return files
          .filter(file -> file.toString().endsWith(".cq4"))
          .sorted()
          .findFirst()
          .orElseThrow();
    }
  }

  private void snapshotEachNode() throws Exception {
    for (int id = 1; id <= HOSTS.size(); id++) {
      transferTo(id % HOSTS.size() + 1);
      hosts.awaitSameInstance();
      hosts.run(
          RunbookHosts.OPERATOR,
          "synod snapshot take "
              + HOSTS.get(id - 1)
              + ":9000 --identity "
              + directory.resolve("cluster/operator"));
    }
  }

  private void reconnect() throws Exception {
    hosts.awaitMembers();
    client.connect(ClientContext.load(hosts.clientDirectory()));
  }

  private void transferTo(final int id) throws Exception {
    hosts.run(
        RunbookHosts.OPERATOR, "synod leader transfer --to " + id + " --nodes " + FIRST + ":9000");
  }

  private void startNewCluster() throws Exception {
    final List<String> others = HOSTS.subList(1, HOSTS.size());
    hosts.copy("/var/tmp/repaired", FIRST, others);
    run(Step.RESTORE_OTHERS, others);
    run(Step.START, HOSTS);
    hosts.moveClients("8");
    reconnect();
    for (int id = 1; id <= HOSTS.size(); id++) {
      transferTo(id);
      client.commit(id, AUDIT);
    }
  }

  private void run(final Step step, final List<String> targets) throws Exception {
    for (final String host : targets) {
      for (final String line : steps.get(step).lines().toList()) {
        hosts.run(host, line);
      }
    }
  }

  /** Runs a command on the first host. */
  private String output(final int exitCode, final String line) {
    final CommandRun run = hosts.synod(FIRST, line);
    assertEquals(exitCode, run.exitCode(), line + ": " + run);
    return run.out() + run.err();
  }

  private Path archive() {
    return directory.resolve("archive");
  }

  private static void assertContains(final String expected, final String text) {
    assertTrue(text.contains(expected), expected + " is not in: " + text);
  }
}
