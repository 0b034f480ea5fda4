package io.synod.client.internal.core;

import io.synod.codec.client.RejectCode;
import io.synod.codec.client.ReplyKind;
import io.synod.net.protocol.NodeAddress;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Receives the validated messages of one connection, which client.xml describes. Buffers are valid
 * only during the call.
 */
public interface EgressHandler {

  default void onCluster(
      final int nodeId,
      final int sessionTimeoutMs,
      final int configuration,
      final List<NodeAddress> members) {}

  default void onLeader(final int leaderId, final long ballot) {}

  default void onConnected(final ConnectResponse response) {}

  /** The code is {@link RejectCode#NULL_VAL} if a later version has added it. */
  default void onRejected(final RejectCode code, final long latestEpoch, final String text) {}

  default void onAlive(final long pushedThrough) {}

  /** Receives one entry of a Replies message. */
  default void onReply(
      final ReplyKind kind,
      final long number,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {}

  default void onPush(
      final long number,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {}
}
