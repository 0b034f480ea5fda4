package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.CommandRun;
import io.synod.client.SynodClient;
import io.synod.client.internal.ClientDirectory;
import io.synod.examples.exchange.ExchangeApplication;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.pki.TemporaryAuthority;
import io.synod.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ExchangeCommandTest {

  private LocalCluster cluster;

  @Test
  void shouldLetOnlyTheOperatorAdministerTheExchange() {
    final String operator = "operator";
    final String ann = "ann";
    try (LocalCluster started =
        LocalCluster.startWithTls(1, new ExchangeApplication()::createStateMachine, node -> {})) {
      cluster = started;
      assertRun(1, "use the certificate of the client operator", ann, "account ann");
      assertRun(1, "check --identity", null, "positions");
      assertRun(1, "UNKNOWN_ACCOUNT", ann, "positions");
      assertRun(
          0, "set the limits of account 'ann'", operator, "account ann --max-notional 5000.5");
      assertRun(0, "set the limits", operator, "account bob --max-open-orders 1000000");
      assertRun(1, "multiples of --tick", operator, "instrument ACME --low 9.005 --high 11");
      assertRun(2, "4 decimal places", operator, "instrument ACME --low 9.00001 --high 11");
      assertRun(0, "set the terms of ACME", operator, "instrument ACME --low 9 --high 11");
      bid(ann);

      assertRun(1, "NOT_AUTHORISED", ann, "capacity");
      assertRun(1, "with -Xmx1250125m", operator, "capacity --heap-mib 1000000");
      assertRun(1, "must cover the initial heap", operator, "capacity --heap-mib 100");
      assertRun(0, "heap: 300 MiB", operator, "capacity");
      assertRun(0, "heap: 400 MiB", operator, "capacity --heap-mib 400");

      assertRun(0, "BUY 10.25 100 1", ann, "depth ACME");
      assertRun(0, "open notional: 1025 of 5000.5", ann, "positions");
      assertRun(0, "ACME 0 100 0", operator, "positions ann");
      assertRun(1, "NOT_AUTHORISED", ann, "positions operator");
      assertRun(1, "NOT_AUTHORISED", ann, "halt ACME");
      assertRun(0, "halted ACME", operator, "halt ACME");
      assertRun(0, "ACME 0.01 1 9 11 halted", ann, "instruments");
      assertRun(0, "resumed ACME", operator, "resume ACME");
      assertRun(0, "ACME 0.01 1 9 11 trading", ann, "instruments");

      assertRun(
          0, "set the limits", operator, "account ann --max-message-rate 7 --max-position=500");
      assertRun(0, "open notional: 1025 of 5000.5", ann, "positions");
      assertRun(0, "set the limits", operator, "account ann --max-notional 6000");
      assertRun(0, "messages per second: 7", ann, "positions");
      assertRun(0, "largest position: 500", ann, "positions");
      assertRun(0, "1 ACME BUY 10.25 100 1", operator, "orders ann");
      assertRun(1, "suspend it", operator, "close ann --force");
      assertRun(1, "UNKNOWN_ORDER", operator, "cancel ann --order 2");
      assertRun(0, "cancelled order 1", operator, "cancel ann --order 1 --symbol ACME");
      assertRun(0, "suspended", operator, "suspend ann");
      assertRun(0, "ann 0 suspended", operator, "accounts");
      assertRun(0, "reinstated", operator, "reinstate ann");
      assertRun(0, "state: active", ann, "positions");
      assertRun(0, "closed", operator, "close ann");
      assertRun(1, "UNKNOWN_ACCOUNT", ann, "positions");
    }
  }

  @Test
  void shouldFindTheInstalledNode(@TempDir final Path etc) throws IOException {
    try (LocalCluster started =
        LocalCluster.startWithTls(1, new ExchangeApplication()::createStateMachine, node -> {})) {
      final Path certificate = started.certificate("operator");
      TemporaryAuthority.writeClientSettings(
          certificate, started.clusterId(), "1=" + started.endpoint(1));
      final String settings = Files.readString(certificate.resolve(ClientDirectory.FILE));
      Files.writeString(
          etc.resolve("node.properties"), settings.replace("file=", "file=" + certificate + "/"));
      assertEquals(2, CommandRun.of("exchange", "instruments").exitCode());

      System.setProperty("synod.etc", etc.toString());
      final CommandRun run = CommandRun.of("exchange", "instruments");
      assertEquals(0, run.exitCode(), run.err());
    } finally {
      System.clearProperty("synod.etc");
    }
  }

  private void bid(final String name) {
    final ExchangeCommands commands = new ExchangeCommands();
    commands.newOrder(ClientOrderId.of("1"), Symbols.pack("ACME"), Side.BUY, 102_500, 100);
    try (SynodClient client = SynodClient.connect(cluster.clientContext(name))) {
      client.call(commands.buffer(), 0, commands.length(), Duration.ofSeconds(30));
    }
  }

  private void assertRun(
      final int exitCode, final String expected, final String name, final String command) {
    final List<String> arguments = new ArrayList<>(List.of(("exchange " + command).split(" ", -1)));
    arguments.addAll(
        List.of(
            "--nodes=" + cluster.endpoint(1),
            "--cluster=" + cluster.clusterId(),
            "--identity=" + (name == null ? "" : cluster.certificate(name))));
    final CommandRun run = CommandRun.of(arguments.toArray(String[]::new));
    final String output = (run.out() + run.err()).replaceAll(" +", " ");
    assertEquals(exitCode, run.exitCode(), output);
    assertTrue(output.contains(expected), output);
  }
}
