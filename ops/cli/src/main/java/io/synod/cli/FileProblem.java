package io.synod.cli;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Describes file errors for users. The message of a JDK exception is often only the file's name.
 */
public final class FileProblem {
  private FileProblem() {}

  /** Returns the reason for an error, without the file's name. */
  public static String describe(final IOException error) {
    if (error instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (error instanceof FileAlreadyExistsException) {
      return "a file with that name exists";
    }
    if (error instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (error instanceof FileSystemException e && e.getReason() != null) {
      return e.getReason();
    }
    return error.getMessage() == null ? error.getClass().getSimpleName() : error.getMessage();
  }

  /**
   * Checks that the file which an option names can be read.
   *
   * @throws UserException if it cannot.
   */
  public static void checkReadable(final String option, final Path file) {
    check(option, file, !Files.exists(file), "does not exist");
    check(option, file, Files.isDirectory(file), "is a directory");
    check(option, file, !Files.isReadable(file), "cannot be read: permission denied");
  }

  /**
   * Checks that the file which an option names can be written. Call this before a long run, so that
   * its results are not lost.
   *
   * @throws UserException if it cannot.
   */
  public static void checkWritable(final String option, final Path file) {
    final Path parent = file.toAbsolutePath().getParent();
    check(option, file, Files.isDirectory(file), "cannot be written: it is a directory");
    check(
        option,
        file,
        !Files.isDirectory(parent),
        "cannot be written: there is no directory " + parent);
    check(
        option,
        file,
        !Files.isWritable(Files.exists(file) ? file : parent),
        "cannot be written: permission denied");
  }

  private static void check(
      final String option, final Path file, final boolean isWrong, final String problem) {
    if (isWrong) {
      throw new UserException(option + "=" + file + " " + problem);
    }
  }
}
