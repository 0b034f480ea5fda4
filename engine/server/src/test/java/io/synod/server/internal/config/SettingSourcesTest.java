package io.synod.server.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.NodeContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the ways to write a setting: environment variables, units and relative paths. */
class SettingSourcesTest {
  @TempDir private Path directory;

  @Test
  void shouldLetTheEnvironmentOverrideTheFileAndSettersOverrideBoth() throws IOException {
    final Path file =
        Files.writeString(directory.resolve("f"), "node.id=1\nmtu=2KiB\ncpu=1\ntls.key.file=/key");
    final NodeContext context =
        NodeContext.load(file)
            .environment(Map.of("SYNOD_NODE_ID", "2", "SYNOD_CPU", "2", "SYNOD_TLS_KEY_FILE", ""))
            .set("cpu", 3);

    assertEquals(
        List.of("2KiB", "2", "3", "/key"),
        List.of("mtu", "node.id", "cpu", "tls.key.file").stream().map(context::get).toList());
  }

  @Test
  void shouldGiveEverySettingItsOwnVariable() {
    final Map<String, String> variables = new HashMap<>();
    final Map<String, String> expected = new HashMap<>();
    for (final Setting<?> setting : NodeSettings.all()) {
      assertTrue(EnvironmentSettings.variableOf(setting).matches("[A-Z0-9_]+"), setting.name());
      variables.put(EnvironmentSettings.variableOf(setting), setting.name());
      expected.put(setting.name(), setting.name());
    }
    assertEquals(expected, EnvironmentSettings.read(variables, List.of()));
  }

  @ParameterizedTest
  @CsvSource({
    "SYNOD_PORT, tcp://10.0.0.1:9000",
    "SYNOD_HTTP_PORT, tcp://10.0.0.1:9000",
    "SYNOD_SERVICE_HOST, 10.0.0.1",
    "SYNOD_SERVICE_PORT, 9000",
    "SYNOD_ADMIN_SERVICE_PORT_HTTP_2, 9000",
    "SYNOD_PORT_9000_TCP, tcp://10.0.0.1:9000",
    "SYNOD_0_PORT_9001_UDP_ADDR, 10.0.0.1",
    "SYNOD_PORT_9000_TCP_PORT, 9000",
    "SYNOD_JAVA_OPTS, -Xmx1g",
    "SYNOD_TOKEN_FILE, token",
    "DATA_DIR, data"
  })
  void shouldIgnoreVariablesThatAreNotSettings(final String variable, final String value) {
    final List<String> problems = new ArrayList<>();
    assertEquals(Map.of(), EnvironmentSettings.read(Map.of(variable, value), problems));
    assertEquals(List.of(), problems);
  }

  @ParameterizedTest
  @CsvSource({
    "SYNOD_DATADIR, did you mean SYNOD_DATA_DIR?",
    "SYNOD_tls_key_file, did you mean SYNOD_TLS_KEY_FILE?",
    "SYNOD_JAVA_OPTIONS, did you mean SYNOD_JAVA_OPTS?",
    "SYNOD_QUESTIONNAIRE, unset it"
  })
  void shouldRejectAnUnknownVariableWithoutShowingItsValue(
      final String variable, final String remedy) {
    final NodeConfig.Builder builder = NodeConfig.builder().environment(Map.of(variable, "s3cr3t"));
    final String text = assertThrows(IllegalArgumentException.class, builder::build).getMessage();
    assertTrue(text.contains(variable + " is not a setting") && text.contains(remedy), text);
    assertEquals(-1, text.indexOf("s3cr3t"));
  }

  @ParameterizedTest
  @CsvSource({
    "journal.max.bytes, 123, 123",
    "journal.max.bytes, 7B, 7",
    "journal.max.bytes, 256MiB, 268435456",
    "journal.max.bytes, 1.5 GiB, 1610612736",
    "journal.max.bytes, 8388607TiB, 9223370937343148032",
    "segment.length, 16384KiB, 16777216",
    "snapshot.interval.ms, 200ms, 200",
    "snapshot.interval.ms, 0.25s, 250",
    "snapshot.interval.ms, 0.0s, 0",
    "snapshot.interval.ms, 5m, 300000",
    "snapshot.interval.ms, 2h, 7200000",
    "snapshot.interval.ms, 1d, 86400000"
  })
  void shouldConvertUnits(final String name, final String text, final long expected) {
    assertEquals(expected, parse(name, text));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "journal.max.bytes | 256MB | has the wrong unit MB: use one of B, KiB, MiB, GiB, TiB",
        "journal.max.bytes | 10s | has the wrong unit s",
        "journal.max.bytes | 0.1KiB | must be a whole number of bytes, but is 102.4",
        "journal.max.bytes | 8388608TiB | is too large",
        "journal.max.bytes | 16777216TiB | is too large",
        "journal.max.bytes | -1MiB | must be at least 0",
        "journal.max.bytes | 1e3 | must be a whole number of bytes, or a number with",
        "lease.ms | 1MiB | has the wrong unit MiB: use one of ms, s, m, h, d",
        "lease.ms | 0.5ms | must be a whole number of milliseconds, but is 0.5",
        "lease.ms | 2h | must be from 0 to 3600000",
        "session.limit | 1KiB | must be a whole number"
      })
  void shouldRejectInvalidQuantities(final String name, final String text, final String problem) {
    final String message =
        assertThrows(IllegalArgumentException.class, () -> parse(name, text)).getMessage();
    assertTrue(message.startsWith(name + "=" + text + " " + problem), message);
  }

  @Test
  void shouldFindSecretsBesideTheSettingsFile() throws IOException {
    final Path file =
        Files.writeString(directory.resolve("f"), "tls.key.file=key\ntls.ca.file=\ndata.dir=data");
    final NodeConfig.Builder builder = NodeConfig.builder().load(file);

    assertEquals(directory.resolve("key").toString(), builder.get("tls.key.file"));
    assertEquals("", builder.get("tls.ca.file"));
    assertEquals("data", builder.get("data.dir"));
  }

  @Test
  void shouldSkipAByteOrderMark() throws IOException {
    final Path file = Files.writeString(directory.resolve("f"), "\uFEFFnode.id=2\r\n");
    assertEquals("2", NodeContext.load(file).get("node.id"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "data.dir | \"/var/lib/synod\" | has quotes",
        "data.dir | 'data' | has quotes",
        "data.dir | “data” | has quotes",
        "data.dir | /var/lib/synod # the fast disk | has a comment",
        "data.dir | data\t; the fast disk | has a comment",
        "data.dir | data // the fast disk | has a comment",
        "data.dir | ~/synod | has a ~",
        "data.dir | ${HOME}/synod | has a variable",
        "data.dir | $HOME/synod | has a variable",
        "data.dir | /var/lib/synod-$NODE | has a variable",
        "aeron.dir | /dev/shm/$(POD) | has a variable",
        "tls.key.file | /etc/synod/~/tls.key | has a ~",
        "bootstrap | true # only once | give a comment its own line",
        "node.id | \"1\" | remove the quotes"
      })
  void shouldNameTheSyntaxOfAShell(final String name, final String text, final String problem) {
    final String message =
        assertThrows(IllegalArgumentException.class, () -> parse(name, text)).getMessage();
    assertTrue(message.startsWith(name + "=" + text) && message.contains(problem), message);
  }

  @Test
  void shouldTakeAPathLiterallyIfItExistsOrIsPlain() throws IOException {
    for (final String name : List.of("~", "${HOME}", "disk #2")) {
      final String path = Files.createDirectory(directory.resolve(name)) + "/data";
      assertEquals(path, parse("data.dir", path));
    }
    for (final String path : List.of("/Ann's data/c#", "/tmp/Outer$Inner", "data~1")) {
      assertEquals(path, parse("data.dir", path));
    }
  }

  private static Object parse(final String name, final String text) {
    final Setting<?> setting =
        NodeSettings.all().stream().filter(each -> each.name().equals(name)).findAny().get();
    return NodeConfig.builder().set(name, text).parse(setting);
  }
}
