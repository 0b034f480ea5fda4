package io.synod.aeron.internal;

import io.aeron.Aeron;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;

/** What a service can learn about the client of a session. An imported session keeps all of it. */
final class SessionOrigin {
  final int responseStreamId;
  final String responseChannel;
  final byte[] principal;

  SessionOrigin(final int responseStreamId, final String responseChannel, final byte[] principal) {
    this.responseStreamId = responseStreamId;
    this.responseChannel = responseChannel;
    this.principal = principal;
  }

  /** Services log the channel or tell clients apart by it, so a client of Synod has one too. */
  static SessionOrigin ofClient(final long sessionId, final String principal) {
    return new SessionOrigin(
        Aeron.NULL_VALUE,
        "synod:tcp?session=" + sessionId,
        principal.getBytes(StandardCharsets.UTF_8));
  }

  static SessionOrigin load(final SnapshotInput input) {
    final int streamId = input.readInt();
    final String channel = input.readString();
    final byte[] principal = new byte[input.readInt()];
    input.read(new UnsafeBuffer(principal), 0, principal.length);
    return new SessionOrigin(streamId, channel, principal);
  }

  void save(final SnapshotOutput output) {
    output.writeInt(responseStreamId);
    output.writeString(responseChannel);
    output.writeInt(principal.length);
    output.write(new UnsafeBuffer(principal), 0, principal.length);
  }
}
