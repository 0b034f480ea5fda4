package io.synod.examples.exchange;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.api.Throttle;
import io.synod.examples.exchange.codec.DefineAccountDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.engine.Account;
import io.synod.examples.exchange.engine.Exchange;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.Messages;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An exchange whose commands, results and published trades pass through a {@link RiskAudit}. Every
 * client of a simulation may act as its operator. After each command, it publishes the positions
 * for the {@link Ledger}.
 */
public final class AuditedExchange implements StateMachine {
  private final ExchangeMachine machine;
  private RiskAudit audit;

  AuditedExchange(final ExchangeMachine machine) {
    this.machine = machine;
    audit = new RiskAudit(machine.exchange());
  }

  Exchange exchange() {
    return machine.exchange();
  }

  RiskAudit audit() {
    return audit;
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
    final String principal =
        header.templateId() >= DefineAccountDecoder.TEMPLATE_ID
            ? ExchangeMachine.OPERATOR
            : context.principal();
    audit.before(principal, buffer, offset);
    machine.onCommand(observed(context, principal), buffer, offset, length);
    audit.after();
    final Map<String, Long> positions = new TreeMap<>();
    for (final Account account : exchange().accounts()) {
      positions.put(account.name(), account.netQuantity(exchange().instrument(Venue.ACME)));
    }
    final byte[] text = Ledger.describe(positions).getBytes(StandardCharsets.US_ASCII);
    context.publish(new UnsafeBuffer(text), 0, text.length);
  }

  @Override
  public void onTimer(final EventContext context, final long timerId) {
    machine.onTimer(context, timerId);
  }

  @Override
  public void onSessionClosed(
      final EventContext context, final long sessionId, final SessionCloseReason reason) {
    machine.onSessionClosed(context, sessionId, reason);
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    machine.onQuery(context, buffer, offset, length);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    machine.saveSnapshot(output);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    machine.loadSnapshot(input);
    audit = new RiskAudit(machine.exchange());
  }

  @Override
  public Declaration declaration() {
    return machine.declaration();
  }

  Throttle throttle() {
    return machine.throttle();
  }

  private CommandContext observed(final CommandContext context, final String principal) {
    final InvocationHandler handler =
        (proxy, method, arguments) -> {
          switch (method.getName()) {
            case "principal" -> {
              return principal;
            }
            case "publish" ->
                onEvent((DirectBuffer) arguments[0], (int) arguments[1] + Messages.ITCH_OFFSET);
            case "reply" ->
                audit.onResult(
                    new ResultDecoder()
                        .wrapAndApplyHeader(
                            (DirectBuffer) arguments[0],
                            (int) arguments[1],
                            new MessageHeaderDecoder()));
            default -> {}
          }
          try {
            return method.invoke(context, arguments);
          } catch (final InvocationTargetException e) {
            throw e.getCause();
          }
        };
    final Class<CommandContext> type = CommandContext.class;
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private void onEvent(final DirectBuffer itch, final int offset) {
    if (itch.capacity() != Messages.REPORT_LENGTH && itch.getByte(offset) == 'E') {
      audit.onTrade(
          itch.getLong(offset + 11, ByteOrder.BIG_ENDIAN),
          itch.getInt(offset + 19, ByteOrder.BIG_ENDIAN));
    }
  }
}
