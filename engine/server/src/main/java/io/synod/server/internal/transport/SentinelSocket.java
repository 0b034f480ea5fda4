package io.synod.server.internal.transport;

import io.synod.client.internal.protocol.Endpoint;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import jnr.ffi.annotations.IgnoreError;
import org.agrona.CloseHelper;

/**
 * A listening TCP socket through which the kernel tells the peers that this process has died. The
 * connection of each peer's {@link SentinelWatcher} stays in the accept queue. The node never
 * accepts or reads it, and the kernel resets it when the socket closes.
 *
 * <p>Linux frees the memory of a dead process before it closes the process's files, which takes
 * tens of milliseconds for a JVM. Only the last thread to exit does that work. The socket therefore
 * moves to a thread that has a file descriptor table of its own, which the kernel closes as soon as
 * that thread exits. Without {@code close_range} (Linux 5.9), the socket stays in the shared table.
 */
public final class SentinelSocket implements AutoCloseable {
  /** A peer leaves a dead connection in the queue whenever it restarts. */
  private static final int BACKLOG = 4096;

  /** The kernel raises this to its minimum, which limits the memory that a connection can hold. */
  private static final int RECEIVE_BUFFER_BYTES = 1;

  private static final long SYS_CLOSE_RANGE = 436;
  private static final long CLOSE_RANGE_UNSHARE = 2;
  private static final int FIRST_AFTER_STANDARD_STREAMS = 3;
  private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(100);

  /** Older C libraries have no wrapper for {@code close_range}. */
  public interface Libc {
    @IgnoreError
    long syscall(long number, long first, long last, long flags);
  }

  private final ServerSocketChannel channel;
  private final ThreadWorker owner;
  private Libc libc;
  private int descriptor;
  private volatile boolean hasOwnTable;
  private volatile boolean isStarted;
  private volatile boolean isClosed;

  /**
   * Starts to listen.
   *
   * @param base the node's numeric bind address and its first port.
   * @throws IOException if the port is in use.
   */
  SentinelSocket(final Endpoint base, final String threadName) throws IOException {
    owner = new ThreadWorker(threadName);
    final InetSocketAddress address = new InetSocketAddress(base.host(), portOf(base));
    // By default, a socket that is bound to 0.0.0.0 would listen on IPv6 too.
    channel =
        address.getAddress() instanceof Inet4Address
            ? ServerSocketChannel.open(StandardProtocolFamily.INET)
            : ServerSocketChannel.open();
    try {
      channel.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
      channel.bind(address, BACKLOG);
      if (loadSystemCall()) {
        moveToOwnTable();
      }
    } catch (final IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Returns the TCP port of the socket of a node, given the node's first port. */
  public static int portOf(final Endpoint base) {
    return base.port() + 1;
  }

  /** Returns true if the kernel closes the socket without first freeing the process's memory. */
  boolean hasOwnTable() {
    return hasOwnTable;
  }

  @Override
  public void close() {
    isClosed = true;
    owner.wake();
    owner.join();
    CloseHelper.quietClose(channel);
  }

  private boolean loadSystemCall() {
    try {
      if (Platform.getNativePlatform().getOS() != Platform.OS.LINUX) {
        return false;
      }
      descriptor =
          (Integer) Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal").invoke(channel);
      libc = LibraryLoader.create(Libc.class).failImmediately().load("c");
    } catch (final ReflectiveOperationException | LinkageError e) {
      return false;
    }
    // An empty range closes nothing. The call loads the classes that the owner will need.
    closeRange(1, 0, 0);
    return true;
  }

  private void moveToOwnTable() throws IOException {
    owner.start(this::own);
    while (!isStarted) {
      LockSupport.parkNanos(POLL_NS);
    }
    if (hasOwnTable) {
      channel.close();
    }
  }

  /**
   * Runs on the owner's thread, which loses access to all other files. It must therefore neither
   * log nor load a class. File locks belong to the shared table, so they are not affected.
   */
  private void own() {
    try {
      hasOwnTable = closeRange(descriptor + 1, Integer.MAX_VALUE, CLOSE_RANGE_UNSHARE);
      if (hasOwnTable) {
        closeRange(FIRST_AFTER_STANDARD_STREAMS, descriptor - 1, 0);
      }
    } finally {
      isStarted = true;
    }
    if (hasOwnTable) {
      while (!isClosed) {
        LockSupport.park();
        // An interrupt would make every later park return at once.
        Thread.interrupted();
      }
      // The table outlives the Java thread briefly, and a restarted node needs the port.
      closeRange(descriptor, descriptor, 0);
    }
  }

  private boolean closeRange(final int first, final int last, final long flags) {
    return libc.syscall(SYS_CLOSE_RANGE, first, last, flags) == 0;
  }
}
