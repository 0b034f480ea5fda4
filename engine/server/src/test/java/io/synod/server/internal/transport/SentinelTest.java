package io.synod.server.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.client.internal.protocol.Endpoint;
import io.synod.server.internal.host.TestPorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
@SuppressWarnings("try") // The sockets listen while they are open.
class SentinelTest {
  private static final String THREAD = "sentinel-test";
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();

  /** Longer than the shortest connection that counts. */
  private static final long HOLD_MS = 200;

  private final Endpoint base = new Endpoint(HOST.getHostAddress(), TestPorts.reserve(2));
  private final int port = SentinelSocket.portOf(base);
  private final Semaphore attempts = new Semaphore(0);
  private final SentinelWatcher watcher =
      new SentinelWatcher(
          () -> {
            attempts.release();
            return HOST;
          },
          port,
          "watcher-test");

  @AfterEach
  void closeWatcher() {
    watcher.close();
  }

  @Test
  void shouldRaiseOneHintIfTheSocketCloses() throws Exception {
    try (SentinelSocket socket = new SentinelSocket(base, THREAD)) {
      watcher.start();
      attempts.acquire();
      while (!watcher.isConnected()) {
        Thread.sleep(1);
      }
      Thread.sleep(2 * HOLD_MS);
      assertFalse(watcher.takeHint());
    }
    attempts.acquire(2);
    assertFalse(watcher.isConnected());
    assertTrue(watcher.takeHint());
    attempts.acquire();
    assertFalse(watcher.takeHint());
  }

  @Test
  void shouldRaiseNoHintIfThePortWasNeverOpen() throws Exception {
    watcher.start();
    attempts.acquire(2);

    assertFalse(watcher.takeHint());
  }

  @Test
  void shouldRaiseAHintOnlyIfTheNextConnectionFailsToo() throws Exception {
    try (ServerSocket proxy = new ServerSocket(port, 1, HOST)) {
      watcher.start();
      reset(proxy.accept(), HOLD_MS);
      reset(proxy.accept(), HOLD_MS);
      final Socket third = proxy.accept();
      assertFalse(watcher.takeHint());

      // A proxy in front of a dead node accepts a connection and closes it at once.
      reset(third, HOLD_MS);
      reset(proxy.accept(), 0);
      proxy.accept().close();
      assertTrue(watcher.takeHint());
    }
  }

  @Test
  void shouldOwnNoOtherFileAndKeepTheLocksOfTheProcess(@TempDir final Path directory)
      throws Exception {
    final Path file = directory.resolve("lock");
    try (FileChannel locked =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      locked.lock();
      try (SentinelSocket socket = new SentinelSocket(base, THREAD)) {
        assumeTrue(socket.hasOwnTable(), "close_range is not available");

        final List<Path> files = list(ownerTask().resolve("fd"));
        assertEquals(4, files.size(), "the standard streams and the socket: " + files);
        assertTrue(
            Files.readString(Path.of("/proc/locks"))
                .contains(":" + Files.getAttribute(file, "unix:ino") + " "));
      }
    }
  }

  @Test
  void shouldHoldThePortUntilItIsClosed() throws Exception {
    for (int i = 0; i < 10; i++) {
      try (SentinelSocket socket = new SentinelSocket(base, "restarted")) {
        assertThrows(IOException.class, () -> new SentinelSocket(base, "second"));
      }
    }
  }

  @Test
  void shouldNotListenOnIpv6ForTheIpv4Wildcard() throws Exception {
    final InetAddress ipv6 = InetAddress.getAllByName("::1")[0];
    assumeTrue(NetworkInterface.getByInetAddress(ipv6) != null, "IPv6 is not available");

    try (SentinelSocket socket = new SentinelSocket(new Endpoint("0.0.0.0", base.port()), "v4")) {
      new Socket(HOST, port).close();
      assertThrows(ConnectException.class, () -> new Socket(ipv6, port).close());
    }
    try (SentinelSocket socket = new SentinelSocket(Endpoint.parse("[::]:" + base.port()), "v6")) {
      new Socket(HOST, port).close();
      new Socket(ipv6, port).close();
    }
  }

  private static void reset(final Socket socket, final long afterMs) throws Exception {
    Thread.sleep(afterMs);
    socket.setSoLinger(true, 0);
    socket.close();
  }

  private static Path ownerTask() throws IOException {
    for (final Path task : list(Path.of("/proc/self/task"))) {
      try {
        if (Files.readString(task.resolve("comm")).strip().equals(THREAD)) {
          return task;
        }
      } catch (final IOException ended) {
        // Another thread has just ended.
      }
    }
    throw new AssertionError("no thread is named " + THREAD);
  }

  private static List<Path> list(final Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }
}
