package io.synod.client.internal.core;

import io.synod.codec.internal.client.RejectCode;
import org.agrona.DirectBuffer;

/**
 * Receives the validated messages of nodes. A {@code streamId} identifies the stream that carried
 * the message, and an {@code epoch} the Connect that it answers. Buffers are valid only during the
 * call.
 */
public interface EgressHandler {
  /** A node has admitted the client. */
  void onConnected(ConnectResponse response, int streamId);

  /** A node does not admit the client, or no longer serves it. */
  void onRedirect(Redirect redirect, int streamId);

  /** A node has announced the cluster's endpoints. */
  default void onEndpoints(final Endpoints endpoints) {}

  /** A node will not admit the client in this epoch. */
  void onRejected(int streamId, long epoch, RejectCode reason, String text);

  /** A node asks the client to authenticate. The response must quote the challenge's id. */
  void onChallenged(long epoch, int challengeId, byte[] challenge);

  /** A node has answered a keep-alive, and has sent or skipped all pushes up to the given one. */
  void onAlive(long epoch, long pushedThrough);

  /** A command was applied in the given log instance. */
  void onReply(long sequence, long instance, DirectBuffer buffer, int offset, int length);

  /** A command was not accepted, and never will be. */
  void onCommandRejected(long sequence, RejectCode reason, String text);

  /** A command was applied earlier, and its reply is no longer cached. */
  default void onReplyEvicted(final long sequence) {}

  /** Called if a command was applied, but its reply exceeds the node's limit. */
  default void onReplyTooLong(final long sequence, final int maxLength) {}

  /**
   * A query was executed on the state after the given log instance.
   *
   * @param isAnswered false if the query was rejected; the buffer then holds the reason as text.
   */
  void onQueryResult(
      long number, boolean isAnswered, long instance, DirectBuffer buffer, int offset, int length);

  /** The state machine has pushed a message. Pushes are numbered within their session. */
  void onPush(
      int streamId, long number, long instance, DirectBuffer buffer, int offset, int length);

  /** A stream has ended or carried a corrupt message, so some of its messages may be lost. */
  void onStreamEnded(int streamId);
}
