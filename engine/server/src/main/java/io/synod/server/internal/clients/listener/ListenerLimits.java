package io.synod.server.internal.clients.listener;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * The limits of a node's TCP port.
 *
 * @param unfinished the most connections in the greeting, and again in the TLS handshake.
 * @param connections the most connections that the services hold. Members have room beyond that.
 * @param forwarded the most forwarded connections. Each takes two descriptors.
 * @param handshakeTimeoutMs the time for the greeting and the handshake together.
 * @param silenceTimeoutMs the time after which a silent forwarded connection is closed.
 */
public record ListenerLimits(
    int unfinished,
    int connections,
    int forwarded,
    long handshakeTimeoutMs,
    long silenceTimeoutMs) {
  /** The connections that only members may use. */
  static final int MEMBER_ROOM = 128;

  private static final int MAX_UNFINISHED = 1024;

  /** For the journal, the snapshots, the feed's queue, the admin API, and the JVM itself. */
  private static final int RESERVED_DESCRIPTORS = 512;

  /** The most heap that an unfinished or a forwarded connection can hold, roughly. */
  private static final int BYTES_PER_CONNECTION = 64 * 1024;

  /** Derives the limits from this process's limit on descriptors and from its heap. */
  public static ListenerLimits of(final int wanted, final long silenceTimeoutMs) {
    final long descriptors =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : -1;
    return of(
        wanted,
        silenceTimeoutMs,
        descriptors > 0 ? descriptors : Integer.MAX_VALUE,
        Runtime.getRuntime().maxMemory());
  }

  /** The services get at least half of the descriptors that are not reserved. */
  static ListenerLimits of(
      final int wanted, final long silenceTimeoutMs, final long descriptors, final long heapBytes) {
    final long spare = Math.max(descriptors / 4, descriptors - RESERVED_DESCRIPTORS - MEMBER_ROOM);
    final long fitHeap = heapBytes / 8 / BYTES_PER_CONNECTION;
    final long unfinished = Math.min(Math.min(MAX_UNFINISHED, fitHeap), spare / 12);
    final long forwarded = Math.min(Math.min(wanted, 2 * fitHeap), spare / 6);
    final long connections = Math.min(wanted, spare - 2 * unfinished - 2 * forwarded);
    return new ListenerLimits(
        (int) unfinished,
        (int) connections,
        (int) forwarded,
        PortTimeouts.HANDSHAKE_MS,
        silenceTimeoutMs);
  }
}
