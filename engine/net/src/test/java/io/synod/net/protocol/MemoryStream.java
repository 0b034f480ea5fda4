package io.synod.net.protocol;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/** One end of a connection in memory. */
public final class MemoryStream implements ByteStream {
  /** The bytes that this end may still write, and that each read returns at most. */
  public long writeCredit = Long.MAX_VALUE;

  public int maxRead = Integer.MAX_VALUE;
  public boolean isConnecting;
  public boolean isLocal;

  private final ArrayDeque<Byte> received = new ArrayDeque<>();
  private final MemoryStream other;
  private boolean isClosed;
  private String refusal;

  public MemoryStream() {
    other = new MemoryStream(this);
  }

  private MemoryStream(final MemoryStream other) {
    this.other = other;
  }

  public MemoryStream other() {
    return other;
  }

  /** Returns the number of bytes that have been written to this end and not read. */
  public int unread() {
    return received.size();
  }

  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public boolean isLocal() {
    return isLocal;
  }

  /** Ends the stream as a failed handshake does. */
  public void refuse(final String reason) {
    refusal = reason;
    other.close();
  }

  @Override
  public int read(final ByteBuffer target) {
    final int length = Math.min(maxRead, Math.min(target.remaining(), received.size()));
    for (int i = 0; i < length; i++) {
      target.put(received.remove());
    }
    return failure() == null || length > 0 ? length : END;
  }

  @Override
  public int write(final ByteBuffer source) {
    final int length = (int) Math.min(writeCredit, source.remaining());
    writeCredit -= length;
    for (int i = 0; i < length; i++) {
      other.received.add(source.get());
    }
    return other.isClosed ? END : length;
  }

  @Override
  public boolean isConnecting() {
    return isConnecting;
  }

  @Override
  public String failure() {
    if (isClosed || (other.isClosed && received.isEmpty())) {
      return refusal == null ? "closed" : refusal;
    }
    return null;
  }

  @Override
  public boolean isRefused() {
    return refusal != null;
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
