package io.synod.aeron.internal;

import static io.aeron.logbuffer.LogBufferDescriptor.LOG_META_DATA_LENGTH;
import static io.aeron.logbuffer.LogBufferDescriptor.PARTITION_COUNT;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.ImageFragmentAssembler;
import io.aeron.LogBuffers;
import io.aeron.Publication;
import io.aeron.ReservedValueSupplier;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.status.ChannelEndpointStatus;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicLongPosition;
import org.slf4j.LoggerFactory;

/**
 * Connects Aeron's {@link ExclusivePublication} and {@link Image} to Synod's snapshot streams.
 *
 * <p>The two share a log buffer, as on an IPC channel, but there is no media driver and no other
 * thread. A publication reads its limit before each offer, and an image reads its position before
 * each poll. This class moves the messages at those moments. The service is therefore never
 * back-pressured, even while the node throttles the save. That matters because many services give
 * up after a few attempts, and would leave an incomplete snapshot.
 *
 * <p>In the stream, each message is its length and its bytes. If it has a reserved value, the
 * length is complemented and that value follows it. {@link #END} follows the last message.
 */
final class SnapshotChannel implements AutoCloseable {
  private static final int END = Integer.MIN_VALUE;
  private static final String CHANNEL = "aeron:ipc?alias=snapshot";
  private static final int STREAM_ID = 106;

  /** The sparse file is emptied after this many bytes, so that a small tmpfs can hold it. */
  private static final int MAX_BATCH_LENGTH = 2 << 20;

  private static final int MAX_POLLS_AT_END = 10_000;

  private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
  private final LogBuffers log;
  private final ExclusivePublication publication;
  private final Image image;
  private final AtomicLongPosition consumed = new SubscriberPosition();
  private final ReservedValueSupplier reservedValues;
  private final int batchLength;
  private FragmentHandler writer;
  private SnapshotInput reader;
  private long reservedValue;
  private long emptiedAt;
  private int pollsAtEnd;
  private boolean isAtEnd;
  private boolean hasContent;

  /** Every further use throws this, even if the service has swallowed it. */
  private RuntimeException failure;

  private SnapshotChannel(final ContainerState state) {
    batchLength = Math.min(MAX_BATCH_LENGTH, state.termLength / 4);
    reservedValues = (termBuffer, termOffset, frameLength) -> reservedValue;
    log = mapLog(state.termLength, state.mtuLength);
    final int noStatus = ChannelEndpointStatus.NO_ID_ALLOCATED;
    publication =
        construct(
            ExclusivePublication.class,
            null,
            CHANNEL,
            STREAM_ID,
            0,
            new PublisherLimit(),
            noStatus,
            log,
            0L,
            0L);
    // Services log the channel and the stream of the image's subscription.
    final Subscription subscription =
        construct(Subscription.class, null, CHANNEL, STREAM_ID, 0L, null, null);
    image = new Image(subscription, 0, consumed, log, LangUtil::rethrowUnchecked, CHANNEL, 0);
  }

  /** Writes the messages that a service offers to a publication. */
  static void save(
      final ContainerState state,
      final SnapshotOutput output,
      final Consumer<ExclusivePublication> service,
      final UnaryOperator<RuntimeException> unsupported) {
    try (SnapshotChannel channel = new SnapshotChannel(state)) {
      channel.writer =
          new ImageFragmentAssembler(
              (buffer, offset, length, header) -> {
                channel.hasContent |= length > 0 || header.reservedValue() != 0;
                write(output, header.reservedValue(), buffer, offset, length);
              });
      service.accept(channel.publication);
      if (channel.publication.availableWindow() < channel.window()) {
        throw new IllegalStateException(
            "onTakeSnapshot has left a claim open: commit or abort every claim");
      }
      if (!channel.hasContent) {
        output.declareEmpty();
      }
      writeEnd(output);
    } catch (final NullPointerException e) {
      throw explain(e, unsupported);
    }
  }

  /** Gives a service an image of the saved messages, and skips those that it leaves unread. */
  static void load(
      final ContainerState state, final SnapshotInput input, final Consumer<Image> service) {
    try (SnapshotChannel channel = new SnapshotChannel(state)) {
      channel.reader = input;
      service.accept(channel.image);
      channel.checkUsable();
      channel.warnIfUnread();
      while (!channel.isAtEnd) {
        channel.readMessage();
      }
    }
  }

  static void write(
      final SnapshotOutput output,
      final long reservedValue,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    output.writeInt(reservedValue == 0 ? length : ~length);
    if (reservedValue != 0) {
      output.writeLong(reservedValue);
    }
    output.write(buffer, offset, length);
  }

  static void writeEnd(final SnapshotOutput output) {
    output.writeInt(END);
  }

  @Override
  public void close() {
    failure =
        new IllegalStateException(
            "a snapshot's publication or image is valid only during onTakeSnapshot or onStart");
    log.close();
    // A publication that the service has kept still reads this, even without bounds checks.
    log.metaDataBuffer().wrap(new byte[LOG_META_DATA_LENGTH]);
  }

  /** Calls such as {@code close()} go to Aeron's client conductor, and there is none. */
  private static RuntimeException explain(
      final NullPointerException thrown, final UnaryOperator<RuntimeException> unsupported) {
    final StackTraceElement[] stack = thrown.getStackTrace();
    return stack.length == 0 || !stack[0].getClassName().equals(Publication.class.getName())
        ? thrown
        : unsupported.apply(
            new UnsupportedOperationException(
                "the snapshot's publication does not support "
                    + stack[0].getMethodName()
                    + "(): remove the call, because the node itself ends the snapshot",
                thrown));
  }

  private void warnIfUnread() {
    if (consumed.get() < publication.position()) {
      LoggerFactory.getLogger(SnapshotChannel.class)
          .warn("onStart has not read its whole snapshot: check that this service has written it");
    }
  }

  private long window() {
    return log.termLength() / 2;
  }

  private void drain() {
    long before;
    do {
      before = consumed.getOpaque();
      image.boundedPoll(writer, publication.position(), Integer.MAX_VALUE);
    } while (consumed.getOpaque() > before);
    if (before == publication.position() && before - emptiedAt >= batchLength) {
      emptyLog();
    }
  }

  private void refill() {
    if (isAtEnd) {
      if (++pollsAtEnd > MAX_POLLS_AT_END) {
        throw new IllegalStateException(
            "onStart keeps polling after the end of the snapshot, whose image is never closed:"
                + " stop when Image.isEndOfStream() is true");
      }
      return;
    }
    emptyLog();
    while (publication.position() - emptiedAt < batchLength) {
      final int length = readMessage();
      if (isAtEnd) {
        LogBufferDescriptor.endOfStreamPosition(log.metaDataBuffer(), publication.position());
        return;
      }
      if (publication.offer(message, 0, length, reservedValues) == Publication.ADMIN_ACTION) {
        publication.offer(message, 0, length, reservedValues);
      }
    }
  }

  private int readMessage() {
    final int prefix = reader.readInt();
    isAtEnd = prefix == END;
    if (isAtEnd) {
      return 0;
    }
    final int length = prefix < 0 ? ~prefix : prefix;
    if (length > publication.maxMessageLength()) {
      throw new IllegalArgumentException("a message is too long for its term: length=" + length);
    }
    reservedValue = prefix < 0 ? reader.readLong() : 0;
    message.checkLimit(length);
    reader.read(message, 0, length);
    return length;
  }

  /** Frees and zeroes the terms. The image must have consumed all of them. */
  private void emptyLog() {
    final ByteBuffer metaData = ByteBuffer.allocate(LOG_META_DATA_LENGTH);
    log.metaDataBuffer().getBytes(0, metaData.array());
    try {
      log.fileChannel().truncate(0);
      writeMetaData(log.fileChannel(), metaData, log.termLength());
    } catch (final IOException e) {
      throw unwritable(e);
    }
    emptiedAt = publication.position();
  }

  private void checkUsable() {
    if (failure != null) {
      throw failure;
    }
  }

  private static LogBuffers mapLog(final int termLength, final int mtuLength) {
    final ByteBuffer bytes = ByteBuffer.allocate(LOG_META_DATA_LENGTH);
    final UnsafeBuffer metaData = new UnsafeBuffer(bytes);
    LogBufferDescriptor.termLength(metaData, termLength);
    LogBufferDescriptor.mtuLength(metaData, mtuLength);
    LogBufferDescriptor.pageSize(metaData, LogBufferDescriptor.PAGE_MIN_SIZE);
    LogBufferDescriptor.isConnected(metaData, true);
    LogBufferDescriptor.endOfStreamPosition(metaData, Long.MAX_VALUE);
    LogBufferDescriptor.storeDefaultFrameHeader(
        metaData, DataHeaderFlyweight.createDefaultHeader(0, STREAM_ID, 0));
    try {
      final Path file = Files.createTempFile("synod-snapshot-", ".logbuffer");
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        writeMetaData(channel, bytes, termLength);
        return new LogBuffers(file.toString());
      } finally {
        Files.delete(file);
      }
    } catch (final IOException e) {
      throw unwritable(e);
    }
  }

  private static void writeMetaData(
      final FileChannel file, final ByteBuffer metaData, final int termLength) throws IOException {
    while (metaData.hasRemaining()) {
      file.write(metaData, (long) PARTITION_COUNT * termLength + metaData.position());
    }
  }

  private static UncheckedIOException unwritable(final IOException cause) {
    return new UncheckedIOException(
        "a ClusteredService's snapshot passes through a file of a few megabytes, which cannot be"
            + " written: set java.io.tmpdir to a directory with space",
        cause);
  }

  /**
   * The classes are final and have no public constructor, so there is no way without reflection.
   */
  private <T> T construct(final Class<T> type, final Object... arguments) {
    try {
      final Constructor<?> constructor = type.getDeclaredConstructors()[0];
      constructor.setAccessible(true);
      return type.cast(constructor.newInstance(arguments));
    } catch (final ReflectiveOperationException | IllegalArgumentException e) {
      log.close();
      throw new IllegalStateException(
          "this version of Aeron has another "
              + type.getSimpleName()
              + ": use the version that Synod has",
          e);
    }
  }

  private final class PublisherLimit extends AtomicLongPosition {
    @Override
    public long getVolatile() {
      checkUsable();
      try {
        if (writer != null) {
          drain();
        }
      } catch (final RuntimeException e) {
        failure = e;
        throw e;
      }
      return consumed.getOpaque() + window();
    }
  }

  private final class SubscriberPosition extends AtomicLongPosition {
    @Override
    public long get() {
      checkUsable();
      try {
        if (reader != null && getOpaque() == publication.position()) {
          refill();
        }
      } catch (final RuntimeException e) {
        failure = e;
        throw e;
      }
      return getOpaque();
    }
  }
}
