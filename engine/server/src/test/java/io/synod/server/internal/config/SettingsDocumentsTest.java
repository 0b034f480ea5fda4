package io.synod.server.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates the sample file and the reference page from the table, and checks them. */
class SettingsDocumentsTest {
  private static final String UPDATE = "synod.docs.update";
  private static final Path PROJECT = Path.of(System.getProperty("synod.project"));
  private static final Path SAMPLE = PROJECT.resolve("ops/node.properties");
  private static final Path REFERENCE = PROJECT.resolve("engine/docs/reference/settings.md");
  private static final int LINE_WIDTH = 100;

  private static final Map<String, String> SAMPLE_VALUES =
      Map.of(
          "cluster.id", "1",
          "node.id", "1",
          "members", "1=127.0.0.1:9000,2=127.0.0.1:9100,3=127.0.0.1:9200",
          "data.dir", "data/node-1");

  private static final String SAMPLE_INTRODUCTION =
      """
      # Sample settings for synod node. A setting that is commented out shows its default.
      # Sizes and durations accept units, as in 256MiB, 200ms or 10s.
      # A variable such as SYNOD_DATA_DIR overrides the file, and the command line overrides both:
      #   synod node node.properties --set node.id=2 --set data.dir=data/node-2
      """;

  private static final String REFERENCE_INTRODUCTION =
      """
      # Node settings

      <!-- Generated from NodeSettings.java. To update, run SettingsDocumentsTest with -Dsynod.docs.update=true. -->

      Give a setting in any of these ways:

      - a line `name=value` in a settings file, such as a copy of [ops/node.properties](../../../ops/node.properties);
      - an environment variable such as `SYNOD_DATA_DIR` for `data.dir`, which overrides the file;
      - `--set name=value` on the command line of `synod node`, which overrides both;
      - `NodeContext.set(name, value)` in an application that embeds a node.

      A number of bytes or milliseconds may have a [unit](../operations/configure.md#units), as in `256MiB` or `10s`.
      A node validates its settings when it starts and reports all problems at once. To change a setting, restart the node.
      [Configure a cluster](../operations/configure.md) explains the settings that most clusters need.

      | name | values | default | description |
      | --- | --- | --- | --- |
      """;

  @Test
  void shouldKeepTheSampleFileUpToDate() throws IOException {
    assertUpToDate(SAMPLE, sample());
  }

  @Test
  void shouldKeepTheReferencePageUpToDate() throws IOException {
    assertUpToDate(REFERENCE, reference());
  }

  @Test
  void shouldAcceptEveryDefaultAsTheSampleShowsIt(@TempDir final Path directory)
      throws IOException {
    final Path plain = Files.writeString(directory.resolve("plain"), sample());
    final Path explicit =
        Files.writeString(
            directory.resolve("explicit"), sample().replaceAll("(?m)^#([a-z0-9.]+=)", "$1"));

    assertEquals(
        NodeConfig.builder().load(plain).build().asText(),
        NodeConfig.builder().load(explicit).build().asText());
  }

  private static void assertUpToDate(final Path file, final String expected) throws IOException {
    if (Boolean.getBoolean(UPDATE)) {
      Files.writeString(file, expected);
    }
    assertEquals(
        expected,
        Files.readString(file),
        file
            + " is stale. Regenerate it with: mvn test -pl engine/server -am"
            + " -Dtest=SettingsDocumentsTest -Dsurefire.failIfNoSpecifiedTests=false -D"
            + UPDATE
            + "=true");
  }

  private static String sample() {
    final StringBuilder text = new StringBuilder(SAMPLE_INTRODUCTION);
    for (final Setting<?> setting : NodeSettings.all()) {
      text.append('\n').append(comment(setting.help()));
      if (setting.defaultValue() == null) {
        text.append(comment("Required: " + setting.values() + "."));
        text.append(setting.name()).append('=').append(SAMPLE_VALUES.get(setting.name()));
      } else {
        text.append(comment("Values: " + setting.values() + "."));
        text.append('#').append(setting.name()).append('=');
        text.append(Setting.format(setting.defaultValue()));
      }
      text.append('\n');
    }
    return text.toString();
  }

  private static String comment(final String sentences) {
    final StringBuilder text = new StringBuilder("#");
    int lineStart = 0;
    for (final String word : sentences.split(" ", -1)) {
      if (text.length() - lineStart + word.length() >= LINE_WIDTH) {
        lineStart = text.length() + 1;
        text.append("\n#");
      }
      text.append(' ').append(word);
    }
    return text.append('\n').toString();
  }

  private static String reference() {
    final StringBuilder text = new StringBuilder(REFERENCE_INTRODUCTION);
    for (final Setting<?> setting : NodeSettings.all()) {
      text.append("| `").append(setting.name()).append("` | ").append(setting.values());
      text.append(" | ").append(describeDefault(setting));
      text.append(" | ").append(setting.help()).append(" |\n");
    }
    return text.toString();
  }

  private static String describeDefault(final Setting<?> setting) {
    if (setting.defaultValue() == null) {
      return "required";
    }
    final String value = Setting.format(setting.defaultValue());
    return value.isEmpty() ? "empty" : "`" + value + "`";
  }
}
