package io.synod.server.internal.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The version of a library that the application's build has selected, which need not be the one
 * that Synod depends on. Manifests are not used, because a shaded jar has only the application's.
 *
 * @param found the version, or an empty string if the packaging hides it.
 * @param oldest the oldest version that works.
 */
public record LibraryVersion(String name, String coordinates, String found, String oldest) {
  /** Reads the version that Maven has recorded in the jar of {@code group:artifact}. */
  public static LibraryVersion of(
      final String name, final String coordinates, final String oldest) {
    final String file = "META-INF/maven/" + coordinates.replace(':', '/') + "/pom.properties";
    final Properties recorded = new Properties();
    try (InputStream in = LibraryVersion.class.getClassLoader().getResourceAsStream(file)) {
      if (in != null) {
        recorded.load(in);
      }
    } catch (final IOException ignored) {
      // An unknown version is accepted.
    }
    return new LibraryVersion(name, coordinates, recorded.getProperty("version", ""), oldest);
  }

  /** Names the libraries that are too old and the remedy, or returns an empty string. */
  public static String problem(final List<LibraryVersion> libraries) {
    final String old =
        libraries.stream()
            .filter(LibraryVersion::isTooOld)
            .map(each -> each + " is older than " + each.oldest)
            .collect(Collectors.joining(", and "));
    return old.isEmpty()
        ? ""
        : old
            + ": select the version that Synod depends on in the application's dependency"
            + " management, ahead of any imported BOM";
  }

  @Override
  public String toString() {
    return name
        + " "
        + (found.isEmpty() ? "of an unknown version" : found)
        + " ("
        + coordinates
        + ")";
  }

  private boolean isTooOld() {
    return numbers(found).length > 0 && Arrays.compare(numbers(found), numbers(oldest)) < 0;
  }

  private static int[] numbers(final String version) {
    return Pattern.compile("[0-9]{1,9}")
        .matcher(version)
        .results()
        .mapToInt(number -> Integer.parseInt(number.group()))
        .toArray();
  }
}
