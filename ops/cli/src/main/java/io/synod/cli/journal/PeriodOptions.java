package io.synod.cli.journal;

import io.synod.api.Application;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.Arguments;
import io.synod.cli.SettingsSources;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The arguments that select a history and a period of it. */
final class PeriodOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Parameters(
      paramLabel = "SOURCE",
      arity = "0..1",
      description = "An archive, a backup, or a node's data.dir (default: this host's).")
  private String source;

  @Mixin private SourceOptions options;

  @Mixin private StartOptions starts;

  @Option(
      names = "--from",
      paramLabel = "INSTANCE|TIME",
      converter = Moment.Converter.class,
      description = "The period's first instance or cluster time, such as 2026-12-26T17:30:00Z.")
  private Moment from;

  @Option(
      names = "--to",
      paramLabel = "INSTANCE|TIME",
      converter = Moment.Converter.class,
      description = "The period's last instance or cluster time (default: the end of the log).")
  private Moment to = Moment.END;

  ClusterHistory open() {
    Arguments.check(
        spec,
        from == null || from.isTime() != to.isTime() || to.includes(from.instance(), from.timeNs()),
        "--from is after --to");
    if (source == null) {
      source = SettingsSources.orDataDirectory(null, spec).toString();
    }
    return options.open(source, Path.of(System.getProperty("java.io.tmpdir")));
  }

  Application application(final ApplicationLoader loader, final ClusterHistory history) {
    return loader.forData(history.application(), source);
  }

  Moment to() {
    return to;
  }

  /** Whether an instance with this cluster time precedes the period. */
  boolean isBefore(final long instance, final long timeNs) {
    return from != null && from.previous().includes(instance, timeNs);
  }

  /**
   * Returns the start that the user has named, or else the latest one before the period.
   *
   * @param isWhole whether the period begins as early as possible by default, or as late.
   */
  ReplayStart start(final ClusterHistory history, final boolean isWhole) {
    final ReplayStart start = starts.select(history, to, () -> usualStart(history, isWhole));
    Arguments.check(
        spec,
        from == null || start.head() == null || isBefore(start.instance(), start.clusterTimeNs()),
        "the replay would start after --from: choose a later --from, or an earlier snapshot");
    return start;
  }

  private ReplayStart usualStart(final ClusterHistory history, final boolean isWhole) {
    final PrintWriter err = spec.commandLine().getErr();
    if (from == null && !isWhole) {
      return ReplayStart.latest(history, to, err);
    }
    return from == null
        ? ReplayStart.earliest(history, err)
        : ReplayStart.latest(history, from.previous(), err);
  }
}
