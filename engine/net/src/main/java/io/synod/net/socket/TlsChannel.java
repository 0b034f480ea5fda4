package io.synod.net.socket;

import io.synod.net.tls.RecordLimits;
import io.synod.net.tls.TlsEngine;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import javax.crypto.BadPaddingException;
import javax.net.ssl.SSLException;

/** TLS 1.3 on a non-blocking channel. Every call does a bounded amount of work. */
final class TlsChannel {
  private static final int HEADER_LENGTH = 5;
  private static final int MAX_VALID_LENGTH = HEADER_LENGTH + (1 << 14) + 256;

  /** The type and the version with which every encrypted record begins. */
  private static final int ENCRYPTED_PREFIX = 0x170303;

  private static final int MAX_RECORDS_PER_READ = 64;

  /**
   * OpenSSL refuses a record that holds more than one key update. The JDK parses them all before it
   * can be interrupted, so a peer must not repeat such a record.
   */
  private static final int MAX_CONTROL_LENGTH = 512;

  private final ByteChannel channel;
  private final TlsEngine engine;
  private final RecordLimits limits;

  // Each of these three buffers is null while it would be empty.
  private ByteBuffer undecrypted;
  private ByteBuffer unread;
  private ByteBuffer unsent;

  private boolean isAbused;
  private boolean isInboundDone;

  TlsChannel(final ByteChannel channel, final TlsEngine engine) {
    this.channel = channel;
    this.engine = engine;
    limits = new RecordLimits(engine.isClient());
  }

  TlsEngine engine() {
    return engine;
  }

  /** Returns true if the verified peer has sent a record that can only be meant to stall a node. */
  boolean isAbused() {
    return isAbused;
  }

  /** Advances the handshake, and returns true if it is complete. */
  boolean handshake() throws IOException {
    final RecordBuffers buffers = RecordBuffers.ofThread(engine);
    respond(buffers);
    if (engine.isHandshaking()) {
      final ByteBuffer in = receive(buffers, RecordBuffers.MAX_RECORD_LENGTH);
      for (int i = 0; i < MAX_RECORDS_PER_READ && hasRecord(in) && engine.isHandshaking(); i++) {
        // An engine rejects a record that is too long from its header.
        final int length = Math.min(recordLength(in), in.remaining());
        limits.onHandshakeRecord(length);
        engine.decrypt(in, length, buffers.decrypted.clear());
        respond(buffers);
      }
      undecrypted = buffers.keep(in);
    }
    return flush() && !engine.isHandshaking();
  }

  int read(final ByteBuffer target) throws IOException {
    final RecordBuffers buffers = RecordBuffers.ofThread(engine);
    final int start = target.position();
    if (unread != null) {
      transfer(unread, target);
      unread = buffers.releaseIfEmpty(unread);
    } else if (target.hasRemaining()) {
      final ByteBuffer in = receive(buffers, target.remaining());
      for (int i = 0; i < MAX_RECORDS_PER_READ && target.hasRemaining() && hasRecord(in); i++) {
        if (!decrypt(buffers, in, target)) {
          break;
        }
      }
      undecrypted = buffers.keep(in);
    }
    return target.position() - start;
  }

  int write(final ByteBuffer source) throws IOException {
    if (!flush()) {
      return 0;
    }
    final RecordBuffers buffers = RecordBuffers.ofThread(engine);
    final ByteBuffer out = buffers.encrypted.clear();
    final int start = source.position();
    for (int i = 0; i < 2 && source.hasRemaining(); i++) {
      engine.encrypt(source, out);
    }
    send(buffers, out);
    return source.position() - start;
  }

  boolean flush() throws IOException {
    if (unsent != null) {
      channel.write(unsent);
      unsent = RecordBuffers.ofThread(engine).releaseIfEmpty(unsent);
    }
    return unsent == null;
  }

  boolean hasBufferedInput() {
    return unread != null || isInboundDone || (undecrypted != null && hasRecord(undecrypted));
  }

  boolean hasBufferedOutput() {
    return unsent != null;
  }

  /** Sends the alert that explains a failure, or else close_notify, if the socket takes it now. */
  void sendAlert() {
    try {
      engine.closeOutbound();
      respond(RecordBuffers.ofThread(engine));
    } catch (final IOException ignored) {
      // The peer sees the end of the connection instead.
    }
  }

  /** Decrypts one record, and returns true if it held data. */
  private boolean decrypt(final RecordBuffers buffers, final ByteBuffer in, final ByteBuffer target)
      throws IOException {
    final int length = recordLength(in);
    final boolean fits = length <= target.remaining();
    if (length > MAX_VALID_LENGTH
        || length == HEADER_LENGTH
        || in.getInt(in.position()) >>> Byte.SIZE != ENCRYPTED_PREFIX) {
      throw new SSLException("a record has an invalid header");
    }
    final boolean mustHoldData =
        length > MAX_CONTROL_LENGTH && !engine.isClient() && !engine.isNative();
    final int produced;
    try {
      produced = engine.decrypt(in, length, fits ? target : buffers.decrypted.clear());
    } catch (final EOFException e) {
      // The data of the earlier records must be delivered first.
      isInboundDone = true;
      return false;
    } catch (final SSLException e) {
      // Anybody on the path can cause a wrong tag, so that is not held against the peer.
      isAbused = mustHoldData && !(e.getCause() instanceof BadPaddingException);
      throw e;
    }
    if (produced == 0) {
      isAbused = mustHoldData;
      limits.onControlRecord(length);
      respond(buffers);
      return false;
    }
    if (!fits) {
      transfer(buffers.decrypted.flip(), target);
      unread = buffers.keep(buffers.decrypted);
    }
    return true;
  }

  /** Runs the engine's tasks and sends its own messages. They queue behind unsent records. */
  private void respond(final RecordBuffers buffers) throws IOException {
    final ByteBuffer out = buffers.encrypted.clear();
    if (unsent != null) {
      out.put(unsent);
      unsent = buffers.releaseIfEmpty(unsent);
    }
    try {
      engine.respond(out);
    } finally {
      send(buffers, out);
    }
  }

  private void send(final RecordBuffers buffers, final ByteBuffer out) throws IOException {
    if (out.flip().hasRemaining()) {
      channel.write(out);
      unsent = buffers.keep(out);
    }
  }

  /** Returns the kept bytes. If they hold no whole record, it adds those that have arrived. */
  private ByteBuffer receive(final RecordBuffers buffers, final int wanted) throws IOException {
    final ByteBuffer in = buffers.received.clear();
    final boolean hasRecord = undecrypted != null && hasRecord(undecrypted);
    if (undecrypted != null) {
      in.put(undecrypted);
      undecrypted = buffers.releaseIfEmpty(undecrypted);
    }
    final int limit = Math.min(in.capacity(), Math.max(wanted, RecordBuffers.MAX_RECORD_LENGTH));
    if (isInboundDone || (!hasRecord && channel.read(in.limit(limit)) < 0)) {
      throw new EOFException();
    }
    return in.flip();
  }

  /** A record that is too long counts as whole, so that the engine rejects it. */
  private static boolean hasRecord(final ByteBuffer in) {
    return in.remaining() >= HEADER_LENGTH
        && (recordLength(in) <= in.remaining()
            || recordLength(in) > RecordBuffers.MAX_RECORD_LENGTH);
  }

  private static int recordLength(final ByteBuffer in) {
    return HEADER_LENGTH + (in.getShort(in.position() + 3) & 0xFFFF);
  }

  private static void transfer(final ByteBuffer from, final ByteBuffer to) {
    final int length = Math.min(from.remaining(), to.remaining());
    to.put(to.position(), from, from.position(), length).position(to.position() + length);
    from.position(from.position() + length);
  }
}
