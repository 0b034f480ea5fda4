package io.synod.server.internal.clients.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.frame.EventMessage;
import io.synod.test.FuzzInput;
import io.synod.test.FuzzTarget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Corrupts a feed file. An input is a list of patches, each an offset and the bytes to write there.
 * The node must start, and must serve no event that was not published. Checksums are not repaired,
 * because an event is parsed completely before its checksum is compared.
 */
public final class EventQueueFuzzTarget implements FuzzTarget {
  private static final int EVENTS = 4;
  private static final int PAYLOAD_LENGTH = 24;
  private static final int USED_LENGTH = 128 * 1024;

  /** Offsets from here on count from the first event, which skips Chronicle's large index. */
  private static final int FIRST_EVENT = 1024;

  private final Path directory;
  private final EventMessage message = new EventMessage();
  private final ExpandableArrayBuffer answer = new ExpandableArrayBuffer();
  private final Path file;
  private final byte[] original;
  private final long fileLength;
  private final int firstEvent;

  /** Writes a feed into a scratch directory. */
  public EventQueueFuzzTarget(final Path directory) throws IOException {
    this.directory = directory;
    try (EventQueue queue = EventQueueTest.open(directory)) {
      final int length = EventMessage.lengthOf(PAYLOAD_LENGTH);
      final UnsafeBuffer event = new UnsafeBuffer(ByteBuffer.allocateDirect(length));
      for (int number = 1; number <= EVENTS; number++) {
        message.encode(
            event,
            0,
            number,
            -number,
            new UnsafeBuffer(new byte[PAYLOAD_LENGTH]),
            0,
            PAYLOAD_LENGTH);
        message.wrap(event, 0, length);
        queue.freeSpaceFor(message);
        queue.append(message);
      }
    }
    try (Stream<Path> files = Files.list(directory)) {
      file = files.filter(each -> each.toString().endsWith(".cq4")).findFirst().orElseThrow();
    }
    fileLength = Files.size(file);
    original = Arrays.copyOf(Files.readAllBytes(file), USED_LENGTH);
    firstEvent = new String(original, StandardCharsets.ISO_8859_1).indexOf("number") - Long.BYTES;
  }

  @Override
  public List<byte[]> seeds() {
    return List.of(new byte[0], FuzzInput.join(List.of(new byte[] {0x04, (byte) 0xF0, 1, 2})));
  }

  @Override
  public boolean run(final byte[] input) throws IOException {
    write(patched(input));
    try (EventQueue queue = EventQueueTest.open(directory)) {
      if (queue.isInDoubt()) {
        queue.open(EVENTS + 1);
      }
      final int length = read(queue);
      for (int at = 0; at < length; at += message.length()) {
        assertTrue(message.wrap(answer, at, length - at) > 0);
        assertTrue(message.number() >= 1 && message.number() <= EVENTS);
        assertEquals(-message.number(), message.clusterTimeNs());
      }
      return length > 0;
    }
  }

  private int read(final EventQueue queue) {
    try (EventCursor cursor = queue.newCursor()) {
      return cursor.read(1, Long.MAX_VALUE, answer, Integer.MAX_VALUE);
    } catch (final IllegalStateException unreadable) {
      return 0;
    }
  }

  private byte[] patched(final byte[] input) {
    final byte[] bytes = original.clone();
    for (final byte[] patch : FuzzInput.split(input)) {
      if (patch.length > Short.BYTES) {
        final int offset =
            Short.toUnsignedInt(ByteBuffer.wrap(patch).getShort()) % (2 * FIRST_EVENT);
        final int at = offset < FIRST_EVENT ? offset : firstEvent + offset - FIRST_EVENT;
        System.arraycopy(patch, Short.BYTES, bytes, at, patch.length - Short.BYTES);
      }
    }
    return bytes;
  }

  private void write(final byte[] bytes) throws IOException {
    Files.deleteIfExists(file);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(bytes));
      channel.write(ByteBuffer.allocate(1), fileLength - 1);
    }
    EventQueue.doubt(directory);
  }
}
