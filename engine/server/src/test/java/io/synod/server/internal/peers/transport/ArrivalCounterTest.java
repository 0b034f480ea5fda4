package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.frame.DropReason;
import io.synod.net.protocol.Endpoint;
import io.synod.paxos.Configuration;
import io.synod.server.internal.peers.wire.MessageKind;
import org.junit.jupiter.api.Test;

class ArrivalCounterTest {
  private final TransportCounts counts = new TransportCounts();
  private final RecordingListener listener = new RecordingListener();
  private final ArrivalCounter arrivals =
      new ArrivalCounter(
          new TestSettings(2, Configuration.servers(1, 2, 3))
              .address(1, new Endpoint("127.0.0.1", 21_990))
              .address(2, new Endpoint("127.0.0.2", 21_990))
              .address(3, new Endpoint("127.0.0.3", 21_990))
              .build(),
          counts,
          listener);

  @Test
  void shouldCountEveryDropAndSayOnceForEachSenderWhatIsWrong() {
    arrivals.connect(Configuration.servers(1, 2, 3).members());
    for (final DropReason reason : DropReason.values()) {
      arrivals.onDropped(0, reason, 78);
      arrivals.onDropped(0, reason, 79);
      arrivals.onDropped(2, reason, 80);
      assertEquals(3, counts.dropped(reason));
    }
    assertEquals(2 * DropReason.values().length, listener.warnings().size());
    assertWarned("invalid checksum", "the stream of node 1");
    assertWarned("invalid checksum", "the stream of node 3");
    assertWarned("clusterId=78, this node's is 77", "the stream of node 1");
    assertWarned("another bootstrap", "the stream of node 3");
    assertWarned("nodeId=78", "the stream of node 1");
    assertWarned("schema version 78", "the stream of node 1");
    assertWarned("malformed message", "the stream of node 1");
  }

  @Test
  void shouldCountWhatArrivesByKind() {
    arrivals.onReceived(MessageKind.LEARN, 100);
    arrivals.onReceived(MessageKind.LEARN, 11);
    assertEquals(2, counts.received(MessageKind.LEARN));
    assertEquals(111, counts.bytesReceived());
  }

  private void assertWarned(final String... parts) {
    assertTrue(
        listener.warnings().stream()
            .anyMatch(warning -> java.util.Arrays.stream(parts).allMatch(warning::contains)),
        () -> String.join(" … ", parts) + " not in " + listener.warnings());
  }
}
