package io.synod.server.internal.peers.transport;

import io.aeron.Aeron;
import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * The clock of an Aeron client whose media driver runs in another process.
 *
 * <p>The driver may use the wall clock or an {@link EmbeddedDriverClock}, and the two differ after
 * a clock step or a pause. This clock therefore follows the heartbeat in the driver's CnC file. The
 * driver counts as dead only if its heartbeat does not change while this client is running.
 */
final class ExternalDriverClock {
  private final Path directory;
  private final PauseFreeClock clock = new PauseFreeClock(System::nanoTime);

  /** The wall clock is the best guess until the heartbeat has been seen to change. */
  private long offsetMs = System.currentTimeMillis();

  private long lastHeartbeatMs;

  /** Creates a clock for the driver in the given directory. One client at a time may use it. */
  ExternalDriverClock(final Path directory) {
    this.directory = directory;
  }

  /** Installs this clock in a client that has not connected, and returns the same context. */
  Aeron.Context configure(final Aeron.Context context) {
    return context
        .aeronDirectoryName(directory.toString())
        .nanoClock(clock)
        .epochClock(
            () -> {
              final RingBuffer commands = context.toDriverBuffer();
              return timeMs(
                  commands == null ? readHeartbeatMs() : commands.consumerHeartbeatTime());
            });
  }

  private long timeMs(final long heartbeatMs) {
    final long elapsedMs = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    if (heartbeatMs > 0) {
      final boolean hasChanged = lastHeartbeatMs != 0 && heartbeatMs != lastHeartbeatMs;
      if (hasChanged || heartbeatMs > offsetMs + elapsedMs) {
        offsetMs = heartbeatMs - elapsedMs;
      }
      lastHeartbeatMs = heartbeatMs;
    }
    return offsetMs + elapsedMs;
  }

  /** Returns 0 or less if the driver has not started or has shut down. */
  private long readHeartbeatMs() {
    MappedByteBuffer file = null;
    try {
      file =
          new CommonContext()
              .aeronDirectoryName(directory.toString())
              .concludeAeronDirectory()
              .mapExistingCncFile(null);
      if (file == null) {
        return 0;
      }
      final UnsafeBuffer metadata = CncFileDescriptor.createMetaDataBuffer(file);
      return metadata.getIntVolatile(CncFileDescriptor.cncVersionOffset(0)) == 0
          ? 0
          : new ManyToOneRingBuffer(CncFileDescriptor.createToDriverBuffer(file, metadata))
              .consumerHeartbeatTime();
    } catch (final Exception e) {
      // The driver is creating or deleting the file. Agrona rethrows IOException unchecked.
      return 0;
    } finally {
      BufferUtil.free(file);
    }
  }
}
