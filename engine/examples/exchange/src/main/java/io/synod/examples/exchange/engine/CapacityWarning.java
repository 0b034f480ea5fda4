package io.synod.examples.exchange.engine;

import io.synod.api.Lifecycle;
import io.synod.api.LocalNode;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Has {@code synod status} warn long before the exchange refuses orders or outgrows its JVM. */
final class CapacityWarning implements Lifecycle {
  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private final long jvmHeapBytes = Runtime.getRuntime().maxMemory();
  private final Supplier<Exchange> state;
  private final long initialHeapBytes;
  private LocalNode node;
  private long checkedNs;

  CapacityWarning(final Supplier<Exchange> state, final long initialHeapBytes) {
    this.state = state;
    this.initialHeapBytes = initialHeapBytes;
  }

  @Override
  public void onStart(final LocalNode local) {
    node = local;
  }

  @Override
  public int doWork(final long nowNs) {
    if (Math.abs(nowNs - checkedNs) >= INTERVAL_NS) {
      checkedNs = nowNs;
      node.warn(text(state.get()));
    }
    return 0;
  }

  private String text(final Exchange exchange) {
    // The node itself has checked the initial heap, and more exactly.
    if (exchange.heapBytes > initialHeapBytes && !JvmHeap.holds(jvmHeapBytes, exchange.heapBytes)) {
      return "has too little heap for the exchange: restart it with the -Xmx that synod exchange capacity names";
    }
    if (exchange.initialHeapBytes > initialHeapBytes) {
      return "has too few timers for the exchange's open orders: construct the exchange with initialHeapBytes="
          + exchange.initialHeapBytes;
    }
    final int usedPercent = exchange.orders.quota.usedPercent();
    if (usedPercent >= 100) {
      return "refuses the new orders of busy accounts, because the room for the day's order ids is used up: raise it with synod exchange capacity";
    }
    if (usedPercent >= 50) {
      return "has used over half of the room for the day's order ids: raise it with synod exchange capacity";
    }
    if (exchange.orders.open.count() > exchange.orders.open.capacity() / 2) {
      return "has used over half of the room for open orders: check each account's --max-open-orders";
    }
    return "";
  }
}
