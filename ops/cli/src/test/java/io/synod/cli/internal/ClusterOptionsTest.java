package io.synod.cli.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.internal.protocol.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterOptionsTest {
  @TempDir private Path directory;

  @Test
  void shouldNotNeedTheSettingsOrFilesOfASingleNode() throws IOException {
    final ClusterOptions cluster =
        options("cluster.id=7", "members=1=a:9000,2=b:9000", "tls.key.file=absent");
    assertEquals(
        List.of(new Endpoint("a", 9001), new Endpoint("b", 9001)), cluster.adminEndpoints());
    assertEquals(7, cluster.clusterId(null));
  }

  @Test
  void shouldRejectMissingOrInvalidMembers() throws IOException {
    final String message =
        assertThrows(UserException.class, options("cluster.id=7")::endpoints).getMessage();
    assertTrue(message.contains("members is required"), message);
    assertThrows(UserException.class, options("members=1=no-port")::endpoints);
  }

  private ClusterOptions options(final String... lines) throws IOException {
    return ClusterOptions.of(Files.write(directory.resolve("shared.properties"), List.of(lines)));
  }
}
