package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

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

  @Test
  void shouldTakeTheClusterIdFromTheIdentityIfOnlyTheAddressesAreGiven() throws IOException {
    Files.write(
        directory.resolve(IdentityOption.SETTINGS_FILE),
        List.of("cluster.id=7", "members=1=a:9000"));
    Files.createFile(directory.resolve("tls.crt"));
    final Options options =
        CommandLine.populateCommand(new Options(), "--identity=" + directory, "--nodes=proxy:7000");

    assertEquals(List.of(new Endpoint("proxy", 7000)), options.cluster.endpoints());
    assertEquals(7, options.cluster.clusterId(null));
    assertEquals(8, options.cluster.clusterId(8L));
  }

  @Test
  void shouldReadTheSettingsInAClientsDirectory() throws IOException {
    Files.write(
        directory.resolve(IdentityOption.SETTINGS_FILE),
        List.of("cluster.id=7", "members=1=a:9000"));
    assertEquals(List.of(new Endpoint("a", 9000)), ClusterOptions.of(directory).endpoints());

    final Options options = CommandLine.populateCommand(new Options(), "--identity=" + directory);
    final String message =
        assertThrows(UserException.class, options.cluster::endpoints).getMessage();
    assertTrue(message.contains("--config=" + directory), message);
  }

  static final class Options {
    @Mixin ClusterOptions cluster;
    @Mixin IdentityOption identity;
  }

  private ClusterOptions options(final String... lines) throws IOException {
    return ClusterOptions.of(Files.write(directory.resolve("shared.properties"), List.of(lines)));
  }
}
