package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.RegistrationException;
import io.synod.client.SynodClient;
import io.synod.client.internal.core.SessionToken;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.config.NetworkTap;
import io.synod.server.internal.peers.transport.DriverGuard;
import io.synod.server.internal.peers.transport.DriverTuning;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.ChildJvm;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs nodes and media drivers in a child process that is short of shared memory or descriptors.
 */
@Tag("slow")
class HostResourcesTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final String CHANNEL =
      "aeron:udp?term-length=64k|endpoint=127.0.0.1:" + TestPorts.reserve(1);
  private static final int COMMANDS = 16;

  @TempDir private Path directory;

  @Test
  void shouldApplyBackPressureWhileSharedMemoryIsFull() throws Exception {
    final String mount = "mount -t tmpfs -o size=400m shm /dev/shm";
    assumeTrue(succeeds(List.of("unshare", "-rm", "sh", "-c", mount)), "needs a mount namespace");
    final String output = runChild(List.of("unshare", "-rm"), mount, "memory");

    assertTrue(output.contains("cannot open or extend a stream"), output);
  }

  @Test
  void shouldRefuseStreamsBeforeDescriptorsRunOut() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/self/limits")), "needs Linux");
    runChild(List.of(), "ulimit -n 512", "descriptors");
  }

  @Test
  void shouldAdmitAnotherPrincipalDuringAFloodWithFewDescriptors() throws Exception {
    runChild(List.of(), "ulimit -n 1024", "flood");
  }

  @Test
  void shouldNotBlameSpaceForADeletedAeronDirectory() {
    try (MediaDriver driver = launch(directory);
        Aeron aeron = connect(driver)) {
      IoUtil.delete(driver.context().aeronDirectory(), false);

      assertRefused("was deleted; restart this process", aeron);
    }
  }

  /** The child process. */
  public static void main(final String[] args) throws IOException {
    if (args[0].equals("memory")) {
      exhaustSharedMemory(Path.of(args[1]));
    } else if (args[0].equals("flood")) {
      flood(Path.of(args[1]));
    } else {
      exhaustDescriptors(Path.of(args[1]));
    }
  }

  private static void exhaustSharedMemory(final Path directory) throws IOException {
    final UnsafeBuffer command = new UnsafeBuffer(new byte[16_000]);
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 2);
        MediaDriver driver = launch(Path.of("/dev/shm"));
        Aeron idle = connect(driver)) {
      final SynodClient client = cluster.connect(cluster.clientContext(1));
      cluster.await("a connection", client::isConnected);

      final Path filler = fill(Path.of("/dev/shm/filler"));

      for (int i = 0; i < COMMANDS; i++) {
        cluster.await("an accepted offer", () -> client.offer(command, 0, command.capacity()) > 0);
      }
      cluster.await(
          "back-pressure",
          () ->
              IntStream.of(1, 2)
                  .anyMatch(id -> cluster.metric(id, Metric.DATAGRAMS_DROPPED, "no_space") > 0));
      assertRefused("--shm-size", idle);
      Files.delete(filler);
      cluster.await("the replies", () -> !client.hasInFlightCommands());
      assertEquals(COMMANDS, cluster.machine(cluster.awaitLeader()).commands());
    }
  }

  private static void exhaustDescriptors(final Path directory) throws IOException {
    try (MediaDriver driver = launch(directory);
        Aeron aeron = connect(driver)) {
      assertRefused("allow this process 192 Aeron streams; raise ulimit -n", aeron);
      Files.readAllLines(Path.of("/proc/self/limits"));
    }
  }

  /** The port has room for 192 connections. One principal asks for more, of every kind. */
  private static void flood(final Path directory) {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            node -> node.sessionTimeoutMs(600_000).set("session.limit.per.principal", 256),
            "server")) {
      cluster.useTls();
      cluster.start(1, true, new EchoMachine());
      cluster.awaitLeader();
      final TlsContext eve = TlsContext.of(cluster.certificate(Role.CLIENT, "eve"));
      final List<Object> held = new ArrayList<>();
      for (int i = 1; i <= 200; i++) {
        final RawClient session = new RawClient(cluster, 1, eve);
        held.add(session);
        session.authenticate();
        session.connect(new SessionToken(cluster.clusterId(), i, i, 0, 0), 1);
        session.isTolerated();
      }
      for (int i = 0; i < 100; i++) {
        final SocketStream subscriber =
            SocketStream.connect(
                Endpoint.parse(cluster.endpoint(1)),
                Greeting.hello(Service.FEED, 0, cluster.clusterId()),
                eve,
                SocketStream.Owner.NONE);
        held.add(subscriber);
        cluster.await("a handshake", () -> subscriber.advance() || subscriber.failure() != null);
      }

      final SynodClient bob =
          cluster.connect(cluster.clientContext(1).tls(cluster.certificate(Role.CLIENT, "bob")));
      cluster.await("a session beside " + held.size() + " attempts", bob::isConnected);
      assertEquals(0, cluster.metric(1, Metric.CONNECTIONS_REFUSED));
    }
  }

  private static MediaDriver launch(final Path parent) {
    final MediaDriver.Context context =
        new MediaDriver.Context()
            .threadingMode(ThreadingMode.INVOKER)
            .clientLivenessTimeoutNs(TimeUnit.HOURS.toNanos(1))
            .publicationUnblockTimeoutNs(TimeUnit.HOURS.toNanos(2))
            .aeronDirectoryName(parent.resolve("aeron").toString());
    return DriverGuard.launch(
        new DriverTuning(new DriverGuard(1 << 20, null, NetworkTap.NONE), false)
            .configure(context));
  }

  private static Aeron connect(final MediaDriver driver) {
    return Aeron.connect(
        new Aeron.Context()
            .aeronDirectoryName(driver.aeronDirectoryName())
            .driverTimeoutMs(TimeUnit.HOURS.toMillis(1))
            .useConductorAgentInvoker(true)
            .driverAgentInvoker(driver.sharedAgentInvoker()));
  }

  private static void assertRefused(final String remedy, final Aeron aeron) {
    final RegistrationException refusal =
        assertThrows(
            RegistrationException.class,
            () -> {
              for (int i = 0; i < 1000; i++) {
                aeron.addExclusivePublication(CHANNEL, 1);
              }
            });
    assertTrue(refusal.getMessage().contains(remedy), refusal.getMessage());
  }

  private static Path fill(final Path file) {
    assertThrows(
        IOException.class,
        () -> {
          try (OutputStream out = Files.newOutputStream(file)) {
            for (int i = 0; i < 1000; i++) {
              out.write(new byte[1 << 20]);
            }
          }
        });
    return file;
  }

  private String runChild(final List<String> prefix, final String setUp, final String scenario)
      throws IOException, InterruptedException {
    final List<String> command = new ArrayList<>(prefix);
    command.addAll(
        ChildJvm.after(
            setUp, ChildJvm.command(List.of(), getClass(), scenario, directory.toString())));
    final boolean hasSucceeded = succeeds(command);
    final String output = Files.readString(directory.resolve("output"));
    assertTrue(hasSucceeded, output);
    return output;
  }

  private boolean succeeds(final List<String> command) throws InterruptedException {
    final Process process;
    try {
      process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve("output").toFile())
              .start();
    } catch (final IOException e) {
      return false;
    }
    try {
      return process.waitFor(3, TimeUnit.MINUTES) && process.exitValue() == 0;
    } finally {
      process.destroyForcibly();
    }
  }
}
