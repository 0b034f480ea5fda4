package io.synod.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.internal.core.ClientConfig;
import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientContextTest {
  @Test
  void shouldSplitIngressEndpointsOnCommas() {
    final ClientContext context =
        new ClientContext().clusterId(1).ingressEndpoints("a:1,[::1]:2, c:3", "d:4");
    context.conclude();
    assertEquals(
        new ClientContext()
            .clusterId(1)
            .ingressEndpoints("a:1", "[::1]:2", "c:3", "d:4")
            .toString(),
        context.toString());
  }

  @Test
  void shouldReportAllInvalidSettingsAtOnce() {
    final ClientContext context =
        new ClientContext()
            .ingressEndpoints("127.0.0.1:22000|mtu=9", "no-port")
            .maxCommandLength(0)
            .maxInFlightCommands(3)
            .leaderTimeoutMs(1)
            .name("member/a:1")
            .resumeFrom(5)
            .resume("no token");

    final String message =
        assertThrows(IllegalArgumentException.class, context::conclude).getMessage();

    for (final String part :
        List.of(
            "|mtu=9",
            "no-port",
            "maxCommandLength=0",
            "maxInFlightCommands=3",
            "leaderTimeoutMs=1",
            "name: a client's name must",
            "resume: not a session token: 'no token'")) {
      assertTrue(message.contains(part), () -> part + " is missing in: " + message);
    }
    assertEquals(8, message.lines().count());
  }

  @Test
  void shouldRejectAnEndpointThatInjectsChannelParameters() {
    for (final String text :
        List.of("", ":1", "a:", "a:x", "a:70000", "a|b:1", "a,b:1", "a=b:1", "[::1:1", "::1:1")) {
      assertThrows(IllegalArgumentException.class, () -> Endpoint.parse(text), text);
    }
    assertEquals(new Endpoint("[::1]", 9), Endpoint.parse("[::1]:9"));
  }

  @Test
  void shouldDistinguishAddressesFromNames() {
    assertTrue(Endpoint.parse("10.0.0.1:9").isNumeric());
    assertTrue(Endpoint.parse("[::1]:9").isNumeric());
    assertFalse(Endpoint.parse("10.0.0:9").isNumeric());
    assertFalse(Endpoint.parse("10.0.0.256:9").isNumeric());
    assertFalse(Endpoint.parse("node-1.example:9").isNumeric());
  }

  @Test
  void shouldLoadClientDirectory(@TempDir final Path directory) throws IOException {
    Files.writeString(
        directory.resolve("cluster.properties"),
        "#members=old:1\r\n\n cluster.id = 7\r\nmembers=1=a:1, 2=[::1]:2/observer,balancer:3\nother=x");

    final ClientConfig config = ClientContext.load(directory).validate();

    assertEquals(7, config.clusterId());
    assertEquals(List.of("a:1", "[::1]:2", "balancer:3"), config.endpoints());
  }

  @Test
  void shouldSkipAByteOrderMarkAndNameAnotherEncoding(@TempDir final Path directory)
      throws IOException {
    final Path file = directory.resolve("cluster.properties");
    Files.writeString(file, "\uFEFFcluster.id=7\r\nmembers=a:1\r\n");
    assertEquals(7, ClientContext.load(directory).validate().clusterId());

    Files.writeString(file, "cluster.id=7\r\nmembers=a:1\r\n", StandardCharsets.UTF_16);
    assertRefused(directory, "save it as UTF-8");
  }

  @Test
  void shouldNameWhatClientDirectoryLacks(@TempDir final Path directory) throws IOException {
    final Path file = directory.resolve("cluster.properties");
    assertRefused(directory, "name a client's directory");
    assertRefused(Files.writeString(file, "cluster.id=7").getParent(), "lacks members");
    assertRefused(Files.writeString(file, "cluster.id=x\nmembers=a:1").getParent(), "whole number");
    Files.writeString(file, "cluster.id=7\nmembers=a:1\ntls.ca.file=ca.crt");
    assertRefused(directory, "lacks tls.certificate.file");
  }

  private static void assertRefused(final Path directory, final String cause) {
    final String message =
        assertThrows(IllegalArgumentException.class, () -> ClientContext.load(directory))
            .getMessage();
    assertTrue(message.contains(cause), message);
  }
}
