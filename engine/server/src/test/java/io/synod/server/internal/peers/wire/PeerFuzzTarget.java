package io.synod.server.internal.peers.wire;

import io.synod.codec.frame.DropReason;
import io.synod.codec.peer.Durability;
import io.synod.paxos.Configuration;
import io.synod.test.FuzzTarget;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Messages between nodes. The handler fails if it is given a message that no node would send. */
public final class PeerFuzzTarget implements FuzzTarget {
  private static final int MAX_VALUE_LENGTH = 1024;
  private static final int CHECKSUM_END = 12;

  private final CheckingHandler handler = new CheckingHandler();
  private final PeerDecoder decoder =
      new PeerDecoder(
          new WireConfig(
              Messages.CLUSTER_ID,
              Configuration.servers(1, 2, 3),
              2,
              Durability.REPLICATED,
              MAX_VALUE_LENGTH),
          handler,
          handler,
          handler,
          handler,
          new DecoderListener() {
            @Override
            public void onReceived(final MessageKind kind, final int length) {}

            @Override
            public void onDropped(
                final int senderIndex, final DropReason reason, final long wrong) {}
          });

  public PeerFuzzTarget() {
    decoder.memberHandler(handler);
    decoder.portUnreachableHandler(handler::onPortUnreachable);
    decoder.dissentHandler(handler::onDissent);
  }

  @Override
  public List<byte[]> seeds() {
    return Arrays.stream(MessageKind.values()).map(new Messages()::message).toList();
  }

  @Override
  public boolean run(final byte[] input) {
    final byte[] message =
        input.length < CHECKSUM_END ? input : Messages.withChecksum(input.clone());
    return decoder.onMessage(0, new UnsafeBuffer(message), 0, message.length);
  }
}
