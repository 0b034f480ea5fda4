package io.synod.client.internal.net;

import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.synod.client.internal.protocol.ByteStream;
import io.synod.client.internal.protocol.Endpoint;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;

/**
 * A stream of bytes over two Aeron IPC streams in the media driver of a node. The client's first
 * message takes the place of the greeting: the id of its reply stream (int32), the cluster id
 * (int64) and its name (ASCII, empty for none). The name is not verified, because a process that
 * can write to the node's shared memory has all the powers of the node.
 */
public abstract class IpcStream implements ByteStream {
  /** The channel of both directions. */
  public static final String CHANNEL = CommonContext.IPC_CHANNEL + "?term-length=256k|mtu=16k";

  /** The offsets of the fields of the first message. */
  public static final int REPLY_STREAM_OFFSET = 0;

  public static final int CLUSTER_ID_OFFSET = Integer.BYTES;
  public static final int NAME_OFFSET = CLUSTER_ID_OFFSET + Long.BYTES;

  /** The id of a reply stream is at least this. */
  public static final int MIN_REPLY_STREAM = 1 << 30;

  private static final int MIN_REQUEST_STREAM = 1 << 24;
  private static final int FRAGMENT_LIMIT = 64;

  /** Both are null until the streams are open. */
  protected ExclusivePublication publication;

  protected Image image;

  private final ControlledFragmentHandler reader = this::onFragment;
  private final BufferClaim claim = new BufferClaim();
  private ByteBuffer target;

  /** The bytes of the next fragment that have been read already. */
  private int consumed;

  private String failure;

  /** Returns the id of the stream from clients. Several nodes may share a media driver. */
  public static int requestStream(final Endpoint node) {
    return MIN_REQUEST_STREAM + node.port();
  }

  /** Continues to open the two streams, and does any other work that they need. */
  protected abstract void advance();

  @Override
  public final int read(final ByteBuffer buffer) {
    if (!isUsable() || image == null) {
      return failure == null ? 0 : END;
    }
    final int start = buffer.position();
    target = buffer;
    image.controlledPoll(reader, FRAGMENT_LIMIT);
    if (buffer.position() == start && (image.isClosed() || image.isEndOfStream())) {
      fail("the other side has closed its stream in shared memory");
      return END;
    }
    return buffer.position() - start;
  }

  @Override
  public final int write(final ByteBuffer source) {
    if (!isUsable() || publication == null) {
      return failure == null ? 0 : END;
    }
    final int length = Math.min(source.remaining(), publication.maxPayloadLength());
    long result = publication.tryClaim(length, claim);
    result = result == Publication.ADMIN_ACTION ? publication.tryClaim(length, claim) : result;
    if (result < 0) {
      return 0;
    }
    claim.buffer().putBytes(claim.offset(), source, length);
    claim.commit();
    return length;
  }

  @Override
  public final String failure() {
    return failure;
  }

  /** Ends the stream, unless it has ended already. */
  protected final void fail(final String reason) {
    failure = failure == null ? reason : failure;
  }

  private boolean isUsable() {
    try {
      if (failure == null) {
        advance();
      }
    } catch (final AeronException e) {
      fail("the node's media driver has failed: " + e.getMessage());
    }
    return failure == null;
  }

  private Action onFragment(
      final DirectBuffer buffer, final int offset, final int length, final Header header) {
    final int count = Math.min(length - consumed, target.remaining());
    buffer.getBytes(offset + consumed, target, count);
    consumed = consumed + count == length ? 0 : consumed + count;
    return consumed == 0 && (count > 0 || length == 0) ? Action.CONTINUE : Action.ABORT;
  }
}
