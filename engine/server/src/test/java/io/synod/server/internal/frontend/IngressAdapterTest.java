package io.synod.server.internal.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.EchoMachine;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.rsm.CommandApplier;
import io.synod.server.internal.rsm.CommandProposer;
import java.io.IOException;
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

  /** Such a client receives nothing, so only the node's log can explain the failure. */
  @Test
  void shouldWarnOnceOfAClientWithoutTheKey(@TempDir final Path directory) throws IOException {
    final Path key = Files.writeString(directory.resolve("key"), "0123456789abcdef".repeat(4));
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    final NodeConfig config =
        NodeConfig.builder()
            .set(NodeSettings.CLUSTER_ID, 1)
            .set(NodeSettings.NODE_ID, 1)
            .set(NodeSettings.MEMBERS, "1=127.0.0.1:20000")
            .set(NodeSettings.DATA_DIR, directory.toString())
            .set(NodeSettings.KEY_FILE, key.toString())
            .build();
    final ClientFrontend frontend =
        new ClientFrontend(config, new RecordingTransport(), CommitTracer.UNTIMED, warnings::add);
    final CommandApplier applier = new CommandApplier(new EchoMachine(), frontend.replies(), 64);
    frontend.start(
        applier,
        new CommandProposer(null, () -> 1, 1024, 1024),
        null,
        () -> 1,
        (to, segment) -> false,
        new Random(1));
    final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);

    for (int i = 0; i < 1_000; i++) {
      frontend.onMessage(i, message, 0, 100);
    }

    assertEquals(1_000, frontend.counts().forged);
    assertEquals(1, warnings.size());
    assertTrue(warnings.get(0).contains("key.file"), warnings::toString);
  }
}
