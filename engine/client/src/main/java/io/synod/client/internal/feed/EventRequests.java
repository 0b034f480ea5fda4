package io.synod.client.internal.feed;

import io.synod.client.internal.net.HostLookup;
import io.synod.client.internal.protocol.Endpoint;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * Fetches stored events from the nodes' HTTP servers without blocking the caller. One request to
 * one node is in flight at a time.
 */
public final class EventRequests {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Bounds the whole request. The HTTP client's own timeout ends when the response headers arrive.
   */
  private static final int TOTAL_TIMEOUT_S = 10;

  /** After this time the next node is asked. The look-up continues in the background. */
  private static final long LOOKUP_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(
          task -> {
            final Thread thread = new Thread(task, "synod-feed-request");
            thread.setDaemon(true);
            return thread;
          });

  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final byte[] NO_EVENTS = {};

  /**
   * Exceeds the longest response of a node, which is 256 KiB of events followed by one event of the
   * maximum length.
   */
  static final int MAX_BYTES = 2 << 20;

  private static final byte[] TOO_LONG = {};

  /**
   * A node's response, or the failure of a request.
   *
   * @param next the number of the event that follows those of this response on that node, or 0 if
   *     the node returned no feed.
   * @param events the encoded events, back to back.
   * @param channel the channel on which the node publishes live events, or an empty string.
   * @param problem why the request failed, or an empty string.
   * @param isWithoutFeed true if the node is running, but stores no events of this cluster.
   */
  public record Answer(
      long next, byte[] events, String channel, String problem, boolean isWithoutFeed) {
    public boolean isOfFeed() {
      return next > 0;
    }
  }

  private final long clusterId;
  private final FeedNodes nodes;
  private CompletableFuture<HttpResponse<byte[]>> pending;

  /** The node that the current or next request goes to, or null if none has been chosen. */
  private FeedNodes.Node node;

  /** The path of a request that waits for its node's address, or null. */
  private String waitingPath;

  private long requestedNs = System.nanoTime();

  /**
   * Creates the fetcher.
   *
   * @param clusterId the cluster to which the nodes must belong.
   * @param nodes the servers to ask, which several fetchers may share.
   */
  public EventRequests(final long clusterId, final FeedNodes nodes) {
    this.clusterId = clusterId;
    this.nodes = nodes;
  }

  /**
   * Asks the nodes in turn for the end of the feed, one in each interval, and discards the answers.
   * They keep the list of nodes and their state current while all events arrive live.
   */
  public void probe(final long nowNs) {
    if (isOpen()) {
      if (poll() != null) {
        node = nodes.after(node, any -> true);
      }
    } else if (nowNs - requestedNs >= PROBE_INTERVAL_NS) {
      ask(0);
    }
  }

  FeedNodes nodes() {
    return nodes;
  }

  /** Returns the node that the last request went to. */
  FeedNodes.Node node() {
    return node;
  }

  /**
   * Directs further requests to the next node. Nodes that have failed come last, because a request
   * to an unreachable one takes a second.
   *
   * @param untried the nodes that must get their turn even if they have failed.
   */
  void nextNode(final Predicate<FeedNodes.Node> untried) {
    FeedNodes.Node next = nodes.after(node, untried.and(each -> !each.hasFailed));
    next = next != null ? next : nodes.after(node, untried);
    next = next != null ? next : nodes.after(node, each -> !each.hasFailed);
    node = next != null ? next : nodes.after(node, any -> true);
  }

  boolean isOpen() {
    return pending != null || waitingPath != null;
  }

  /**
   * Requests the events from the given number on. With 0, it requests only the current end of the
   * feed.
   */
  void ask(final long from) {
    if (node == null || !nodes.all().contains(node)) {
      nextNode(none -> false);
    }
    waitingPath = FeedHttp.PATH + "?from=" + from;
    requestedNs = System.nanoTime();
    sendIfResolved(requestedNs);
  }

  /** The URI has a numeric host, because {@link URI} rejects names with an underscore. */
  private void sendIfResolved(final long nowNs) {
    final Endpoint address = node.lookup.address(nowNs);
    if (address == null) {
      return;
    }

    final URI page = URI.create("http://" + address + waitingPath);
    waitingPath = null;
    pending = send(HttpRequest.newBuilder(page).timeout(TIMEOUT).build());
  }

  /** {@link HttpClient#sendAsync} is not used, because it completes on the JVM's common pool. */
  @SuppressWarnings("FutureReturnValueIgnored") // The cancellation has no result.
  private CompletableFuture<HttpResponse<byte[]>> send(final HttpRequest request) {
    final CompletableFuture<HttpResponse<byte[]>> response = new CompletableFuture<>();
    final HttpClient client = nodes.client();
    final Future<?> task =
        THREADS.submit(
            () -> {
              try {
                response.complete(client.send(request, EventRequests::body));
              } catch (final IOException | InterruptedException | RuntimeException e) {
                response.completeExceptionally(new CompletionException(e));
              }
            });
    response
        .orTimeout(TOTAL_TIMEOUT_S, TimeUnit.SECONDS)
        .exceptionally(
            e -> {
              task.cancel(true);
              return null;
            });
    return response;
  }

  /** Discards a response without buffering it if it is too long or does not declare its length. */
  private static BodySubscriber<byte[]> body(final ResponseInfo response) {
    final long length =
        response.headers().firstValueAsLong("Content-Length").orElse(Long.MAX_VALUE);
    return length <= MAX_BYTES ? BodySubscribers.ofByteArray() : new Discarded();
  }

  /** Closes the connection before any of the body is read. */
  private static final class Discarded implements BodySubscriber<byte[]> {
    @Override
    public CompletionStage<byte[]> getBody() {
      return CompletableFuture.completedFuture(TOO_LONG);
    }

    @Override
    public void onSubscribe(final Flow.Subscription subscription) {
      subscription.cancel();
    }

    @Override
    public void onNext(final List<ByteBuffer> item) {}

    @Override
    public void onError(final Throwable throwable) {}

    @Override
    public void onComplete() {}
  }

  /** Returns the response to the pending request once, or null if it has not arrived yet. */
  Answer poll() {
    final Answer answer = receive();
    if (answer != null) {
      node.hasFailed = !answer.isOfFeed();
    }
    return answer;
  }

  private Answer receive() {
    if (waitingPath != null) {
      return awaitAddress(System.nanoTime());
    }
    if (!pending.isDone()) {
      return null;
    }
    final CompletableFuture<HttpResponse<byte[]>> done = pending;
    pending = null;
    return done.handle((response, thrown) -> thrown == null ? read(response) : failed(thrown))
        .join();
  }

  private Answer awaitAddress(final long nowNs) {
    sendIfResolved(nowNs);
    final HostLookup lookup = node.lookup;
    if (waitingPath == null || (!lookup.hasFailed() && nowNs - requestedNs < LOOKUP_TIMEOUT_NS)) {
      return null;
    }
    waitingPath = null;
    return new Answer(0, NO_EVENTS, "", lookup.problem(), false);
  }

  private Answer read(final HttpResponse<byte[]> response) {
    final String name = "node " + node.endpoint;
    if (response.statusCode() == NOT_FOUND) {
      return new Answer(
          0, NO_EVENTS, "", name + " stores no events; set feed.max.bytes on the nodes", true);
    }
    if (response.statusCode() != OK) {
      return new Answer(
          0, NO_EVENTS, "", name + " is not ready: HTTP status " + response.statusCode(), false);
    }
    if (response.body() == TOO_LONG) {
      return new Answer(
          0, NO_EVENTS, "", name + " responded with more than " + MAX_BYTES + " bytes", false);
    }
    final long cluster = number(response, FeedHttp.CLUSTER);
    if (cluster != clusterId) {
      return new Answer(
          0,
          NO_EVENTS,
          "",
          name
              + " belongs to cluster "
              + cluster
              + "; to follow it, set that cluster id (--cluster "
              + cluster
              + ")",
          true);
    }
    nodes.onAnnounced(
        number(response, FeedHttp.CONFIGURATION),
        response.headers().firstValue(FeedHttp.ENDPOINTS).orElse(""));
    return new Answer(
        number(response, FeedHttp.NEXT),
        response.body(),
        response.headers().firstValue(FeedHttp.CHANNEL).orElse(""),
        "",
        false);
  }

  /** Returns the numeric value of a header, or 0 if it is missing or malformed. */
  private static long number(final HttpResponse<byte[]> response, final String header) {
    try {
      return response.headers().firstValueAsLong(header).orElse(0);
    } catch (final NumberFormatException e) {
      return 0;
    }
  }

  private Answer failed(final Throwable thrown) {
    final Throwable cause = thrown.getCause() == null ? thrown : thrown.getCause();
    return new Answer(
        0, NO_EVENTS, "", "node " + node.endpoint + " does not answer: " + describe(cause), false);
  }

  private static String describe(final Throwable cause) {
    if (cause instanceof ConnectException) {
      return "the connection failed; check that the node is running and that this is its address";
    }
    final boolean isTimeout =
        cause instanceof HttpTimeoutException || cause instanceof TimeoutException;
    return isTimeout ? "the request timed out" : cause.toString();
  }
}
