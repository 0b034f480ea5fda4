package io.synod.cli.migration;

import io.synod.cli.Table;
import io.synod.cli.migration.Findings.Peak;
import io.synod.codec.frame.ClientFrame;
import io.synod.server.internal.clients.frontend.ConnectionLimits;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.config.Setting;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.BitUtil;

/** Prints the findings of a trial, and derives the settings that the service needs. */
final class TrialReport {
  private static final int SLOWEST_CALLBACKS = 3;
  private static final Table COLUMNS = Table.labelled(17);

  /** A limit should leave room for this multiple of what the log has needed. */
  private static final int HEADROOM = 2;

  /** These callbacks hold up no client, so their duration needs no setting. */
  private static final Set<String> SNAPSHOT_CALLBACKS = Set.of("onStart", "onTakeSnapshot");

  private final PrintWriter out;
  private final Set<String> unsupported = new TreeSet<>();
  private final Map<String, Peak> snapshotDurations = new TreeMap<>();
  private boolean hasProblem;

  TrialReport(final PrintWriter out) {
    this.out = out;
  }

  /** Prints a text of one or more lines beside a label. */
  void row(final String label, final String text) {
    final String[] lines = text.split("\n", -1);
    for (int i = 0; i < lines.length; i++) {
      out.println(COLUMNS.line(i == 0 ? label : "", lines[i]));
    }
  }

  /** Prints a row that makes the trial fail. */
  void problem(final String label, final String text) {
    hasProblem = true;
    row(label, text);
  }

  /** Prints why a process has ended early, and what follows from that. */
  void fault(final String label, final Findings findings, final String conclusion) {
    final String fault =
        findings.difference != null
            ? "the first differing answer is that of " + findings.difference
            : "the service has stopped: " + findings.stop;
    problem(label, fault + "\n" + conclusion);
  }

  /** Keeps what any process may find. */
  void collect(final Findings findings) {
    unsupported.addAll(findings.unsupported);
    findings.durations.forEach(
        (name, peak) -> {
          if (SNAPSHOT_CALLBACKS.contains(name)) {
            snapshotDurations
                .computeIfAbsent(name, key -> new Peak())
                .record(peak.value, peak.position);
          }
        });
  }

  /**
   * Prints the measurements of the uninterrupted replay and the verdict, and returns whether the
   * trial has passed.
   */
  boolean finish(final Findings straight) {
    if (straight.commandLength.value > ClientFrame.MAX_PAYLOAD_LENGTH) {
      unsupported.add(
          "a command must not exceed " + ClientFrame.MAX_PAYLOAD_LENGTH + " bytes: split it");
    }
    if (!unsupported.isEmpty()) {
      hasProblem = true;
    }
    straight.durations.keySet().removeAll(SNAPSHOT_CALLBACKS);
    row("unsupported calls", lines(unsupported.stream()));
    row(
        "exceptions",
        straight.failures == 0
            ? "none"
            : straight.failures + ", the first from " + straight.firstFailure);
    row("slowest callbacks", slowest(straight.durations));
    row("starts and saves", slowest(snapshotDurations));
    row("longest command", bytes(straight.commandLength));
    row("longest message", bytes(straight.messageLength));
    row("longest burst", bytes(straight.burstLength));
    row("settings needed", lines(settings(straight)));
    out.println(
        hasProblem
            ? "The trial has FAILED. Leave the old cluster running."
            : "The trial has passed.");
    return !hasProblem;
  }

  private static Stream<String> settings(final Findings straight) {
    final long slowestNs =
        straight.durations.values().stream().mapToLong(peak -> peak.value).max().orElse(0);
    final long buffer = NodeSettings.REPLY_BUFFER_LENGTH.defaultValue();
    return Stream.of(
            raise(
                NodeSettings.MAX_COMMAND_LENGTH,
                Math.min(straight.commandLength.value, ClientFrame.MAX_PAYLOAD_LENGTH)),
            raise(
                NodeSettings.REPLY_BUFFER_LENGTH,
                HEADROOM
                    * straight.burstLength.value
                    * buffer
                    / ConnectionLimits.backlogBudget(buffer)),
            raise(NodeSettings.SESSION_LIMIT, HEADROOM * straight.sessions.value),
            raise(
                NodeSettings.CALLBACK_TIMEOUT_MS,
                HEADROOM * TimeUnit.NANOSECONDS.toMillis(slowestNs)))
        .flatMap(Optional::stream);
  }

  private static Optional<String> raise(final Setting<Long> setting, final long needed) {
    return needed <= setting.defaultValue()
        ? Optional.empty()
        : Optional.of(setting.name() + "=" + BitUtil.findNextPositivePowerOfTwo(needed));
  }

  private static String slowest(final Map<String, Peak> durations) {
    return lines(
        durations.entrySet().stream()
            .sorted(Comparator.comparingLong(each -> -each.getValue().value))
            .limit(SLOWEST_CALLBACKS)
            .map(
                each ->
                    String.format(
                        "%,.1f ms in %s at position %d",
                        each.getValue().value / 1e6, each.getKey(), each.getValue().position)));
  }

  private static String bytes(final Peak peak) {
    return peak.value == 0
        ? "none"
        : String.format("%,d bytes at position %d", peak.value, peak.position);
  }

  private static String lines(final Stream<String> texts) {
    return texts.reduce((first, second) -> first + "\n" + second).orElse("none");
  }
}
