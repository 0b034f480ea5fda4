package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.ClientContext;
import io.synod.client.ReplyListener;
import io.synod.client.SynodClient;
import io.synod.server.common.IdleStrategyType;
import io.synod.test.ChildJvm;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Five sessions leave 288 MB of replies unconfirmed in a process with a 256 MiB heap. */
@Tag("slow")
@Timeout(300)
class HoardingClientsTest implements ReplyListener {
  private static final int SESSIONS = 5;
  private static final int COMMANDS = 3_600;
  private static final int REPLY_LENGTH = 16_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
  private final List<SynodClient> clients = new ArrayList<>();
  private final String endpoint = TestPorts.endpoint();
  private Process node;
  private long outcomes;

  /** Runs the node until its standard input ends. */
  public static void main(final String[] args) throws IOException {
    final Path data = Path.of(args[0]);
    final NodeContext context =
        new NodeContext()
            .clusterId(1)
            .nodeId(1)
            .members("1=" + args[1])
            .dataDirectory(data)
            .bootstrap(!Files.exists(data))
            .set("http.port", "off")
            .set("segment.length", 8 << 20)
            .sessionTimeoutMs(600_000)
            .idleStrategy(IdleStrategyType.BACK_OFF);
    final SynodNode node = SynodNode.launch(context, new EchoMachine().replyLength(REPLY_LENGTH));
    final var unused =
        node.terminationFuture()
            .whenComplete((nothing, failure) -> System.exit(failure == null ? 0 : 1));
    System.in.readAllBytes();
    node.close();
  }

  @AfterEach
  void stop() throws InterruptedException {
    CloseHelper.closeAll(clients);
    node.destroyForcibly().waitFor();
  }

  @Test
  void shouldKeepServingAndRestart() throws Exception {
    start();
    for (int i = 0; i < SESSIONS; i++) {
      final SynodClient hoarder = connect();
      // One poll sends them all, before any reply has arrived that they could confirm.
      for (int j = 0; j < COMMANDS; j++) {
        assertTrue(hoarder.offer(command, 0, 8) > 0);
      }
      await(() -> !hoarder.hasInFlightCommands());
    }
    assertEquals(SESSIONS * COMMANDS, outcomes);
    assertEquals(REPLY_LENGTH, connect().call(command, 0, 8, TIMEOUT).capacity());

    node.destroyForcibly().waitFor();
    start();

    assertEquals(REPLY_LENGTH, connect().call(command, 0, 8, TIMEOUT).capacity());
    node.getOutputStream().close();
    assertEquals(0, node.waitFor());
  }

  @Override
  public void onReply(
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    outcomes++;
  }

  @Override
  public void onReplyEvicted(final long sequence) {
    outcomes++;
  }

  private void start() throws IOException {
    node = ChildJvm.start(256, log(), getClass(), directory.resolve("data").toString(), endpoint);
  }

  private Path log() {
    return directory.resolve("node.log");
  }

  private SynodClient connect() throws IOException {
    final SynodClient client =
        SynodClient.connect(
            new ClientContext()
                .clusterId(1)
                .ingressEndpoints(endpoint)
                .maxInFlightCommands(1 << 16)
                .leaderTimeoutMs(5_000)
                .replyListener(this));
    clients.add(client);
    await(client::isConnected);
    return client;
  }

  private void await(final BooleanSupplier condition) throws IOException {
    final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (!node.isAlive() || System.nanoTime() - deadlineNs > 0) {
        throw new AssertionError("the node has failed: " + Files.readString(log()));
      }
      if (clients.get(clients.size() - 1).poll() == 0) {
        LockSupport.parkNanos(50_000);
      }
    }
  }
}
