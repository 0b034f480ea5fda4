package io.synod.server.internal.transport;

/**
 * Bounds what remote senders can consume with one stream id on one port. A stream is
 * unauthenticated until its reader passes it to {@link DriverGuard#trust}.
 *
 * @param maxTermLength the largest term length that a sender may ask for.
 * @param maxStreams the number of streams, authenticated or not.
 * @param maxUnauthenticatedStreams the number of unauthenticated streams.
 * @param maxUnauthenticatedBytes how far an unauthenticated stream may advance, which is also the
 *     shared memory that it can take.
 * @param headroomBytes if positive, a stream is accepted only if its whole log buffer fits and this
 *     much shared memory and some descriptors remain for more important streams.
 */
public record StreamLimits(
    int maxTermLength,
    int maxStreams,
    int maxUnauthenticatedStreams,
    long maxUnauthenticatedBytes,
    long headroomBytes) {

  /** For readers that never authenticate a stream. Frames are still validated. */
  public static final StreamLimits NONE = new StreamLimits(1 << 30, 4096, 4096, Long.MAX_VALUE, 0);
}
