package io.synod.server.internal.transport;

import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.IdleStrategy;

/** Counts the duty cycles of one of Aeron's threads, which shows whether that thread still runs. */
record CountingIdleStrategy(IdleStrategy delegate, AtomicLong cycles) implements IdleStrategy {
  @Override
  public void idle(final int workCount) {
    cycles.incrementAndGet();
    delegate.idle(workCount);
  }

  @Override
  public void idle() {
    delegate.idle();
  }

  @Override
  public void reset() {
    delegate.reset();
  }
}
