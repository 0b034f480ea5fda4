package io.synod.server.internal.transport;

import io.aeron.driver.Receiver;
import io.aeron.driver.Sender;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CompositeAgent;

/**
 * The reflection that the tuning needs. It is optional: with a version of Aeron that lacks these
 * fields, the driver still works, only more slowly, and the node warns.
 */
final class DriverAccess {
  private DriverAccess() {}

  /**
   * The sender and the receiver allocate an iterator over their sockets in every cycle, which the
   * JIT compiler does not reliably remove. This gives them lists that reuse one iterator.
   */
  static void reuseIterators(final Agent whole) throws ReflectiveOperationException {
    reuseIterator(part(whole, Sender.class), "controlTransportPoller", "transports");
    reuseIterator(part(whole, Receiver.class), "dataTransportPoller", "channelAndTransports");
  }

  private static void reuseIterator(
      final Agent agent, final String pollerName, final String listName)
      throws ReflectiveOperationException {
    final Object poller = AeronInternals.field(agent.getClass(), pollerName).get(agent);
    final Field sockets = AeronInternals.field(poller.getClass(), listName);
    sockets.set(poller, new OneIteratorList((Collection<?>) sockets.get(poller)));
  }

  static Agent part(final Agent whole, final Class<? extends Agent> kind)
      throws ReflectiveOperationException {
    return Arrays.stream((Agent[]) AeronInternals.field(CompositeAgent.class, "agents").get(whole))
        .filter(kind::isInstance)
        .findAny()
        .orElseThrow();
  }

  /** A list that reuses one iterator. Iterations must not be nested or concurrent. */
  @SuppressWarnings("serial")
  private static final class OneIteratorList extends ArrayList<Object> {
    private int next;
    private final Iterator<Object> iterator =
        new Iterator<>() {
          @Override
          public boolean hasNext() {
            return next < size();
          }

          @Override
          public Object next() {
            return get(next++);
          }
        };

    OneIteratorList(final Collection<?> elements) {
      super(elements);
    }

    @Override
    public Iterator<Object> iterator() {
      next = 0;
      return iterator;
    }
  }
}
