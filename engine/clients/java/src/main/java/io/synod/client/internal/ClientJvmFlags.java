package io.synod.client.internal;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks for the JVM flag that Agrona's buffers need. Without it, the first buffer fails with an
 * {@link IllegalAccessError} that does not name the flag, so each entry point runs this check
 * first. A node needs further flags, and builds its own check from the other methods.
 *
 * <p>The check loads library classes to find their modules, but never initialises one.
 */
public final class ClientJvmFlags {
  private static final Module JAVA_BASE = Object.class.getModule();

  private ClientJvmFlags() {}

  /**
   * Checks the flags of a process that uses Agrona, but not Chronicle.
   *
   * @param otherMissing further flags to report. Null elements are ignored.
   * @throws IllegalStateException if any flag is missing. The message lists all of them.
   */
  public static void check(final String... otherMissing) {
    final List<String> missing =
        Stream.concat(
                Stream.of(otherMissing),
                Stream.of(missingExport("jdk.internal.misc", UnsafeBuffer.class)))
            .filter(Objects::nonNull)
            .distinct()
            .toList();
    if (!missing.isEmpty()) {
      throw new IllegalStateException(
          "the JVM was started without flags that Synod needs; add them to the java command (or to"
              + " Surefire's argLine): "
              + String.join(" ", missing));
    }
  }

  /** Returns the flag that exports a JDK package to a library, or null if it is exported. */
  public static String missingExport(final String jdkPackage, final Class<?> library) {
    return JAVA_BASE.isExported(jdkPackage, library.getModule())
        ? null
        : flag("--add-exports", jdkPackage, library.getModule());
  }

  /** Returns the flag that opens a JDK package to a library, or null if it is open. */
  public static String missingOpen(final String jdkPackage, final Class<?> library) {
    return JAVA_BASE.isOpen(jdkPackage, library.getModule())
        ? null
        : flag("--add-opens", jdkPackage, library.getModule());
  }

  /** A library is in the unnamed module on the class path, and in its own on the module path. */
  private static String flag(final String option, final String jdkPackage, final Module library) {
    final String target = library.isNamed() ? library.getName() : "ALL-UNNAMED";
    return option + "=java.base/" + jdkPackage + "=" + target;
  }
}
