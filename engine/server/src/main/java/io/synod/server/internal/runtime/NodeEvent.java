package io.synod.server.internal.runtime;

import java.util.Locale;

/**
 * Something that happened to a node and that an operator may want to know. Each event is logged,
 * and the most recent ones are also served by the admin API.
 *
 * @param number counts the events of a node since its start, from 1.
 * @param timeMs when the event happened, in milliseconds since the Unix epoch.
 * @param message a sentence that follows the node's name, such as "became leader".
 */
public record NodeEvent(long number, long timeMs, Level level, Kind kind, String message) {
  /** The severity of an event. Its string form is the name in the admin API. */
  public enum Level {
    DEBUG,
    INFO,
    WARN,
    ERROR;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The subject of an event. Its string form is the name in the admin API and in the log. */
  public enum Kind {
    START,
    RECOVERY,
    ELECTION,
    ROLE,
    QUORUM,
    SNAPSHOT,
    MEMBERSHIP,
    PAUSE,
    WARNING;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
