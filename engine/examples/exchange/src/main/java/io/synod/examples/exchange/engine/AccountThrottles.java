package io.synod.examples.exchange.engine;

import io.synod.api.Throttle;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.protocol.MessageThrottle;
import io.synod.examples.exchange.protocol.Messages;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * Applies each account's message rate on the node that receives its requests. The buckets are local
 * to the node, and are not part of the replicated state.
 */
final class AccountThrottles implements Throttle {
  /** The rate of a principal without an account, such as a publisher of market data. */
  private static final int VISITOR_RATE = 1_000;

  private static final int MAX_VISITORS = 1_024;

  private final Map<String, MessageThrottle> throttles = new HashMap<>();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final Supplier<Exchange> state;

  AccountThrottles(final Supplier<Exchange> state) {
    this.state = state;
  }

  @Override
  public long delayNs(
      final Request request,
      final String principal,
      final long nowNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final Exchange exchange = state.get();
    final Account account = exchange.account(principal);
    if (ExchangeMachine.isOperator(principal)
        && (account == null
            || Messages.isOperatorCommand(Messages.templateId(header, buffer, offset, length)))) {
      return 0;
    }
    if (throttles.size() > exchange.accounts.size() + MAX_VISITORS) {
      throttles.keySet().removeIf(name -> exchange.account(name) == null);
    }
    final MessageThrottle throttle =
        throttles.computeIfAbsent(principal, name -> new MessageThrottle());
    // A tenth more than a client allows itself makes up for jitter and for resent commands.
    final long rate = account == null ? VISITOR_RATE : account.limits().maxMessageRate();
    throttle.update(rate + rate / 10 + 1, account == null ? 0 : account.openOrders);
    final long delayNs = throttle.delayNs(nowNs, buffer, offset, length);
    if (delayNs == 0) {
      throttle.take();
    }
    return delayNs;
  }
}
