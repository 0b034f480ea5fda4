package io.synod.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.kafka.worker.Validate;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.connect.source.SourceConnector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** Checks the zip that the build has packaged. */
class PluginTest {
  @TempDir private Path directory;

  /** Unpacks the plug-in, and returns its jars. */
  static List<Path> install(final Path pluginPath) throws IOException {
    final List<Path> jars = new ArrayList<>();
    try (ZipFile zip = new ZipFile(System.getProperty("synod.kafka.plugin"))) {
      for (final ZipEntry entry : Collections.list(zip.entries())) {
        if (entry.getName().endsWith(".jar")) {
          final Path jar = pluginPath.resolve(entry.getName());
          Files.createDirectories(jar.getParent());
          Files.copy(zip.getInputStream(entry), jar);
          jars.add(jar);
        }
      }
    }
    return jars;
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
        KafkaCluster.java(String.join(File.pathSeparator, classPath), Validate.class.getName())
            .start();
    final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    assertTrue(output.contains("KAFKA_OPTS=--add-exports=java.base/jdk.internal.misc"), output);
    assertFalse(output.contains("unknown"), output);
  }
}
