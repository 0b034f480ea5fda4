package io.synod.kafka;

import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * The source offset that Connect stores.
 *
 * @param historyId the history that published the event, or 0 if an operator has left it out.
 * @param event the number of the last event that was written to the topic, or 0 if none was.
 */
public record FeedOffset(long clusterId, long historyId, long event) {
  /**
   * The only source partition. It does not name the cluster, because the task must find the offset
   * of another cluster in order to refuse it.
   */
  public static final Map<String, String> PARTITION = Map.of("synod", "feed");

  /** An offset without this key has version 1, as those of release 0.1.0 and of operators do. */
  private static final String VERSION = "version";

  private static final long CURRENT_VERSION = 1;
  private static final String CLUSTER = "cluster";
  private static final String HISTORY = "history";
  static final String EVENT = "event";

  /** Reads an offset that the task or an operator has stored. */
  public static FeedOffset parse(final Map<String, ?> offset) {
    if (offset.containsKey(VERSION) && number(offset, VERSION) != CURRENT_VERSION) {
      throw new ConnectException(
          "the offset " + offset + " has an unknown version: run the connector that has stored it");
    }
    final long event = number(offset, EVENT);
    if (event < 0 || event == Long.MAX_VALUE) {
      throw invalid(offset);
    }
    final long historyId = offset.containsKey(HISTORY) ? number(offset, HISTORY) : 0;
    if (historyId < 0) {
      throw invalid(offset);
    }
    return new FeedOffset(number(offset, CLUSTER), historyId, event);
  }

  /** The ids are strings, because many JSON tools round large numbers. */
  Map<String, ?> toMap() {
    return Map.of(
        VERSION,
        CURRENT_VERSION,
        CLUSTER,
        Long.toString(clusterId),
        HISTORY,
        Long.toString(historyId),
        EVENT,
        event);
  }

  /** Returns the requests to Connect's REST API that store an offset. */
  static String howToStore(
      final String connector, final long clusterId, final long historyId, final String event) {
    final String history = historyId == 0 ? "" : "\"history\":\"" + historyId + "\",";
    return """
        PUT /connectors/%1$s/stop, then PATCH /connectors/%1$s/offsets with \
        {"offsets":[{"partition":{"synod":"feed"},"offset":{"cluster":"%2$s",%4$s"event":%3$s}}]}, \
        then PUT /connectors/%1$s/resume"""
        .formatted(connector, clusterId, event, history);
  }

  private static long number(final Map<String, ?> offset, final String key) {
    try {
      return Long.parseLong(String.valueOf(offset.get(key)));
    } catch (final NumberFormatException e) {
      throw invalid(offset);
    }
  }

  private static ConnectException invalid(final Map<String, ?> offset) {
    return new ConnectException(
        "the offset "
            + offset
            + " is invalid: it needs \"cluster\", the cluster's id, and \"event\", the number of"
            + " the last event that is not to be copied, from 0");
  }
}
