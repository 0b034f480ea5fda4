package io.synod.aeron.internal;

import io.aeron.DirectBufferVector;
import io.aeron.cluster.client.ClusterException;
import io.aeron.logbuffer.BufferClaim;
import io.synod.aeron.internal.RequestList.Kind;
import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Routes what a service sends during a callback. The first message to the sender of a command is
 * the command's reply, and every other message to a client is a push.
 */
final class ServiceOutput {
  /** The target of a message from the service to itself. No session has this id. */
  static final long SELF = -1;

  /** The target of a follower's message to a closed session, which the leader does not send. */
  static final long NOBODY = -2;

  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private final ContainerState state;
  private final ClaimQueue claims = new ClaimQueue();
  private final ClaimQueue.Handler router = this::route;
  private final ExpandableArrayBuffer gathered = new ExpandableArrayBuffer();
  private CallListener listener = CallListener.NONE;
  private EventContext context;

  /** The command that still needs a reply, or null. */
  private CommandContext unanswered;

  /** The thread of the current callback, or null between callbacks. */
  private Thread thread;

  ServiceOutput(final ContainerState state) {
    this.state = state;
  }

  void listener(final CallListener value) {
    listener = value;
  }

  /** Reports the refusal of a call, which the service may catch, and returns it. */
  RuntimeException unsupported(final RuntimeException refusal) {
    listener.onUnsupported(refusal.getMessage());
    return refusal;
  }

  /** Starts a callback. The command is null if no client has caused it. */
  void begin(final EventContext ofCallback, final CommandContext command) {
    context = ofCallback;
    unanswered = command;
    thread = Thread.currentThread();
  }

  /** Ends a callback, and returns false if the service has left a claim open. */
  boolean end() {
    thread = null;
    boolean isComplete = true;
    while (!claims.poll(router)) {
      claims.abandonFirst();
      isComplete = false;
    }
    return isComplete;
  }

  /**
   * Keeps the messages of the current second from being compared, because they belong to two roles.
   */
  void onRoleChange() {
    state.sentCount = Long.MIN_VALUE;
  }

  void onRoleRead() {
    if (thread != null) {
      state.digests.onRoleRead();
    }
  }

  /** Queues the digest of the messages since the last one, for comparison with the leader's. */
  void addDigest() {
    state.requests.pending.add(state.logPosition, Kind.DIGEST, state.sentCount, state.sentHash);
    state.sentCount = 0;
    state.sentHash = 0;
  }

  /** Sends a message, and returns a positive number. */
  long offer(final long target, final DirectBuffer buffer, final int offset, final int length) {
    checkCaller();
    buffer.boundsCheck(offset, length);
    if (target != SELF && length > EventContext.MAX_MESSAGE_LENGTH) {
      throw unsupported(
          new IllegalArgumentException(
              "a message to a client must not exceed "
                  + EventContext.MAX_MESSAGE_LENGTH
                  + " bytes: split it"));
    }
    claims.poll(router);
    route(target, buffer, offset, length);
    return state.logPosition;
  }

  /** Sends vectors as one message. */
  long offer(final long target, final DirectBufferVector[] vectors) {
    checkCaller();
    return offer(target, gathered, 0, Vectors.gather(vectors, gathered));
  }

  long tryClaim(final long target, final int length, final BufferClaim claim) {
    checkCaller();
    claims.poll(router);
    claims.claim(target, length, claim);
    return state.logPosition;
  }

  /** Queues a request for the log. */
  void request(final Kind kind, final long id, final long value) {
    checkCaller();
    claims.poll(router);
    state.requests.pending.add(state.logPosition, kind, id, value);
  }

  private boolean route(
      final long target, final DirectBuffer buffer, final int offset, final int length) {
    if (target == NOBODY) {
      return true;
    }
    if (target == SELF) {
      state.requests.pending.add(state.logPosition, Kind.MESSAGE, buffer, offset, length);
      return true;
    }
    addToDigest(target, buffer, offset, length);
    listener.onMessage(target, buffer, offset, length);
    if (unanswered != null && target == unanswered.sessionId() && length > 0) {
      // An empty reply tells the client that the service has sent nothing.
      unanswered.reply(buffer, offset, length);
      unanswered.commitReply();
      unanswered = null;
    } else if (target != EventContext.ALL_SESSIONS) {
      // An imported session may have that id, and has no client.
      context.push(target, buffer, offset, length);
    }
    return true;
  }

  private void addToDigest(
      final long target, final DirectBuffer buffer, final int offset, final int length) {
    long hash = target + length;
    int index = 0;
    for (; index <= length - Long.BYTES; index += Long.BYTES) {
      hash = mix(hash ^ buffer.getLong(offset + index, ByteOrder.LITTLE_ENDIAN));
    }
    for (; index < length; index++) {
      hash = mix(hash ^ buffer.getByte(offset + index));
    }
    // A sum ignores the order, which may follow that of a hash table.
    state.sentHash += hash;
    state.sentCount++;
  }

  static long mix(final long value) {
    return Long.rotateLeft(value * GOLDEN_RATIO, 29);
  }

  @SuppressWarnings("ReferenceEquality")
  private void checkCaller() {
    if (thread != Thread.currentThread()) {
      throw unsupported(
          new ClusterException(
              "offer, tryClaim, scheduleTimer, cancelTimer and closing a session are not allowed in"
                  + " onStart, onRoleChange, onTakeSnapshot, doBackgroundWork, onTerminate or another"
                  + " thread: use a message, a timer or onNewLeadershipTermEvent"));
    }
  }
}
