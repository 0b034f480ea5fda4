package io.synod.server.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.client.RejectedEncoder;
import io.synod.codec.log.BatchEncoder;
import io.synod.codec.snapshot.MessageHeaderDecoder;
import io.synod.codec.snapshot.SnapshotChunkDecoder;
import io.synod.codec.snapshot.SnapshotChunkEncoder;
import io.synod.codec.snapshot.SnapshotEndEncoder;
import io.synod.codec.snapshot.SnapshotHeaderDecoder;
import io.synod.codec.snapshot.SnapshotHeaderEncoder;
import io.synod.paxos.AgreedSettings;
import io.synod.server.TestCluster;
import io.synod.server.internal.peers.wire.Messages;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import io.synod.test.TestPorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gives this build's readers what the next release might write, as {@link NextVersion} makes it.
 */
@Timeout(120)
class NextVersionTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int BODY = MessageHeaderDecoder.ENCODED_LENGTH;
  private static final UnsafeBuffer STATE = new UnsafeBuffer(new byte[] {1, 2, 3, 4, 5});

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"peer", "client", "feed", "control", "export", "log"})
  void shouldReadEveryExtendedMessageLikeTheOriginal(final String schema) {
    final Map<String, byte[]> extended = extended(schema);
    Samples.of(schema)
        .forEach(
            (name, bytes) -> {
              final List<String> expected = Readers.read(schema, bytes);
              assertEquals(IngressSession.MESSAGES.contains(name), expected.isEmpty(), name);
              assertFalse(expected.contains("malformed"), name);
              assertEquals(expected, Readers.read(schema, extended.get(name)), name);
            });
  }

  @Test
  void shouldServeAClientOfTheNextVersionAndIgnoreWhatItDoesNotKnow() {
    final Map<String, byte[]> messages = extended("client");
    try (TestCluster cluster = new TestCluster(directory, BASE_PORT, "server");
        IngressSession session = new IngressSession(cluster, messages)) {
      cluster.start(1, true, new FixtureMachine());
      session.connect();

      session.send(
          changed(messages.get("COMMANDS"), MessageHeaderDecoder.templateIdEncodingOffset(), 99));

      session.useAndClose(0);

      assertEquals(1, cluster.metric(1, Metric.CLIENT_MESSAGES_DROPPED, "unknown_type"));

      assertEquals(0, cluster.metric(1, Metric.CLIENT_MESSAGES_DROPPED, "malformed"));
    }
  }

  @Test
  void shouldReportAnUnknownRejectionAndDropOtherUnknownResponses() {
    final byte[] rejected = Samples.of("client").get("REJECTED");
    final String call =
        Readers.read("client", changed(rejected, BODY + RejectedEncoder.reasonEncodingOffset(), 99))
            .get(0);
    assertTrue(call.startsWith("onRejected") && call.contains("too many"), call);

    assertEquals(
        List.of(),
        Readers.read(
            "client", changed(rejected, MessageHeaderDecoder.templateIdEncodingOffset(), 99)));
    assertEquals(
        List.of("malformed"),
        Readers.read("client", changed(rejected, 0, RejectedEncoder.BLOCK_LENGTH - 1)));
  }

  @Test
  void shouldReadAnExtendedSnapshot() throws IOException {
    final Path original = snapshot(AgreedSettings.HIGHEST_FORMAT_VERSION);
    final Path extended =
        Files.write(directory.resolve("next"), extendedSnapshot(Files.readAllBytes(original)));
    assertNotEquals(Files.size(original), Files.size(extended));

    try (SnapshotReader reader = SnapshotReader.open(extended, 1)) {
      assertEquals(SnapshotReader.head(original), reader.head());
      final UnsafeBuffer both = new UnsafeBuffer(new byte[8]);
      reader.read(both, 0, 5);
      reader.beginSessions();
      reader.read(both, 5, 3);
      reader.finish();
      assertEquals("[1, 2, 3, 4, 5, 3, 4, 5]", Arrays.toString(both.byteArray()));
    }
  }

  @Test
  void shouldRefuseASnapshotOfANewerFormatVersion() {
    final Path file = snapshot(AgreedSettings.HIGHEST_FORMAT_VERSION + 1);
    final String refusal =
        assertThrows(SnapshotException.class, () -> SnapshotReader.verify(file, read -> {}))
            .getMessage();
    assertTrue(refusal.contains("upgrade Synod"), refusal);
    assertThrows(SnapshotException.class, () -> SnapshotReader.open(file, 1));
  }

  private static Map<String, byte[]> extended(final String name) {
    final SbeSchema schema = SbeSchema.current(name);
    final Map<String, byte[]> messages = Samples.of(name);
    messages.replaceAll(
        (sample, bytes) -> {
          final byte[] next = NextVersion.of(schema, bytes);
          if (sample.startsWith("BATCH")) {
            new BatchEncoder().wrap(new UnsafeBuffer(next), BODY).length(next.length);
          }
          return name.equals("peer") ? Messages.withChecksum(next) : next;
        });
    return messages;
  }

  private static byte[] changed(final byte[] message, final int offset, final int value) {
    final byte[] copy = message.clone();
    copy[offset] = (byte) value;
    return copy;
  }

  private Path snapshot(final int formatVersion) {
    final SnapshotDirectory snapshots = new SnapshotDirectory(directory, 1, 1);
    snapshots.save(
        new SnapshotMetadata(1, null, 2, 3, 4, 5, 1, "ledger", 1, formatVersion),
        output -> output.write(STATE, 0, 5),
        output -> output.write(STATE, 2, 3));
    return snapshots.file(2);
  }

  private static byte[] extendedSnapshot(final byte[] file) {
    final SbeSchema schema = SbeSchema.current("snapshot");
    final UnsafeBuffer buffer = new UnsafeBuffer(file);
    final MessageHeaderDecoder header = new MessageHeaderDecoder();
    final ByteArrayOutputStream out = new ByteArrayOutputStream();
    int at = new SnapshotHeaderDecoder().wrapAndApplyHeader(buffer, 0, header).length();
    byte[] part = NextVersion.of(schema, Arrays.copyOf(file, at));
    new SnapshotHeaderEncoder().wrap(new UnsafeBuffer(part), BODY).length(part.length);
    out.writeBytes(withChecksum(part, SnapshotHeaderEncoder.checksumEncodingOffset()));

    while (header.wrap(buffer, at).templateId() == SnapshotChunkDecoder.TEMPLATE_ID) {
      final SnapshotChunkDecoder chunk =
          new SnapshotChunkDecoder().wrapAndApplyHeader(buffer, at, header);
      final int end = chunk.limit() + chunk.length();
      part = NextVersion.of(schema, Arrays.copyOfRange(file, at, end));
      new SnapshotChunkEncoder().wrap(new UnsafeBuffer(part), BODY).position(out.size());
      out.writeBytes(withChecksum(part, SnapshotChunkEncoder.checksumEncodingOffset()));
      at = end;
    }

    final CRC32C content = new CRC32C();
    content.update(out.toByteArray());
    part = NextVersion.of(schema, Arrays.copyOfRange(file, at, file.length));
    new SnapshotEndEncoder()
        .wrap(new UnsafeBuffer(part), BODY)
        .position(out.size())
        .contentChecksum((int) content.getValue());
    out.writeBytes(withChecksum(part, SnapshotEndEncoder.checksumEncodingOffset()));
    return out.toByteArray();
  }

  /** Stores the checksum of all other bytes in a field of the block. */
  private static byte[] withChecksum(final byte[] part, final int field) {
    final int rest = BODY + field + Integer.BYTES;
    final CRC32C crc = new CRC32C();
    crc.update(part, 0, BODY + field);
    crc.update(part, rest, part.length - rest);
    new UnsafeBuffer(part).putInt(BODY + field, (int) crc.getValue(), ByteOrder.LITTLE_ENDIAN);
    return part;
  }
}
