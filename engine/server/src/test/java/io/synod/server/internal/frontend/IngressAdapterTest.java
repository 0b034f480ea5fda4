package io.synod.server.internal.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.internal.client.ConnectEncoder;
import io.synod.codec.internal.client.DisconnectEncoder;
import io.synod.codec.internal.client.MessageHeaderEncoder;
import io.synod.codec.internal.frame.FrameWriter;
import io.synod.server.EchoMachine;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.rsm.CommandApplier;
import io.synod.server.internal.rsm.CommandProposer;
import io.synod.server.internal.rsm.QueryApplier;
import io.synod.server.internal.startup.PackageSettings;
import io.synod.server.internal.wire.RelaySegment;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IngressAdapterTest {
  private final List<String> warnings = new ArrayList<>();
  private long tunnelNonce;
  private boolean isTunnelClosed;

  /** Such a client receives nothing, so only the node's log can explain the failure. */
  @Test
  void shouldWarnOnceOfAClientWithoutTheKey(@TempDir final Path directory) throws IOException {
    final Path key = Files.writeString(directory.resolve("key"), "0123456789abcdef".repeat(4));
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    final ClientFrontend frontend = start(settings().set(NodeSettings.KEY_FILE, key.toString()));
    final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);

    for (int i = 0; i < 1_000; i++) {
      frontend.onMessage(i, message, 0, 100);
    }

    assertEquals(1_000, frontend.counts().forged);
    assertEquals(1, warnings.size());
    assertTrue(warnings.get(0).contains("key.file"), warnings::toString);
  }

  /** A sender chooses the id of its own stream, and the id of a tunnel's stream can be guessed. */
  @Test
  void shouldNotLetADirectStreamActForARelayedClient() {
    final ClientFrontend frontend = start(settings());
    final UnsafeBuffer message = new UnsafeBuffer(new byte[200]);
    final MessageHeaderEncoder header = new MessageHeaderEncoder();
    final ConnectEncoder connect = new ConnectEncoder().wrapAndApplyHeader(message, 0, header);
    connect.clientId(7).epoch(1).responseEndpoint("127.0.0.1:1").putCredentials(new byte[0], 0, 0);
    new FrameWriter().put(1, message, 0, connect.limit());
    relay(frontend, 0, message, connect.limit());
    final int position = Integer.BYTES + connect.limit();
    final DisconnectEncoder disconnect =
        new DisconnectEncoder()
            .wrapAndApplyHeader(message, 0, header)
            .sessionId(7 | Long.MIN_VALUE);
    new FrameWriter().put(1, message, 0, disconnect.limit());

    frontend.onMessage((int) tunnelNonce, message, 0, disconnect.limit());
    frontend.onStreamEnded((int) tunnelNonce);
    frontend.pollTunnels();
    assertFalse(isTunnelClosed);

    relay(frontend, position, message, disconnect.limit());
    assertTrue(isTunnelClosed);
  }

  private static void relay(
      final ClientFrontend frontend,
      final int position,
      final UnsafeBuffer message,
      final int length) {
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[Integer.BYTES + length]);
    bytes.putInt(0, length, ByteOrder.LITTLE_ENDIAN);
    bytes.putBytes(Integer.BYTES, message, 0, length);
    final RelaySegment segment = new RelaySegment();
    segment.position = position;
    segment.buffer = bytes;
    segment.length = bytes.capacity();
    frontend.relayHandler().onRelay(2, segment);
    frontend.pollTunnels();
    frontend.doWork();
  }

  private static NodeConfig.Builder settings() {
    return NodeConfig.builder()
        .set(NodeSettings.CLUSTER_ID, 1)
        .set(NodeSettings.NODE_ID, 1)
        .set(NodeSettings.MEMBERS, "1=127.0.0.1:20000")
        .set(NodeSettings.DATA_DIR, "unused");
  }

  private ClientFrontend start(final NodeConfig.Builder settings) {
    final ClientFrontend frontend =
        new ClientFrontend(
            PackageSettings.frontend(settings.build()),
            new RecordingTransport(),
            CommitTracer.UNTIMED,
            warnings::add);
    final CommandApplier applier = new CommandApplier(new EchoMachine(), frontend.replies(), 64);
    frontend.start(
        applier,
        new CommandProposer(null, () -> 1, 1024, 1024),
        new QueryApplier(
            new EchoMachine(), frontend.answers(), applier, null, () -> 1, () -> false, 64, 64),
        () -> 1,
        (to, segment) -> {
          tunnelNonce = segment.nonce;
          isTunnelClosed |= segment.window == RelaySegment.CLOSED;
          return true;
        },
        new Random(1));
    return frontend;
  }
}
