package io.synod.client.internal;

import io.synod.api.ReadConsistency;
import io.synod.client.CommandFailedException;
import io.synod.client.NotSentException;
import io.synod.client.QueryListener;
import io.synod.client.QueryTimeoutException;
import io.synod.client.RejectedException;
import io.synod.client.ReplyEvictedException;
import io.synod.client.ReplyListener;
import io.synod.client.ReplyTooLongException;
import io.synod.client.SessionEndedException;
import io.synod.client.internal.core.ClientCore;
import io.synod.client.internal.core.ClientListeners;
import java.time.Duration;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The blocking calls of {@code SynodClient}, which poll the core until their outcome arrives. The
 * outcomes of all other commands and queries go to the application's listeners.
 */
public final class BlockingCalls {
  private final ClientCore core;
  private final ReplyListener replies;
  private final QueryListener queries;
  private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
  private final UnsafeBuffer replyView = new UnsafeBuffer(new byte[0]);
  private final ExpandableArrayBuffer result = new ExpandableArrayBuffer();
  private final UnsafeBuffer resultView = new UnsafeBuffer(new byte[0]);
  private final IdleStrategy idle = new SharedCoreIdleStrategy();
  private long awaitedCommand;
  private long awaitedQuery;
  private long lastQueryInstance;
  private RuntimeException failure;

  /**
   * The failure of another request during a call. It is deferred, because the caller would mistake
   * it for the failure of its own request.
   */
  private RuntimeException deferred;

  public BlockingCalls(final NetworkConnector connector, final ClientListeners listeners) {
    replies = listeners.replies();
    queries = listeners.queries();
    core = connector.newClient(listeners.with(new Replies(), new Results()));
  }

  public ClientCore core() {
    return core;
  }

  /** Sends a command and waits for its reply. */
  public DirectBuffer call(
      final DirectBuffer buffer, final int offset, final int length, final Duration timeout) {
    // Check before offering. Otherwise the command would be sent although the call has failed.
    core.checkMayPoll();
    final long deadlineNs = Failures.deadlineNs(timeout);
    long sequence = core.offer(buffer, offset, length);
    while (sequence < 0) {
      if (core.isPermanentlyRejected()) {
        throw notSent(new NotSentException("not sent: " + core.connectionProblem(), null));
      }
      if (isPast(deadlineNs)) {
        throw notSent(Failures.notSent(timeout, Failures.describe(core, sequence)));
      }
      pollOrIdle();
      sequence = core.offer(buffer, offset, length);
    }
    awaitedCommand = sequence;
    failure = null;
    try {
      while (core.isInFlight(sequence)) {
        if (isPast(deadlineNs)) {
          throw Failures.abandon(core, sequence, timeout);
        }
        pollOrIdle();
      }
    } catch (final SessionEndedException e) {
      // The outcome may have arrived in the same poll. The next call then reports the end.
      if (core.isInFlight(sequence)) {
        throw e;
      }
    } finally {
      awaitedCommand = 0;
    }
    if (failure != null) {
      throw failure;
    }
    return replyView;
  }

  /** Sends a query and waits for its result. */
  public DirectBuffer query(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final ReadConsistency consistency,
      final long minInstance,
      final Duration timeout) {
    core.checkMayPoll();
    final long deadlineNs = Failures.deadlineNs(timeout);
    long number =
        core.offerQuery(
            buffer, offset, length, consistency, minInstance, ClientCore.UNTIL_CANCELLED);
    while (number < 0) {
      if (core.isPermanentlyRejected()) {
        throw new QueryTimeoutException("query not sent: " + core.connectionProblem(), null);
      }
      if (isPast(deadlineNs)) {
        throw Failures.queryTimeout(core, number, consistency, timeout);
      }
      pollOrIdle();
      number =
          core.offerQuery(
              buffer, offset, length, consistency, minInstance, ClientCore.UNTIL_CANCELLED);
    }
    awaitedQuery = number;
    failure = null;
    try {
      while (awaitedQuery != 0) {
        if (isPast(deadlineNs)) {
          throw Failures.queryTimeout(core, number, consistency, timeout);
        }
        pollOrIdle();
      }
    } finally {
      core.cancelQuery(number);
      awaitedQuery = 0;
    }
    if (failure != null) {
      throw failure;
    }
    return resultView;
  }

  public long lastQueryInstance() {
    return lastQueryInstance;
  }

  /** Throws, once, the first exception that a default listener threw during a blocking call. */
  public void throwDeferred() {
    final RuntimeException first = deferred;
    if (first != null) {
      deferred = null;
      throw first;
    }
  }

  private RuntimeException notSent(final NotSentException reason) {
    return core.isReplaying() ? Failures.notReplayed(reason) : reason;
  }

  private void pollOrIdle() {
    try {
      idle.idle(core.poll());
    } catch (final RejectedException
        | ReplyEvictedException
        | ReplyTooLongException
        | CommandFailedException
        | QueryTimeoutException e) {
      if (deferred == null) {
        deferred = e;
      }
    }
  }

  private static boolean isPast(final long deadlineNs) {
    return System.nanoTime() - deadlineNs >= 0;
  }

  private final class Replies implements ReplyListener {
    @Override
    public void onReply(
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (sequence == awaitedCommand) {
        reply.putBytes(0, buffer, offset, length);
        replyView.wrap(reply, 0, length);
      } else {
        replies.onReply(sequence, instance, buffer, offset, length);
      }
    }

    @Override
    public void onRejected(final long sequence, final String reason) {
      if (sequence == awaitedCommand) {
        failure = new RejectedException("command rejected: " + reason);
      } else {
        replies.onRejected(sequence, reason);
      }
    }

    @Override
    public void onFailed(final long sequence, final long instance, final String exception) {
      if (sequence == awaitedCommand) {
        failure = new CommandFailedException(sequence, instance, exception);
      } else {
        replies.onFailed(sequence, instance, exception);
      }
    }

    @Override
    public void onReplyTooLong(final long sequence, final int maxLength) {
      if (sequence == awaitedCommand) {
        failure = new ReplyTooLongException(sequence, maxLength);
      } else {
        replies.onReplyTooLong(sequence, maxLength);
      }
    }

    @Override
    public void onReplyEvicted(final long sequence) {
      if (sequence == awaitedCommand) {
        failure = new ReplyEvictedException(sequence);
      } else {
        replies.onReplyEvicted(sequence);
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
      if (number == awaitedQuery) {
        awaitedQuery = 0;
        lastQueryInstance = instance;
        result.putBytes(0, buffer, offset, length);
        resultView.wrap(result, 0, length);
      } else {
        queries.onResult(number, instance, buffer, offset, length);
      }
    }

    @Override
    public void onRejected(final long number, final String reason) {
      if (number == awaitedQuery) {
        awaitedQuery = 0;
        failure = new RejectedException("query rejected: " + reason);
      } else {
        queries.onRejected(number, reason);
      }
    }

    @Override
    public void onTimeout(final long number, final String reason) {
      if (number == awaitedQuery) {
        awaitedQuery = 0;
        failure = new QueryTimeoutException("no answer: " + reason, null);
      } else {
        queries.onTimeout(number, reason);
      }
    }
  }
}
