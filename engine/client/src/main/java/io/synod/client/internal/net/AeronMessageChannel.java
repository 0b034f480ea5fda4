package io.synod.client.internal.net;

import io.aeron.ExclusivePublication;
import io.aeron.logbuffer.BufferClaim;
import io.synod.client.internal.driver.StreamActivity;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.client.internal.protocol.MessageChannel;
import io.synod.client.internal.protocol.SigningChannel;
import io.synod.codec.internal.frame.MessageSigner;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** A {@link MessageChannel} that sends on an exclusive Aeron publication. */
public final class AeronMessageChannel implements MessageChannel {
  private final ExclusivePublication publication;
  private final Runnable onClose;
  private final StreamActivity activity;
  private final BufferClaim claim = new BufferClaim();

  /** Wraps a publication that its driver visits in every cycle. It is closed with this channel. */
  public AeronMessageChannel(final ExclusivePublication publication) {
    this(publication, publication::close, StreamActivity.NONE);
  }

  /**
   * Wraps a UDP publication.
   *
   * @param onClose runs when the channel is closed, instead of closing the publication.
   * @param activity tells the driver that the publication has something to send.
   */
  public AeronMessageChannel(
      final ExclusivePublication publication,
      final Runnable onClose,
      final StreamActivity activity) {
    this.activity = activity;
    this.publication = publication;
    this.onClose = onClose;
  }

  /**
   * Returns a channel that signs the messages it sends through this one.
   *
   * @param signer null if messages are not signed; this channel itself is then returned.
   * @param streamId one of {@link ClientStreams}, even if Aeron uses another id, as it does for
   *     IPC.
   */
  public MessageChannel signedBy(final MessageSigner signer, final int streamId) {
    return signer == null
        ? this
        : new SigningChannel(
            this, signer, SigningChannel.stream(streamId, publication.sessionId()));
  }

  @Override
  public int maxPayloadLength() {
    return publication.maxPayloadLength();
  }

  @Override
  public long tryClaim(final int length) {
    final long position = publication.tryClaim(length, claim);
    return position > 0 ? position : offered(position);
  }

  @Override
  public MutableDirectBuffer buffer() {
    return claim.buffer();
  }

  @Override
  public int offset() {
    return claim.offset();
  }

  @Override
  public void commit() {
    claim.commit();
    activity.onOffer(publication);
  }

  @Override
  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    return offered(publication.offer(buffer, offset, length));
  }

  @Override
  public long offer(
      final DirectBuffer head,
      final int headLength,
      final DirectBuffer body,
      final int offset,
      final int length) {
    return offered(publication.offer(head, 0, headLength, body, offset, length, null));
  }

  @Override
  public long takenBytes() {
    return publication.positionLimit();
  }

  @Override
  public boolean isClosed() {
    return publication.isClosed();
  }

  @Override
  public void close() {
    onClose.run();
  }

  /** A failed attempt counts too, because the driver must send padding or raise the limit. */
  private long offered(final long position) {
    activity.onOffer(publication);
    return position;
  }
}
