package io.synod.bench.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.load.Await;
import io.synod.cli.ChildProcess;
import io.synod.cli.CommandRun;
import io.synod.test.TestPorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import quickfix.ApplicationAdapter;
import quickfix.MemoryStoreFactory;
import quickfix.Message;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.SessionSettings;
import quickfix.SocketInitiator;
import quickfix.field.CumQty;
import quickfix.field.ExecType;
import quickfix.field.MsgType;
import quickfix.field.Text;
import quickfix.field.TransactTime;
import quickfix.fix44.MessageFactory;

@Tag("slow")
class FixDemoTest {
  private static final long TIMEOUT_S = 120;

  private final BlockingQueue<Message> received = new LinkedBlockingQueue<>();

  @TempDir private Path directory;

  @Test
  void shouldFillThePrintedOrderOfAClientWithThePrintedSettings() throws Exception {
    final Path log = directory.resolve("demo.log");
    try (ChildProcess demo =
        ChildProcess.start(
            "demo",
            log,
            List.of("-Djava.io.tmpdir=" + directory),
            List.of(
                "demo",
                "--fix",
                "--rate=500",
                "--set=idle.strategy=back-off",
                "--port=" + TestPorts.cluster()))) {
      Await.until(
          "the demo",
          TIMEOUT_S,
          () -> {
            demo.checkAlive();
            return read(log).contains("Press Ctrl-C");
          });
      ProcessHandle.of(demo.pid())
          .orElseThrow()
          .children()
          .findFirst()
          .orElseThrow()
          .destroyForcibly();
      Await.until("the restart", TIMEOUT_S, () -> read(log).contains("was killed; restarting it"));
      trade(find("(?s)\\[default].*?(?=\nSymbols:)", log), find("35=D\\S+", log));

      final CommandRun positions = CommandRun.of(find("exchange positions .*", log).split(" ", -1));
      assertTrue(positions.out().contains("SYN0"), positions.out() + positions.err());
      final CommandRun feed =
          CommandRun.of("feed", find("--identity=\\S+", log), "--from=1", "--limit=1");
      assertEquals(0, feed.exitCode(), feed.err());
    }
  }

  private void trade(final String printedSettings, final String order) throws Exception {
    final SessionSettings settings =
        new SessionSettings(new ByteArrayInputStream(printedSettings.getBytes(UTF_8)));
    final ApplicationAdapter application =
        new ApplicationAdapter() {
          @Override
          public void fromApp(final Message message, final SessionID id) {
            received.add(message);
          }
        };
    final SocketInitiator client =
        new SocketInitiator(
            application, new MemoryStoreFactory(), settings, null, new MessageFactory());
    client.start();
    try {
      final Session session = Session.lookupSession(settings.sectionIterator().next());
      Await.until("the logon", TIMEOUT_S, session::isLoggedOn);

      session.send(message(order.replace("order-1", "large").replace("38=100", "38=1001")));
      assertTrue(next().getString(Text.FIELD).contains("ORDER_QUANTITY_LIMIT"));

      session.send(message(order));
      assertEquals(ExecType.NEW, next().getChar(ExecType.FIELD));
      final Message fill = next();
      assertEquals(ExecType.TRADE, fill.getChar(ExecType.FIELD), fill::toString);
      assertTrue(fill.getDouble(CumQty.FIELD) > 0);
    } finally {
      client.stop(true);
    }
  }

  private Message next() throws InterruptedException {
    final Message message = received.poll(TIMEOUT_S, TimeUnit.SECONDS);
    assertNotNull(message, "no report arrived");
    return message;
  }

  private static Message message(final String fields) {
    final Message message = new Message();
    for (final String field : fields.split("\\|", -1)) {
      final String[] parts = field.split("=", 2);
      final int tag = Integer.parseInt(parts[0]);
      (tag == MsgType.FIELD ? message.getHeader() : message).setString(tag, parts[1]);
    }
    message.setUtcTimeStamp(TransactTime.FIELD, LocalDateTime.now(ZoneOffset.UTC));
    return message;
  }

  private static String find(final String regex, final Path log) {
    final Matcher matcher = Pattern.compile(regex).matcher(read(log));
    assertTrue(matcher.find(), () -> read(log));
    return matcher.group();
  }

  private static String read(final Path log) {
    try {
      return Files.readString(log);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
