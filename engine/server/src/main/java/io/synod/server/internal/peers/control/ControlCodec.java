package io.synod.server.internal.peers.control;

import static io.synod.codec.frame.MessageBounds.flag;
import static io.synod.codec.frame.MessageBounds.require;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.codec.control.BootstrapDecoder;
import io.synod.codec.control.BootstrapEncoder;
import io.synod.codec.control.ControlRefusalDecoder;
import io.synod.codec.control.ControlRefusalEncoder;
import io.synod.codec.control.DescribeDecoder;
import io.synod.codec.control.DescribeEncoder;
import io.synod.codec.control.DescriptionDecoder;
import io.synod.codec.control.DescriptionEncoder;
import io.synod.codec.control.LinkDecoder;
import io.synod.codec.control.LinkEncoder;
import io.synod.codec.control.MessageHeaderDecoder;
import io.synod.codec.control.MessageHeaderEncoder;
import io.synod.codec.control.TicketDecoder;
import io.synod.codec.control.TicketEncoder;
import io.synod.codec.control.UnlistedDecoder;
import io.synod.codec.control.UnlistedEncoder;
import io.synod.codec.frame.Bytes;
import io.synod.codec.frame.MessageBounds;
import io.synod.net.protocol.Endpoint;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.server.internal.peers.cipher.KeyOffer;
import io.synod.server.internal.peers.control.ControlMessage.Bootstrap;
import io.synod.server.internal.peers.control.ControlMessage.Describe;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import io.synod.server.internal.peers.control.ControlMessage.Link;
import io.synod.server.internal.peers.control.ControlMessage.Refusal;
import io.synod.server.internal.peers.control.ControlMessage.Ticket;
import io.synod.server.internal.peers.control.ControlMessage.Unlisted;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Converts between a {@link ControlMessage} and its frame of {@code control.xml}. */
public final class ControlCodec {
  static final int MAX_REQUEST_LENGTH = 1024;
  static final int MAX_ANSWER_LENGTH = 64 * 1024;

  private static final Pattern APPLICATION = Pattern.compile("[A-Za-z0-9._$-]*");
  private static final KeyOffer NO_OFFER = new KeyOffer(0, new byte[0]);

  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final DirectBuffer buffer;
  private final MessageBounds bounds;

  private ControlCodec(final DirectBuffer buffer) {
    this.buffer = buffer;
    bounds = new MessageBounds(buffer, MessageHeaderDecoder.SCHEMA_ID);
  }

  /** Returns a message with its length in front. */
  public static ByteBuffer encode(final ControlMessage message) {
    final MutableDirectBuffer out = new ExpandableArrayBuffer();
    final int end = write(message, out);
    out.putInt(0, end - Integer.BYTES, LITTLE_ENDIAN);
    return ByteBuffer.wrap(Bytes.copy(out, 0, end));
  }

  /**
   * Decodes the bytes before the position of a buffer, which does not change.
   *
   * @return null if the message is incomplete.
   * @throws IllegalArgumentException if the message is invalid or does not fit the buffer.
   */
  public static ControlMessage decode(final ByteBuffer received) {
    if (received.position() < Integer.BYTES) {
      return null;
    }
    final int length = new UnsafeBuffer(received).getInt(0, LITTLE_ENDIAN);
    require(length >= 0 && length <= received.capacity() - Integer.BYTES);
    return received.position() < Integer.BYTES + length
        ? null
        : new ControlCodec(new UnsafeBuffer(received, Integer.BYTES, length)).read();
  }

  private static int write(final ControlMessage message, final MutableDirectBuffer out) {
    final MessageHeaderEncoder header = new MessageHeaderEncoder();
    if (message instanceof Link m) {
      return write(m, new LinkEncoder().wrapAndApplyHeader(out, Integer.BYTES, header));
    } else if (message instanceof Describe m) {
      return new DescribeEncoder()
          .wrapAndApplyHeader(out, Integer.BYTES, header)
          .number(m.number())
          .callerId(m.callerId())
          .address(m.address())
          .limit();
    } else if (message instanceof Description m) {
      return write(m, new DescriptionEncoder().wrapAndApplyHeader(out, Integer.BYTES, header));
    } else if (message instanceof Unlisted m) {
      return new UnlistedEncoder()
          .wrapAndApplyHeader(out, Integer.BYTES, header)
          .fingerprint(m.fingerprint())
          .removed(bit(m.isRemoved()))
          .limit();
    } else if (message instanceof Bootstrap m) {
      return new BootstrapEncoder()
          .wrapAndApplyHeader(out, Integer.BYTES, header)
          .order(bit(m.isOrder()))
          .limit();
    } else if (message instanceof Ticket m) {
      return write(m, new TicketEncoder().wrapAndApplyHeader(out, Integer.BYTES, header));
    }
    return new ControlRefusalEncoder()
        .wrapAndApplyHeader(out, Integer.BYTES, header)
        .reason(((Refusal) message).reason())
        .limit();
  }

  private static int write(final Link link, final LinkEncoder out) {
    final KeyOffer offer = link.offer() == null ? NO_OFFER : link.offer();
    out.from(link.from()).to(link.to()).associationId(offer.associationId());
    return out.putKey(offer.key(), 0, offer.key().length).limit();
  }

  private static int write(final Description cluster, final DescriptionEncoder out) {
    out.clusterId(cluster.clusterId())
        .settled(bit(cluster.isSettled()))
        .ready(bit(cluster.isReady()));
    final byte[] origin = ConfigurationCodec.encode(cluster.origin());
    final byte[] latest = ConfigurationCodec.encode(cluster.latest());
    return out.application(cluster.application())
        .putOrigin(origin, 0, origin.length)
        .putLatest(latest, 0, latest.length)
        .limit();
  }

  private static int write(final Ticket ticket, final TicketEncoder out) {
    out.settingsChecksum(ticket.agreed()).nodeId(ticket.nodeId());
    return out.members(ticket.members()).limit();
  }

  private static short bit(final boolean value) {
    return (short) (value ? 1 : 0);
  }

  private ControlMessage read() {
    return switch (bounds.templateId()) {
      case LinkDecoder.TEMPLATE_ID -> link();
      case DescribeDecoder.TEMPLATE_ID -> describe();
      case DescriptionDecoder.TEMPLATE_ID -> description();
      case UnlistedDecoder.TEMPLATE_ID -> unlisted();
      case BootstrapDecoder.TEMPLATE_ID -> bootstrap();
      case TicketDecoder.TEMPLATE_ID -> ticket();
      case ControlRefusalDecoder.TEMPLATE_ID -> refusal();
      default -> throw bounds.unknownTemplate();
    };
  }

  private Link link() {
    bounds.block(LinkDecoder.BLOCK_LENGTH).data(1);
    final LinkDecoder in = new LinkDecoder().wrapAndApplyHeader(buffer, 0, header);
    final byte[] key = copy(in::wrapKey);
    require(key.length == 0 || key.length == KeyOffer.KEY_LENGTH);
    return new Link(
        in.from(), in.to(), key.length == 0 ? null : new KeyOffer(in.associationId(), key));
  }

  private Describe describe() {
    bounds.block(DescribeDecoder.BLOCK_LENGTH).data(1);
    final DescribeDecoder in = new DescribeDecoder().wrapAndApplyHeader(buffer, 0, header);
    require(in.number() >= 0);
    final String address = in.address();
    return new Describe(
        in.callerId(), address.isEmpty() ? "" : Endpoint.parse(address).toString(), in.number());
  }

  private Description description() {
    bounds.block(DescriptionDecoder.BLOCK_LENGTH).data(3);
    final DescriptionDecoder in = new DescriptionDecoder().wrapAndApplyHeader(buffer, 0, header);
    final String application = in.application();
    require(in.clusterId() >= 0 && APPLICATION.matcher(application).matches());
    return new Description(
        in.clusterId(),
        application,
        configuration(copy(in::wrapOrigin)),
        configuration(copy(in::wrapLatest)),
        flag(in.settled()),
        flag(in.ready()));
  }

  private Unlisted unlisted() {
    bounds.block(UnlistedDecoder.BLOCK_LENGTH);
    final UnlistedDecoder in = new UnlistedDecoder().wrapAndApplyHeader(buffer, 0, header);
    return new Unlisted(in.fingerprint(), flag(in.removed()));
  }

  private Bootstrap bootstrap() {
    bounds.block(BootstrapDecoder.BLOCK_LENGTH);
    return new Bootstrap(
        flag(new BootstrapDecoder().wrapAndApplyHeader(buffer, 0, header).order()));
  }

  private Ticket ticket() {
    bounds.block(TicketDecoder.BLOCK_LENGTH).data(1);
    final TicketDecoder in = new TicketDecoder().wrapAndApplyHeader(buffer, 0, header);
    return new Ticket(in.nodeId(), in.members(), in.settingsChecksum());
  }

  private Refusal refusal() {
    bounds.block(ControlRefusalDecoder.BLOCK_LENGTH).data(1);
    return new Refusal(new ControlRefusalDecoder().wrapAndApplyHeader(buffer, 0, header).reason());
  }

  private static Configuration configuration(final byte[] bytes) {
    final Configuration configuration = ConfigurationCodec.decode(bytes);
    // An invalid address must be refused here, because it would stop the node's thread.
    configuration.peers().forEach(member -> Endpoint.parse(member.address()));
    return configuration;
  }

  private static byte[] copy(final Consumer<DirectBuffer> field) {
    final DirectBuffer view = new UnsafeBuffer();
    field.accept(view);
    return Bytes.copy(view, 0, view.capacity());
  }
}
