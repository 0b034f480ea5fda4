package io.synod.server;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import io.synod.server.internal.peers.transport.RawFrames;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.agrona.CloseHelper;
import org.agrona.concurrent.status.Position;

/**
 * Sends hostile datagrams to every port of the media drivers in this process.
 *
 * <p>It plays the strongest attacker. It reads the session ids and positions of live streams from
 * the drivers, and it spoofs source addresses by sending through the drivers' own sockets.
 */
final class DatagramFuzzer implements AutoCloseable {
  private static final int DATAGRAMS_PER_VICTIM = 2000;
  private static final int[] EXTREMES = {
    0,
    1,
    -1,
    8,
    31,
    32,
    -32,
    64,
    1 << 16,
    1 << 20,
    1 << 28,
    1 << 30,
    -1 << 20,
    0x7FFFFFE0,
    Integer.MAX_VALUE,
    Integer.MIN_VALUE
  };

  /** A stream, the position of its sender, and the sockets at its two ends. */
  private record Stream(
      RawFrames frames,
      int termLength,
      long position,
      long receiverId,
      DatagramChannel sender,
      DatagramChannel receiver) {}

  private final Random random;
  private final List<MediaDriver> drivers = new ArrayList<>();
  private final List<Stream> streams = new ArrayList<>();
  private final DatagramChannel outsider;
  private long sent;

  /** Attacks the drivers that are embedded in some nodes. */
  DatagramFuzzer(final long seed, final List<Object> owners) throws IOException {
    random = new Random(seed);
    outsider = DatagramChannel.open();
    outsider.configureBlocking(false);
    final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    owners.forEach(owner -> findDrivers(owner, seen));
  }

  int driverCount() {
    return drivers.size();
  }

  long sent() {
    return sent;
  }

  /** Reads the drivers' streams again. Keeps the former ones while all are being set up again. */
  void survey() {
    final List<Stream> found = new ArrayList<>();
    for (final MediaDriver from : drivers) {
      for (final NetworkPublication publication :
          (NetworkPublication[]) get(from, "ctx.senderProxy.sender.networkPublications")) {
        drivers.forEach(to -> addStreams(publication, to, found));
      }
    }
    if (!found.isEmpty()) {
      streams.clear();
      streams.addAll(found);
    }
  }

  /** Sends a few datagrams. */
  void attack() {
    final Stream stream = streams.get(random.nextInt(streams.size()));
    // Spoofed frames soon break a stream. They hit one at a time, so that others carry traffic.
    final Stream victim = streams.get((int) (sent / DATAGRAMS_PER_VICTIM % streams.size()));
    switch (random.nextInt(8)) {
      case 0, 1 -> send(victim.sender(), mutate(toReceiver(victim)), victim.receiver());
      case 2, 3 -> send(victim.receiver(), mutate(toSender(victim)), victim.sender());
      case 4 -> send(outsider, mutate(toSender(stream)), stream.sender());
      case 5 -> send(outsider, mutate(toReceiver(stream)), stream.receiver());
      default -> attackOwnStream(stream);
    }
  }

  @Override
  public void close() {
    CloseHelper.close(outsider);
  }

  /** Opens streams of its own on the port, as a sender without any knowledge can. */
  private void attackOwnStream(final Stream real) {
    final int session = random.nextInt(4) == 0 ? random.nextInt() : random.nextInt(2);
    final RawFrames frames = new RawFrames(session, real.frames().streamId(), 0);
    final Stream own = new Stream(frames, 1 << 16, 0, 0, outsider, real.receiver());
    send(outsider, mutate(frames.setup(own.termLength())), own.receiver());
    send(outsider, mutate(toReceiver(own)), own.receiver());
  }

  private ByteBuffer toReceiver(final Stream stream) {
    final RawFrames frames = stream.frames();
    final long position = near(stream);
    final int termId = termId(stream, position);
    final int offset = (int) position & (stream.termLength() - 1);
    final int length = 32 * (1 + random.nextInt(8));
    return switch (random.nextInt(10)) {
      case 0 -> frames.setup(termId, offset, 1 << random.nextInt(31));
      case 1 -> frames.heartbeat(termId, offset);
      case 2 -> frames.padding(termId, offset, random.nextBoolean() ? length : 32 * length);
      case 3 -> frames.roundTrip();
      case 4, 5 ->
          RawFrames.join(
              data(frames, termId, offset, length), data(frames, termId, offset + length, 64));
      default -> data(frames, termId, offset, length);
    };
  }

  /** Wherever a reader could land in the payload, it finds a hostile frame length. */
  private ByteBuffer data(
      final RawFrames frames, final int termId, final int offset, final int length) {
    final ByteBuffer datagram = frames.data(termId, offset, length, length);
    for (int at = RawFrames.HEADER_LENGTH; at < length; at += RawFrames.HEADER_LENGTH) {
      datagram.putInt(at, extreme()).putInt(at + 4, 0x0001C000);
    }
    return random.nextInt(4) == 0 ? datagram.put(5, (byte) (random.nextInt(4) << 6)) : datagram;
  }

  private ByteBuffer toSender(final Stream stream) {
    final RawFrames frames = stream.frames();
    final long position = near(stream);
    final int termId = termId(stream, position);
    final int offset = (int) position & (stream.termLength() - 1);
    final long receiverId = random.nextBoolean() ? stream.receiverId() : random.nextLong();
    return switch (random.nextInt(16)) {
      case 0 -> frames.error(receiverId, extreme());
      case 1 -> frames.roundTrip();
      case 2 -> frames.responseSetup(random.nextInt());
      case 3 -> frames.setupRequest();
      case 4, 5, 6, 7, 8 -> frames.status(termId, offset, extreme(), receiverId);
      default -> frames.nak(termId, offset, extreme());
    };
  }

  private ByteBuffer mutate(final ByteBuffer datagram) {
    final int length = datagram.limit();
    switch (random.nextInt(8)) {
      case 0, 1 -> datagram.putInt(4 * random.nextInt(Math.min(length / 4, 12)), extreme());
      case 2 -> datagram.put(random.nextInt(Math.min(length, 48)), (byte) random.nextInt());
      case 3 -> datagram.limit(random.nextInt(length + 1));
      case 4 -> {
        return RawFrames.join(datagram, RawFrames.allocate(random.nextInt(64)));
      }
      default -> {
        // Well-formed frames get furthest.
      }
    }
    return datagram;
  }

  private long near(final Stream stream) {
    final int range = random.nextInt(16) == 0 ? stream.termLength() / 16 : 32;
    return stream.position() + 32L * (random.nextInt(2 * range) - range);
  }

  private int extreme() {
    return EXTREMES[random.nextInt(EXTREMES.length)];
  }

  private static int termId(final Stream stream, final long position) {
    return stream.frames().initialTermId()
        + (int) Math.floorDiv(position, (long) stream.termLength());
  }

  private void send(final DatagramChannel from, final ByteBuffer bytes, final DatagramChannel to) {
    try {
      final int port = ((InetSocketAddress) to.getLocalAddress()).getPort();
      if (from.isConnected()) {
        from.write(bytes);
      } else {
        from.send(bytes, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      }
      sent++;
    } catch (final IOException ignored) {
      // A driver has closed the socket since the last survey.
    }
  }

  private static void addStreams(
      final NetworkPublication publication, final MediaDriver to, final List<Stream> found) {
    for (final PublicationImage image :
        (PublicationImage[]) get(to, "ctx.receiverProxy.receiver.publicationImages")) {
      if (image.sessionId() == publication.sessionId()
          && image.streamId() == publication.streamId()) {
        final int initialTermId = (int) get(publication, "initialTermId");
        found.add(
            new Stream(
                new RawFrames(image.sessionId(), image.streamId(), initialTermId),
                (int) get(publication, "termBufferLength"),
                ((Position) get(publication, "senderPosition")).getVolatile(),
                (long) get(image, "channelEndpoint.receiverId"),
                (DatagramChannel) get(publication, "channelEndpoint.sendDatagramChannel"),
                (DatagramChannel) get(image, "channelEndpoint.sendDatagramChannel")));
      }
    }
  }

  private void findDrivers(final Object object, final Set<Object> seen) {
    if (object == null || !seen.add(object)) {
      return;
    }
    if (object instanceof MediaDriver driver) {
      drivers.add(driver);
    } else if (object.getClass().getName().startsWith("io.synod.")) {
      for (final Field field : object.getClass().getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          findDrivers(read(object, field), seen);
        }
      }
    }
  }

  /** Follows a path of private fields. */
  private static Object get(final Object root, final String path) {
    Object object = root;
    for (final String name : path.split("\\.", -1)) {
      object = read(object, field(object.getClass(), name));
    }
    return object;
  }

  private static Field field(final Class<?> type, final String name) {
    try {
      return type.getDeclaredField(name);
    } catch (final NoSuchFieldException e) {
      return field(type.getSuperclass(), name);
    }
  }

  private static Object read(final Object object, final Field field) {
    try {
      field.setAccessible(true);
      return field.get(object);
    } catch (final IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
