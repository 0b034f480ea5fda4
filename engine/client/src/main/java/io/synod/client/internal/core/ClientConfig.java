package io.synod.client.internal.core;

import io.synod.client.Credentials;
import io.synod.codec.internal.frame.CommandEntry;
import io.synod.codec.internal.frame.MessageKeys;
import io.synod.codec.internal.frame.MessageSigner;
import java.util.List;

/**
 * The validated settings of a {@link ClientCore}. {@code ClientContext} documents each of them.
 *
 * @param keys null if messages are not signed.
 * @param resumeToken null to open a new session.
 */
public record ClientConfig(
    long clusterId,
    List<String> endpoints,
    int maxCommandLength,
    int maxInFlightCommands,
    int maxInFlightBytes,
    long keepAliveIntervalNs,
    long idleKeepAliveIntervalNs,
    long leaderTimeoutNs,
    Credentials credentials,
    MessageKeys keys,
    SessionToken resumeToken,
    long resumeFrom,
    boolean readOnly,
    boolean relay) {

  /** Returns the length in bytes of the longest message that the client sends. */
  public int maxMessageLength() {
    return (keys == null ? 0 : MessageSigner.LENGTH)
        + IngressPublisher.COMMANDS_OVERHEAD
        + CommandEntry.lengthOf(maxCommandLength);
  }
}
