package io.synod.server.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.Endpoint;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BindAddressTest {
  private static final Map<String, String> HOSTS =
      Map.of(
          "debian", "127.0.1.1",
          "localhost", "127.0.0.1",
          "local_1", "127.0.0.1",
          "remote", "192.0.2.7");

  private static final HostNames NAMES =
      host -> {
        if (host.equals("missing")) {
          throw new UnknownHostException(host);
        }
        return HostNames.SYSTEM.resolve(HOSTS.getOrDefault(host, host));
      };

  @ParameterizedTest
  @CsvSource({
    "'', 127.0.0.1:9000, 127.0.0.1:9100, 127.0.0.1:9000",
    "'', local_1:9000, local_1:9100, 127.0.0.1:9000",
    "'', local_1:9000, missing:9000, 127.0.0.1:9000",
    "'', localhost:9000, remote:9000, 127.0.0.1:9000",
    "127.0.0.1, remote:9000, remote:9100, 127.0.0.1:9000",
    "local_1:7000, remote:9000, remote:9100, 127.0.0.1:7000",
    "[::], missing:9000, remote:9000, [0:0:0:0:0:0:0:0]:9000",
    "[::1]:7000, remote:9000, remote:9100, [0:0:0:0:0:0:0:1]:7000",
  })
  void shouldBindTheGivenOrAdvertisedAddress(
      final String setting, final String self, final String peer, final String expected) {
    assertEquals(new BindAddress(Endpoint.parse(expected), ""), choose(setting, self, peer, NAMES));
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1:9000, remote:9000, is not an address of this host",
    "remote:9000, missing:9000, is not an address of this host",
    "debian:9000, remote:9000, loopback address 127.0.1.1",
    "local_1:9000, remote:9000, loopback address 127.0.0.1",
    "missing:9000, remote:9000, does not resolve",
    "missing:9000, local_1:9100, does not resolve",
  })
  void shouldBindAllInterfacesIfPeersCouldNotReachTheAdvertisedAddress(
      final String self, final String peer, final String reason) {
    final BindAddress chosen = choose("", self, peer, NAMES);
    assertTrue(List.of("0.0.0.0:9000", "[::]:9000").contains(chosen.endpoint().toString()));
    assertTrue(chosen.reason().contains(reason), chosen::reason);
  }

  @Test
  @Tag("thorough")
  void shouldNotWaitForALookUpThatHangs() {
    final CompletableFuture<Void> end = new CompletableFuture<>();
    final HostNames hanging =
        host -> {
          end.join();
          throw new UnknownHostException(host);
        };
    try {
      assertTrue(choose("", "a:9000", "b:9100", hanging).reason().contains("does not resolve"));
    } finally {
      end.complete(null);
    }
  }

  @Test
  void shouldWaitForItsOwnNameIfTheWildcardWouldTakeAnotherMembersPorts() {
    final AtomicInteger lookUps = new AtomicInteger();
    final HostNames late =
        host ->
            NAMES.resolve(
                host.equals("missing") && lookUps.incrementAndGet() > 2 ? "debian" : host);
    assertEquals(
        "127.0.1.1:9000", choose("", "missing:9000", "local_1:9000", late).endpoint().toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"::1", "host:", "host:0", "host:70000", "a|b", "[::1"})
  void shouldRejectAMalformedSetting(final String setting) {
    assertNotNull(BindAddress.problemOf(setting));
  }

  private static BindAddress choose(
      final String setting, final String self, final String peer, final HostNames names) {
    return BindAddress.choose(setting, Endpoint.parse(self), List.of(Endpoint.parse(peer)), names);
  }
}
