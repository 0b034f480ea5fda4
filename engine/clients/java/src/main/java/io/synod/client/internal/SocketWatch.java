package io.synod.client.internal;

import io.synod.net.protocol.ByteStream;
import io.synod.net.socket.SocketStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;

/** Watches the connections of one client with a selector that many clients share. */
public final class SocketWatch {

  private final Selector selector;
  private final Runnable onWork;

  private boolean skipsEmptyReads;

  /**
   * Creates a watch without connections.
   *
   * @param onWork is told whenever a poll of the client would make progress on a connection.
   */
  public SocketWatch(final Selector selector, final Runnable onWork) {
    this.selector = selector;
    this.onWork = onWork;
  }

  /** Tells the watches of a selector which of their connections have input. */
  public static void select(final Selector selector) {
    try {
      selector.selectNow(key -> ((WatchedStream) key.attachment()).onReadable());
    } catch (final IOException e) {
      throw new UncheckedIOException("the selector of the clients has failed", e);
    }
  }

  /** Set this only directly after {@link #select}, because a blocking call does not select. */
  public void skipsEmptyReads(final boolean value) {
    skipsEmptyReads = value;
  }

  /** Returns a view of a new connection, which is watched from the end of its handshake. */
  public ByteStream wrap(final SocketStream stream) {
    onWork.run();
    return new WatchedStream(stream);
  }

  private final class WatchedStream implements ByteStream {
    private final SocketStream stream;

    private boolean isWatched;
    private boolean isReadable;

    WatchedStream(final SocketStream stream) {
      this.stream = stream;
    }

    void onReadable() {
      isReadable = true;
      onWork.run();
    }

    @Override
    public int read(final ByteBuffer target) {
      if (skipsEmptyReads && isWatched && !isReadable && stream.isOpen() && !hasBufferedInput()) {
        return 0;
      }
      final int length = stream.read(target);
      isReadable = !target.hasRemaining();
      if (!isWatched && stream.isOpen() && selector.isOpen()) {
        isWatched = stream.watch(selector, SelectionKey.OP_READ, this);
      }
      // A host that does not answer may take seconds, and the regular polls suffice for that.
      if (hasBufferedInput() || (!isWatched && !stream.isConnecting() && length != END)) {
        onWork.run();
      }
      return length;
    }

    @Override
    public int write(final ByteBuffer source) {
      final int length = stream.write(source);
      if (length != END && source.hasRemaining() && isWatched) {
        onWork.run();
      }
      return length;
    }

    @Override
    public boolean flush() {
      final boolean isFlushed = stream.flush();
      if (!isFlushed) {
        onWork.run();
      }
      return isFlushed;
    }

    @Override
    public boolean hasBufferedInput() {
      return stream.hasBufferedInput();
    }

    @Override
    public boolean isConnecting() {
      return stream.isConnecting();
    }

    @Override
    public String failure() {
      return stream.failure();
    }

    @Override
    public boolean isRefused() {
      return stream.isRefused();
    }

    @Override
    public void close() {
      stream.close();
    }
  }
}
