package io.synod.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Checks of command-line arguments. */
public final class Arguments {
  private Arguments() {}

  /** Throws a {@link ParameterException} with the message unless the condition holds. */
  public static void check(final CommandSpec spec, final boolean condition, final String message) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  /** Throws a {@link ParameterException} if the value is outside the inclusive range. */
  public static void checkRange(
      final CommandSpec spec,
      final String option,
      final long value,
      final long min,
      final long max) {
    check(
        spec,
        value >= min && value <= max,
        option + "=" + value + " must be from " + min + " to " + max);
  }

  /** Rejects a value below 1. Null, which stands for an absent option, is accepted. */
  public static void checkPositive(
      final CommandSpec spec, final String option, final Number value) {
    check(
        spec,
        value == null || value.longValue() >= 1,
        option + "=" + value + " must be at least 1");
  }

  /**
   * Creates the directory that an option names, if it is missing, and checks that it is writable.
   */
  public static void createDirectory(final String option, final Path directory) {
    try {
      if (!Files.isDirectory(directory)) {
        Files.createDirectories(directory);
      }
    } catch (final IOException e) {
      throw new UserException(
          option + "=" + directory + " cannot be created: " + FileProblem.describe(e), e);
    }
    if (!Files.isWritable(directory)) {
      throw new UserException(option + "=" + directory + " is not writable");
    }
  }
}
