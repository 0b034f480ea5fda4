package io.synod.kafka;

import io.synod.client.FeedListener;
import io.synod.client.FeedPosition;
import io.synod.client.FeedSubscriber;
import io.synod.client.HistoryChangedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Subscribes to the feed after the stored offset, and turns each event into a record. */
public final class FeedTask extends SourceTask {
  /** The version in the jar's manifest. */
  public static final String VERSION =
      Objects.requireNonNullElse(FeedTask.class.getPackage().getImplementationVersion(), "unknown");

  private static final Logger LOG = LoggerFactory.getLogger(FeedTask.class);
  private static final int TOPIC_PARTITION = 0;

  /** A batch ends with the first poll of the subscriber that reaches one of these limits. */
  private static final int BATCH_RECORDS = 10_000;

  private static final int BATCH_BYTES = 4 << 20;

  /** The worker can pause or stop the task only between polls. */
  private static final long POLL_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long WARNING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

  /** The last event that Kafka has committed. The producer's thread may set it. */
  private final AtomicLong committed = new AtomicLong();

  private SourceSettings settings;
  private String connector;
  private FeedSubscriber subscriber;
  private List<SourceRecord> batch;
  private int batchBytes;
  private long warningDueNs;
  private ConnectException failure;

  @Override
  public String version() {
    return VERSION;
  }

  @Override
  public synchronized void start(final Map<String, String> taskSettings) {
    settings = new SourceSettings(taskSettings);
    connector = taskSettings.get("name");
    final FeedOffset stored = readOffset();
    committed.set(stored.event());
    subscriber =
        FeedSubscriber.connect(
            settings.context(),
            new FeedPosition(stored.historyId(), stored.event() + 1),
            new Listener());
    warningDueNs = System.nanoTime() + WARNING_INTERVAL_NS;
    LOG.info("Copying cluster {} from event {}", settings.clusterId(), committed.get() + 1);
  }

  /**
   * A failure is thrown only after the events before it are committed. Otherwise it would abort
   * their transaction, and an operator who skips lost events would skip those as well.
   */
  @Override
  public synchronized List<SourceRecord> poll() throws InterruptedException {
    if (failure != null && committed.get() >= subscriber.nextEventNumber() - 1) {
      throw failure;
    }
    batch = new ArrayList<>();
    batchBytes = 0;
    final long deadlineNs = System.nanoTime() + POLL_TIMEOUT_NS;
    while (batch.size() < BATCH_RECORDS
        && batchBytes < BATCH_BYTES
        && System.nanoTime() - deadlineNs < 0) {
      if (pollSubscriber() == 0) {
        if (!batch.isEmpty()) {
          break;
        }
        wait(1);
      }
    }
    warnIfStalled();
    return batch;
  }

  @Override
  public void commitRecord(final SourceRecord record, final RecordMetadata metadata) {
    committed.accumulateAndGet((Long) record.sourceOffset().get(FeedOffset.EVENT), Math::max);
  }

  @Override
  public synchronized void stop() {
    CloseHelper.close(subscriber);
    subscriber = null;
    failure = null;
  }

  private FeedOffset readOffset() {
    final Map<String, Object> fields = context.offsetStorageReader().offset(FeedOffset.PARTITION);
    if (fields == null) {
      return new FeedOffset(settings.clusterId(), 0, 0);
    }
    final FeedOffset offset = FeedOffset.parse(fields);
    // A restored cluster has another id, but can vouch for a history of the former one.
    if (offset.clusterId() != settings.clusterId() && offset.historyId() == 0) {
      throw new ConnectException(
          ("the stored offset is event %s of cluster %s, but %s is %s. Correct the setting if it"
                  + " is wrong. If the cluster was restored, the topic may have events that the"
                  + " new cluster lacks. To continue after event NUMBER of the new cluster: %s")
              .formatted(
                  offset.event(),
                  offset.clusterId(),
                  SourceSettings.CLUSTER_ID,
                  settings.clusterId(),
                  FeedOffset.howToStore(connector, settings.clusterId(), 0, "NUMBER")));
    }
    return offset;
  }

  private ConnectException refusalOf(final HistoryChangedException e) {
    return new ConnectException(
        ("cluster %s cannot vouch for the offset at event %s, because it has lost commands, or was"
                + " restored or bootstrapped again: the last safe event is %s. Later records in the"
                + " topic belong to another history, and new events reuse their numbers. To continue"
                + " after the last safe event: %s")
            .formatted(
                settings.clusterId(),
                subscriber.nextEventNumber() - 1,
                e.lastSafeEvent(),
                FeedOffset.howToStore(
                    connector,
                    settings.clusterId(),
                    e.safePosition().historyId(),
                    Long.toString(e.lastSafeEvent()))),
        e);
  }

  private int pollSubscriber() {
    if (subscriber == null || failure != null) {
      return 0;
    }
    try {
      return subscriber.poll();
    } catch (final ConnectException lost) {
      failure = lost;
    } catch (final HistoryChangedException changed) {
      failure = refusalOf(changed);
    } catch (final IllegalStateException refused) {
      failure =
          new ConnectException(
              refused.getMessage()
                  + ". Check the connector's synod.* settings, and restart the task. A restored"
                  + " cluster has a new id",
              refused);
    }
    return 0;
  }

  /** The task keeps running while the cluster is down, so only the log can show that. */
  private void warnIfStalled() {
    final long nowNs = System.nanoTime();
    if (subscriber == null || !batch.isEmpty() || subscriber.connectionProblem().isEmpty()) {
      warningDueNs = nowNs + WARNING_INTERVAL_NS;
    } else if (nowNs - warningDueNs >= 0) {
      warningDueNs = nowNs + WARNING_INTERVAL_NS;
      LOG.warn(
          "Waiting for event {}: {}", subscriber.nextEventNumber(), subscriber.connectionProblem());
    }
  }

  private final class Listener implements FeedListener {
    @Override
    public void onEvent(
        final long number,
        final long clusterTimeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      final byte[] payload = new byte[length];
      buffer.getBytes(offset, payload);
      batchBytes += length;
      batch.add(
          new SourceRecord(
              FeedOffset.PARTITION,
              new FeedOffset(settings.clusterId(), subscriber.historyId(), number).toMap(),
              settings.topic(),
              TOPIC_PARTITION,
              Schema.INT64_SCHEMA,
              number,
              Schema.BYTES_SCHEMA,
              payload,
              TimeUnit.NANOSECONDS.toMillis(clusterTimeNs),
              new ConnectHeaders()
                  .addLong("synod.cluster.id", settings.clusterId())
                  .addLong("synod.history.id", subscriber.historyId())
                  .addLong("synod.time.ns", clusterTimeNs)));
    }

    @Override
    public void onLost(final long from, final long through) {
      throw new ConnectException(
          ("no reachable node retains events %s to %s. If a node is down, start it and restart the"
                  + " task. Otherwise raise the nodes' feed.max.bytes for the future, and continue"
                  + " without these events: %s")
              .formatted(
                  from,
                  through,
                  FeedOffset.howToStore(
                      connector,
                      settings.clusterId(),
                      subscriber.historyId(),
                      Long.toString(through))));
    }
  }
}
