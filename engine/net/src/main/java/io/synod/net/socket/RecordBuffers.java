package io.synod.net.socket;

import io.synod.net.tls.TlsEngine;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * The buffers that one thread uses for all its TLS streams. A stream works in the scratch buffers.
 * Bytes that are left at the end of a call are kept in a pooled buffer of about their size, so an
 * idle stream holds nothing and a peer can pin little more memory than it has sent.
 *
 * <p>OpenSSL needs direct scratch buffers, whereas the JDK would copy those to new arrays.
 */
final class RecordBuffers {
  /** The space that the JDK wants for one record, with its header, padding and tag. */
  static final int MAX_RECORD_LENGTH = 17 * 1024;

  private static final int SCRATCH_LENGTH = 2 * MAX_RECORD_LENGTH;
  private static final int SIZE_CLASSES = 7;
  private static final int MAX_POOLED = 64;
  private static final ThreadLocal<RecordBuffers> ON_HEAP =
      ThreadLocal.withInitial(() -> new RecordBuffers(ByteBuffer::allocate));
  private static final ThreadLocal<RecordBuffers> DIRECT =
      ThreadLocal.withInitial(() -> new RecordBuffers(ByteBuffer::allocateDirect));

  final ByteBuffer received;
  final ByteBuffer decrypted;
  final ByteBuffer encrypted;

  /** Pool i holds buffers of the largest length divided by 2 to the power of i. */
  private final List<ArrayDeque<ByteBuffer>> pools =
      Stream.generate(() -> new ArrayDeque<ByteBuffer>(MAX_POOLED)).limit(SIZE_CLASSES).toList();

  private RecordBuffers(final IntFunction<ByteBuffer> allocator) {
    received = allocator.apply(SCRATCH_LENGTH);
    decrypted = allocator.apply(SCRATCH_LENGTH);
    encrypted = allocator.apply(SCRATCH_LENGTH + MAX_RECORD_LENGTH);
  }

  static RecordBuffers ofThread(final TlsEngine engine) {
    return (engine.isNative() ? DIRECT : ON_HEAP).get();
  }

  /** Returns a pooled copy of the remaining bytes of a scratch buffer, or null if none remain. */
  ByteBuffer keep(final ByteBuffer rest) {
    if (!rest.hasRemaining()) {
      return null;
    }
    final int sizeClass = sizeClass(rest.remaining());
    final ByteBuffer pooled = pools.get(sizeClass).pollLast();
    final ByteBuffer copy =
        pooled == null ? ByteBuffer.allocate(encrypted.capacity() >> sizeClass) : pooled.clear();
    return copy.put(rest).flip();
  }

  /** Recycles a result of {@link #keep} if it is empty. Returns it otherwise, or else null. */
  ByteBuffer releaseIfEmpty(final ByteBuffer kept) {
    if (kept.hasRemaining()) {
      return kept;
    }
    final ArrayDeque<ByteBuffer> pool = pools.get(sizeClass(kept.capacity()));
    if (pool.size() < MAX_POOLED) {
      pool.addLast(kept);
    }
    return null;
  }

  private int sizeClass(final int length) {
    int sizeClass = SIZE_CLASSES - 1;
    while (encrypted.capacity() >> sizeClass < length) {
      sizeClass--;
    }
    return sizeClass;
  }
}
