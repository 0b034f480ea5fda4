package io.synod.verification.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.internal.CommandRun;
import io.synod.client.SharedSecret;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.ExchangeApplication;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ExchangeCommandTest {
  private static final String OPERATOR = "operator=0123456789abcdef";
  private static final String ANN = "ann=fedcba9876543210";

  @TempDir private Path directory;
  private LocalCluster cluster;

  @Test
  void shouldLetOnlyTheOperatorAdministerTheExchange() throws IOException {
    final Path clients = privateFile("clients", OPERATOR + "\n" + ANN);
    final Path operator = privateFile("operator", OPERATOR);
    final Path ann = privateFile("ann", ANN);
    try (LocalCluster started =
        LocalCluster.start(
            1,
            new ExchangeApplication()::createStateMachine,
            node -> node.set("clients.file", clients.toString()))) {
      cluster = started;
      assertRun(1, "use the secret of the client operator", ann, "account ann");
      assertRun(1, "check --client", privateFile("wrong", ANN + "0"), "positions");
      assertRun(1, "UNKNOWN_ACCOUNT", ann, "positions");
      assertRun(0, "defined account 'ann'", operator, "account ann --max-notional 5000.5");
      assertRun(1, "NO_CAPACITY", operator, "account bob --max-open-orders 1000000");
      assertRun(1, "multiples of --tick", operator, "instrument ACME --low 9.005 --high 11");
      assertRun(2, "4 decimal places", operator, "instrument ACME --low 9.00001 --high 11");
      assertRun(0, "defined instrument ACME", operator, "instrument ACME --low 9 --high 11");
      bid(ann);

      assertRun(0, "BUY 10.25 100 1", ann, "depth ACME");
      assertRun(0, "open notional: 1025 of 5000.5", ann, "positions");
      assertRun(0, "ACME 0 100 0", operator, "positions ann");
      assertRun(1, "NOT_AUTHORISED", ann, "positions operator");
      assertRun(1, "NOT_AUTHORISED", ann, "halt ACME");
      assertRun(0, "halted ACME", operator, "halt ACME");
      assertRun(0, "ACME 0.01 1 9 11 halted", ann, "instruments");
      assertRun(0, "resumed ACME", operator, "resume ACME");
      assertRun(0, "ACME 0.01 1 9 11 trading", ann, "instruments");
    }
  }

  private void bid(final Path secret) {
    final ExchangeCommands commands = new ExchangeCommands();
    commands.newOrder(ClientOrderId.of("1"), Symbols.pack("ACME"), Side.BUY, 102_500, 100);
    try (SynodClient client =
        SynodClient.connect(cluster.clientContext().credentials(SharedSecret.load(secret)))) {
      client.call(commands.buffer(), 0, commands.length(), Duration.ofSeconds(30));
    }
  }

  private void assertRun(
      final int exitCode, final String expected, final Path secret, final String command) {
    final List<String> arguments = new ArrayList<>(List.of(("exchange " + command).split(" ", -1)));
    arguments.addAll(
        List.of(
            "--nodes=" + cluster.endpoint(1),
            "--cluster=" + cluster.clusterId(),
            "--secret=" + secret));
    final CommandRun run = CommandRun.of(arguments.toArray(String[]::new));
    final String output = (run.out() + run.err()).replaceAll(" +", " ");
    assertEquals(exitCode, run.exitCode(), output);
    assertTrue(output.contains(expected), output);
  }

  private Path privateFile(final String name, final String content) throws IOException {
    final Path file = Files.writeString(directory.resolve(name), content + "\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }
}
