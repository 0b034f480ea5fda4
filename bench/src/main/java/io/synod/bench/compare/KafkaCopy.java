package io.synod.bench.compare;

import io.synod.bench.process.KafkaProcesses;
import io.synod.bench.process.LoopbackCluster;
import io.synod.cli.ChildProcess;
import io.synod.cli.Json;
import io.synod.cli.UserException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Copies the event feed to a new Kafka broker with the connector, exactly once.
 *
 * @param classPathFile holds the class path of the broker and the worker.
 * @param pluginDirectory holds the connector's plug-in as a ZIP file.
 */
record KafkaCopy(Path classPathFile, Path pluginDirectory) {
  private static final String CONNECTOR = "/connectors/feed";
  private static final int HTTP_OK = 200;
  private static final int HTTP_CREATED = 201;

  /** Reading the offsets is work for the worker and the broker. */
  private static final long POLL_MS = 250;

  /**
   * Returns the microseconds from the creation of the connector until it has committed an event.
   */
  double timeUs(
      final LoopbackCluster cluster,
      final Path directory,
      final Path identity,
      final long lastEvent)
      throws IOException, InterruptedException {
    final Path plugins = directory.resolve("plugins");
    try (DirectoryStream<Path> zips = Files.newDirectoryStream(pluginDirectory, "*-plugin.zip")) {
      for (final Path zip : zips) {
        KafkaProcesses.install(zip, plugins);
      }
    }
    final List<String> java = List.of(ChildProcess.java(), "-cp", Files.readString(classPathFile));
    final int port = cluster.endpoint(1).port() + LoopbackCluster.PORT_STRIDE / 2;
    try (KafkaProcesses kafka = new KafkaProcesses(directory, java, port)) {
      kafka.startBroker();
      kafka.startWorker(plugins);
      kafka.request(HTTP_OK, "GET", "/health", "");
      final long startNs = System.nanoTime();
      kafka.request(HTTP_CREATED, "PUT", CONNECTOR + "/config", settings(cluster, identity));
      final Pattern end = Pattern.compile("\"event\":" + lastEvent + "\\b");
      while (!end.matcher(kafka.request(HTTP_OK, "GET", CONNECTOR + "/offsets", "")).find()) {
        if (TrialStage.usSince(startNs) > TimeUnit.SECONDS.toMicros(TrialStage.JOB_TIMEOUT_S)) {
          throw new UserException(
              "the Kafka connector is stuck: "
                  + kafka.request(HTTP_OK, "GET", CONNECTOR + "/status", ""));
        }
        Thread.sleep(POLL_MS);
      }
      return TrialStage.usSince(startNs);
    }
  }

  /** Returns the settings that the connector's guide shows. */
  private static String settings(final LoopbackCluster cluster, final Path identity) {
    return Json.line(
        Map.of(
            "connector.class", "io.synod.kafka.SynodSourceConnector",
            "exactly.once.support", "required",
            "key.converter", "org.apache.kafka.connect.storage.StringConverter",
            "value.converter", "org.apache.kafka.connect.converters.ByteArrayConverter",
            "producer.override.batch.size", "524288",
            "topic", "events",
            "synod.cluster.id", Long.toString(LoopbackCluster.CLUSTER_ID),
            "synod.nodes", cluster.addresses(),
            "synod.identity", identity.toString()));
  }
}
