package io.synod.client.internal;

import io.synod.client.CommandFailedException;
import io.synod.client.NotSentException;
import io.synod.client.OutcomeUnknownException;
import io.synod.client.QueryListener;
import io.synod.client.QueryTimeoutException;
import io.synod.client.RejectedException;
import io.synod.client.ReplyEvictedException;
import io.synod.client.ReplyListener;
import io.synod.client.ReplyTooLongException;
import io.synod.client.SessionEndedException;
import io.synod.client.internal.core.ClientConfig;
import io.synod.client.internal.core.ClientCore;
import io.synod.client.internal.core.ClientListeners;
import io.synod.client.internal.core.OfferResult;
import io.synod.client.internal.core.SessionToken;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/**
 * The thread of an {@code AsyncClient}. It passes the requests of other threads to the core, polls
 * the core, and completes each request once: with its outcome, at its deadline, or when the client
 * ends. Any thread may call the public methods.
 */
public final class RequestLoop {
  /** A snapshot of the core's state. The token is null until a node has admitted the client. */
  public record Status(
      boolean isConnected,
      boolean isRelayed,
      List<String> endpoints,
      boolean isPermanentlyRejected,
      String problem,
      long connectionCount,
      SessionToken token) {
    private static Status of(final ClientCore core) {
      return new Status(
          core.isConnected(),
          core.isRelayed(),
          core.endpoints(),
          core.isPermanentlyRejected(),
          core.connectionProblem(),
          core.connectionCount(),
          core.connectionCount() > 0 && core.hasSession() ? core.sessionToken() : null);
    }

    private boolean isStale(final ClientCore core) {
      return isConnected != core.isConnected()
          || connectionCount != core.connectionCount()
          || !endpoints.equals(core.endpoints())
          || isPermanentlyRejected != core.isPermanentlyRejected()
          || !problem.equals(core.connectionProblem());
    }
  }

  private static final long DEADLINE_CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long AWAIT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /** A service may close every session at once. */
  private static final long MIN_RENEWAL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /** This is the shortest session timeout. */
  private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final String ENDED = "the client has ended";
  private static final String RENEWED = "the client is opening a new session";
  private static final Comparator<Request<?>> NEWEST_FIRST =
      Comparator.comparingLong((Request<?> request) -> request.number).reversed();

  private final Thread thread = new Thread(this::run, "synod-client");
  private final NetworkConnector connector;
  private final ClientListeners coreListeners;
  private final Consumer<SessionEndedException> onRenewal;
  private final ReplyListener lateReplies;
  private final IdleStrategy idle;
  private final int maxInFlight;
  private final ManyToOneConcurrentArrayQueue<Request<?>> submitted;
  private final Deque<Request<?>> waiting = new ArrayDeque<>();
  private final Long2ObjectHashMap<Request<?>> commands = new Long2ObjectHashMap<>();
  private final Long2ObjectHashMap<Request<?>> queries = new Long2ObjectHashMap<>();
  private final List<Request<?>> overdue = new ArrayList<>();
  private ClientCore core;

  /** The time from which the core is polled. */
  private long openingNs = System.nanoTime() - MIN_RENEWAL_INTERVAL_NS;

  private long cycleNs = System.nanoTime();
  private long lastOfferResult = OfferResult.NOT_CONNECTED;
  private long deadlinesCheckedNs = System.nanoTime();
  private volatile long nextSequence;
  private volatile long lastReplyInstance;
  private volatile boolean isStopping;
  private volatile boolean isDetaching;
  private volatile boolean isReplaying;
  private volatile Status status;

  /** Why the loop has ended, or null while it runs. */
  private volatile RuntimeException end;

  /**
   * Creates the core. The reply listener gets the outcomes that arrive after their deadline.
   *
   * @param onRenewal is told before a new session is opened. With null, the loop ends instead.
   */
  public RequestLoop(
      final NetworkConnector connector,
      final ClientListeners listeners,
      final Consumer<SessionEndedException> onRenewal,
      final int maxInFlight,
      final IdleStrategy idle) {
    this.connector = connector;
    this.onRenewal = onRenewal;
    this.maxInFlight = maxInFlight;
    this.idle = idle;
    lateReplies = listeners.replies();
    submitted = new ManyToOneConcurrentArrayQueue<>(Math.max(2, maxInFlight));
    coreListeners = listeners.with(new Replies(), new Results());
    core = connector.newClient(coreListeners);
    status = Status.of(core);
    isReplaying = core.isReplaying();
  }

  public void start() {
    thread.setDaemon(true);
    thread.start();
  }

  /** Queues a request. Its future fails at once if the queue is full or the loop has ended. */
  public <T> CompletableFuture<T> submit(final Request<T> request) {
    if (!submitted.offer(request)) {
      rejectSurplus(request);
    } else if (end != null) {
      rejectSubmitted();
    } else {
      LockSupport.unpark(thread);
    }
    return request.future;
  }

  /** Queues a request and waits for its outcome. */
  public <T> T await(final Request<T> request) {
    checkMayWait();
    try {
      return submit(request).join();
    } catch (final CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /**
   * Waits until the client is connected. Returns false after the timeout, a permanent rejection or
   * an interrupt.
   */
  public boolean awaitConnected(final Duration timeout) {
    checkMayWait();
    final long deadlineNs = Failures.deadlineNs(timeout);
    while (!status.isConnected()
        && !status.isPermanentlyRejected()
        && !Thread.currentThread().isInterrupted()
        && System.nanoTime() - deadlineNs < 0) {
      LockSupport.parkNanos(AWAIT_INTERVAL_NS);
    }
    return status.isConnected();
  }

  /** Returns the state after the last duty cycle, or the current state on the loop's thread. */
  public Status status() {
    return Thread.currentThread() == thread && end == null ? Status.of(core) : status;
  }

  public long nextSequence() {
    return Thread.currentThread() == thread && end == null ? core.nextSequence() : nextSequence;
  }

  public long lastReplyInstance() {
    return lastReplyInstance;
  }

  /** Stops the loop and, unless it is the caller, waits for it. An interrupt is preserved. */
  public void close() {
    isStopping = true;
    boolean isInterrupted = false;
    while (Thread.currentThread() != thread && thread.isAlive()) {
      try {
        thread.join();
      } catch (final InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops the loop like {@link #close}, but keeps the session open and returns its token. */
  public String detach() {
    isDetaching = true;
    close();
    // The core may be used here, because its thread has either terminated or is the caller.
    return core.detach();
  }

  private void checkMayWait() {
    if (Thread.currentThread() == thread) {
      throw new IllegalStateException(
          "the client's own thread must not block, because it delivers the outcome: use send or"
              + " queryAsync, and continue when the future completes");
    }
  }

  private void run() {
    RuntimeException reason = new IllegalStateException("the client's thread has failed");
    try {
      while (!isStopping) {
        final int work = onRenewal == null ? offerRequests() + core.poll() : pollOrRenew();
        nextSequence = core.nextSequence();
        isReplaying = core.isReplaying();
        if (status.isStale(core)) {
          status = Status.of(core);
        }
        // Publish the status first, because a caller whose request fails may read it at once.
        idle.idle(work + expireRequests(System.nanoTime()));
      }
      reason = new IllegalStateException("the client is closed");
    } catch (final RuntimeException e) {
      reason = e;
    } finally {
      end = reason;
      final String problem = reason.getMessage() == null ? reason.toString() : reason.getMessage();
      final Status last = status;
      status =
          new Status(
              false, false, last.endpoints(), true, problem, last.connectionCount(), last.token());
      if (isDetaching) {
        core.detach();
      }
      core.close();
      failAll();
    }
  }

  private int pollOrRenew() {
    final long nowNs = System.nanoTime();
    final boolean wasPaused = nowNs - cycleNs > PAUSE_NS;
    cycleNs = nowNs;
    try {
      // After a pause, a command that is written to a closed connection would become unknown.
      if (wasPaused && core.isConnected() && commands.isEmpty()) {
        core.poll();
        core.poll();
      }
      return offerRequests() + (nowNs - openingNs < 0 ? 0 : core.poll());
    } catch (final SessionEndedException ended) {
      if (isStopping || !core.isRenewable()) {
        throw ended;
      }
      openingNs = nowNs + Math.max(0, openingNs - nowNs + MIN_RENEWAL_INTERVAL_NS);
      renew(ended);
      return 1;
    }
  }

  /** Replaces the core, and gives it the requests that are safe to send in another session. */
  private void renew(final SessionEndedException ended) {
    core.close();
    core = connector.newSession(core.endpoints(), coreListeners);
    status = Status.of(core);
    nextSequence = core.nextSequence();
    lastOfferResult = OfferResult.NOT_CONNECTED;
    final List<Request<?>> unknown = new ArrayList<>();
    for (final Request<?> request : takeNewestFirst()) {
      if (request.isCommand() && request.number < ended.firstUnsent()) {
        unknown.add(0, request);
      } else {
        request.number = 0;
        waiting.addFirst(request);
      }
    }
    drainSubmitted();
    final boolean hasGap = ended.firstUnknown() < ended.firstUnsent();
    final List<Request<?>> unsent =
        waiting.stream().filter(request -> hasGap && request.isCommand()).toList();
    waiting.removeIf(request -> hasGap && request.isCommand());
    unknown.forEach(each -> each.fail(new OutcomeUnknownException(each.number, RENEWED, ended)));
    unsent.forEach(request -> reject(request, RENEWED, ended));
    onRenewal.accept(ended);
  }

  private List<Request<?>> takeNewestFirst() {
    final List<Request<?>> requests = new ArrayList<>();
    commands.values().forEach(requests::add);
    queries.values().forEach(requests::add);
    commands.clear();
    queries.clear();
    requests.sort(NEWEST_FIRST);
    return requests;
  }

  private void drainSubmitted() {
    for (int i = 0; i < submitted.capacity(); i++) {
      final Request<?> request = submitted.poll();
      if (request == null) {
        break;
      }
      waiting.add(request);
    }
  }

  private int offerRequests() {
    // Drain the queue even if many requests wait, because deadlines are checked only after that.
    drainSubmitted();
    int offered = 0;
    while (!isStopping && !waiting.isEmpty() && offer(waiting.peek())) {
      waiting.remove();
      offered++;
    }
    while (waiting.size() > maxInFlight + submitted.capacity()) {
      rejectSurplus(waiting.removeLast());
    }
    return offered;
  }

  /** Returns false if the request must wait. */
  private boolean offer(final Request<?> request) {
    if (request.isOverdue(deadlinesCheckedNs)) {
      // The last check of the deadlines had no time left for this request.
      return false;
    }
    final int length = request.bytes.capacity();
    try {
      final long number =
          request.isCommand()
              ? core.offer(request.bytes, 0, length)
              : core.offerQuery(
                  request.bytes,
                  0,
                  length,
                  request.consistency,
                  request.minInstance,
                  ClientCore.UNTIL_CANCELLED);
      if (number < 0) {
        lastOfferResult = number;
        return false;
      }
      request.number = number;
      (request.isCommand() ? commands : queries).put(number, request);
    } catch (final IllegalArgumentException | IllegalStateException e) {
      isReplaying = core.isReplaying();
      if (request.isCommand() && isReplaying) {
        failUnsent(request, new NotSentException("not sent: " + e.getMessage(), e));
      } else {
        request.fail(e);
      }
    }
    return true;
  }

  private int expireRequests(final long nowNs) {
    if (nowNs - deadlinesCheckedNs < DEADLINE_CHECK_INTERVAL_NS) {
      return 0;
    }
    deadlinesCheckedNs = nowNs;
    if (core.isPermanentlyRejected()) {
      waiting.forEach(request -> reject(request, core.connectionProblem(), null));
      waiting.clear();
    }
    collectOverdue(waiting, nowNs);
    collectOverdue(commands.values(), nowNs);
    collectOverdue(queries.values(), nowNs);
    final int count = overdue.size();
    // Start with the newest, because only the last command can be withdrawn.
    overdue.sort(NEWEST_FIRST);
    final long startNs = System.nanoTime();
    for (int i = 0; i < count && System.nanoTime() - startNs < ClientConfig.SLICE_NS; i++) {
      expire(overdue.get(i));
    }
    overdue.clear();
    return count;
  }

  private void collectOverdue(final Iterable<Request<?>> requests, final long nowNs) {
    for (final Request<?> request : requests) {
      if (request.isOverdue(nowNs)) {
        overdue.add(request);
      }
    }
  }

  private void expire(final Request<?> request) {
    final long result = request.number == 0 ? lastOfferResult : request.number;
    if (!request.isCommand()) {
      waiting.remove(request);
      if (queries.remove(request.number, request)) {
        core.cancelQuery(request.number);
      }
      request.fail(Failures.queryTimeout(core, result, request.consistency, request.timeout));
    } else if (request.number == 0) {
      waiting.remove(request);
      failUnsent(request, Failures.notSent(request.timeout, Failures.describe(core, result)));
    } else {
      commands.remove(request.number);
      final RuntimeException failure = Failures.abandon(core, request.number, request.timeout);
      nextSequence = core.nextSequence();
      request.fail(failure);
    }
  }

  private void failAll() {
    final long firstUnsent =
        end instanceof SessionEndedException ended ? ended.firstUnsent() : withdrawUnsent();
    for (final Request<?> request : new ArrayList<>(commands.values())) {
      if (request.number < firstUnsent) {
        request.fail(new OutcomeUnknownException(request.number, ENDED, end));
      } else {
        reject(request, ENDED, end);
      }
    }
    for (final Request<?> request : new ArrayList<>(queries.values())) {
      reject(request, ENDED, end);
    }
    waiting.forEach(request -> reject(request, ENDED, end));
    rejectSubmitted();
  }

  /** Withdraws the commands that the core has never sent, and returns the first one's sequence. */
  private long withdrawUnsent() {
    long next = core.nextSequence();
    while (core.withdraw(next - 1)) {
      next--;
    }
    return next;
  }

  /** Drains the queue after the loop has ended. The lock keeps it single-consumer. */
  private void rejectSubmitted() {
    synchronized (submitted) {
      for (Request<?> next = submitted.poll(); next != null; next = submitted.poll()) {
        reject(next, ENDED, end);
      }
    }
  }

  private void rejectSurplus(final Request<?> request) {
    reject(
        request,
        "more than maxInFlightCommands=" + maxInFlight + " requests are waiting to be sent",
        null);
  }

  private void reject(final Request<?> request, final String reason, final RuntimeException cause) {
    final String text = reason + (cause == null ? "" : ": " + cause.getMessage());
    if (request.isCommand()) {
      failUnsent(request, new NotSentException("not sent: " + text, cause));
    } else {
      request.fail(new QueryTimeoutException("no answer: " + text, cause));
    }
  }

  private void failUnsent(final Request<?> request, final NotSentException reason) {
    if (isReplaying) {
      // The next command would take this one's sequence and get its reply.
      isStopping = true;
      request.fail(Failures.notReplayed(reason));
    } else {
      request.fail(reason);
    }
  }

  /**
   * Publishes the instance of a command's outcome first, because its caller may read it at once.
   */
  private Request<?> takeCommand(final long sequence) {
    lastReplyInstance = Math.max(lastReplyInstance, core.lastReplyInstance());
    return commands.remove(sequence);
  }

  private static void notifyLate(final Runnable callback) {
    try {
      callback.run();
    } catch (final RejectedException
        | ReplyEvictedException
        | ReplyTooLongException
        | CommandFailedException ignored) {
      // A default listener threw. The request's future is complete, so the client can continue.
    }
  }

  private final class Replies implements ReplyListener {
    @Override
    public void onReply(
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      final Request<?> request = takeCommand(sequence);
      if (request == null) {
        lateReplies.onReply(sequence, instance, buffer, offset, length);
      } else {
        request.complete(instance, buffer, offset, length);
      }
    }

    @Override
    public void onRejected(final long sequence, final String reason) {
      final Request<?> request = takeCommand(sequence);
      if (request == null) {
        notifyLate(() -> lateReplies.onRejected(sequence, reason));
      } else {
        request.fail(new RejectedException("command rejected: " + reason));
      }
    }

    @Override
    public void onFailed(final long sequence, final long instance, final String exception) {
      final Request<?> request = takeCommand(sequence);
      if (request == null) {
        notifyLate(() -> lateReplies.onFailed(sequence, instance, exception));
      } else {
        request.fail(new CommandFailedException(sequence, instance, exception));
      }
    }

    @Override
    public void onReplyTooLong(final long sequence, final int maxLength) {
      final Request<?> request = takeCommand(sequence);
      if (request == null) {
        notifyLate(() -> lateReplies.onReplyTooLong(sequence, maxLength));
      } else {
        request.fail(new ReplyTooLongException(sequence, maxLength));
      }
    }

    @Override
    public void onReplyEvicted(final long sequence) {
      final Request<?> request = takeCommand(sequence);
      if (request == null) {
        notifyLate(() -> lateReplies.onReplyEvicted(sequence));
      } else {
        request.fail(new ReplyEvictedException(sequence));
      }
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
      queries.remove(number).complete(instance, buffer, offset, length);
    }

    @Override
    public void onRejected(final long number, final String reason) {
      queries.remove(number).fail(new RejectedException("query rejected: " + reason));
    }

    @Override
    public void onTimeout(final long number, final String reason) {
      queries.remove(number).fail(new QueryTimeoutException("no answer: " + reason, null));
    }
  }
}
