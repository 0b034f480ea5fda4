package io.synod.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class LoggingOptionsTest {
  @CommandLine.Command
  static final class Host {
    @CommandLine.Mixin LoggingOptions logs;
  }

  @Test
  void shouldWriteOneJsonObjectPerLine() {
    final List<String> lines = log(true);
    assertEquals(1, lines.size(), lines::toString);
    final JsonObject line = JsonParser.parseString(lines.get(0)).getAsJsonObject();
    assertEquals("warn", line.get("level").getAsString());
    assertEquals("quorum", line.get("kind").getAsString());
    assertEquals("a \"b\"\nc", line.get("message").getAsString());
    assertTrue(line.get("stackTrace").getAsString().contains("IllegalStateException: cause"));
    assertTrue(OffsetDateTime.parse(line.get("time").getAsString()).getYear() > 2000);
  }

  @Test
  void shouldKeepATextMessageOnOneLine() {
    final List<String> lines = log(false);
    assertTrue(lines.get(0).endsWith(" WARN a \"b\" c"), lines.get(0));
    assertEquals("java.lang.IllegalStateException: cause", lines.get(1));
  }

  @Test
  void shouldNameAnInvalidOptionOrVariable() {
    assertEquals(
        "SYNOD_LOG_FORMAT=xml is invalid: use one of text, json", refusal("--log-level=WARN"));
    assertEquals(
        "--log-level=x is invalid: use one of info, debug, warn, error", refusal("--log-level=x"));
  }

  @Test
  void shouldKeepTheAuditLogAtEveryLevel() {
    final LoggerContext context = new LoggerContext();
    LoggingConfigurator.apply(context, Level.ERROR, false);
    assertTrue(context.getLogger("io.synod.audit").isInfoEnabled());
  }

  private static String refusal(final String option) {
    final Host host = CommandLine.populateCommand(new Host(), option);
    final Map<String, String> environment =
        Map.of("SYNOD_LOG_LEVEL", "bad", "SYNOD_LOG_FORMAT", "xml");
    return assertThrows(CommandLine.ParameterException.class, () -> host.logs.apply(environment))
        .getMessage();
  }

  private static List<String> log(final boolean isJson) {
    final LoggerContext context = new LoggerContext();
    context.setMDCAdapter(new LogbackMDCAdapter());
    context.getMDCAdapter().put("kind", "quorum");
    final ByteArrayOutputStream err = new ByteArrayOutputStream();
    final PrintStream original = System.err;
    System.setErr(new PrintStream(err, true, UTF_8));
    try {
      LoggingConfigurator.apply(context, Level.WARN, isJson);
      context.getLogger("test").info("below the level");
      context.getLogger("org.eclipse.jetty.http").warn("a malformed request");
      context.getLogger("quickfix.mina.message.FIXMessageDecoder").error("554=password");
      context.getLogger("test").warn("a \"b\"\nc", new IllegalStateException("cause"));
    } finally {
      System.setErr(original);
    }
    return err.toString(UTF_8).lines().toList();
  }
}
