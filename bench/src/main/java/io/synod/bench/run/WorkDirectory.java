package io.synod.bench.run;

import io.synod.bench.process.Shell;
import io.synod.cli.FileProblem;
import io.synod.cli.UserException;
import io.synod.server.internal.runtime.OwnedDirectory;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A private temporary directory that is deleted on close. If the process is killed, the next one
 * that creates such a directory in the same parent deletes it.
 */
public final class WorkDirectory implements AutoCloseable {
  private final OwnedDirectory directory;

  /** Creates a directory below the system's temporary directory. */
  public WorkDirectory() {
    this(Path.of(System.getProperty("java.io.tmpdir")), "bench");
  }

  /** Creates a directory whose name contains {@code name}, or throws a {@link UserException}. */
  public WorkDirectory(final Path parent, final String name) {
    try {
      directory = OwnedDirectory.temporary(parent, name);
    } catch (final IOException e) {
      throw new UserException(
          "a directory in " + parent + " cannot be created: " + FileProblem.describe(e), e);
    }
  }

  /** Creates a directory after the disk has written what the previous trial left or deleted. */
  public static WorkDirectory onIdleDisk(final Path parent) throws InterruptedException {
    Shell.run("sync -f \"$1\" || :", parent);
    return new WorkDirectory(parent, "bench");
  }

  public Path path() {
    return directory.path();
  }

  @Override
  public void close() {
    directory.close();
  }
}
