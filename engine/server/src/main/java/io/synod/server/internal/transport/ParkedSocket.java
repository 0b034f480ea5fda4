package io.synod.server.internal.transport;

import io.synod.client.internal.net.SocketStream;
import io.synod.server.internal.runtime.Worker;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/**
 * Holds a silent connection open, so that the kernel tells the other side when this process dies.
 *
 * <p>Linux frees the memory of a dead process before it closes the process's files, which takes
 * tens of milliseconds for a JVM. Only the last thread to exit does that work. The socket therefore
 * moves to a thread that has a file descriptor table of its own, which the kernel closes as soon as
 * that thread exits. Without {@code close_range} (Linux 5.9) or a thread, the socket stays in the
 * shared table.
 */
final class ParkedSocket implements AutoCloseable {
  private static final long SYS_CLOSE_RANGE = 436;
  private static final long CLOSE_RANGE_UNSHARE = 2;
  private static final int FIRST_AFTER_STANDARD_STREAMS = 3;
  private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(100);

  private static final int MAX_POLLS = 1000;

  private final SocketStream stream;
  private final Worker owner;
  private final int descriptor;
  private volatile boolean hasOwnTable;
  private volatile boolean isStarted;
  private volatile boolean isClosed;

  /** Takes over a stream whose selection keys have been cancelled, and starts its owner. */
  ParkedSocket(final SocketStream stream, final Worker owner) {
    this.stream = stream;
    this.owner = owner;
    descriptor = SystemCalls.descriptorOf(stream.channel());
    if (descriptor == SystemCalls.NO_DESCRIPTOR || !awaitDeregistration()) {
      return;
    }
    // An empty range closes nothing. The call loads the classes that the owner will need.
    closeRange(1, 0, 0);
    try {
      owner.start(this::own);
    } catch (final OutOfMemoryError noThread) {
      return;
    }
    while (!isStarted) {
      LockSupport.parkNanos(POLL_NS);
    }
    if (hasOwnTable) {
      CloseHelper.quietClose(stream.channel());
    }
  }

  /** Returns true if the kernel closes the socket without first freeing the process's memory. */
  boolean hasOwnTable() {
    return hasOwnTable;
  }

  /** Does not wait for the owner, whose end closes the socket. */
  @Override
  public synchronized void close() {
    isClosed = true;
    owner.wake();
    stream.close();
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
    while (hasOwnTable && !isClosed) {
      LockSupport.park();
      // An interrupt would make every later park return at once.
      Thread.interrupted();
    }
  }

  /**
   * Until a selector has dropped its cancelled key, the JDK would shut the socket down on close.
   */
  private boolean awaitDeregistration() {
    for (int i = 0; i < MAX_POLLS && stream.channel().isRegistered(); i++) {
      LockSupport.parkNanos(POLL_NS);
    }
    return !stream.channel().isRegistered();
  }

  private static boolean closeRange(final int first, final int last, final long flags) {
    return SystemCalls.LIBC.syscall(SYS_CLOSE_RANGE, first, last, flags) == 0;
  }
}
