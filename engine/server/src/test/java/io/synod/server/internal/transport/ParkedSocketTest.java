package io.synod.server.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.client.internal.net.SocketStream;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.runtime.Worker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ParkedSocketTest {
  private static final String THREAD = "parked-test";

  @Test
  void shouldHoldOnlyItsSocketAndKeepTheLocksOfTheProcess(@TempDir final Path directory)
      throws IOException {
    final Path file = directory.resolve("lock");
    try (FileChannel locked =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        ServerSocketChannel server =
            ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        SocketChannel caller = SocketChannel.open(server.getLocalAddress())) {
      locked.lock();
      final SocketStream stream =
          SocketStream.accepted(server.accept(), null, SocketStream.Owner.NONE);
      try (ParkedSocket socket = new ParkedSocket(stream, new ThreadWorker(THREAD))) {
        assumeTrue(socket.hasOwnTable(), "close_range is not available");

        final List<Path> files = list(ownerTask().resolve("fd"));
        assertEquals(4, files.size(), "the standard streams and the socket: " + files);
        assertTrue(
            Files.readString(Path.of("/proc/locks"))
                .contains(":" + Files.getAttribute(file, "unix:ino") + " "));
        assertFalse(stream.channel().isOpen());
        caller.configureBlocking(false);
        assertEquals(0, caller.read(ByteBuffer.allocate(1)));
      }
      caller.configureBlocking(true);
      assertEquals(-1, caller.read(ByteBuffer.allocate(1)));
    }
  }

  @Test
  @SuppressWarnings("try") // The socket is held while it is open.
  void shouldNotEndAConnectionThatASelectorStillHolds() throws IOException {
    try (Selector selector = Selector.open();
        ServerSocketChannel server =
            ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        SocketChannel caller = SocketChannel.open(server.getLocalAddress());
        SocketChannel accepted = server.accept()) {
      accepted.configureBlocking(false).register(selector, 0).cancel();
      caller.configureBlocking(false);

      try (ParkedSocket socket =
          new ParkedSocket(
              SocketStream.accepted(accepted, null, SocketStream.Owner.NONE),
              new ThreadWorker("registered"))) {
        assertEquals(0, caller.read(ByteBuffer.allocate(1)));
      }
    }
  }

  @Test
  void shouldHoldTheSocketIfTheProcessHasNoThreadLeft() throws IOException {
    final Worker unstartable =
        new Worker() {
          @Override
          public void start(final Runnable loop) {
            throw new OutOfMemoryError("unable to create native thread");
          }

          @Override
          public void wake() {}

          @Override
          public void await() {}

          @Override
          public void join() {}

          @Override
          public void idle() {}
        };
    try (ServerSocketChannel server =
            ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        SocketChannel caller = SocketChannel.open(server.getLocalAddress())) {
      final SocketStream stream =
          SocketStream.accepted(server.accept(), null, SocketStream.Owner.NONE);
      try (ParkedSocket socket = new ParkedSocket(stream, unstartable)) {
        assertFalse(socket.hasOwnTable());
        assertTrue(stream.channel().isOpen());
      }
      assertEquals(-1, caller.read(ByteBuffer.allocate(1)));
    }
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
