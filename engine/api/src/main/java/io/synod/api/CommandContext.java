package io.synod.api;

import org.agrona.DirectBuffer;

/**
 * The context of a command, which adds the sender's identity and a way to reply. It is valid only
 * during {@link StateMachine#onCommand}.
 */
public interface CommandContext extends EventContext {
  /** Returns the id of the session that sent the command. It is unique within the cluster. */
  long sessionId();

  /**
   * Returns the name in the certificate of the client that opened the session. Without TLS, it is
   * the name that the client stated, which may be empty or false.
   */
  String principal();

  /** Returns the command's sequence number within its session. Sequence numbers start at 1. */
  long sequence();

  /**
   * Replies to the client that sent the command. If the state machine does not call this method,
   * the client receives an empty reply. If the command throws afterwards, the client receives the
   * failure instead, unless {@link #commitReply} was called. Call it on every replica alike: only
   * the node that serves the client sends the reply, but another node may have to resend it after a
   * failover.
   *
   * @param buffer the reply, which is copied before the call returns.
   * @param length the reply's length in bytes, at most {@link #MAX_MESSAGE_LENGTH}. If it is
   *     longer, the client is told that the command was applied and its reply is lost.
   * @throws IllegalStateException if the command already has a reply.
   */
  void reply(DirectBuffer buffer, int offset, int length);

  /**
   * Makes the reply final, so that the client receives it even if the command throws afterwards.
   * The call has no effect before {@link #reply}.
   */
  default void commitReply() {}
}
