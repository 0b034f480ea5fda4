package io.synod.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.process.Hosts;
import io.synod.bench.process.KafkaProcesses;
import io.synod.bench.process.LoopbackCluster;
import io.synod.client.AsyncClient;
import io.synod.net.tls.Identity;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.Await;
import io.synod.test.PublishingMachine;
import io.synod.test.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the packaged plug-in in a real worker, between three node processes and a real broker. */
@Tag("slow")
@Tag("kafka")
@EnabledIfSystemProperty(
    named = "synod.kafka.classpath",
    matches = ".+",
    disabledReason = "needs -Pkafka")
class ExactlyOnceTest {
  private static final String CONNECTOR = "/connectors/feed";

  /** Transactions last long enough for a kill to interrupt one. */
  private static final String SETTINGS =
      """
      {"connector.class": "io.synod.kafka.SynodSourceConnector",
       "exactly.once.support": "required",
       "transaction.boundary": "interval",
       "transaction.boundary.interval.ms": "2000",
       "key.converter": "org.apache.kafka.connect.storage.StringConverter",
       "value.converter": "org.apache.kafka.connect.converters.ByteArrayConverter",
       "tasks.max": "4",
       "topic": "events",
       "synod.cluster.id": "%s",
       "synod.nodes": "%s",
       "synod.identity": "%s"}
      """;

  private final AtomicLong published = new AtomicLong();
  private volatile boolean isLoaded = true;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private KafkaProcesses kafka;
  private KafkaConsumer<String, String> committed;
  private KafkaConsumer<String, String> written;
  private long lastCommitted;
  private long lastWritten;
  private boolean hasAborted;

  @Test
  void shouldCopyEveryEventOnceWhileTheLeaderAndTheWorkerAreKilled() throws Exception {
    final Path plugins = directory.resolve("plugins");
    PluginTest.install(plugins);
    final String classPath = Files.readString(Path.of(System.getProperty("synod.kafka.classpath")));
    final int port = TestPorts.cluster();
    try (LoopbackCluster cluster = cluster(port);
        KafkaProcesses processes =
            new KafkaProcesses(directory, PluginTest.java(classPath), port + 300)) {
      kafka = processes;
      kafka.startBroker();
      kafka.startWorker(plugins);
      cluster.useTls();
      cluster.addJvmFlag("-XX:TieredStopAtLevel=1");
      LoopbackCluster.IDS.forEach(cluster::start);
      final String nodes =
          cluster.endpoints().stream().map(Object::toString).collect(Collectors.joining(","));
      final Path identity = cluster.identity(Identity.Role.CLIENT, "kafka");
      kafka.request(
          201,
          "PUT",
          CONNECTOR + "/config",
          SETTINGS.formatted(LoopbackCluster.CLUSTER_ID, nodes, identity));

      try (AsyncClient client = AsyncClient.launch(cluster.client("load"));
          KafkaConsumer<String, String> first = consumer(port + 300, "events", "read_committed");
          KafkaConsumer<String, String> second =
              consumer(port + 300, "events", "read_uncommitted")) {
        committed = first;
        written = second;
        final CompletableFuture<Void> load = CompletableFuture.runAsync(() -> load(client));
        awaitCommitted(100);
        // The leader is not always the node that the task follows, so every node has its turn.
        final List<Integer> victims = new ArrayList<>(LoopbackCluster.IDS);
        victims.sort(Comparator.comparing(id -> -cluster.metric(id, Metric.IS_LEADER)));
        for (final int id : victims) {
          cluster.kill(id);
          awaitCommitted(published.get() + 100);
          cluster.start(id);
          await(() -> "node " + id, () -> cluster.isReady(id));
        }
        for (int kills = 0; !hasAborted; kills++) {
          assertTrue(kills < 5, "no kill has interrupted a transaction");
          killWorkerInTransaction(plugins);
        }
        isLoaded = false;
        load.join();
        awaitCommitted(published.get());
        assertEquals(published.get(), lastCommitted);

        changeOffsets(client);
      }
    }
  }

  private LoopbackCluster cluster(final int port) {
    return new LoopbackCluster(
        Hosts.LOOPBACK,
        LoopbackCluster.IDS,
        directory,
        port,
        Map.of("feed.max.bytes", "67108864", "feed.readers", "kafka", "idle.strategy", "sleep"),
        List.of("--application=" + PublishingMachine.class.getName()));
  }

  private void load(final AsyncClient client) {
    while (isLoaded) {
      publish(client);
      LockSupport.parkNanos(5_000_000);
    }
  }

  private void publish(final AsyncClient client) {
    final long number = published.incrementAndGet();
    Publisher.publish(client, number, number);
  }

  private void killWorkerInTransaction(final Path plugins) throws Exception {
    awaitCommitted(published.get());
    await(() -> "an open transaction", () -> consume() < lastWritten);
    kafka.killWorker();
    kafka.startWorker(plugins);
    awaitCommitted(published.get() + 100);
  }

  /** Follows the remedy for the offset of another cluster, and then starts from the beginning. */
  private void changeOffsets(final AsyncClient client) throws InterruptedException {
    final String foreign =
        """
        {"offsets":[{"partition":{"synod":"feed"},"offset":{"cluster":"99","event":7}}]}""";
    alterOffset("PATCH", foreign);
    final String failure = awaitStatus("FAILED").replace("\\\"", "\"");
    assertTrue(failure.contains("event 7 of cluster 99"), failure);
    final Matcher remedy = Pattern.compile("with (\\{.*?}]})").matcher(failure);
    assertTrue(remedy.find(), failure);
    alterOffset("PATCH", remedy.group(1).replace("NUMBER", Long.toString(lastCommitted)));
    publish(client);
    awaitCommitted(published.get());

    alterOffset("DELETE", "");
    lastCommitted = 0;
    awaitCommitted(published.get());
  }

  private void alterOffset(final String method, final String body) throws InterruptedException {
    kafka.request(204, "PUT", CONNECTOR + "/stop", "");
    awaitStatus("STOPPED");
    kafka.request(200, method, CONNECTOR + "/offsets", body);
    kafka.request(202, "PUT", CONNECTOR + "/resume", "");
  }

  private String awaitStatus(final String state) throws InterruptedException {
    final AtomicReference<String> status = new AtomicReference<>();
    await(
        () -> state + " in " + status,
        () -> {
          status.set(kafka.request(200, "GET", CONNECTOR + "/status", ""));
          return status.get().contains(state);
        });
    return status.get();
  }

  private void awaitCommitted(final long number) throws InterruptedException {
    await(() -> "event " + number + " after " + lastCommitted, () -> consume() >= number);
  }

  /** Checks that the committed records are exactly the events, and returns the last number. */
  private long consume() {
    for (final ConsumerRecord<String, String> record : committed.poll(Duration.ofMillis(20))) {
      assertEquals(Long.toString(++lastCommitted), record.key());
      assertEquals(Publisher.payload(lastCommitted), record.value());
      final byte[] timeNs = record.headers().lastHeader("synod.time.ns").value();
      assertEquals(Long.parseLong(new String(timeNs, UTF_8)) / 1_000_000, record.timestamp());
    }
    for (final ConsumerRecord<String, String> record : written.poll(Duration.ofMillis(20))) {
      hasAborted |= Long.parseLong(record.key()) <= lastWritten;
      lastWritten = Long.parseLong(record.key());
    }
    return lastCommitted;
  }

  private void await(final Supplier<String> what, final Callable<Boolean> condition) {
    Await.await(
        Await.polling(100),
        () -> what.get() + "; see the logs in " + directory,
        () -> {
          kafka.checkAlive();
          return condition.call();
        });
  }

  private static KafkaConsumer<String, String> consumer(
      final int port, final String topic, final String isolationLevel) {
    final KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + port,
                "isolation.level",
                isolationLevel,
                "auto.offset.reset",
                "earliest",
                "max.poll.records",
                100_000),
            new StringDeserializer(),
            new StringDeserializer());
    consumer.assign(List.of(new TopicPartition(topic, 0)));
    return consumer;
  }
}
