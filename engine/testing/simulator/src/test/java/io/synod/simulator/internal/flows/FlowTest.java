package io.synod.simulator.internal.flows;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.simulator.internal.report.SequenceDiagram.Format;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares each flow with its recorded transcript, and with its diagram in {@code
 * internals/protocol.md}. Run with {@code -Dsynod.docs.update=true} to regenerate both, and review
 * the difference before you commit it.
 */
class FlowTest {
  private static final boolean UPDATE = Boolean.getBoolean("synod.docs.update");
  private static final String REMEDY =
      " is out of date: run FlowTest with -Dsynod.docs.update=true";
  private static final Path PROJECT = Path.of(System.getProperty("synod.project"));
  private static final Path TRANSCRIPTS =
      PROJECT.resolve("engine/testing/simulator/src/test/resources/transcripts");
  private static final Path PAGE = PROJECT.resolve("engine/docs/internals/protocol.md");
  private static final Pattern DIAGRAM =
      Pattern.compile("<!-- trace: (\\S+) -->\n```text\n(.*?)```", Pattern.DOTALL);

  @ParameterizedTest
  @EnumSource(Flow.class)
  void shouldSendExactlyTheMessagesOfTheTranscript(final Flow flow) throws IOException {
    final String actual = flow.run().render(Format.TEXT);
    final Path transcript = TRANSCRIPTS.resolve(flow.label() + ".txt");
    if (UPDATE) {
      Files.writeString(transcript, actual);
    }
    assertEquals(Files.readString(transcript), actual, transcript + REMEDY);
  }

  @Test
  void shouldShowTheGeneratedDiagramsOnTheProtocolPage() throws IOException {
    final String expected =
        DIAGRAM.matcher(Files.readString(PAGE)).replaceAll(FlowTest::regenerate);
    if (UPDATE) {
      Files.writeString(PAGE, expected);
    }
    assertEquals(expected, Files.readString(PAGE), PAGE + REMEDY);
    assertEquals(
        List.of(
            "basic",
            "multi",
            "multi-steady",
            "collapsed",
            "collapsed-steady",
            "takeover-with-gaps",
            "reconfiguration"),
        DIAGRAM.matcher(expected).results().map(diagram -> diagram.group(1)).toList());
  }

  private static String regenerate(final MatchResult diagram) {
    final String label = diagram.group(1);
    final Flow flow =
        Arrays.stream(Flow.values())
            .filter(each -> each.label().equals(label))
            .findFirst()
            .orElseThrow(() -> new AssertionError(PAGE + " names an unknown flow: " + label));
    return Matcher.quoteReplacement(
        "<!-- trace: " + label + " -->\n```text\n" + flow.run().render(Format.TEXT) + "```");
  }
}
