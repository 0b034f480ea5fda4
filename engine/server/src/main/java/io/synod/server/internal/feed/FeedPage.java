package io.synod.server.internal.feed;

import io.synod.client.internal.feed.EventOrder;
import io.synod.client.internal.feed.FeedHttp;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.server.internal.admin.AdminResponse;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.agrona.ExpandableArrayBuffer;

/**
 * Answers {@code GET /feed?from=NUMBER} with stored events. Several threads may call it at once.
 */
final class FeedPage {

  private static final String QUERY = "from=[0-9]{1,18}";
  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;
  private static final int UNAVAILABLE = 503;

  private final long clusterId;
  private final String channel;
  private final EventQueue queue;
  private final EventOrder order;
  private final Supplier<FeedMembers> members;

  FeedPage(
      final long clusterId,
      final String channel,
      final EventQueue queue,
      final EventOrder order,
      final Supplier<FeedMembers> members) {
    this.members = members;
    this.clusterId = clusterId;
    this.channel = channel;
    this.queue = queue;
    this.order = order;
  }

  /** Answers a request with the given query string, which is null if the request has none. */
  AdminResponse answer(final String query) {
    if (query != null && !query.matches(QUERY)) {
      return AdminResponse.error(
          BAD_REQUEST, "/feed accepts only from=NUMBER, the number of an event");
    }
    try {
      return read(query == null ? 0 : Long.parseLong(query.substring(query.indexOf('=') + 1)));
    } catch (final IllegalStateException e) {
      return AdminResponse.error(UNAVAILABLE, "the node is stopping");
    }
  }

  private AdminResponse read(final long from) {
    // These are read before the events, because more events may be appended meanwhile.
    final long ahead = order.ahead();
    final long end = order.next();
    final EventDocument document = queue.newDocument();
    final ExpandableArrayBuffer events = new ExpandableArrayBuffer();
    final int length = from == 0 || from >= end ? 0 : queue.read(from, document, events);
    final long next = next(from, length > 0 ? document.number() : 0, end, ahead);
    final Map<String, String> headers = new HashMap<>();
    headers.put(FeedHttp.CLUSTER, Long.toString(clusterId));
    headers.put(FeedHttp.CHANNEL, channel);
    headers.put(FeedHttp.NEXT, Long.toString(next));
    headers.put("Content-Type", "application/octet-stream");
    final FeedMembers latest = members.get();
    if (latest.configuration() > 1) {
      headers.put(FeedHttp.CONFIGURATION, Integer.toString(latest.configuration()));
      headers.put(FeedHttp.ENDPOINTS, Endpoint.join(latest.members()));
    }
    return new AdminResponse(OK, headers, Arrays.copyOf(events.byteArray(), length));
  }

  /** Returns the number of the first event after the answer that this node has or will have. */
  private static long next(final long from, final long last, final long end, final long ahead) {
    if (last > 0) {
      return last + 1;
    }
    final long expected = Math.max(from, end);
    return ahead == EventOrder.NONE ? expected : Math.max(expected, ahead);
  }
}
