package io.synod.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.api.StateMachine;
import io.synod.api.WarmUpWorkload;
import io.synod.net.tls.Identity.Role;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.common.StateHash;
import io.synod.server.internal.node.host.NodeInternals;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.OwnedDirectory;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.statemachine.SnapshotHash;
import io.synod.test.TestPorts;
import io.synod.warmup.internal.EchoWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class NodeWarmUpTest {
  /** Beyond the failover and the restart of the first round. */
  private static final long LATE_COMMAND = 60_000;

  private final int port = TestPorts.reserve(3);
  private final EchoWorkload echo = new EchoWorkload();
  private final List<StateMachine> machines = new ArrayList<>();

  @TempDir private Path directory;

  @Test
  @Tag("slow")
  void shouldLeaveNoTraceAndStartAlthoughTheWorkloadFails() throws Exception {

    final Set<Path> before = temporaryDirectories();
    final NodeContext context =
        context(
            sequence -> {
              if (sequence == LATE_COMMAND) {
                throw new IllegalStateException("no more commands");
              }
            });
    final String address = context.get("members").substring("1=".length());
    final long clusterId = Long.parseLong(context.get("cluster.id"));
    context.tls(new TemporaryAuthority(directory, clusterId).issue(Role.MEMBER, address));
    context.durability(Durability.DURABLE).bootstrap(true);

    try (SynodNode node = SynodNode.launch(context, echo.createStateMachine())) {
      final long initialHash = SnapshotHash.of(echo.createStateMachine(), 1);
      assertTrue(log(node).contains("has failed: java.lang.IllegalStateException: no more"));
      assertFalse(log(node).contains("follower"), log(node));
      assertEquals(4, machines.size(), "three nodes and one restart");
      assertTrue(machines.stream().anyMatch(machine -> SnapshotHash.of(machine, 1) != initialHash));
      assertEquals(0, node.metric(Metric.SESSIONS.key(), -1));
      assertTrue(before.containsAll(temporaryDirectories()));
      final StateHash hash = node.stateHash().get();
      assertTrue(hash.appliedThrough() <= 1, hash::toString);
    }
  }

  @Test
  @Tag("slow")
  @Tag("essential")
  void shouldStopDuringTheWarmUpAndRestart() throws IOException {
    final Set<Path> before = temporaryDirectories();
    final Thread launcher = Thread.currentThread();
    final NodeContext context =
        context(
            sequence -> {
              if (sequence == 10) {
                launcher.interrupt();
              }
            });

    assertThrows(
        IllegalStateException.class,
        () -> SynodNode.launch(context.bootstrap(true), echo.createStateMachine()));
    assertTrue(Thread.interrupted());
    assertTrue(before.containsAll(temporaryDirectories()));

    final NodeContext again =
        context(sequence -> {}).set("warm.up", "always").set("warm.up.timeout.ms", 1);
    try (SynodNode node = SynodNode.launch(again, echo.createStateMachine())) {
      assertTrue(log(node).contains("warm.up.timeout.ms has passed"), log(node));
    }
  }

  @Test
  @Tag("slow")
  void shouldUseNoCrashHintsIfTheyAreOff() {
    final Set<Thread> before = Thread.getAllStackTraces().keySet();
    final List<String> started = new ArrayList<>();
    final Thread launcher = Thread.currentThread();
    final NodeContext context =
        context(
            sequence -> {
              if (sequence == 10) {
                Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> !before.contains(thread))
                    .forEach(thread -> started.add(thread.getName()));
                launcher.interrupt();
              }
            });
    context.set("crash.hints", "false").bootstrap(true);

    assertThrows(
        IllegalStateException.class, () -> SynodNode.launch(context, echo.createStateMachine()));
    assertTrue(Thread.interrupted());
    assertTrue(started.contains("synod-warm-up"), started::toString);
    assertFalse(
        started.stream().anyMatch(name -> name.matches("synod-(sentinel|watch)-.*")),
        started::toString);
  }

  @Test
  @Tag("slow")
  @Tag("essential")
  void shouldStartNoDriverThreadsForTheTemporaryNodes() {
    final Thread launcher = Thread.currentThread();
    final List<String> threads = new ArrayList<>();
    final NodeContext context =
        context(
            sequence -> {
              if (sequence == 1) {
                Thread.getAllStackTraces().keySet().forEach(each -> threads.add(each.getName()));
                launcher.interrupt();
              }
            });
    context.set("driver.mode", "dedicated").bootstrap(true);

    assertThrows(
        IllegalStateException.class, () -> SynodNode.launch(context, echo.createStateMachine()));

    assertTrue(Thread.interrupted());
    // Aeron names the thread of a driver after the driver's directory.
    assertFalse(threads.stream().anyMatch(name -> name.contains("-warm-up-")), threads::toString);
  }

  @Test
  @Tag("slow")
  @Tag("essential")
  void shouldNotWarmUpByDefaultOrIfTheStartMustFail() {
    assertThrows(
        RuntimeException.class,
        () -> SynodNode.launch(context(sequence -> {}), echo.createStateMachine()));
    final String byDefault = new NodeContext().get("warm.up");
    final NodeContext off = context(sequence -> {}).set("warm.up", byDefault).bootstrap(true);
    SynodNode.launch(off, echo.createStateMachine()).close();

    assertEquals(List.of(), machines);
  }

  private NodeContext context(final LongConsumer onCommand) {
    return new NodeContext()
        .clusterId(1)
        .nodeId(1)
        .members("1=127.0.0.1:" + port)
        .dataDirectory(directory.resolve("data"))
        .set("profile", "small")
        .set("http.port", "off")
        .set("warm.up", "auto")
        .set("warm.up.timeout.ms", "10m")
        .warmUpWorkload(
            new WarmUpWorkload() {
              @Override
              public StateMachine createStateMachine() {
                machines.add(echo.createStateMachine());
                return machines.get(machines.size() - 1);
              }

              @Override
              public int encodeCommand(final long sequence, final MutableDirectBuffer buffer) {
                onCommand.accept(sequence);
                return echo.encodeCommand(sequence, buffer);
              }
            });
  }

  private static String log(final SynodNode node) {
    return NodeInternals.runner(node).events(0).stream()
        .map(NodeEvent::message)
        .collect(Collectors.joining("\n"));
  }

  private static Set<Path> temporaryDirectories() throws IOException {
    try (Stream<Path> files = Files.list(OwnedDirectory.memory())) {
      return files.filter(file -> file.toString().contains("warm-up")).collect(Collectors.toSet());
    }
  }
}
