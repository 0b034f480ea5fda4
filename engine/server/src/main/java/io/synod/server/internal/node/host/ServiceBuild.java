package io.synod.server.internal.node.host;

import io.synod.api.StateMachine;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipFile;

/**
 * Identifies the code of a service, so that nodes can tell whether two states come from the same.
 * The build is the sum of the CRC-32 values of the class files. It does not depend on their
 * packaging or their timestamps.
 */
public final class ServiceBuild {
  /** A class path may name a directory that holds much more than classes. */
  private static final int MAX_FILES = 10_000;

  private static final ClassValue<Integer> OF_CODE_SOURCE =
      new ClassValue<>() {
        @Override
        protected Integer computeValue(final Class<?> type) {
          final CodeSource source = type.getProtectionDomain().getCodeSource();
          return source == null || source.getLocation() == null
              ? 0
              : checksum(source.getLocation());
        }
      };

  /** Reads the class path and the module path once, and only if they are needed. */
  private static final class JvmPaths {
    static final int CHECKSUM =
        Stream.of("java.class.path", "jdk.module.path")
            .flatMap(name -> Stream.of(System.getProperty(name, "").split(File.pathSeparator)))
            .filter(entry -> !entry.isEmpty())
            .mapToInt(entry -> checksum(Path.of(entry)))
            .sum();
  }

  private ServiceBuild() {}

  /**
   * Returns the build of the class path that the {@code synod} command was given, or else of the
   * JVM's own paths and the state machine's jar. That jar alone is not enough, because it may hold
   * only an adapter. Classes that cannot be read count as 0.
   */
  public static int of(final StateMachine machine) {
    if (Thread.currentThread().getContextClassLoader() instanceof URLClassLoader given
        && given.getURLs().length > 0) {
      return Arrays.stream(given.getURLs()).mapToInt(ServiceBuild::checksum).sum();
    }
    return JvmPaths.CHECKSUM + OF_CODE_SOURCE.get(machine.getClass());
  }

  private static int checksum(final URL location) {
    try {
      return checksum(new File(location.toURI()).toPath());
    } catch (final URISyntaxException | IllegalArgumentException e) {
      return 0;
    }
  }

  private static int checksum(final Path path) {
    try {
      return Files.isDirectory(path) ? ofDirectory(path) : ofJar(path);
    } catch (final IOException | UncheckedIOException e) {
      return 0;
    }
  }

  private static int ofJar(final Path file) throws IOException {
    try (ZipFile jar = new ZipFile(file.toFile())) {
      return jar.stream()
          .filter(entry -> entry.getName().endsWith(".class"))
          .mapToInt(entry -> (int) entry.getCrc())
          .sum();
    }
  }

  private static int ofDirectory(final Path directory) throws IOException {
    int sum = 0;
    try (Stream<Path> files = Files.walk(directory)) {
      for (final Path file :
          files.limit(MAX_FILES).filter(each -> each.toString().endsWith(".class")).toList()) {
        final CRC32 crc = new CRC32();
        crc.update(Files.readAllBytes(file));
        sum += (int) crc.getValue();
      }
    }
    return sum;
  }
}
