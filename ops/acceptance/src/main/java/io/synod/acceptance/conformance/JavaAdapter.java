package io.synod.acceptance.conformance;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.ConnectionListener;
import io.synod.client.FeedListener;
import io.synod.client.FeedPosition;
import io.synod.client.FeedSubscriber;
import io.synod.client.HistoryChangedException;
import io.synod.client.PushListener;
import io.synod.client.QueryListener;
import io.synod.client.ReplyListener;
import io.synod.client.SessionEndedException;
import io.synod.client.SynodClient;
import io.synod.codec.frame.Bytes;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;

/** The adapter of {@link SynodClient} and {@link FeedSubscriber}, as conformance.md defines it. */
@Command(name = "adapter", hidden = true)
public final class JavaAdapter implements Callable<Integer> {
  private static final String END = "end-of-input";

  /** A command if the consistency is null, and otherwise a query. */
  private record Request(
      String id, long deadlineNs, ReadConsistency consistency, long minInstance, byte[] bytes) {}

  private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private final Deque<Request> waitingCommands = new ArrayDeque<>();
  private final Deque<Request> waitingQueries = new ArrayDeque<>();
  private final NavigableMap<Long, Request> commands = new TreeMap<>();
  private final Map<Long, Request> queries = new HashMap<>();
  private SynodClient client;
  private FeedSubscriber subscriber;
  private boolean isReadOnly;
  private boolean isAnnounced;

  /** Null until the client has stopped for good. */
  private String error;

  /** The first sequence that is known not to have been sent, after the session has ended. */
  private long firstUnsent = Long.MAX_VALUE;

  private long historyId;
  private long pushes;
  private long slowNs;

  /** Does the same as {@code synod adapter}, but starts faster. It takes no arguments. */
  public static void main(final String[] arguments) throws InterruptedException {
    new JavaAdapter().call();
  }

  @Override
  public Integer call() throws InterruptedException {
    final BlockingQueue<String> input = new LinkedBlockingQueue<>();
    final Thread reader =
        new Thread(
            () -> {
              new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                  .lines()
                  .forEach(input::add);
              input.add(END);
            });
    reader.setDaemon(true);
    reader.start();

    String line;
    do {
      line = input.poll(poll() > 0 ? 0 : 1, TimeUnit.MILLISECONDS);
    } while (line == null || execute(line.split(" ", -1)));
    return 0;
  }

  /** Returns false if the adapter must exit. */
  private boolean execute(final String[] words) {
    switch (words[0]) {
      case "connect", "subscribe" -> open(words);
      case "command" -> waitingCommands.add(request(words, null, 0));
      case "query" -> waitingQueries.add(query(words));
      case "probes" -> out.println("probes " + (client == null ? 0 : client.tailLossProbes()));
      case "detach", "close", END -> {
        exit(words[0]);
        return false;
      }
      default -> throw new IllegalArgumentException("unknown input: " + words[0]);
    }
    return true;
  }

  private void exit(final String how) {
    withdrawUnsent();
    if (how.equals("detach")) {
      final String token = client == null ? "" : client.detach();
      failAll("the client has detached");
      out.println("detached " + (token.isEmpty() ? "-" : token));
    } else if (how.equals("close")) {
      CloseHelper.closeAll(client, subscriber);
      failAll("the client is closed");
    }
  }

  private static Request query(final String[] words) {
    final String[] kind = words[3].toUpperCase(Locale.ROOT).split(":", 2);
    return request(
        words, ReadConsistency.valueOf(kind[0]), kind.length == 1 ? 0 : Long.parseLong(kind[1]));
  }

  private static Request request(
      final String[] words, final ReadConsistency consistency, final long minInstance) {
    final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(words[2]));
    final long deadlineNs = System.nanoTime() + (timeoutNs == 0 ? Long.MAX_VALUE / 2 : timeoutNs);
    return new Request(
        words[1], deadlineNs, consistency, minInstance, Adapter.bytes(words[words.length - 1]));
  }

  private void open(final String[] words) {
    final boolean isFeed = words[0].equals("subscribe");
    final Listener listener = new Listener();
    try {
      final ClientContext context = ClientContext.load(Path.of(words[1]));
      for (int i = isFeed ? 3 : 2; i < words.length; i++) {
        configure(context, words[i], listener);
      }
      if (isFeed) {
        subscriber =
            FeedSubscriber.connect(
                context, new FeedPosition(historyId, Long.parseLong(words[2])), listener);
      } else {
        context.replyListener(listener).queryListener(new Results()).connectionListener(listener);
        client = SynodClient.connect(context);
      }
    } catch (final IllegalArgumentException e) {
      stop(e.getMessage());
    }
  }

  private void configure(
      final ClientContext context, final String option, final Listener listener) {
    final String value = option.substring(option.indexOf('=') + 1);
    switch (option.split("=", -1)[0]) {
      case "window" -> context.maxInFlightCommands(Integer.parseInt(value));
      case "read-only" -> {
        isReadOnly = true;
        context.readOnly(true);
      }
      case "pushes" -> context.pushListener(listener);
      case "resume" -> context.resume(value);
      case "resume-from" -> context.resumeFrom(Long.parseLong(value));
      case "slow" -> slowNs = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(value));
      case "history" -> historyId = Long.parseLong(value);
      case "name" -> context.name(value);
      default -> throw new IllegalArgumentException("unknown option: " + option);
    }
  }

  private int poll() {
    if (error != null) {
      failAll(error);
      return 0;
    }
    try {
      return client != null ? pollClient() : subscriber != null ? subscriber.poll() : 0;
    } catch (final SessionEndedException e) {
      firstUnsent = e.firstUnsent();
      stop(e.getMessage());
    } catch (final HistoryChangedException e) {
      out.println("unsafe " + e.lastSafeEvent() + " " + e.safePosition().historyId());
      stop(e.getMessage());
    } catch (final IllegalStateException e) {
      stop(e.getMessage());
    }
    return 1;
  }

  private int pollClient() {
    expire();
    offer(waitingCommands, commands);
    offer(waitingQueries, queries);
    final int work = client.poll();
    if (client.isPermanentlyRejected()) {
      stop(client.connectionProblem());
    }
    return work;
  }

  private void offer(final Deque<Request> waiting, final Map<Long, Request> inFlight) {
    while (isAnnounced && !waiting.isEmpty()) {
      final Request request = waiting.peek();
      try {
        final long number = offer(request);
        if (number < 0) {
          return;
        }
        inFlight.put(number, request);
      } catch (final IllegalArgumentException | IllegalStateException e) {
        fail(request, request.consistency == null ? "not-sent" : "rejected", e.getMessage());
      }
      waiting.remove();
    }
  }

  private long offer(final Request request) {
    final UnsafeBuffer buffer = new UnsafeBuffer(request.bytes);
    if (request.consistency == null) {
      return client.offer(buffer, 0, buffer.capacity());
    }
    return request.minInstance == 0
        ? client.offerQuery(buffer, 0, buffer.capacity(), request.consistency)
        : client.offerStaleQuery(buffer, 0, buffer.capacity(), request.minInstance);
  }

  private void expire() {
    final long nowNs = System.nanoTime();
    final Predicate<Request> isLate = request -> nowNs - request.deadlineNs >= 0;
    final String text = "the deadline has passed; " + client.connectionProblem();
    while (!commands.isEmpty()
        && isLate.test(commands.lastEntry().getValue())
        && client.withdraw(commands.lastKey())) {
      fail(commands.pollLastEntry().getValue(), "not-sent", text);
    }
    failIf(isLate, text);
  }

  private void withdrawUnsent() {
    while (error == null && !commands.isEmpty() && client.withdraw(commands.lastKey())) {
      waitingCommands.addFirst(commands.pollLastEntry().getValue());
    }
  }

  private void stop(final String cause) {
    error = cause;
    out.println("error " + cause.replace('\n', ' '));
  }

  private void failAll(final String text) {
    final Map<Long, Request> unsent = commands.tailMap(firstUnsent, true);
    waitingCommands.addAll(unsent.values());
    unsent.clear();
    failIf(request -> true, text);
  }

  private void failIf(final Predicate<Request> condition, final String text) {
    failIf(commands.values(), condition, "unknown", text);
    failIf(waitingCommands, condition, "not-sent", text);
    failIf(queries.values(), condition, "timeout", text);
    failIf(waitingQueries, condition, "timeout", text);
  }

  private void failIf(
      final Collection<Request> requests,
      final Predicate<Request> condition,
      final String kind,
      final String text) {
    requests.stream().filter(condition).forEach(request -> fail(request, kind, text));
    requests.removeIf(condition);
  }

  /** A request is null here if it has already timed out. */
  private void fail(final Request request, final String kind, final String text) {
    if (request != null) {
      out.println("failed " + request.id + " " + kind + " " + text.replace('\n', ' '));
    }
  }

  private void reply(final Request request, final long instance, final String bytes) {
    if (request != null) {
      deliver("reply " + request.id + " " + instance + " " + bytes);
    }
  }

  private void deliver(final String line) {
    out.println(line);
    LockSupport.parkNanos(slowNs);
  }

  private static String hex(final DirectBuffer buffer, final int offset, final int length) {
    return Adapter.hex(Bytes.copy(buffer, offset, length));
  }

  private final class Listener
      implements ReplyListener, PushListener, FeedListener, ConnectionListener {
    @Override
    public void onConnected(final int leaderId, final long ballot) {
      if (!isAnnounced) {
        isAnnounced = true;
        out.println(
            "connected "
                + (isReadOnly ? "- 0" : client.sessionToken() + " " + client.nextSequence()));
      }
    }

    @Override
    public void onDisconnected(final String reason) {
      System.err.println("disconnected: " + reason);
    }

    @Override
    public void onReply(
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      reply(commands.remove(sequence), instance, hex(buffer, offset, length));
    }

    @Override
    public void onRejected(final long sequence, final String reason) {
      fail(commands.remove(sequence), "rejected", reason);
    }

    @Override
    public void onFailed(final long sequence, final long instance, final String exception) {
      fail(commands.remove(sequence), "threw", exception);
    }

    @Override
    public void onReplyEvicted(final long sequence) {
      fail(commands.remove(sequence), "evicted", "the reply is no longer cached");
    }

    @Override
    public void onReplyTooLong(final long sequence, final int maxLength) {
      fail(commands.remove(sequence), "too-long", "the reply exceeds " + maxLength + " bytes");
    }

    @Override
    public void onPush(
        final long instance, final DirectBuffer buffer, final int offset, final int length) {
      deliver("push " + ++pushes + " " + hex(buffer, offset, length));
    }

    @Override
    public void onMissed(final long count) {
      out.println("missed " + (pushes + 1) + " " + count);
      pushes += count;
    }

    @Override
    public void onEvent(
        final long number,
        final long clusterTimeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      deliver("event " + number + " " + clusterTimeNs + " " + hex(buffer, offset, length));
    }

    @Override
    public void onLost(final long from, final long through) {
      out.println("lost " + from + " " + (through - from + 1));
    }
  }

  private final class Results implements QueryListener {
    @Override
    public void onResult(
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      reply(queries.remove(number), instance, hex(buffer, offset, length));
    }

    @Override
    public void onRejected(final long number, final String reason) {
      fail(queries.remove(number), "rejected", reason);
    }

    @Override
    public void onTimeout(final long number, final String reason) {
      fail(queries.remove(number), "timeout", reason);
      LockSupport.parkNanos(slowNs);
    }
  }
}
