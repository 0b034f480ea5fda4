package io.synod.cli;

import io.synod.server.internal.node.config.Profile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.agrona.DirectBuffer;

/**
 * The JVM flags from {@code jvm.properties}: those that Aeron, Agrona and Chronicle require, and
 * those that reduce JIT recompilation.
 */
public final class JvmFlags {
  /** The prefix of a flag that makes the JIT compile a method on its own instead of inlining it. */
  static final String STEP = "-XX:CompileCommand=dontinline,io.synod.";

  /**
   * Disables Agrona's bounds checks. A JVM that has this flag passes it on to the JVMs that it
   * starts.
   */
  private static final String UNCHECKED =
      "-D" + DirectBuffer.DISABLE_BOUNDS_CHECKS_PROP_NAME + "=true";

  private static final int JDK_24 = 24;

  private JvmFlags() {}

  /** Returns the flags for the version of the running JVM, one per element. */
  public static List<String> current() {
    final Properties properties = load();
    final List<String> flags = new ArrayList<>(split(properties.getProperty("base")));
    if (Runtime.version().feature() >= JDK_24) {
      flags.addAll(split(properties.getProperty("jdk24")));
    }
    flags.addAll(split(properties.getProperty("compiler")));
    split(properties.getProperty("steps")).forEach(step -> flags.add(STEP + step));
    if (!DirectBuffer.SHOULD_BOUNDS_CHECK) {
      flags.add(UNCHECKED);
    }
    return flags;
  }

  /** Returns the collector and heap flags that the launchers add for a node. */
  public static List<String> ofNode(final Profile profile) {
    return split(load().getProperty(profile == Profile.SMALL ? "small" : "node"));
  }

  private static Properties load() {
    final Properties properties = new Properties();
    try (InputStream stream = JvmFlags.class.getResourceAsStream("jvm.properties")) {
      properties.load(stream);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
    return properties;
  }

  private static List<String> split(final String flags) {
    return List.of(flags.strip().split("\\s+", -1));
  }
}
