package io.synod.server.internal.node.startup;

import io.synod.api.SnapshotPolicy;
import io.synod.api.StateMachine;
import io.synod.server.internal.clients.frontend.ConnectionLimits;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.config.Setting;
import io.synod.server.internal.statemachine.ReplyCache;
import io.synod.server.internal.statemachine.Timers;
import io.synod.server.internal.storage.journal.BlockIndex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.agrona.BitUtil;

/**
 * Adds up the maximum heap and direct memory that a node's settings and state machine allow, so
 * that a node refuses to start instead of running out of memory later. Replicated tables count
 * twice, because a node loads a snapshot before it drops the old tables.
 */
public final class MemoryBudget {
  private static final long KIB = 1024;
  private static final long MIB = 1024 * KIB;

  /** The rest of the heap is left to the garbage collector. */
  private static final int USABLE_HEAP_PERCENT = 80;

  /** Some collectors report a maximum heap that is up to a ninth below -Xmx. */
  private static final int USABLE_XMX_PERCENT = 70;

  private static final long BASE_HEAP = 16 * MIB;
  private static final long BASE_DIRECT = 32 * MIB;
  private static final long FEED_DIRECT = 24 * MIB;
  private static final long HEAP_PER_SESSION = 1200;
  private static final long HEAP_PER_CONNECTION = 5 * KIB;
  private static final long DIRECT_PER_CONNECTION = 2 * KIB;
  private static final long HEAP_PER_INSTANCE = 256;
  private static final long HEAP_PER_SEGMENT = KIB;
  private static final long CACHE_BYTES_PER_HEAP_BYTE = 48;

  /** The settings that an error message may propose to lower. */
  private static final List<Setting<Long>> ADJUSTABLE =
      List.of(
          NodeSettings.REPLY_CACHE_BYTES,
          NodeSettings.REPLY_BUFFER_LENGTH,
          NodeSettings.SESSION_LIMIT,
          NodeSettings.WINDOW_INSTANCES,
          NodeSettings.MAX_COMMAND_LENGTH,
          NodeSettings.JOURNAL_MAX_BYTES,
          NodeSettings.SNAPSHOT_INTERVAL_BYTES);

  private record Item(String name, long bytes) {}

  private interface Values extends ToLongFunction<Setting<Long>> {}

  private final NodeConfig config;
  private final Values configured;
  private final long machineBytes;
  private final long timerBytes;
  private final long feedBytes;

  public MemoryBudget(final NodeConfig config, final StateMachine machine) {
    this.config = config;
    configured = config::get;
    feedBytes = config.isFeedEnabled() ? FEED_DIRECT : 0;
    final boolean hasState = config.self().member().isLearner();
    machineBytes = hasState ? machine.declaration().maxHeapBytes() : 0;
    // An unused state machine has no old table.
    final int tables = machine.declaration().snapshotPolicy() == SnapshotPolicy.ON_REQUEST ? 1 : 2;
    timerBytes =
        tables * Timers.maxHeapBytes(hasState ? Timers.reserved(machine.declaration()) : 0);
  }

  /**
   * Checks the budget against the limits of this JVM.
   *
   * @return the length of the journal whose index still fits the heap, in bytes.
   * @throws IllegalArgumentException naming what to change, if the budget does not fit.
   */
  public long check() {
    return check(Runtime.getRuntime().maxMemory(), maxDirectMemory());
  }

  long check(final long maxHeap, final long maxDirect) {
    final long usableHeap = maxHeap / 100 * USABLE_HEAP_PERCENT;
    final Predicate<Values> fits =
        values -> sum(heap(values)) <= usableHeap && sum(direct(values)) <= maxDirect;
    final long heap = sum(heap(configured));
    if (heap > usableHeap) {
      throw new IllegalArgumentException(
          "the heap is too small: "
              + explain(heap(configured), usableHeap, fits)
              + "-Xmx"
              + mib(heap / USABLE_XMX_PERCENT * 100)
              + "m (the maximum heap is now "
              + mib(maxHeap)
              + " MiB, of which "
              + USABLE_HEAP_PERCENT
              + "% may be used)");
    }
    final long direct = sum(direct(configured));
    if (direct > maxDirect) {
      throw new IllegalArgumentException(
          "direct memory is too small: "
              + explain(direct(configured), maxDirect, fits)
              + "-XX:MaxDirectMemorySize="
              + mib(direct)
              + "m");
    }
    final double spareLogBytes = (usableHeap - heap) / indexPerLogByte();
    return (long) (logBytes(configured) + spareLogBytes);
  }

  private List<Item> heap(final Values values) {
    final long sessions = values.applyAsLong(NodeSettings.SESSION_LIMIT);
    return List.of(
        new Item("the engine", BASE_HEAP),
        new Item("the state machine's maxHeapBytes", machineBytes),
        new Item("the state machine's maxTimers", timerBytes),
        item(
            NodeSettings.SESSION_LIMIT,
            2 * sessions * HEAP_PER_SESSION + connections(values) * HEAP_PER_CONNECTION),
        item(
            NodeSettings.REPLY_BUFFER_LENGTH,
            ConnectionLimits.bufferBudget(values.applyAsLong(NodeSettings.REPLY_BUFFER_LENGTH))),
        item(NodeSettings.REPLY_CACHE_BYTES, 2 * replyCache(values) / CACHE_BYTES_PER_HEAP_BYTE),
        item(
            NodeSettings.MAX_COMMAND_LENGTH,
            ConnectionLimits.inputBudget(
                (int) values.applyAsLong(NodeSettings.MAX_COMMAND_LENGTH))),
        item(
            NodeSettings.WINDOW_INSTANCES,
            values.applyAsLong(NodeSettings.WINDOW_INSTANCES) * HEAP_PER_INSTANCE),
        new Item(
            config.journalMaxBytes() > 0
                ? "the index of journal.max.bytes"
                : "the journal's index (snapshot.interval.bytes)",
            (long) (logBytes(values) * indexPerLogByte())));
  }

  private List<Item> direct(final Values values) {
    // The batch and the reassembly of peer messages.
    final long buffers = 2 + 1;
    final long commandLength = values.applyAsLong(NodeSettings.MAX_COMMAND_LENGTH);
    return List.of(
        new Item("the engine", BASE_DIRECT),
        item(
            NodeSettings.REPLY_BUFFER_LENGTH,
            ConnectionLimits.backlogBudget(values.applyAsLong(NodeSettings.REPLY_BUFFER_LENGTH))),
        new Item(NodeSettings.FEED_MAX_BYTES.name(), feedBytes),
        item(
            NodeSettings.REPLY_CACHE_BYTES, 2 * values.applyAsLong(NodeSettings.REPLY_CACHE_BYTES)),
        item(
            NodeSettings.SESSION_LIMIT,
            2 * (replyCache(values) - values.applyAsLong(NodeSettings.REPLY_CACHE_BYTES))
                + connections(values) * DIRECT_PER_CONNECTION),
        item(
            NodeSettings.MAX_COMMAND_LENGTH,
            buffers * BitUtil.findNextPositivePowerOfTwo(commandLength + config.mtu())));
  }

  private long replyCache(final Values values) {
    return ReplyCache.maxMemory(
        values.applyAsLong(NodeSettings.REPLY_CACHE_BYTES),
        values.applyAsLong(NodeSettings.SESSION_LIMIT));
  }

  private static long connections(final Values values) {
    return ConnectionLimits.maxConnections((int) values.applyAsLong(NodeSettings.SESSION_LIMIT));
  }

  /** The journal's configured limit, or else its length between two compactions. */
  private double logBytes(final Values values) {
    return Math.max(
        (double) values.applyAsLong(NodeSettings.JOURNAL_MAX_BYTES), minLogBytes(values));
  }

  private double minLogBytes(final Values values) {
    return (config.keptSnapshots() + 1.0) * values.applyAsLong(NodeSettings.SNAPSHOT_INTERVAL_BYTES)
        + 2.0 * config.segmentLength();
  }

  private double indexPerLogByte() {
    return 1.0 / BlockIndex.LOG_BYTES_PER_INDEX_BYTE
        + (double) HEAP_PER_SEGMENT / config.segmentLength();
  }

  /** Lists the items and each single change of a setting that fits. The JVM option follows. */
  private String explain(
      final List<Item> items, final long available, final Predicate<Values> fits) {
    final List<String> remedies = new ArrayList<>();
    for (final Setting<Long> setting : ADJUSTABLE) {
      for (long value = config.get(setting) / 2; isValid(setting, value); value /= 2) {
        final long tried = value;
        if (fits.test(each -> each.equals(setting) ? tried : config.get(each))) {
          remedies.add("set " + setting.name() + "=" + value + ", or ");
          break;
        }
      }
    }
    return "this node may need "
        + mib(sum(items))
        + " MiB and has "
        + available / MIB
        + " MiB. It needs "
        + items.stream()
            .filter(item -> item.bytes >= MIB)
            .sorted(Comparator.comparingLong(Item::bytes).reversed())
            .map(item -> mib(item.bytes) + " MiB for " + item.name)
            .collect(Collectors.joining(", "))
        + ". To fix this, "
        + String.join("", remedies)
        + "start the JVM with ";
  }

  private boolean isValid(final Setting<Long> setting, final long value) {
    if (setting.equals(NodeSettings.JOURNAL_MAX_BYTES) && value < minLogBytes(configured)) {
      return false;
    }
    return value > 0 && setting.check().apply(value) == null;
  }

  private static Item item(final Setting<Long> setting, final long bytes) {
    return new Item(setting.name(), bytes);
  }

  /** Saturates instead of overflowing. */
  private static long sum(final List<Item> items) {
    return (long) Math.min(Long.MAX_VALUE / 2.0, items.stream().mapToDouble(Item::bytes).sum());
  }

  private static long mib(final long bytes) {
    return Math.floorDiv(bytes - 1, MIB) + 1;
  }

  /** Without -XX:MaxDirectMemorySize, the JVM allows as much direct memory as heap. */
  private static long maxDirectMemory() {
    final long configured = JvmCheck.option("MaxDirectMemorySize").map(Long::parseLong).orElse(0L);
    return configured > 0 ? configured : Runtime.getRuntime().maxMemory();
  }
}
