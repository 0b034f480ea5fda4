package io.synod.server.internal.ingress;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.internal.frame.MessageSigner;
import io.synod.codec.internal.frame.ReplyBuilder;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.startup.PackageSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AeronClientTransportTest {
  /** Aeron throws if a message exceeds an eighth of a term, which would stop the leader. */
  @Test
  void shouldFitTheLongestSignedReplyIntoATerm(@TempDir final Path directory) throws IOException {
    final Path key = Files.writeString(directory.resolve("key"), "0123456789abcdef".repeat(4));
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    for (int length = 65_400; length <= 65_536; length++) {
      final String settings =
          AeronClientTransport.channelSettings(
              PackageSettings.frontend(
                  NodeConfig.builder()
                      .set(NodeSettings.CLUSTER_ID, 1)
                      .set(NodeSettings.NODE_ID, 1)
                      .set(NodeSettings.MEMBERS, "1=127.0.0.1:20000")
                      .set(NodeSettings.DATA_DIR, directory.toString())
                      .set(NodeSettings.MAX_REPLY_LENGTH, length)
                      .set(NodeSettings.KEY_FILE, key.toString())
                      .build()));
      final int term = Integer.parseInt(settings.replaceAll(".*term-length=", ""));
      assertTrue(ReplyBuilder.lengthOf(length) + MessageSigner.LENGTH <= term / 8, settings);
    }
  }
}
