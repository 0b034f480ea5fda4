package io.synod.cli.init;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.CommandRun;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.WarmUpMode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the generated files. The tests of the release archive run a cluster with them. */
class InitCommandTest {
  @TempDir private Path parent;

  @Test
  @Tag("slow")
  void shouldWritePrivateDirectoriesThatCanBeMoved() throws Exception {
    final CommandRun run =
        init("--hosts=a.example,[fd00::2]:7000,a.example/witness --clients=ann,bob --set=mtu=8KiB");
    assertEquals(0, run.exitCode(), run.err());
    for (final String step :
        List.of(
            "operations/install.md",
            "synod bootstrap --identity",
            "operator/browser-ca.crt",
            "https://a.example:9001/")) {
      assertTrue(run.out().contains(step), run.out());
    }

    assertFalse(run.out().contains("bootstrap=true"), run.out());

    final Path root = Files.move(parent.resolve("c"), parent.resolve("moved"));
    assertEquals(List.of("moved"), names(parent));
    assertEquals(
        List.of(
            "archiver", "ca", "client-ann", "client-bob", "node-1", "node-2", "node-3", "operator"),
        names(root));
    try (Stream<Path> paths = Files.walk(root)) {
      for (final Path path : paths.toList()) {
        assertEquals(
            Files.isDirectory(path) ? "rwx------" : "rw-------",
            PosixFilePermissions.toString(Files.getPosixFilePermissions(path)),
            path.toString());
      }
    }
    final NodeConfig third = load(root, 3);
    assertEquals("1=a.example:9000,2=[fd00::2]:7000,3=a.example:9100/witness", third.members());
    assertEquals(Path.of("/var/lib/synod/node-3"), third.dataDirectory());
    assertEquals(Path.of("/var/lib/synod"), load(root, 2).dataDirectory());
    assertEquals(load(root, 1).fingerprint(), third.fingerprint());
    assertEquals(8192, third.mtu());
    assertFalse(third.bootstrap());
    assertEquals(
        List.of("ca.crt", "cluster.properties", "tls.crt", "tls.key"),
        names(root.resolve("client-ann")));
    assertEquals(names(root.resolve("client-ann")), names(root.resolve("archiver")));
    assertEquals(
        List.of("ca.crt", "node.properties", "read.token", "tls.crt", "tls.key"),
        names(root.resolve("node-1")));
    assertEquals("member a.example:9100", third.tls().own().toString());
    assertEquals(third.clusterId(), third.tls().own().clusterId());

    final X509Certificate second = certificate(root.resolve("node-2/tls.crt"));
    second.verify(certificate(root.resolve("operator/ca.crt")).getPublicKey());
    assertTrue(second.getSubjectAlternativeNames().contains(List.of(7, "fd00:0:0:0:0:0:0:2")));
    assertEquals(-1, second.getBasicConstraints());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--hosts=a:http | 2 | expected host:port",
        "--hosts=a:1,a:1 | 1 | names a:1 twice",
        "--hosts=a/king | 1 | unknown role 'king'",
        "--hosts=a --clients=../x | 2 | must be 1 to 64 ASCII letters",
        "--hosts=a --set=bootstrap=true | 2 | for the first start only",
        "--hosts=a --set=cluster.id=x | 1 | cluster.id=x must be a whole number",
        "--hosts=a --data-dir=data | 2 | must be absolute"
      })
  void shouldWriteNothingAfterInvalidArguments(
      final String arguments, final int exitCode, final String problem) throws IOException {
    assertFails(init(arguments), exitCode, problem);
    assertEquals(List.of(), names(parent));
  }

  @Test
  @Tag("slow")
  void shouldLeaveNoSecretsBehindAfterALateFailure() throws IOException {
    assertFails(init("--hosts=a --set=lease.mss=1"), 1, "did you mean lease.ms?");
    assertEquals(List.of(), names(parent));
  }

  @Test
  void shouldGenerateAnAdminTokenOnRequest() throws IOException {
    assertEquals(0, init("--hosts=a --admin-token").exitCode());
    final Path root = parent.resolve("c");
    assertEquals(read(root, "operator/admin.token").strip(), load(root, 1).adminToken());
    assertFalse(Files.exists(root.resolve("client-app/admin.token")));
  }

  @Test
  void shouldNeitherOverwriteNorHideAnUnwritableParent() throws IOException {
    Files.writeString(parent.resolve("c"), "precious");
    assertFails(init("--hosts=a"), 1, "exists, and may hold the keys of a cluster");
    assertEquals("precious", read(parent, "c"));
    // Not even root can create a directory here.
    assertFails(CommandRun.of("init", "/proc/c", "--hosts=a"), 1, "cannot be created in /proc: ");
  }

  @Test
  @Tag("slow")
  void shouldRecommendTheWarmUpWithoutTurningItOn() throws Exception {
    assertEquals(0, init("--hosts=a").exitCode());
    final Path root = parent.resolve("c");
    assertEquals(WarmUpMode.OFF, load(root, 1).warmUp());

    final Path file = root.resolve("node-1/node.properties");
    Files.writeString(file, Files.readString(file).replace("#warm.up=", "warm.up="));
    assertEquals(WarmUpMode.AUTO, load(root, 1).warmUp());
  }

  private CommandRun init(final String options) {
    final List<String> arguments = new ArrayList<>(List.of("init", parent + "/c"));
    arguments.addAll(List.of(options.split(" ", -1)));
    return CommandRun.of(arguments.toArray(String[]::new));
  }

  private static void assertFails(final CommandRun run, final int exitCode, final String problem) {
    assertEquals(exitCode, run.exitCode(), run.err());
    assertTrue(run.err().contains(problem), run.err());
  }

  private static NodeConfig load(final Path root, final int id) {
    return NodeConfig.builder().load(root.resolve("node-" + id + "/node.properties")).build();
  }

  private static String read(final Path root, final String name) throws IOException {
    return Files.readString(root.resolve(name));
  }

  private static List<String> names(final Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
    }
  }

  private static X509Certificate certificate(final Path file) throws Exception {
    try (InputStream stream = Files.newInputStream(file)) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(stream);
    }
  }
}
