package io.synod.cli.project;

import io.synod.cli.UserException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Builds a user's project with Maven. */
final class MavenBuild {
  private MavenBuild() {}

  /** Packages a project without its tests, and returns its jar. Maven prints only its errors. */
  static Path jarOf(final Path project) throws IOException, InterruptedException {
    final Process maven = start(project);
    try {
      if (maven.waitFor() != 0) {
        throw new UserException("the build failed: correct the errors that Maven has printed");
      }
    } finally {
      maven.destroy();
    }
    return newestJar(project.resolve("target"));
  }

  /** A project that was renamed still has the jar of its earlier name. */
  static Path newestJar(final Path target) throws IOException {
    try (Stream<Path> files = Files.list(target)) {
      return files
          .filter(file -> file.toString().endsWith(".jar") && !isAttached(file))
          .max(Comparator.comparing(file -> file.toFile().lastModified()))
          .orElseThrow(
              () ->
                  new UserException(
                      "the build has left no jar in "
                          + target
                          + ": name the application's jars with --class-path"));
    }
  }

  /** A project's own name may also end with one of these classifiers. */
  private static boolean isAttached(final Path jar) {
    final Path main =
        Path.of(jar.toString().replaceFirst("-((test-)?sources|javadoc|tests)\\.jar$", ".jar"));
    return !main.equals(jar) && Files.exists(main);
  }

  private static Process start(final Path project) {
    try {
      return new ProcessBuilder("mvn", "-B", "-q", "-Dmaven.test.skip=true", "package")
          .directory(project.toFile())
          .inheritIO()
          .start();
    } catch (final IOException e) {
      throw new UserException(
          "mvn cannot be started: install Maven 3.8 or later, or build the project yourself and"
              + " name its jar with --class-path",
          e);
    }
  }
}
