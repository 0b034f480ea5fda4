package io.synod.bench.orders;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.bench.load.CommandSupplier;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import org.agrona.DirectBuffer;

/**
 * Open orders in plain Java, with only the three required methods. It allocates for every order and
 * has no hash of its own. If the map is full, each new order replaces the oldest.
 */
public final class OrderMap implements StateMachine {
  /** The system property that has the number of orders in a full map. */
  public static final String CAPACITY_PROPERTY = "synod.bench.orders";

  /** An order and its entry take about 200 bytes of heap with the 64-bit references of ZGC. */
  public static final int ORDERS_PER_MB = 5_000;

  /** A command begins with 8 bytes that belong to the client. The reply repeats the command. */
  public static final int MIN_COMMAND_LENGTH = 20;

  private static final int CREATED_NS_OFFSET = 8;
  private static final int COUNT_OFFSET = 16;

  private record Order(long id, String clientOrderId, int account, long price, long quantity) {}

  private final StartTimes.Printer times = new StartTimes.Printer();
  private final int capacity = Integer.getInteger(CAPACITY_PROPERTY, ORDERS_PER_MB);

  /** Linked, so that snapshots have a fixed order. It is never resized, which would be a pause. */
  private final Map<Long, Order> orders = new LinkedHashMap<>(capacity + capacity / 3 + 2);

  private long lastId;

  /** Returns an endless source of commands, each of which places a number of orders. */
  public static CommandSupplier commands(final int length, final IntSupplier count) {
    return (buffer, offset) -> {
      buffer.putLong(offset + CREATED_NS_OFFSET, System.nanoTime());
      buffer.putInt(offset + COUNT_OFFSET, count.getAsInt());
      return length;
    };
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    apply(buffer, offset);
    context.reply(buffer, offset, length);
  }

  /** Places the orders of a command. */
  public void apply(final DirectBuffer buffer, final int offset) {
    for (int left = buffer.getInt(offset + COUNT_OFFSET); left > 0; left--) {
      final long id = ++lastId;
      orders.remove(id - capacity);
      add(new Order(id, "client-" + id, (int) (id % 4096), 50_000 + id % 200, 100 + id % 900));
    }
    times.onCommand(buffer.getLong(offset + CREATED_NS_OFFSET));
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    output.writeLong(lastId);
    output.writeInt(orders.size());
    for (final Order order : orders.values()) {
      output.writeLong(order.id);
      output.writeString(order.clientOrderId);
      output.writeInt(order.account);
      output.writeLong(order.price);
      output.writeLong(order.quantity);
    }
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    final long startNs = System.nanoTime();
    orders.clear();
    lastId = input.readLong();
    for (int left = input.readInt(); left > 0; left--) {
      add(
          new Order(
              input.readLong(),
              input.readString(),
              input.readInt(),
              input.readLong(),
              input.readLong()));
    }
    times.onLoaded(System.nanoTime() - startNs);
  }

  private void add(final Order order) {
    orders.put(order.id, order);
  }
}
