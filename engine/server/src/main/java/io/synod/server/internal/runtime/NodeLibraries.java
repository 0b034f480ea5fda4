package io.synod.server.internal.runtime;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the versions of a node's libraries before the node uses any of them. */
public final class NodeLibraries {
  /** The version of Aeron's media driver. */
  public static final LibraryVersion DRIVER = aeron("driver", "io.aeron.driver.MediaDriverVersion");

  private static final List<LibraryVersion> ALL =
      List.of(
          DRIVER,
          aeron("client", "io.aeron.AeronVersion"),
          agrona(),
          chronicle("queue"),
          chronicle("wire"),
          chronicle("bytes"),
          chronicle("core"),
          chronicle("threads"),
          LibraryVersion.of("JNR", "com.github.jnr:jnr-ffi", "2.2"));

  private NodeLibraries() {}

  /**
   * Checks the libraries whose versions are known.
   *
   * @throws IllegalStateException if any is too old. The message lists all of them.
   */
  public static void check() {
    final String problem = LibraryVersion.problem(ALL);
    if (!problem.isEmpty()) {
      throw new IllegalStateException("a node cannot run, because " + problem);
    }
  }

  /** Explains an incompatibility that {@link #check} cannot foresee, such as a later release's. */
  public static IllegalStateException explain(final LinkageError error) {
    return new IllegalStateException(
        "a node cannot run, because a class is missing or incompatible: "
            + (error.getCause() == null ? error : error.getCause())
            + "; use the versions that Synod and the service depend on. This JVM has "
            + ALL,
        error);
  }

  /** The constant is read by reflection, because the compiler would copy it into this class. */
  private static LibraryVersion aeron(final String part, final String versionClass) {
    String found;
    try {
      found = String.valueOf(Class.forName(versionClass).getField("VERSION").get(null));
    } catch (final ReflectiveOperationException | LinkageError e) {
      found = versionInJarName(versionClass.replace("Version", ""), "aeron-[a-z]+");
    }
    return new LibraryVersion("Aeron", "io.aeron:aeron-" + part, found, "1.50");
  }

  private static LibraryVersion agrona() {
    final String found = versionInJarName("org.agrona.DirectBuffer", "agrona");
    return new LibraryVersion("Agrona", "org.agrona:agrona", found, "2.4");
  }

  private static LibraryVersion chronicle(final String part) {
    return LibraryVersion.of("Chronicle", "net.openhft:chronicle-" + part, "2026");
  }

  /** Agrona and old releases of Aeron have neither a constant nor Maven's record. */
  private static String versionInJarName(final String className, final String artifactPattern) {
    final String file = className.replace('.', '/') + ".class";
    final Matcher name =
        Pattern.compile("/" + artifactPattern + "-([0-9][^/]*)[.]jar!/" + file)
            .matcher(String.valueOf(NodeLibraries.class.getClassLoader().getResource(file)));
    return name.find() ? name.group(1) : "";
  }
}
