package io.synod.net.tls;

import java.lang.ref.Cleaner;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of one object of OpenSSL, which its owner must close. The garbage collector does not
 * see how much of it there is, and may not run for hours. It is only the last resort, for an
 * application that does not close its client or its node.
 */
public final class NativeMemory implements AutoCloseable {
  private static final Cleaner CLEANER = Cleaner.create();
  private static final AtomicLong UNCLOSED = new AtomicLong();

  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final Cleaner.Cleanable cleanable;

  /** Takes the action that frees the memory. That action must not refer to the owner. */
  public NativeMemory(final Object owner, final Runnable free) {
    cleanable = CLEANER.register(owner, free);
    UNCLOSED.incrementAndGet();
  }

  /** Returns how many objects have not been closed, including those that the collector freed. */
  public static long unclosed() {
    return UNCLOSED.get();
  }

  /** Frees the memory. Further calls do nothing. */
  @Override
  public void close() {
    if (!isClosed.getAndSet(true)) {
      cleanable.clean();
      UNCLOSED.decrementAndGet();
    }
  }
}
