package io.synod.server.internal.replica.rsm;

import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.api.StateMachine;
import io.synod.codec.frame.ClientFrame;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Calls {@link StateMachine#onQuery} and holds the outcome until the next query. {@link
 * QueryApplier} decides when a query may run. The test kit's harness uses this class directly.
 */
public final class QueryInvoker implements QueryContext {
  private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
  private final StateMachine stateMachine;
  private final CommandApplier applier;

  private String principal;
  private long instance;

  private boolean isRejected;
  private boolean hasReplied;
  private int length;

  /** Creates an invoker that takes the cluster time and the active version from an applier. */
  public QueryInvoker(final StateMachine stateMachine, final CommandApplier applier) {
    this.applier = applier;
    this.stateMachine = stateMachine;
  }

  /**
   * Runs a query. An exception rejects it, because a client's query must not stop the node. So does
   * a lack of heap or stack, which a false length can cause, because a query changes nothing.
   */
  public void invoke(
      final String sender,
      final long appliedThrough,
      final DirectBuffer buffer,
      final int offset,
      final int queryLength) {
    principal = sender;
    instance = appliedThrough;

    isRejected = false;
    hasReplied = false;
    length = 0;
    if (!applier.supportedVersions().contains(applier.applicationVersion())) {
      // The node is blank, and has to load a snapshot of a later version first.
      reject("this node has not caught up yet");
      return;
    }
    final CallbackGate gate = applier.gate();
    final DirectBuffer query = gate.input(buffer, offset, queryLength);
    gate.enter(Callback.QUERY, sender);
    try {
      stateMachine.onQuery(this, query, 0, queryLength);
    } catch (final Exception | OutOfMemoryError | StackOverflowError e) {
      gate.onFailure("bytes=" + queryLength + " instance=" + instance, e);
      reject(e.getMessage() == null ? e.getClass().getName() : e.getMessage());
    } finally {
      gate.exit();
    }
  }

  /** Replaces the outcome with a rejection. A long reason is truncated. */
  void reject(final String reason) {
    isRejected = true;
    final byte[] text = reason.getBytes(StandardCharsets.US_ASCII);
    length = Math.min(text.length, ClientFrame.BATCH_LENGTH);
    bytes.putBytes(0, text, 0, length);
  }

  public boolean isRejected() {
    return isRejected;
  }

  /** Returns the result, or the reason for a rejection in US-ASCII, starting at index 0. */
  public DirectBuffer buffer() {
    return bytes;
  }

  /** Returns the number of valid bytes in {@link #buffer()}. */
  public int length() {
    return length;
  }

  @Override
  public long instance() {
    return instance;
  }

  @Override
  public int applicationVersion() {
    return applier.applicationVersion();
  }

  @Override
  public long clusterTimeNs() {
    return applier.clusterTimeNs();
  }

  @Override
  public String principal() {
    return principal;
  }

  @Override
  public void reply(final DirectBuffer buffer, final int offset, final int replyLength) {
    if (hasReplied) {
      throw new IllegalStateException("the query already has a result; call reply at most once");
    }
    if (replyLength < 0 || replyLength > EventContext.MAX_MESSAGE_LENGTH) {
      throw new IllegalArgumentException(
          "the result is too long: length="
              + replyLength
              + " limit="
              + EventContext.MAX_MESSAGE_LENGTH);
    }
    hasReplied = true;
    length = replyLength;
    bytes.putBytes(0, buffer, offset, replyLength);
  }
}
