package io.synod.server.internal.peers.transport;

import io.aeron.CncFileDescriptor;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.buffer.FileStoreLogFactory;
import io.aeron.driver.buffer.LogFactory;
import io.aeron.driver.buffer.RawLog;
import io.aeron.driver.reports.LossReportUtil;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.exceptions.AeronEvent;
import io.aeron.exceptions.AeronException;
import io.synod.server.internal.runtime.HostLimits;
import io.synod.server.internal.runtime.UninterruptibleFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Creates the log buffers of a driver, on its conductor's thread. A publication is reserved
 * completely. An image is reserved as its data arrives, so that a sender cannot make this process
 * allocate more than the stream has advanced.
 */
final class TermBufferFactory implements LogFactory {
  /** All drivers of a process share its descriptors and mappings. */
  private static final AtomicInteger OPEN_LOGS = new AtomicInteger();

  /** Freeing a buffer with more allocated bytes than this takes about a millisecond. */
  private static final long LARGE_BYTES = 8 << 20;

  private final MediaDriver.Context context;
  private FileStoreLogFactory files;
  private ReservedTermBuffers newestImage;
  private volatile boolean hasReportedFull;
  private volatile TermBufferWorker worker;

  TermBufferFactory(final MediaDriver.Context context) {
    this.context = context;
  }

  /** Takes prepared buffers from a worker from now on, and lets it free the large ones. */
  void worker(final TermBufferWorker value) {
    worker = value;
  }

  @Override
  public RawLog newPublication(
      final long correlationId, final int termLength, final boolean isSparse) {
    final RawLog prepared = worker == null ? null : worker.take(termLength, isSparse);
    return prepared != null ? prepared : createPublication(correlationId, termLength, isSparse);
  }

  /** Creates and reserves the buffer of a publication. The worker's thread may call this, too. */
  ReservedTermBuffers createPublication(
      final long correlationId, final int termLength, final boolean isSparse) {
    requireDescriptors();
    requireSpace(HostLimits.logLength(termLength));
    ReservedTermBuffers log = null;
    try {
      log = create(factory -> factory.newPublication(correlationId, termLength, true));
      log.reserveAll();
    } catch (final IOException | UncheckedIOException e) {
      if (log != null) {
        log.close();
      }
      throw failure(e);
    }
    if (!isSparse) {
      touchPages(log);
    }
    return log;
  }

  @Override
  public RawLog newImage(final long correlationId, final int termLength, final boolean isSparse) {
    requireDescriptors();
    try {
      newestImage = create(factory -> factory.newImage(correlationId, termLength, true));
      return newestImage;
    } catch (final IOException | UncheckedIOException e) {
      throw failure(e);
    }
  }

  /** Prepares the log buffer of the image that the conductor is creating for its first reader. */
  ReservedTermBuffers openNewestImage(final long joinPosition) {
    try {
      newestImage.reserveFrom(joinPosition);
      return newestImage;
    } catch (final IOException e) {
      throw failure(e);
    }
  }

  @Override
  public void close() {
    // The driver frees each log buffer.
  }

  private ReservedTermBuffers create(final Function<LogFactory, RawLog> creation)
      throws IOException {
    final LogFactory factory = files();
    final RawLog sparse = UninterruptibleFiles.call(() -> creation.apply(factory));
    try {
      final ReservedTermBuffers log =
          new ReservedTermBuffers(sparse, OPEN_LOGS::decrementAndGet, this::reportFull, this::free);
      OPEN_LOGS.incrementAndGet();
      return log;
    } catch (final IOException e) {
      sparse.close();
      throw e;
    }
  }

  /**
   * Creates the file factory lazily, because the driver's directory and counters do not exist
   * before it is launched.
   */
  private synchronized FileStoreLogFactory files() throws IOException {
    if (files == null) {
      try (RandomAccessFile lossReport =
          new RandomAccessFile(LossReportUtil.file(context.aeronDirectoryName()), "rw")) {
        ReservedTermBuffers.writeZeros(lossReport, 0, lossReport.length());
      }
      files =
          new FileStoreLogFactory(
              context.aeronDirectoryName(),
              context.filePageSize(),
              false,
              0,
              context.errorHandler(),
              context.systemCounters().get(SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED));
    }
    return files;
  }

  private boolean free(final RawLog log, final long allocatedBytes) {
    if (worker == null || allocatedBytes < LARGE_BYTES) {
      return log.free();
    }
    worker.retire(log::close);
    return true;
  }

  private void touchPages(final RawLog log) {
    for (final UnsafeBuffer term : log.termBuffers()) {
      for (int offset = 0; offset < term.capacity(); offset += context.filePageSize()) {
        term.putByte(offset, (byte) 0);
      }
    }
  }

  private void requireSpace(final long bytes) {
    if (context.aeronDirectory().getUsableSpace() < bytes) {
      throw rejection(directoryFault());
    }
  }

  private static void requireDescriptors() {
    if (OPEN_LOGS.get() >= HostLimits.maxLogs()) {
      throw rejection(HostLimits.outOfDescriptors());
    }
  }

  private void reportFull(final IOException cause) {
    if (!hasReportedFull) {
      hasReportedFull = true;
      context.countedErrorHandler().onError(failure(cause));
    }
  }

  private AeronEvent failure(final Exception cause) {
    // The cause's own message names the file, so each failure would take its own entry in the
    // driver's error log.
    final boolean isDescriptors = String.valueOf(cause.getMessage()).contains("open files");
    return rejection(isDescriptors ? HostLimits.outOfDescriptors() : directoryFault());
  }

  /** Explains why a file cannot be created. A deleted directory also reports no usable space. */
  private String directoryFault() {
    final Path directory = context.aeronDirectory().toPath();
    return Files.notExists(directory.resolve(CncFileDescriptor.CNC_FILE))
        ? "the Aeron directory "
            + directory
            + " was deleted; restart this process, and keep cleaners such as systemd's RemoveIPC"
            + " away from it"
        : HostLimits.outOfSpace(directory);
  }

  private static AeronEvent rejection(final String reason) {
    return new AeronEvent(
        "cannot open or extend a stream: " + reason, AeronException.Category.WARN);
  }
}
