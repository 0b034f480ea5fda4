package io.synod.server.internal.control;

import io.synod.client.internal.protocol.Endpoint;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.ConfigurationCodec;
import io.synod.server.internal.cipher.KeyOffer;
import io.synod.server.internal.control.ControlMessage.Bootstrap;
import io.synod.server.internal.control.ControlMessage.Describe;
import io.synod.server.internal.control.ControlMessage.Description;
import io.synod.server.internal.control.ControlMessage.Link;
import io.synod.server.internal.control.ControlMessage.Refusal;
import io.synod.server.internal.control.ControlMessage.Ticket;
import io.synod.server.internal.control.ControlMessage.Unlisted;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The encoding of a {@link ControlMessage}: its length, its type, and its fields in the order of
 * their declaration. Numbers and flags take 32 bits and are little-endian; a cluster id takes 64. A
 * text, a key, a configuration or a list is preceded by its length. A later version may append
 * fields, which this one ignores.
 */
public final class ControlCodec {
  static final int MAX_REQUEST_LENGTH = 1024;
  static final int MAX_ANSWER_LENGTH = 64 * 1024;

  private static final int LINK = 1;
  private static final int DESCRIBE = 2;
  private static final int DESCRIPTION = 3;
  private static final int UNLISTED = 4;
  private static final int BOOTSTRAP = 5;
  private static final int TICKET = 6;
  private static final int REFUSAL = 7;

  private static final int MAX_NODE_ID = 0xFFFF;
  private static final Pattern APPLICATION = Pattern.compile("[A-Za-z0-9._$-]*");

  private final ByteBuffer bytes;

  private ControlCodec(final ByteBuffer bytes) {
    this.bytes = bytes.order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns a message with its length in front. */
  public static ByteBuffer encode(final ControlMessage message) {
    final byte[] array = new byte[MAX_ANSWER_LENGTH];
    final ControlCodec out = new ControlCodec(ByteBuffer.wrap(array));
    out.put(0).putFields(message);
    final int length = out.bytes.position();
    out.bytes.putInt(0, length - Integer.BYTES);
    return ByteBuffer.wrap(Arrays.copyOf(array, length));
  }

  /**
   * Decodes the bytes before the position of a buffer, which does not change.
   *
   * @return null if the message is incomplete.
   * @throws IllegalArgumentException if the message is invalid or does not fit the buffer.
   */
  public static ControlMessage decode(final ByteBuffer received) {
    final ControlCodec in = new ControlCodec(received.duplicate().flip());
    if (in.bytes.remaining() < Integer.BYTES) {
      return null;
    }
    final int length = in.number(received.capacity() - Integer.BYTES);
    if (in.bytes.remaining() < length) {
      return null;
    }
    in.bytes.limit(Integer.BYTES + length);
    try {
      return in.fields();
    } catch (final BufferUnderflowException e) {
      throw new IllegalArgumentException("the message is truncated", e);
    }
  }

  private void putFields(final ControlMessage message) {
    if (message instanceof Link m) {
      put(LINK).put(m.from()).put(m.to()).put(m.offer() != null);
      if (m.offer() != null) {
        put(m.offer().associationId()).put(m.offer().key());
      }
    } else if (message instanceof Describe m) {
      put(DESCRIBE).put(m.callerId()).put(m.address()).put(m.number());
    } else if (message instanceof Description m) {
      put(DESCRIPTION).bytes.putLong(m.clusterId());
      put(m.application()).put(ConfigurationCodec.encode(m.origin()));
      put(ConfigurationCodec.encode(m.latest())).put(m.isSettled()).put(m.heard().size());
      m.heard().forEach(this::put);
      put(m.isReady());
    } else if (message instanceof Unlisted m) {
      put(UNLISTED).put(m.fingerprint()).put(m.isRemoved());
    } else if (message instanceof Bootstrap m) {
      put(BOOTSTRAP).put(m.ticketId());
    } else if (message instanceof Ticket m) {
      put(TICKET).put(m.id()).put(m.nodeId()).put(m.members()).put(m.terms());
    } else {
      put(REFUSAL).put(((Refusal) message).reason());
    }
  }

  private ControlMessage fields() {
    final int type = bytes.getInt();
    return switch (type) {
      case LINK -> new Link(nodeId(), nodeId(), flag() ? offer() : null);
      case DESCRIBE -> new Describe(nodeId(), address(), number(Integer.MAX_VALUE));
      case DESCRIPTION -> description();
      case UNLISTED -> new Unlisted(bytes.getInt(), flag());
      case BOOTSTRAP -> new Bootstrap(text());
      case TICKET -> new Ticket(text(), nodeId(), text(), bytes.getInt());
      case REFUSAL -> new Refusal(text());
      default ->
          throw new IllegalArgumentException(
              "the message has the type " + type + ", which only a newer build knows");
    };
  }

  private Description description() {
    final long clusterId = bytes.getLong();
    final String application = text();
    require(clusterId >= 0 && APPLICATION.matcher(application).matches());
    return new Description(
        clusterId, application, configuration(), configuration(), flag(), nodeIds(), flag());
  }

  private Configuration configuration() {
    final Configuration configuration = ConfigurationCodec.decode(array());
    // An invalid address must be refused here, because it would stop the node's thread.
    configuration.peers().forEach(member -> Endpoint.parse(member.address()));
    return configuration;
  }

  private KeyOffer offer() {
    final KeyOffer offer = new KeyOffer(bytes.getInt(), array());
    require(offer.key().length == KeyOffer.KEY_LENGTH);
    return offer;
  }

  private String address() {
    final String text = text();
    return text.isEmpty() ? text : Endpoint.parse(text).toString();
  }

  private List<Integer> nodeIds() {
    final List<Integer> ids = new ArrayList<>();
    for (int count = number(MAX_NODE_ID); count > 0; count--) {
      ids.add(nodeId());
    }
    return List.copyOf(ids);
  }

  private String text() {
    return new String(array(), StandardCharsets.UTF_8);
  }

  private byte[] array() {
    final byte[] array = new byte[number(bytes.remaining())];
    bytes.get(array);
    return array;
  }

  private int nodeId() {
    return number(MAX_NODE_ID);
  }

  private boolean flag() {
    return number(1) == 1;
  }

  private int number(final int max) {
    final int value = bytes.getInt();
    require(value >= 0 && value <= max);
    return value;
  }

  private static void require(final boolean isValid) {
    if (!isValid) {
      throw new IllegalArgumentException("the message has an invalid length or field");
    }
  }

  private ControlCodec put(final int value) {
    bytes.putInt(value);
    return this;
  }

  private ControlCodec put(final boolean value) {
    return put(value ? 1 : 0);
  }

  private ControlCodec put(final String text) {
    return put(text.getBytes(StandardCharsets.UTF_8));
  }

  private ControlCodec put(final byte[] array) {
    bytes.putInt(array.length).put(array);
    return this;
  }
}
