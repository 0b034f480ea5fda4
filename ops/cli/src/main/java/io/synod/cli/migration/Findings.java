package io.synod.cli.migration;

import com.google.gson.Gson;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What one process of a trial has seen. The process passes it to its parent as JSON. */
final class Findings {
  private static final int MAX_UNSUPPORTED = 10;

  /** The highest value so far, and the log position of its event. */
  static final class Peak {
    long value;
    long position;

    void record(final long candidate, final long at) {
      if (candidate > value) {
        value = candidate;
        position = at;
      }
    }
  }

  /** The longest duration of each callback, in nanoseconds. */
  final Map<String, Peak> durations = new TreeMap<>();

  final Peak commandLength = new Peak();
  final Peak messageLength = new Peak();

  /** The most bytes that one callback has sent to clients, with the headers of their frames. */
  final Peak burstLength = new Peak();

  final Peak sessions = new Peak();
  final Set<String> unsupported = new TreeSet<>();
  long messages;
  long requests;
  long failures;

  /** The position of the restart for which the process has saved. */
  long savedFor;

  long position;

  // Each of the following is null if it has not occurred.
  String firstFailure;
  String difference;
  String stop;
  String saveFailure;
  String savedSnapshot;

  /** Whether the process has ended early because of its service. */
  boolean hasFault() {
    return difference != null || stop != null;
  }

  void recordDuration(final String callback, final long startNs) {
    durations
        .computeIfAbsent(callback, name -> new Peak())
        .record(System.nanoTime() - startNs, position);
  }

  /** The service's own threads may call this. */
  synchronized void addUnsupported(final String problem) {
    if (unsupported.size() < MAX_UNSUPPORTED) {
      unsupported.add(problem);
    }
  }

  synchronized String toJson() {
    return new Gson().toJson(this);
  }
}
