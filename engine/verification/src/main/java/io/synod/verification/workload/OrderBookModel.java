package io.synod.verification.workload;

import io.synod.simulator.internal.history.Model;
import io.synod.simulator.internal.history.Operation;
import io.synod.simulator.internal.history.StateMachineModel;
import io.synod.verification.workload.OrderBookMachine.Limits;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.agrona.MutableDirectBuffer;

/**
 * The sequential specification of the order book. Histories are partitioned by symbol, unless
 * symbols can influence each other. Two symbols do if commands name the same order id in both, and
 * all do if the limit on resting orders could be reached.
 *
 * <p>The cost of a step is proportional to the limits, so keep them small.
 */
public final class OrderBookModel extends StateMachineModel {
  private final Limits limits;

  public OrderBookModel(final Limits limits) {
    super(() -> new OrderBookMachine(limits), OrderBookModel::symbolId);
    this.limits = limits;
  }

  @Override
  public List<List<Operation>> partition(final List<Operation> operations) {
    if (newOrders(operations) > limits.orders()) {
      return List.of(operations);
    }
    final Map<Integer, Integer> parents = new HashMap<>();
    final Map<Long, Integer> symbolOfOrder = new HashMap<>();
    for (final Operation operation : operations) {
      final int symbolId = symbolId(operation);
      parents.putIfAbsent(symbolId, symbolId);
      final long orderId = command(operation).orderId();
      if (orderId != 0) {
        final int other = symbolOfOrder.computeIfAbsent(orderId, unused -> symbolId);
        parents.put(root(parents, other), root(parents, symbolId));
      }
    }
    return Model.byKey(operations, operation -> root(parents, symbolId(operation)));
  }

  @Override
  public boolean isRead(final Operation operation, final boolean isReplyKnown) {
    if (command(operation).type().isQuery()) {
      return true;
    }
    final BookOutcome outcome =
        isReplyKnown && operation.isCompleted() ? BookOutcome.decode(operation.reply()) : null;
    return outcome != null && outcome.isRejection();
  }

  @Override
  public boolean mayExplain(final Operation open, final Operation completed) {
    final long orderId = command(open).orderId();
    final BookOutcome outcome = BookOutcome.decode(completed.reply());
    return orderId == command(completed).orderId()
        || (outcome != null
            && outcome.events().stream().anyMatch(each -> each.orderId() == orderId));
  }

  /** Clears the command counts, which no reply reveals. */
  @Override
  protected void blank(final MutableDirectBuffer snapshot) {
    snapshot.setMemory(OrderBookMachine.COUNTS_OFFSET, OrderBookMachine.COUNTS_LENGTH, (byte) 0);
  }

  @Override
  public String describe(final Operation operation) {
    return operation.describe(text(operation.command()) + " -> " + text(operation.reply()));
  }

  /** Formats a command, a query or an outcome as one line. Other bytes are shown in hexadecimal. */
  public static String text(final byte[] bytes) {
    if (bytes == null) {
      return Operation.show(null);
    }
    final BookCommand command = BookCommand.decode(bytes);
    final Object message =
        command.type() == BookCommand.Type.MALFORMED ? BookOutcome.decode(bytes) : command;
    return message == null ? HexFormat.of().formatHex(bytes) : message.toString();
  }

  private static BookCommand command(final Operation operation) {
    return BookCommand.decode(operation.command());
  }

  private static int symbolId(final Operation operation) {
    return command(operation).symbol();
  }

  private static int root(final Map<Integer, Integer> parents, final int symbolId) {
    int root = symbolId;
    while (parents.get(root) != root) {
      root = parents.get(root);
    }
    return root;
  }

  private static long newOrders(final List<Operation> operations) {
    return operations.stream()
        .filter(operation -> command(operation).type() == BookCommand.Type.NEW_ORDER)
        .count();
  }
}
