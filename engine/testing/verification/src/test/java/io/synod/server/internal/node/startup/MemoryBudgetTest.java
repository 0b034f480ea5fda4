package io.synod.server.internal.node.startup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.StateMachine;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.server.EchoMachine;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.internal.node.host.NodeInternals;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryBudgetTest {
  /** The smallest maximum heap that any garbage collector reports for -Xmx256m. */
  private static final long HEAP = reported(256);

  @TempDir private Path directory;

  private final StateMachine exchange = new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES);

  @Test
  void shouldFitTheDefaultsAndTheExchangeInto512Mib() {
    final long journalBytes = check(context().feedMaxBytes(1 << 30), exchange, 511 << 20);

    assertTrue(journalBytes > 4L << 30 && journalBytes < 200L << 30, "bytes=" + journalBytes);
  }

  /**
   * Its heap is at most 512 MiB, of which the serial collector reports all but a survivor space.
   */
  @Test
  void shouldFitTheExchangeIntoTheSmallProfile() {
    check(context().set("profile", "small").feedMaxBytes(1 << 30), exchange, 511 << 20);
  }

  @ParameterizedTest
  @CsvSource({
    "reply.cache.bytes, 1073741824",
    "reply.buffer.length, 536870912",
    "session.limit, 65536",
    "journal.max.bytes, 9223372036854775807",
    "snapshot.interval.bytes, 9223372036854775807"
  })
  void shouldNameTheSettingAndAValueThatFits(final String name, final String value) {
    final String message = refusal(context().set(name, value), new EchoMachine(), HEAP);

    check(context().set(name, find("set " + name + "=(\\d+)", message)), new EchoMachine(), HEAP);
  }

  @Test
  void shouldNameAHeapThatFitsTheExchange() {
    final String message = refusal(context(), exchange, reported(128));

    assertTrue(message.contains("the state machine's maxHeapBytes"), message);
    check(context(), exchange, reported(Long.parseLong(find("-Xmx(\\d+)m", message))));
  }

  @Test
  void shouldRefuseToStartBeforeItTouchesTheDataDirectory() {
    final NodeContext context = context().bootstrap(true).set("reply.cache.bytes", 1L << 36);

    assertThrows(
        IllegalArgumentException.class,
        () -> SynodNode.launchOnCallerThread(context, exchange).close());
    assertFalse(Files.exists(context.dataDirectory()));
  }

  private NodeContext context() {
    return new NodeContext()
        .clusterId(1)
        .nodeId(1)
        .members("1=127.0.0.1:30900,2=127.0.0.1:30910,3=127.0.0.1:30920")
        .dataDirectory(directory.resolve("data"));
  }

  private static long reported(final long xmxMib) {
    return (xmxMib << 20) / 9 * 8;
  }

  private static long check(final NodeContext context, final StateMachine machine, final long max) {
    return new MemoryBudget(NodeInternals.config(context), machine).check(max, max);
  }

  private static String refusal(
      final NodeContext context, final StateMachine machine, final long max) {
    return assertThrows(IllegalArgumentException.class, () -> check(context, machine, max))
        .getMessage();
  }

  private static String find(final String regex, final String message) {
    final Matcher matcher = Pattern.compile(regex).matcher(message);
    assertTrue(matcher.find(), message);
    return matcher.group(1);
  }
}
