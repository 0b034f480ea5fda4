package io.synod.server.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.server.internal.node.export.ExportCodec;
import io.synod.server.internal.node.export.ExportMessage;
import io.synod.server.internal.node.export.ExportMessage.ArchiveReport;
import io.synod.server.internal.node.export.ExportMessage.ReadSnapshot;
import io.synod.server.internal.node.export.ExportMessage.ReadValues;
import io.synod.server.internal.peers.cipher.KeyOffer;
import io.synod.server.internal.peers.control.ControlCodec;
import io.synod.server.internal.peers.control.ControlMessage;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the codecs of control connections and of the export service. */
class ServiceCodecsTest {
  @ParameterizedTest
  @ValueSource(strings = {"control", "export"})
  void shouldDecodeWhatWasEncoded(final String schema) {
    final Map<String, ?> messages =
        schema.equals("control") ? Samples.controlMessages() : Samples.exportMessages();
    Samples.of(schema)
        .forEach(
            (name, bytes) ->
                assertEquals(Readers.expected(messages.get(name)), Readers.read(schema, bytes)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"control", "export"})
  void shouldRefuseEveryTruncatedMessage(final String schema) {
    for (final byte[] intact : Samples.of(schema).values()) {
      for (int length = 0; length < intact.length; length++) {
        final byte[] bytes = Arrays.copyOf(intact, length);
        final Exception refusal =
            assertThrows(IllegalArgumentException.class, () -> Readers.read(schema, bytes));
        assertEquals("the message is truncated", refusal.getMessage());
      }
    }
  }

  /** A read outside the message would throw another exception. */
  @ParameterizedTest
  @ValueSource(strings = {"control", "export"})
  @Tag("thorough")
  void shouldReadOrCleanlyRefuseDamagedMessages(final String schema) {
    final Random random = new Random(47);
    for (final byte[] intact : Samples.of(schema).values()) {
      int refused = 0;
      for (int i = 0; i < 30 * intact.length; i++) {
        final byte[] bytes = intact.clone();
        bytes[i % bytes.length] = (byte) (random.nextInt() >> random.nextInt(Integer.SIZE));
        try {
          Readers.read(schema, bytes);
        } catch (final IllegalArgumentException e) {
          refused++;
        }
      }
      assertTrue(refused > 0);
    }
  }

  @Test
  void shouldRefuseInvalidFieldsOfControlMessages() {
    final Configuration valid = Samples.CLUSTER.latest();
    final Configuration noAddress = Configuration.servers(1);
    for (final ControlMessage message :
        List.of(
            new ControlMessage.Link(1, 2, new KeyOffer(3, new byte[16])),
            new ControlMessage.Describe(1, "no port", 1),
            new ControlMessage.Describe(1, "", -1),
            new Description(-1, "a", valid, valid, true, true),
            new Description(1, "a\nb", valid, valid, true, true),
            new Description(1, "a", valid, noAddress, true, true))) {
      final ByteBuffer frame = ControlCodec.encode(message);
      frame.position(frame.limit());
      assertThrows(
          IllegalArgumentException.class, () -> ControlCodec.decode(frame), message::toString);
    }
  }

  @Test
  void shouldRefuseInvalidRequestsToTheLogService() {
    final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
    for (final ExportMessage message :
        List.of(
            new ArchiveReport(-2, 0),
            new ArchiveReport(0, -1),
            new ReadValues(-1),
            new ReadValues(Long.MAX_VALUE),
            new ReadSnapshot(-1))) {
      final UnsafeBuffer bytes = new UnsafeBuffer(out, 0, ExportCodec.encode(message, out));
      assertThrows(
          IllegalArgumentException.class, () -> ExportCodec.decode(bytes), message::toString);
    }
  }
}
