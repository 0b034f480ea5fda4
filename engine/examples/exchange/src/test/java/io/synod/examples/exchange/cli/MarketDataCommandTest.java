package io.synod.examples.exchange.cli;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class MarketDataCommandTest {
  /** The port is taken, so a command that passes the check ends without serving anything. */
  @ParameterizedTest
  @CsvSource({
    "0.0.0.0, 127.0.0.1, true, --listen 0.0.0.0 is not on loopback",
    "[::], 127.0.0.1, true, add --tls-required=false",
    "127.0.0.1, 0.0.0.0, true, --to 0.0.0.0 is not on loopback",
    "127.0.0.1, 239.20.30.42, true, --to 239.20.30.42 is not on loopback",
    "127.0.0.1, 127.0.0.1, true, cannot use --listen",
    "0.0.0.0, 239.20.30.42, false, cannot use --listen"
  })
  void shouldLeaveLoopbackOnlyIfTlsIsNotRequired(
      final String listen, final String to, final boolean isRequired, final String expected)
      throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      final String port = ":" + taken.getLocalPort();
      final String options =
          "--ttl=0 --nodes=127.0.0.1%s --listen=%s%1$s --to=%s%1$s".formatted(port, listen, to)
              + (isRequired ? "" : " --tls-required=false");
      final MarketDataCommand command = new MarketDataCommand();
      new CommandLine(command).parseArgs(options.split(" ", -1));

      final String message = assertThrows(RuntimeException.class, command::call).getMessage();

      assertTrue(message.contains(expected), message);
    }
  }
}
