package io.synod.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.synod.archive.ArchiveException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The options that choose the level and the format of a node's log. They are not settings, because
 * an application that embeds a node configures its own logging.
 */
public final class LoggingOptions {
  private static final List<String> LEVELS = List.of("info", "debug", "warn", "error");
  private static final List<String> FORMATS = List.of("text", "json");

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      description = "debug, info, warn or error. Default: SYNOD_LOG_LEVEL, or else info.")
  private String level;

  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      description =
          "text, or json for one object per line. Default: SYNOD_LOG_FORMAT, or else text.")
  private String format;

  private boolean isJson;

  /**
   * Configures the log, unless the user has chosen another provider or a configuration file.
   *
   * @throws ParameterException if an option or its environment variable is invalid.
   */
  public void apply(final Map<String, String> environment) {
    final String name = choose("--log-level", level, "SYNOD_LOG_LEVEL", environment, LEVELS);
    isJson =
        choose("--log-format", format, "SYNOD_LOG_FORMAT", environment, FORMATS).equals("json");
    apply(Level.toLevel(name), isJson);
  }

  /** Hides the warnings of nodes in this process, for a command that makes them fail on purpose. */
  public static void logErrorsOnly() {
    apply(Level.ERROR, false);
  }

  private static void apply(final Level threshold, final boolean asJson) {
    if (System.getProperty(LoggingConfigurator.FILE_PROPERTY) == null
        && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      LoggingConfigurator.apply(context, threshold, asJson);
    }
  }

  /** Runs a command. In a JSON log, the reason why the command has failed is a JSON line too. */
  public int reportingErrors(final Callable<Integer> command) throws Exception {
    try {
      return command.call();
    } catch (final UserException | ArchiveException e) {
      if (!isJson || Termination.isInProgress()) {
        throw e;
      }
      LoggerFactory.getLogger("io.synod.cli").error(e.getMessage());
      return 1;
    }
  }

  /** Returns the option, or else the environment variable, or else the first choice. */
  private String choose(
      final String option,
      final String given,
      final String variable,
      final Map<String, String> environment,
      final List<String> choices) {
    final String value = given == null ? environment.getOrDefault(variable, "") : given;
    if (given == null && value.isEmpty()) {
      return choices.get(0);
    }
    final String choice = value.toLowerCase(Locale.ROOT);
    if (!choices.contains(choice)) {
      throw new ParameterException(
          spec.commandLine(),
          String.format(
              "%s=%s is invalid: use one of %s",
              given == null ? variable : option, value, String.join(", ", choices)));
    }
    return choice;
  }
}
