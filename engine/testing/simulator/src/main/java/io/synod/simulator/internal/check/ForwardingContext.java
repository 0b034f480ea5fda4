package io.synod.simulator.internal.check;

import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import org.agrona.DirectBuffer;

/** A context that forwards every call to another one. Subclasses override it to observe calls. */
public abstract class ForwardingContext implements CommandContext {
  private EventContext context;

  /** Sets the delegate, which must be a {@link CommandContext} while a command is applied. */
  protected final void forwardTo(final EventContext target) {
    context = target;
  }

  @Override
  public long instance() {
    return context.instance();
  }

  @Override
  public int applicationVersion() {
    return context.applicationVersion();
  }

  @Override
  public long clusterTimeNs() {
    return context.clusterTimeNs();
  }

  @Override
  public long sessionId() {
    return ((CommandContext) context).sessionId();
  }

  @Override
  public String principal() {
    return ((CommandContext) context).principal();
  }

  @Override
  public long sequence() {
    return ((CommandContext) context).sequence();
  }

  @Override
  public void reply(final DirectBuffer buffer, final int offset, final int length) {
    ((CommandContext) context).reply(buffer, offset, length);
  }

  @Override
  public boolean schedule(final long timerId, final long deadlineNs, final long intervalNs) {
    return context.schedule(timerId, deadlineNs, intervalNs);
  }

  @Override
  public void cancel(final long timerId) {
    context.cancel(timerId);
  }

  @Override
  public void push(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
    context.push(sessionId, buffer, offset, length);
  }

  @Override
  public boolean publish(final DirectBuffer buffer, final int offset, final int length) {
    return context.publish(buffer, offset, length);
  }

  @Override
  public void closeSession(final long sessionId) {
    context.closeSession(sessionId);
  }
}
