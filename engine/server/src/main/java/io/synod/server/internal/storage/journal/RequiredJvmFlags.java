package io.synod.server.internal.storage.journal;

import io.synod.client.internal.ClientJvmFlags;
import io.synod.server.internal.runtime.UninterruptibleFiles;
import net.openhft.chronicle.core.Jvm;

/**
 * Checks for the JVM flags that a node needs: those for Chronicle's memory-mapped files and the one
 * for Agrona's buffers. A missing flag is then reported by name at start-up, instead of causing an
 * obscure failure inside a library.
 */
public final class RequiredJvmFlags {
  private RequiredJvmFlags() {}

  /**
   * Checks the running JVM without initialising any library class.
   *
   * @throws IllegalStateException if any flag is missing. The message lists all of them.
   */
  public static void check() {
    ClientJvmFlags.check(
        ClientJvmFlags.missingOpen("java.lang.reflect", Jvm.class),
        ClientJvmFlags.missingExport("sun.nio.ch", Jvm.class),
        ClientJvmFlags.missingExport("sun.nio.ch", UninterruptibleFiles.class),
        ClientJvmFlags.missingExport("jdk.internal.ref", Jvm.class));
  }
}
