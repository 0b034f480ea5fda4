package io.synod.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.CommandRun;
import io.synod.cli.SumMachine;
import io.synod.net.tls.Identity;
import io.synod.net.tls.KeyUpdateLimit;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs nodes as the systemd unit does, with one command line and one settings file for life. */
@Timeout(120)
class SupervisedNodeTest {
  private final Map<Integer, Thread> nodes = new HashMap<>();
  private final int port = TestPorts.cluster();

  @TempDir private Path directory;

  private String operator;
  private String client;

  @BeforeEach
  void writeSettings() throws IOException {
    final TemporaryAuthority authority = new TemporaryAuthority(directory, 7);
    for (int id = 1; id <= 3; id++) {
      final Path files = authority.issue(Identity.Role.MEMBER, address(id));
      Files.write(
          Path.of(settings(id)),
          List.of(
              "cluster.id=7",
              "node.id=" + id,
              "members=1=" + address(1) + ",2=" + address(2) + ",3=" + address(3),
              "data.dir=" + data(id),
              "tls.certificate.file=" + files.resolve("tls.crt"),
              "tls.key.file=" + files.resolve("tls.key"),
              "tls.ca.file=" + files.resolve("ca.crt"),
              "profile=small",
              "driver.tuning=false"));
    }
    operator = "--identity=" + party(authority, Identity.Role.OPERATOR);
    client = "--identity=" + party(authority, Identity.Role.CLIENT);
  }

  @AfterEach
  void stopAll() throws InterruptedException {
    for (final int id : List.copyOf(nodes.keySet())) {
      stop(id);
    }
  }

  @Test
  @Tag("slow")
  void shouldBootstrapOnlyIfAllMembersAreWithoutData() throws InterruptedException, IOException {
    start(1, 2);
    assertRun(1, address(3), "bootstrap", settings(1), "--timeout=1s");
    final String third = Files.readString(Path.of(settings(3)));
    Files.writeString(Path.of(settings(3)), third + "durability=replicated\n");
    start(3);
    while (!CommandRun.of("bootstrap", settings(1), "--timeout=1s")
        .err()
        .contains("members differ")) {
      assertFalse(Files.exists(data(1)));
    }
    stop(3);
    assertFalse(Files.exists(data(1)));
    Files.writeString(Path.of(settings(3)), third);
    start(3);
    assertRun(1, "name an operator's directory", "bootstrap", client);
    assertRun(0, "created cluster 7", "bootstrap", operator);
    assertRun(0, "caught up", "members", "wait", operator);
    // Unlike an embedded node, the command owns its JVM.
    assertEquals(KeyUpdateLimit.class, Security.getProviders()[0].getClass());

    // No node that is running knows that node 3 has ever voted.
    stopAll();
    Directories.delete(data(3));
    start(3);
    assertRun(1, "All members must wait", "bootstrap", settings(3), "--timeout=1s");
    stop(3);
    start(1, 2, 3);
    assertRun(0, "nothing was changed", "bootstrap", settings(3));
    assertRun(0, address(3) + "]. Run synod members replace", "bootstrap", settings(3));
    assertFalse(Files.exists(data(3)));

    assertRun(0, "configuration 3:", "members", "replace", "3", operator);
    stop(3);
    start(3);
    assertRun(0, "caught up", "members", "wait", operator);
    assertEquals(4, StoredMembership.read(data(3)).nodeId());

    stopAll();
    assertNodeFails("nodeId=1, not to", "--data-dir=" + data(1));
  }

  @Test
  @Tag("slow")
  @Timeout(600)
  void shouldRestoreOnlyIfAllMembersAreWithoutDataAndHaveTheSameResult() throws Exception {
    start(1, 2, 3);
    assertRun(0, "created cluster 7", "bootstrap", operator);
    assertRun(0, "caught up", "members", "wait", operator);
    final String early = directory.resolve("early").toString();
    final String late = directory.resolve("late").toString();
    assertRun(0, "configuration", "settings", "set", "lease.ms=100", operator);
    assertRun(0, "backup in", "backup", early, operator);
    assertRun(0, "configuration", "settings", "set", "lease.ms=0", operator);
    assertRun(0, "backup in", "backup", late, operator);
    stopAll();
    for (int id = 1; id <= 3; id++) {
      Directories.delete(data(id));
      final Path file = Path.of(settings(id));
      Files.writeString(file, Files.readString(file).replace("cluster.id=7", "cluster.id=8"));
      restoreAndStart(id, id == 3 ? early : late);
    }
    while (!CommandRun.of("bootstrap", settings(1), "--timeout=1s")
        .err()
        .contains("restored state")) {
      assertTrue(nodes.values().stream().allMatch(Thread::isAlive));
      assertFalse(Files.exists(data(1)));
    }
    stop(3);
    restoreAndStart(3, late);
    assertRun(0, "created cluster 8", "bootstrap", settings(1));
    assertNotEquals(0, StoredMembership.read(data(3)).origin().requestId());

    // Node 3 loses its disk while the nodes that know of its votes are down.
    stopAll();
    Directories.delete(data(3));
    restoreAndStart(3, late);
    assertRun(1, "All members must wait", "bootstrap", settings(3), "--timeout=1s");
    restoreAndStart(1, "a source that is gone");
    restoreAndStart(2, "a source that is gone");
    assertRun(0, "nothing was changed", "bootstrap", settings(3));
    assertFalse(Files.exists(data(3)));
    assertRun(0, "node 4", "members", "replace", "3", "--config", settings(1), operator);
  }

  /** Does what a pod with an init container does. */
  private void restoreAndStart(final int id, final String source) {
    final Thread pod =
        new Thread(
            () -> {
              final CommandRun restore =
                  CommandRun.of("restore", "--supervised", "--from", source, settings(id));
              if (!Thread.currentThread().isInterrupted()) {
                assertEquals(0, restore.exitCode(), restore.toString());
                CommandRun.of("node", settings(id), "--supervised", application());
              }
            });
    nodes.put(id, pod);
    pod.start();
  }

  @Test
  void shouldRejectSettingsThatCannotBeSupervised() {
    assertNodeFails("run synod bootstrap once", "--set=bootstrap=true");
    assertNodeFails("needs address, or a node.id", "--set=node.id=9");
    assertRun(1, "need not intersect", "bootstrap", settings(1), "--set=quorum.phase2=1");
  }

  @Test
  void shouldNotWaitForABootstrapUnlessTheDataDirectoryIsEmptyAndWritable() throws IOException {
    Files.createDirectories(data(2).resolve("segments"));
    assertNodeFails("has no manifest file but contains other files", "--data-dir=" + data(2));
    assertNodeFails(
        "is not a directory that this user can write", "--data-dir=" + settings(1) + "/data");
  }

  @Test
  @Tag("thorough")
  void shouldNotWaitForABootstrapIfTheNodeCouldNotStart() throws IOException {
    assertNodeFails("cannot pin node 2", "--set=cpu=1000");
    assertNodeFails("is too small", "--set=journal.max.bytes=100000000000000");
    try (DatagramSocket taken = new DatagramSocket(port + 100)) {
      assertNodeFails("UDP 127.0.0.1:" + taken.getLocalPort(), "--data-dir=" + data(2));
    }
    assertFalse(Files.exists(data(2)));
  }

  private Path party(final TemporaryAuthority authority, final Identity.Role role) {
    final Path files = authority.issue(role, "ann");
    final String members = "1=" + address(1) + ",2=" + address(2) + ",3=" + address(3);
    TemporaryAuthority.write(files, "cluster.properties", "cluster.id=7\nmembers=" + members);
    return files;
  }

  private void assertNodeFails(final String text, final String option) {
    assertRun(1, text, "node", settings(2), "--supervised", application(), option);
  }

  private static void assertRun(final int exitCode, final String text, final String... arguments) {
    final CommandRun run = CommandRun.of(arguments);
    assertEquals(exitCode, run.exitCode(), run.toString());
    assertTrue((run.out() + run.err()).contains(text), run.toString());
  }

  private void start(final int... ids) {
    for (final int id : ids) {
      nodes.put(
          id, new Thread(() -> CommandRun.of("node", settings(id), "--supervised", application())));
      nodes.get(id).start();
    }
  }

  private void stop(final int id) throws InterruptedException {
    nodes.get(id).interrupt();
    nodes.remove(id).join();
  }

  private static String application() {
    return "--application=" + SumMachine.class.getName();
  }

  private String address(final int id) {
    return "127.0.0.1:" + (port + 100 * (id - 1));
  }

  private String settings(final int id) {
    return directory.resolve(id + ".properties").toString();
  }

  private Path data(final int id) {
    return directory.resolve("data" + id);
  }
}
