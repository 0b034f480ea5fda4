package io.synod.cli.cert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.CommandRun;
import io.synod.net.tls.Handshakes;
import io.synod.net.tls.Pem;
import io.synod.net.tls.TlsContext;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.internal.config.NodeConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that need no running cluster. */
class CertCommandTest {
  @TempDir private Path parent;

  private Path root;

  @BeforeEach
  void init() {
    root = parent.resolve("c");
    final CommandRun run = CommandRun.of("init", root.toString(), "--hosts=a.example,[fd00::2]");
    assertEquals(0, run.exitCode(), run.err());
  }

  @Test
  void shouldIssueRenewAndList() throws IOException {
    cert(0, "issue client bob");
    final TlsContext first = copy("client-bob");
    assertEquals("client bob", first.own().toString());
    assertContains("run synod cert renew client-bob", cert(1, "issue client bob"));
    assertContains("must be 1 to 64", cert(2, "issue operator ../x"));
    assertContains("there is no party client-eve", cert(1, "renew client-eve"));

    final String key = Files.readString(root.resolve("client-bob/tls.key"));
    cert(0, "renew client-bob/ --days=3");
    assertNotEquals(key, Files.readString(root.resolve("client-bob/tls.key")));
    assertTrue(copy("client-bob").expiry().isBefore(first.expiry()));
    assertEquals("", Handshakes.failure(first, copy("node-2")));
    assertEquals("", Handshakes.failure(copy("client-bob"), copy("node-2")));

    final List<String> rows = cert(0, "list").lines().filter(row -> row.contains("bob")).toList();
    assertEquals(2, rows.size());
    assertTrue(
        rows.get(0).matches("%016x .* renewed .*".formatted(first.own().certificateId())),
        rows.get(0));
    assertContains("latest", rows.get(1));
  }

  @Test
  void shouldAddANodeOnANewHostWithoutTouchingTheOthers() throws Exception {
    final TlsContext running = copy("node-1");
    Files.copy(root.resolve("operator/browser-ca.crt"), root.resolve("browser.crt"));
    Files.copy(root.resolve("client-app/ca.crt"), root.resolve("client.crt"));
    assertContains("now also permits b.example", cert(0, "issue member b.example:9000"));

    final NodeConfig added =
        NodeConfig.builder().load(root.resolve("node-b.example-9000/node.properties")).build();
    assertEquals("[a.example:9000, [fd00::2]:9000]", added.seeds().toString());
    assertEquals("b.example:9000", added.address().toString());
    assertEquals("", Handshakes.failure(added.tls(), running));
    assertEquals("", Handshakes.failure(running, added.tls()));

    // The C and Python clients use OpenSSL, which enforces name constraints as browsers do.
    assertContains("OK", verify("client.crt", "node-b.example-9000", "-purpose", "sslserver"));
    assertContains("OK", verify("browser.crt", "node-1", "-verify_hostname", "a.example"));
    assertContains("OK", verify("browser.crt", "node-2", "-verify_ip", "fd00::2"));
    assertContains(
        "permitted subtree violation",
        verify("browser.crt", "node-b.example-9000", "-verify_hostname", "b.example"));
    assertContains(
        "OK",
        verify("operator/browser-ca.crt", "node-b.example-9000", "-verify_hostname", "b.example"));
  }

  @Test
  @Tag("thorough")
  void shouldLetPartiesInAdjacentStagesOfARotationConnect() throws Exception {
    assertContains("no rotation is in progress", cert(1, "rotate --finish"));
    for (int round = 0; round < 2; round++) {
      final List<TlsContext> before = List.of(copy("client-app"), copy("node-1"));
      Files.writeString(root.resolve("browser.crt"), Files.readString(root.resolve("ca/ca.crt")));
      cert(0, "rotate");
      final List<TlsContext> during = List.of(copy("client-app"), copy("node-1"));
      assertContains("OK", verify("browser.crt", "node-1", "-verify_hostname", "a.example"));
      cert(0, "rotate --finish");
      final List<TlsContext> after = List.of(copy("client-app"), copy("node-1"));

      for (final List<TlsContext> other : List.of(before, during, after)) {
        assertEquals("", Handshakes.failure(during.get(0), other.get(1)));
        assertEquals("", Handshakes.failure(other.get(0), during.get(1)));
        assertEquals("", other.get(1).warning(Instant.now()));
      }
      assertNotEquals("", Handshakes.failure(before.get(0), after.get(1)));
      assertNotEquals("", Handshakes.failure(after.get(0), before.get(1)));
    }
  }

  @Test
  @Tag("thorough")
  void shouldRepeatARotationThatLostItsNewKey() throws IOException {
    final TlsContext running = copy("node-1");
    final String key = Files.readString(root.resolve("ca/ca.key"));
    new ClusterDirectory(root).beginRotation();
    assertContains("has a certificate of the former authority", cert(1, "rotate --finish"));
    TemporaryAuthority.write(root.resolve("ca"), "ca.key", key);

    cert(0, "rotate");
    assertEquals(2, Pem.certificates(root.resolve("client-app/ca.crt")).size());
    assertEquals("", Handshakes.failure(copy("client-app"), running));
  }

  /** Loads a party's files as they are now, as if they had been copied to its host. */
  private TlsContext copy(final String party) throws IOException {
    final Path host = Files.createTempDirectory(parent, "host");
    for (final String file : List.of("tls.crt", "tls.key", "ca.crt")) {
      TemporaryAuthority.write(host, file, Files.readString(root.resolve(party).resolve(file)));
    }
    return TlsContext.of(host);
  }

  private String verify(
      final String trusted, final String party, final String option, final String name)
      throws IOException {
    final String chain = party + "/tls.crt";
    final Process openssl =
        new ProcessBuilder(
                "openssl",
                "verify",
                "-x509_strict",
                "-purpose",
                "sslserver",
                "-CAfile",
                trusted,
                "-untrusted",
                chain,
                option,
                name,
                chain)
            .directory(root.toFile())
            .redirectErrorStream(true)
            .start();
    return new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private String cert(final int exitCode, final String arguments) {
    final CommandRun run = CommandRun.of(("cert " + arguments + " --dir=" + root).split(" "));
    assertEquals(exitCode, run.exitCode(), run.toString());
    return run.out() + run.err();
  }

  private static void assertContains(final String expected, final String text) {
    assertTrue(text.contains(expected), text);
  }
}
