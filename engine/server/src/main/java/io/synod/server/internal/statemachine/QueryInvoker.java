package io.synod.server.internal.statemachine;

import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.codec.frame.ClientFrame;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Serves as the context of a query, and holds the outcome until the next one. {@link QueryApplier}
 * decides when a query may run. The test kit's harness uses this class directly.
 */
public final class QueryInvoker implements QueryContext {
  private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
  private final CommandApplier applier;

  private String principal;
  private long instance;

  private boolean isRejected;
  private boolean hasReplied;
  private int length;

  /** Creates an invoker that takes the cluster time and the active version from an applier. */
  public QueryInvoker(final CommandApplier applier) {
    this.applier = applier;
  }

  /** Runs a query. */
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
    final String failure = applier.code().onQuery(this, buffer, offset, queryLength);
    if (failure != null) {
      reject(failure);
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
