package io.synod.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.process.KafkaProcesses;
import io.synod.kafka.worker.Validate;
import io.synod.test.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.connect.source.SourceConnector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** Checks the zip that the build has packaged. */
class PluginTest {
  @TempDir private Path directory;

  static List<Path> install(final Path pluginPath) throws IOException {
    return KafkaProcesses.install(Path.of(System.getProperty("synod.kafka.plugin")), pluginPath);
  }

  /** Returns the command for a small JVM without the flags that Synod needs. */
  static List<String> java(final String classPath, final String... arguments) {
    final List<String> command = ChildJvm.java();
    command.addAll(List.of("-XX:+UseSerialGC", "-Xmx512m", "-cp", classPath));
    command.addAll(List.of(arguments));
    return command;
  }

  @Test
  void shouldHoldOnlyTheConnectorAndTheClient() throws IOException {
    assertEquals(
        List.of("agrona", "synod-api", "synod-client", "synod-codec", "synod-kafka", "synod-net"),
        install(directory).stream()
            .map(jar -> jar.getFileName().toString().replaceAll("-\\d.*", ""))
            .sorted()
            .toList());
  }

  @Test
  void shouldLoadWithoutTheJvmFlagAndAskForIt() throws Exception {
    final List<String> classPath = new ArrayList<>();
    install(directory).forEach(jar -> classPath.add(jar.toString()));
    for (final Class<?> type :
        List.of(SourceConnector.class, Config.class, Logger.class, Validate.class)) {
      classPath.add(
          Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    }
    final Process process =
        new ProcessBuilder(
                java(String.join(File.pathSeparator, classPath), Validate.class.getName()))
            .redirectErrorStream(true)
            .start();
    final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    assertTrue(output.contains("KAFKA_OPTS=--add-exports=java.base/jdk.internal.misc"), output);
    assertFalse(output.contains("unknown"), output);
  }
}
