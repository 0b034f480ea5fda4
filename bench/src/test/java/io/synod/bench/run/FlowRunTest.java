package io.synod.bench.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.api.StateMachine;
import io.synod.cli.Choice;
import io.synod.client.ClientContext;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.testkit.LocalCluster;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Tag("slow")
class FlowRunTest {
  private static final int SESSION_TIMEOUT_MS = 3_000;
  private static final int SYMBOLS = 100;

  /** One command for each symbol takes twice as long as a session may be silent. */
  private static final int COMMAND_MS = 2 * SESSION_TIMEOUT_MS / SYMBOLS;

  private final AtomicInteger endedSessions = new AtomicInteger();

  @Command(name = "test")
  private static final class Options {
    @Mixin private LoadOptions load;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepItsSessionsWhileItPreparesASlowExchange(final boolean hasOperatorSession)
      throws InterruptedException {
    final Options options = new Options();
    Choice.register(new CommandLine(options)).parseArgs("--sessions=2", "--symbols=" + SYMBOLS);
    options.load.source();
    try (LocalCluster cluster =
        LocalCluster.startWithTls(
            1, this::slowExchange, node -> node.sessionTimeoutMs(SESSION_TIMEOUT_MS))) {
      final Supplier<ClientContext> clients = () -> cluster.clientContext(ExchangeMachine.OPERATOR);
      final Map<String, AccountLimits> accounts =
          Map.of(ExchangeMachine.OPERATOR, options.load.flow().limits());
      try (FlowRun flow =
          new FlowRun(options.load, 2, clients, null, new PrintWriter(Writer.nullWriter()))) {
        flow.awaitLeader(() -> {});
        if (hasOperatorSession) {
          flow.define(clients.get(), accounts);
        } else {
          flow.define(accounts);
        }
        flow.clearAccounts();

        assertEquals(hasOperatorSession ? 1 : 0, endedSessions.get());
      }
    }
  }

  private StateMachine slowExchange() {
    final StateMachine exchange = new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES);
    return (StateMachine)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StateMachine.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("onCommand")) {
                TimeUnit.MILLISECONDS.sleep(COMMAND_MS);
              } else if (method.getName().equals("onSessionClosed")) {
                endedSessions.incrementAndGet();
              }
              return method.invoke(exchange, arguments);
            });
  }
}
