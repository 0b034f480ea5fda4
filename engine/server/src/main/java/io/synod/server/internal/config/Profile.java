package io.synod.server.internal.config;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The values of the setting {@code profile}. A profile only changes the defaults of other settings,
 * and never those on which the nodes of a cluster must agree at the bootstrap.
 */
public enum Profile {
  /** The defaults of {@link NodeSettings}, for low latency on a dedicated host. */
  DEFAULT(),

  /** For development and small containers, at the cost of latency and throughput. */
  SMALL(
      "idle.strategy=sleep",
      "election.timeout.ms=500",
      "term.length=1MiB",
      "window.instances=256",
      "segment.length=16MiB",
      "disk.reserve.bytes=32MiB",
      "snapshot.interval.bytes=32MiB",
      "history.max.bytes=128MiB",
      "session.limit=64",
      "reply.cache.bytes=4MiB",
      "reply.buffer.length=256KiB");

  private final String settings;

  Profile(final String... settings) {
    this.settings = String.join(" ", settings);
  }

  /** Returns the text of each default that this profile changes, by the setting's name. */
  public Map<String, String> defaults() {
    final Map<String, String> texts = new LinkedHashMap<>();
    for (final String setting : settings.split(" ", -1)) {
      final int equals = setting.indexOf('=');
      if (equals > 0) {
        texts.put(setting.substring(0, equals), setting.substring(equals + 1));
      }
    }
    return texts;
  }

  /** Returns the stated settings together with the defaults of the profile that they name. */
  static Map<String, String> apply(final Map<String, String> stated) {
    final String name = stated.get(NodeSettings.PROFILE.name());
    final Map<String, String> texts =
        (SMALL.name().equalsIgnoreCase(name) ? SMALL : DEFAULT).defaults();
    texts.putAll(stated);
    return texts;
  }
}
