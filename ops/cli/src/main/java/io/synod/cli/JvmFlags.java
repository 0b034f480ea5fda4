package io.synod.cli;

import io.synod.server.internal.node.startup.JvmCheck;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;

/**
 * The JVM flags from {@code jvm.properties}: those that Aeron, Agrona and Chronicle require, and
 * those that reduce JIT recompilation.
 */
public final class JvmFlags {
  /** The prefix of a flag that makes the JIT compile a method on its own instead of inlining it. */
  static final String STEP = "-XX:CompileCommand=dontinline,io.synod.";

  private static final Set<Integer> JDKS_WITH_OPTIONAL_GENERATIONS = Set.of(21, 22);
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
    return flags;
  }

  /** Returns the heap and collector flags that the launchers add for a node by default. */
  public static List<String> ofNode() {
    return ofNode(hasZgc() ? "ZGC" : "G1GC");
  }

  /** Returns a node's flags for a collector, which is named as in {@code -XX:+UseSerialGC}. */
  public static List<String> ofNode(final String collector) {
    final Properties properties = load();
    final List<String> flags = new ArrayList<>(split(properties.getProperty("node")));
    flags.addAll(split(properties.getProperty("node." + collector, "-XX:+Use" + collector)));
    if (collector.equals("ZGC")
        && JDKS_WITH_OPTIONAL_GENERATIONS.contains(Runtime.version().feature())) {
      flags.add(properties.getProperty("generational"));
    }
    return List.copyOf(flags);
  }

  /** Returns the heap and collector flags that the launchers add with {@code profile=small}. */
  public static List<String> ofSmallNode() {
    return ofKind("small", "SerialGC");
  }

  /** Returns the heap and collector flags that the launchers add for a tool that reads a log. */
  public static List<String> ofTool() {
    return ofKind("tool", "ParallelGC");
  }

  /** Returns the same for a command that computes little, such as {@code synod status}. */
  public static List<String> ofLightTool() {
    return ofKind("light", "SerialGC");
  }

  private static List<String> ofKind(final String kind, final String collector) {
    final Properties properties = load();
    return split(
        properties.getProperty(kind) + " " + properties.getProperty(kind + "." + collector));
  }

  /** A JVM that was built without ZGC lacks its options. */
  private static boolean hasZgc() {
    return JvmCheck.option("ZUncommit").isPresent();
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
