package io.synod.cli.journal;

import io.synod.api.Application;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.Arguments;
import io.synod.cli.SettingsSources;
import io.synod.cli.UserException;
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
    source = source == null ? SettingsSources.orDataDirectory(null, spec).toString() : source;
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
   * Returns the latest start before the period.
   *
   * @param isWhole whether the period begins as early as possible by default, or as late.
   */
  ReplayStart start(final ClusterHistory history, final boolean isWhole) {
    final PrintWriter err = spec.commandLine().getErr();
    if (from == null && !isWhole) {
      return ReplayStart.latest(history, to, err);
    }
    return checked(
        from == null
            ? ReplayStart.earliest(history, err)
            : ReplayStart.latest(history, from.previous(), err));
  }

  /** Returns the start at a snapshot that the user has named. */
  ReplayStart start(final ClusterHistory history, final Path snapshot) {
    Arguments.check(spec, from == null, "--from and --from-snapshot exclude each other");
    return checked(ReplayStart.of(history, snapshot));
  }

  private ReplayStart checked(final ReplayStart start) {
    if (!to.includes(start.instance(), start.clusterTimeNs())) {
      throw new UserException(
          String.format(
              "the replay would start after instance %s, but --to is %s: choose a later --to",
              start.instance(), to));
    }
    return start;
  }
}
