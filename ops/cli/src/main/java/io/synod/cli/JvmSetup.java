package io.synod.cli;

import io.synod.server.internal.runtime.HostLimits;
import io.synod.server.internal.runtime.NativeLibraries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;

/**
 * The JVM-wide settings of the {@code synod} command. The libraries never change these, so an
 * application that embeds a node makes its own choices; see engine/docs/guides/embedding.md. A
 * value that the user has set is always kept.
 */
public final class JvmSetup {

  private static final String DNS_TTL = "networkaddress.cache.ttl";
  private static final String DNS_NEGATIVE_TTL = "networkaddress.cache.negative.ttl";

  private JvmSetup() {}

  /** Applies the settings. The libraries read most of them once, so call this first. */
  public static void apply() {
    setDefault("java.awt.headless", "true");
    // An application's jar may bring another provider, which the options could not configure.
    setDefault("slf4j.provider", "ch.qos.logback.classic.spi.LogbackServiceProvider");
    setDefault("slf4j.internal.verbosity", "WARN");
    setDefault("chronicle.analytics.disable", "true");
    setDefault("chronicle.announcer.disable", "true");
    setDefault("chronicle.disk.monitor.disable", "true");
    setDefault("background.releaser", "false");
    shortenDnsCache();
    if (System.getProperty(NativeLibraries.DIRECTORY_PROPERTY) == null) {
      unpackIntoFirstOf(temporaryDirectory(), Path.of("/var/tmp"), Path.of("/dev/shm"));
    }
  }

  /**
   * Unpacks native libraries into a data or work directory if no temporary directory allows
   * execution. Call this before the first native call.
   *
   * @param dataDirectory need not exist yet.
   */
  public static void allowNativeLibrariesIn(final Path dataDirectory) {
    if (System.getProperty(NativeLibraries.DIRECTORY_PROPERTY) == null) {
      unpackIntoFirstOf(temporaryDirectory(), HostLimits.nearestExisting(dataDirectory));
    }
  }

  /**
   * By default the JVM caches an address for 30 seconds and a failure for 10, and a peer that has
   * moved would be unreachable for that long.
   */
  private static void shortenDnsCache() {
    if (Security.getProperty(DNS_TTL) == null
        && System.getProperty("sun.net.inetaddr.ttl") == null) {
      Security.setProperty(DNS_TTL, "1");
      // The JDK's own java.security file sets this to 10.
      if ("10".equals(Security.getProperty(DNS_NEGATIVE_TTL))) {
        Security.setProperty(DNS_NEGATIVE_TTL, "1");
      }
    }
  }

  /**
   * JNR, JNA and zstd-jni unpack native code, which needs a writable directory that allows
   * execution.
   */
  private static void unpackIntoFirstOf(final Path... candidates) {
    for (final Path directory : candidates) {
      if (allowsExecution(directory)) {
        if (!directory.equals(temporaryDirectory())) {
          setDefault(NativeLibraries.DIRECTORY_PROPERTY, directory.toString());
          setDefault("jna.tmpdir", directory.toString());
          setDefault("ZstdTempFolder", directory.toString());
        }
        return;
      }
    }
  }

  /** On a {@code noexec} mount, access(2) denies execution whatever the file's mode is. */
  private static boolean allowsExecution(final Path directory) {
    try {
      final Path probe = Files.createTempFile(directory, ".synod-exec", null);
      try {
        Files.write(probe, new byte[1]);
        return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
      } finally {
        Files.delete(probe);
      }
    } catch (final IOException ex) {
      return false;
    }
  }

  private static Path temporaryDirectory() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  private static void setDefault(final String name, final String value) {
    System.getProperties().putIfAbsent(name, value);
  }
}
