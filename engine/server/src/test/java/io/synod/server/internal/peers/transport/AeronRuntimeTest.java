package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.net.protocol.Endpoint;
import io.synod.paxos.PeerSender;
import io.synod.server.common.DriverMode;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class AeronRuntimeTest {
  private static final long BALLOT = TestCluster.BALLOT;

  @TempDir Path temporary;

  @ParameterizedTest
  @EnumSource(
      value = DriverMode.class,
      names = {"INVOKER", "DEDICATED"})
  void shouldCarryMessagesAndLeaveNothingBehindWhenTheDriverIsEmbedded(final DriverMode mode)
      throws IOException {
    final Path one;
    try (TestCluster cluster = new TestCluster(2, s -> s.driverMode(mode)).startAll()) {
      one = cluster.node(1).runtime().aeronDirectory();
      assertTrue(Files.isDirectory(one));
      cluster.send(() -> cluster.node(1).peers().preVote(2, BALLOT, 4));
      cluster.awaitEvent(2, "preVote 1 " + BALLOT + " 4");
      assertEquals(List.of(), cluster.node(1).listener().errors());
      assertEquals(
          PosixFilePermissions.fromString("rwx------"), Files.getPosixFilePermissions(one));
    }
    assertFalse(Files.exists(one));
    assertFalse(Files.exists(lockOf(one)));
  }

  @Test
  void shouldCarryMessagesWhenTheDriverIsExternal() {
    final Path directory = temporary.resolve("external");
    final MediaDriver.Context context =
        new MediaDriver.Context()
            .aeronDirectoryName(directory.toString())
            .threadingMode(ThreadingMode.SHARED)
            .socketRcvbufLength(2 << 20)
            .socketSndbufLength(2 << 20);
    try (MediaDriver driver = MediaDriver.launch(context);
        TestCluster cluster =
            new TestCluster(2, s -> s.driverMode(DriverMode.EXTERNAL).aeronDirectory(directory))
                .startAll()) {
      assertEquals(directory.toString(), driver.aeronDirectoryName());
      cluster.send(() -> cluster.node(1).peers().preVote(2, BALLOT, 4));
      cluster.awaitEvent(2, "preVote 1 " + BALLOT + " 4");
    }
  }

  @Test
  void shouldSayNothingButTheReasonWhenTheExternalDriverEnds() {
    final Path directory = temporary.resolve("external");
    final MediaDriver driver =
        MediaDriver.launch(
            new MediaDriver.Context()
                .aeronDirectoryName(directory.toString())
                .threadingMode(ThreadingMode.SHARED));
    try (TestCluster cluster =
        new TestCluster(2, s -> s.driverMode(DriverMode.EXTERNAL).aeronDirectory(directory))
            .startAll()) {
      driver.close();
      final TransportException failure =
          assertThrows(TransportException.class, () -> cluster.await("the end", () -> false));
      assertContains(failure, "the media driver has stopped or does not respond: aeron.dir=");
      assertEquals(List.of(), cluster.node(1).listener().errors());
    }
  }

  @Test
  void shouldReportItWhenTheExternalDriverIsNotThere() {
    final Path directory = temporary.resolve("nobody");
    final TransportException failure =
        failureOf(s -> s.driverMode(DriverMode.EXTERNAL).aeronDirectory(directory));
    assertContains(failure, "no media driver is running: aeron.dir=" + directory);
  }

  @Test
  void shouldWarnAndKeepTryingWhileThePortIsTaken() throws IOException {
    final int port = TestPorts.reserve(4);
    try (TestCluster cluster =
        new TestCluster(2, s -> s.rejoinMs(60).address(1, new Endpoint("127.0.0.1", port)))) {
      try (DatagramChannel taker = DatagramChannel.open()) {
        taker.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        final TestCluster.Node node = cluster.start(1, 1, new RecordingHandler());
        final String expected = "from node 2, and keeps trying: endpoint=127.0.0.1:" + port;
        cluster.await(
            "the port is reported", () -> node.listener().warnings().toString().contains(expected));
        assertTrue(node.transport().warnings().toString().contains(expected));
      }
      final TestCluster.Node peer = cluster.start(2, 1, new RecordingHandler());
      cluster.await(
          "the port is open",
          () -> peer.isConnected() && cluster.node(1).transport().warnings().isEmpty());
    }
  }

  @Test
  void shouldReportItWhenTwoNodesShareADirectory() {
    final Path directory = temporary.resolve("shared");
    try (TestCluster cluster = new TestCluster(2, s -> s.aeronDirectory(directory))) {
      cluster.start(1, 1, new RecordingHandler());
      final TransportException failure =
          assertThrows(TransportException.class, () -> cluster.start(2, 1, new RecordingHandler()));
      assertContains(failure, "another node uses the Aeron directory: aeron.dir=");
    }
  }

  @Test
  void shouldReportItWhenAnotherDriverUsesTheDirectory() {
    final Path directory = temporary.resolve("foreign");
    final MediaDriver.Context context =
        new MediaDriver.Context()
            .aeronDirectoryName(directory.toString())
            .threadingMode(ThreadingMode.SHARED);
    try (MediaDriver driver = MediaDriver.launch(context)) {
      final TransportException failure = failureOf(s -> s.aeronDirectory(directory));
      assertContains(failure, "another media driver uses the directory: aeron.dir=");
      assertTrue(Files.exists(Path.of(driver.aeronDirectoryName(), "cnc.dat")));
    }
  }

  @Test
  void shouldTouchNothingWhenTheDirectoryIsNotADrivers() throws IOException {
    final Path file = temporary.resolve("precious");
    Files.createFile(file);
    final TransportException failure = failureOf(s -> s.aeronDirectory(temporary));
    assertContains(failure, "the directory contains files that do not belong to a media driver");
    assertTrue(Files.exists(file));
    assertFalse(Files.exists(lockOf(temporary)));
  }

  @Test
  void shouldStartAtOnceAndCleanUpWhenAKilledProcessLeftItsDirectories() throws IOException {
    final Path named = temporary.resolve("named");
    final Path leftOver;
    try (TestCluster cluster = new TestCluster(2, s -> s.aeronDirectory(named))) {
      cluster.start(1, 1, new RecordingHandler());
      leftOver = named.resolveSibling("synod-copy");
      copy(named, leftOver);
    }
    // A recent heartbeat in the files and a lock that is not held mean that the process was killed
    // a moment ago.
    copy(leftOver, named);
    Files.createFile(lockOf(named));
    try (TestCluster cluster = new TestCluster(2, s -> s.aeronDirectory(named))) {
      cluster.start(1, 2, new RecordingHandler());
    }
    assertFalse(Files.exists(named));
    assertFalse(Files.exists(lockOf(named)));
  }

  @Test
  void shouldWarnAndContinueWhenTheSystemGrantsSmallerSocketBuffers() {
    try (TestCluster cluster =
        new TestCluster(2, s -> s.socketBufferBytes(1 << 30).receiveWindowBytes(1 << 30))
            .startAll()) {
      final String warning = cluster.node(1).listener().warnings().get(0);
      assertTrue(warning.contains("instead of the requested 1073741824"), warning);
      assertTrue(warning.contains("net.core.rmem_max"), warning);
    }
  }

  @Test
  void shouldStartAndWarnWhenAPeersHostHasNoAddressYet() {
    try (TestCluster cluster =
        new TestCluster(
            3, s -> s.reopenMs(1).address(3, new Endpoint("no-such-host.invalid", 21_000)))) {
      final TestCluster.Node one = cluster.start(1, 1, new RecordingHandler());
      cluster.start(2, 1, new RecordingHandler());
      cluster.send(() -> one.peers().preVote(2, BALLOT, 4));
      cluster.awaitEvent(2, "preVote 1 " + BALLOT + " 4");
      cluster.await(
          "node 2 hears the broadcast",
          () -> {
            one.peers().heartbeat(BALLOT, 1, 0, 0, 5, PeerSender.NO_INCARNATIONS);
            return cluster.node(2).events().contains(TestCluster.heartbeat(BALLOT, 5));
          });
      cluster.await(
          "the name is reported",
          () -> one.transport().warnings().toString().contains("no-such-host.invalid"));
      assertFalse(one.peers().preVote(3, BALLOT, 4));
    }
  }

  @ParameterizedTest
  @EnumSource(value = DriverMode.class, names = "EXTERNAL", mode = EnumSource.Mode.EXCLUDE)
  void shouldResumeAfterAPauseLongerThanTheLivenessTimeout(final DriverMode mode)
      throws InterruptedException {
    try (TestCluster cluster =
        new TestCluster(2, s -> s.driverMode(mode).clientLivenessMs(1_000)).startAll()) {
      Thread.sleep(1_300);
      cluster.await(
          "a message after the pause",
          () -> {
            cluster.node(1).peers().preVote(2, BALLOT, 4);
            return cluster.node(2).events().contains("preVote 1 " + BALLOT + " 4");
          });
      assertEquals(List.of(), cluster.node(1).listener().errors());
    }
  }

  private static TransportException failureOf(final Consumer<TestSettings> tuning) {
    try (TestCluster cluster = new TestCluster(2, tuning)) {
      return assertThrows(
          TransportException.class, () -> cluster.start(1, 1, new RecordingHandler()));
    }
  }

  private static void assertContains(final Exception failure, final String part) {
    assertTrue(failure.getMessage().contains(part), failure.getMessage());
  }

  private static Path lockOf(final Path directory) {
    return directory.resolveSibling(directory.getFileName() + ".lock");
  }

  private static void copy(final Path from, final Path to) throws IOException {
    try (Stream<Path> paths = Files.walk(from)) {
      for (final Path path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
  }
}
