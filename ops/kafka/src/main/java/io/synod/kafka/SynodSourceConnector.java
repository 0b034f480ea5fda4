package io.synod.kafka;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;

/**
 * Copies the event feed of a cluster to one partition of a Kafka topic, in order. Each event is
 * written exactly once if the workers have {@code exactly.once.source.support=enabled}, and at
 * least once otherwise.
 */
public final class SynodSourceConnector extends SourceConnector {
  private Map<String, String> settings = Map.of();

  @Override
  public String version() {
    return FeedTask.VERSION;
  }

  @Override
  public ConfigDef config() {
    return SourceSettings.definition();
  }

  @Override
  public Config validate(final Map<String, String> connectorSettings) {
    return SourceSettings.validate(connectorSettings);
  }

  @Override
  public ExactlyOnceSupport exactlyOnceSupport(final Map<String, String> connectorSettings) {
    return ExactlyOnceSupport.SUPPORTED;
  }

  @Override
  public void start(final Map<String, String> connectorSettings) {
    settings = connectorSettings;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return FeedTask.class;
  }

  /** Returns one task whatever the limit, because the feed has one order. */
  @Override
  public List<Map<String, String>> taskConfigs(final int maxTasks) {
    return List.of(settings);
  }

  /** Refuses an offset that the task would ignore or could not read. A null offset is a reset. */
  @Override
  public boolean alterOffsets(
      final Map<String, String> connectorSettings,
      final Map<Map<String, ?>, Map<String, ?>> offsets) {
    offsets.forEach(
        (partition, offset) -> {
          if (offset != null) {
            if (!FeedOffset.PARTITION.equals(partition)) {
              throw new ConnectException(
                  "the partition must be " + FeedOffset.PARTITION + ", not " + partition);
            }
            FeedOffset.parse(offset);
          }
        });
    return true;
  }

  @Override
  public void stop() {}
}
