package io.synod.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Authoriser;
import io.synod.client.AsyncClient;
import io.synod.test.PublishingMachine;
import io.synod.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.agrona.IoUtil;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls the connector and its task as a worker does, against a real node. */
@Timeout(120)
class SynodSourceConnectorTest {
  private final SynodSourceConnector connector = new SynodSourceConnector();
  private final SourceTask task = new FeedTask();
  private final Map<String, String> settings =
      new HashMap<>(
          Map.of(
              "name",
              "feed",
              "topic",
              "events",
              "synod.nodes",
              "localhost:9000",
              "synod.cluster.id",
              "1"));

  @AfterEach
  void stopTask() {
    task.stop();
  }

  @Test
  void shouldRunOneTaskExactlyOnce() {
    connector.start(settings);
    assertEquals(List.of(settings), connector.taskConfigs(8));
    assertEquals(ExactlyOnceSupport.SUPPORTED, connector.exactlyOnceSupport(settings));
    assertEquals(List.of(), invalidSettings());
  }

  @ParameterizedTest
  @CsvSource({
    "synod.nodes,",
    "synod.nodes,localhost",
    "synod.cluster.id,",
    "synod.cluster.id,-1",
    "synod.identity,no-such-directory",
    "topic,",
    "topic,' '"
  })
  void shouldNameTheInvalidSetting(final String name, final String value) {
    settings.compute(name, (key, old) -> value);
    assertEquals(List.of(name), invalidSettings());
  }

  @Test
  void shouldListEverySettingInTheGuide() throws IOException {
    final String guide =
        Files.readString(
            Path.of(System.getProperty("synod.project"), "engine/docs/guides/kafka.md"));
    for (final ConfigDef.ConfigKey key : connector.config().configKeys().values()) {
      assertContains("| `" + key.name + "` |", guide);
    }
  }

  @Test
  void shouldAcceptOnlyOffsetsThatTheTaskReads() {
    assertTrue(alter(FeedOffset.PARTITION, Map.of("cluster", "1", "event", 0)));
    assertTrue(alter(FeedOffset.PARTITION, null));
    assertThrows(ConnectException.class, () -> alter(Map.of("a", "b"), offset(1, 5)));
    assertThrows(ConnectException.class, () -> alter(FeedOffset.PARTITION, offset(1, -1)));
    assertThrows(ConnectException.class, () -> alter(FeedOffset.PARTITION, Map.of("event", 5)));
    final Map<String, ?> later = Map.of("version", 2, "cluster", "1", "event", 5);
    assertThrows(ConnectException.class, () -> alter(FeedOffset.PARTITION, later));
  }

  @Test
  void shouldRefuseTheOffsetOfAnotherCluster() {
    final String message =
        assertThrows(ConnectException.class, () -> start(offset(7, 5))).getMessage();
    assertContains("event 5 of cluster 7, but synod.cluster.id is 1", message);
    assertContains("PATCH /connectors/feed/offsets", message);
  }

  @Test
  @Tag("thorough")
  void shouldCopyEventsAndResumeWithTls() throws InterruptedException {
    final Authoriser authoriser =
        (operation, principal, buffer, offset, length) ->
            principal.equals("eve") ? "not for eve" : null;
    try (LocalCluster cluster =
            LocalCluster.startWithTls(
                1,
                PublishingMachine::new,
                node -> node.feedReaders("eve", "kafka").authoriser(authoriser));
        AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
      Publisher.publish(client, 1, 5);
      use(cluster);
      settings.put("synod.identity", cluster.certificate("eve").toString());
      start(null);
      assertContains("not for eve", awaitFailure());

      settings.put("synod.identity", cluster.certificate("kafka").toString());
      start(null);
      final SourceRecord third = take(1, 5).get(2);
      assertEquals("events-0", third.topic() + "-" + third.kafkaPartition());
      assertEquals(cluster.clusterId(), third.headers().lastWithName("synod.cluster.id").value());
      final long timeNs = (Long) third.headers().lastWithName("synod.time.ns").value();
      assertTrue(timeNs > 0);
      assertEquals(timeNs / 1_000_000, third.timestamp());

      start(third.sourceOffset());
      take(4, 5);

      assertNotEquals(0, FeedOffset.parse(third.sourceOffset()).historyId());
      for (final long event : new long[] {3, 100}) {
        start(Map.of("cluster", "" + cluster.clusterId(), "history", "5", "event", event));
        assertContains("the last safe event is 0", awaitFailure());
      }

      start(offset(cluster.clusterId(), 6));
      final String beyondTheEnd = awaitFailure();
      assertContains("the last safe event is 5", beyondTheEnd);
      assertContains(third.sourceOffset().get("history") + "\",\"event\":5}", beyondTheEnd);
    }
  }

  @Test
  @Tag("thorough")
  void shouldFailOnLostEventsAndOnAnotherCluster() throws InterruptedException {
    final AtomicReference<Path> data = new AtomicReference<>();
    try (LocalCluster cluster =
            LocalCluster.start(
                1,
                PublishingMachine::new,
                node -> data.set(node.feedMaxBytes(16 << 20).dataDirectory()));
        AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
      use(cluster);
      Publisher.publish(client, 1, 6);
      loseFeed(cluster, data.get());
      Publisher.publish(client, 7, 8);
      start(offset(cluster.clusterId(), 3));
      final String message = awaitFailure();
      assertContains("retains events 4 to 6", message);
      assertContains("\"cluster\":\"" + cluster.clusterId() + "\",\"history\":", message);
      assertContains("\"event\":6}", message);

      start(offset(cluster.clusterId(), 6));
      take(7, 8);

      settings.put("synod.cluster.id", Long.toString(cluster.clusterId() ^ 1));
      start(null);
      assertContains("belongs to cluster " + cluster.clusterId(), awaitFailure());
    }
  }

  @Test
  void shouldFailOnlyAfterEarlierEventsAreCommitted() throws InterruptedException {
    final AtomicReference<Path> data = new AtomicReference<>();
    try (LocalCluster cluster =
            LocalCluster.start(
                1,
                PublishingMachine::new,
                node -> data.set(node.feedMaxBytes(16 << 20).dataDirectory()));
        AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
      use(cluster);
      Publisher.publish(client, 1, 2);
      start(null);
      final List<SourceRecord> records = take(1, 2);
      task.commitRecord(records.get(0), null);
      cluster.restart(1);
      Publisher.publish(client, 3, 4);
      loseFeed(cluster, data.get());
      Publisher.publish(client, 5, 5);
      for (int i = 0; i < 10; i++) {
        assertEquals(List.of(), task.poll());
      }
      task.commitRecord(records.get(1), null);
      assertContains("retains events 3 to 4", awaitFailure());
    }
  }

  private static void loseFeed(final LocalCluster cluster, final Path data) {
    cluster.takeSnapshot(1);
    cluster.stop(1);
    IoUtil.delete(data.resolve("feed").toFile(), false);
    cluster.restart(1);
  }

  static void assertContains(final String expected, final String text) {
    assertTrue(text.contains(expected), () -> expected + " is not in: " + text);
  }

  private static Map<String, ?> offset(final long clusterId, final long event) {
    return Map.of("cluster", Long.toString(clusterId), "event", event);
  }

  private boolean alter(final Map<String, ?> partition, final Map<String, ?> offset) {
    return connector.alterOffsets(settings, Collections.singletonMap(partition, offset));
  }

  private List<String> invalidSettings() {
    return connector.validate(settings).configValues().stream()
        .filter(value -> !value.errorMessages().isEmpty())
        .map(ConfigValue::name)
        .toList();
  }

  private void use(final LocalCluster cluster) {
    settings.put("synod.nodes", cluster.endpoint(1));
    settings.put("synod.cluster.id", Long.toString(cluster.clusterId()));
  }

  private void start(final Map<String, ?> offset) {
    task.stop();
    task.initialize(new StoredOffset(offset));
    task.start(settings);
  }

  private List<SourceRecord> take(final long from, final long through) throws InterruptedException {
    final List<SourceRecord> records = new ArrayList<>();
    while (records.size() <= through - from) {
      records.addAll(task.poll());
    }
    assertEquals(
        LongStream.rangeClosed(from, through)
            .mapToObj(n -> n + "=" + Publisher.payload(n))
            .toList(),
        records.stream().map(r -> r.key() + "=" + new String((byte[]) r.value(), UTF_8)).toList());
    return records;
  }

  private String awaitFailure() throws InterruptedException {
    try {
      while (true) {
        assertEquals(List.of(), task.poll());
      }
    } catch (final ConnectException e) {
      return e.getMessage();
    }
  }

  private record StoredOffset(Map<String, ?> stored)
      implements SourceTaskContext, OffsetStorageReader {
    @Override
    public OffsetStorageReader offsetStorageReader() {
      return this;
    }

    @Override
    public <T> Map<String, Object> offset(final Map<String, T> partition) {
      return stored == null ? null : Map.copyOf(stored);
    }

    @Override
    public <T> Map<Map<String, T>, Map<String, Object>> offsets(
        final Collection<Map<String, T>> partitions) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Map<String, String> configs() {
      throw new UnsupportedOperationException();
    }

    @Override
    public PluginMetrics pluginMetrics() {
      throw new UnsupportedOperationException();
    }
  }
}
