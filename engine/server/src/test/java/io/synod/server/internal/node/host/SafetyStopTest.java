package io.synod.server.internal.node.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.StateMachineException;
import io.synod.paxos.SafetyViolationException;
import io.synod.server.EchoMachine;
import io.synod.server.SynodNode;
import io.synod.server.TestCluster;
import io.synod.server.common.SafetyStopException;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.SafetyStop;
import io.synod.server.internal.storage.journal.FailingJournals;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class SafetyStopTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @TempDir private Path directory;

  @Test
  @Tag("slow")
  @Tag("essential")
  void shouldRefuseEveryRestartOfARolledBackNodeThatHasStopped() throws Exception {
    // Only the leader that has heard the second incarnation notices the rollback, so it must stay.
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.electionTimeoutMs(TestCluster.LONG_ELECTION_TIMEOUT_MS),
            "server",
            "server",
            "server")) {
      cluster.startAll(3);
      final int victim = cluster.awaitLeader() % 3 + 1;
      final int other = victim % 3 + 1;
      cluster.stop(victim);
      final Path data = cluster.context(victim).dataDirectory();
      final Path image = directory.resolve("image");
      try (Stream<Path> files = Files.walk(data)) {
        for (final Path file : files.filter(each -> !each.endsWith("lock")).toList()) {
          Files.copy(file, image.resolve(data.relativize(file)), LinkOption.NOFOLLOW_LINKS);
        }
      }
      cluster.start(victim, false, new EchoMachine());
      cluster.awaitLeader();
      // With the third node down, a commit shows that the leader has heard the second incarnation.
      cluster.stop(other);
      cluster.connect(cluster.clientContext(1, 2, 3));
      cluster.await("a commit", () -> cluster.metric(victim, Metric.SESSIONS) > 0);
      cluster.start(other, false, new EchoMachine());
      cluster.awaitLeader();
      cluster.stop(victim);
      Directories.delete(data);
      Files.move(image, data);

      cluster.start(victim, false, new EchoMachine());
      assertThrows(SafetyViolationException.class, () -> cluster.await("the stop", () -> false));
      cluster.stop(victim);

      for (final boolean bootstrap : new boolean[] {true, false, false}) {
        assertRefused(
            () -> cluster.start(victim, bootstrap, new EchoMachine()),
            "an incarnation of this node that its files do not record",
            "synod members replace");
      }
    }
  }

  @Test
  void shouldRefuseToRestartUntilTheFileIsDeletedIfTheLastFsyncFailed() throws IOException {
    try (TestCluster cluster = new TestCluster(directory, BASE_PORT, "server")) {
      final FailingJournals journals = new FailingJournals();
      final SynodNode node =
          TestCluster.launchOnJournal(
              cluster.context(1).bootstrap(true), new EchoMachine(), journals::open);
      journals.fail();
      assertThrows(JournalException.class, node::close);

      assertRefused(
          () -> cluster.start(1, false, new EchoMachine()), "Input/output error", "reboot");
      Files.delete(cluster.context(1).dataDirectory().resolve(SafetyStop.FILE_NAME));
      cluster.start(1, false, new EchoMachine());
    }
  }

  @Test
  void shouldNotPersistAFailureThatARestartCanHeal() {
    try (SafetyStop stop = reserved()) {
      stop.onFailure(new StateMachineException("a command", new OutOfMemoryError()), false);
    }
    reserved().close();
  }

  @Test
  void shouldRefuseIfOnlyTheRenameSucceeded() {
    final SafetyStop stop = reserved();
    stop.close();
    stop.onFailure(new SafetyViolationException("two values"), false);

    assertRefused(new SafetyStop(directory)::check, "did not accept the report");
  }

  @Test
  void shouldRefuseIfOnlyTheWriteSucceeded() throws IOException {
    try (SafetyStop stop = reserved()) {
      final Path obstacle = Files.createDirectory(directory.resolve(SafetyStop.FILE_NAME));
      stop.onFailure(new SafetyViolationException("two values"), false);
      Files.delete(obstacle);
    }

    assertRefused(new SafetyStop(directory)::check, "two values", SafetyStop.RESERVE_FILE_NAME);
  }

  @Test
  void shouldTellTheCallerIfNothingCouldBePersisted() throws IOException {
    final SafetyStop stop = reserved();
    stop.close();
    Files.delete(directory.resolve(SafetyStop.RESERVE_FILE_NAME));
    final SafetyViolationException failure = new SafetyViolationException("two values");
    stop.onFailure(failure, false);

    assertEquals(1, failure.getSuppressed().length);
    assertInstanceOf(SafetyStopException.class, failure.getSuppressed()[0]);
  }

  private SafetyStop reserved() {
    final SafetyStop stop = new SafetyStop(directory);
    stop.reserve();
    return stop;
  }

  private static void assertRefused(final Executable start, final String... phrases) {
    final String message = assertThrows(SafetyStopException.class, start).getMessage();
    for (final String phrase : phrases) {
      assertTrue(message.contains(phrase), message);
    }
  }
}
