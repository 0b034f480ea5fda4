package io.synod.client.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.Credentials;
import io.synod.client.internal.protocol.MessageChannel;
import io.synod.codec.internal.client.KeepAliveEncoder;
import io.synod.codec.internal.client.MessageHeaderDecoder;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the keep-alives of two clients that share a driver. The first one becomes the scout. */
class IdleKeepAliveTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long EPOCH = 1;
  private static final ClientConfig CONFIG =
      new ClientConfig(
          1,
          List.of("a:1"),
          64,
          8,
          1024,
          100 * MILLISECOND,
          1000 * MILLISECOND,
          400 * MILLISECOND,
          Credentials.NONE,
          null,
          null,
          0,
          false,
          true);

  private final LeaderHintCache hints = new LeaderHintCache();
  private long nowNs;
  private final Client scout = new Client(hints);
  private final Client other = new Client(hints);
  private final Client alone = new Client(null);

  @BeforeEach
  void connect() {
    for (final Client client : List.of(scout, other, alone)) {
      client.connection.doWork(nowNs, true);
      client.connection.doWork(nowNs, true);
      client.connection.onConnected(new ConnectResponse(1, EPOCH, 1, 1, 0, 0, 0, 64, 8, 0), 0);
      assertTrue(client.connection.isConnected());
    }
  }

  @Test
  void shouldSendFewerKeepAlivesOnlyIfAScoutWatchesTheLeader() {
    run(3000);

    assertEquals(List.of(30, 3, 30), List.of(scout.keepAlives, other.keepAlives, alone.keepAlives));
    assertTrue(other.connection.isConnected());
  }

  @Test
  void shouldSendFewerKeepAlivesWhileRepliesArrive() {
    other.isIdle = false;

    for (int i = 0; i < 60; i++) {
      run(50);
      other.connection.onLeaderHeard();
    }

    assertEquals(3, other.keepAlives);
  }

  @Test
  void shouldCountTheLeadersSilenceFromTheFirstCommand() {
    run(500);
    other.isAnswered = false;
    other.isIdle = false;

    run(400);
    assertTrue(other.connection.isConnected());
    assertEquals(4, other.keepAlives);
    run(1);
    assertFalse(other.connection.isConnected());
  }

  @Test
  void shouldNoticeASilentLeaderWhileIdle() {
    other.isAnswered = false;

    run(1400);
    assertTrue(other.connection.isConnected());
    run(1);
    assertFalse(other.connection.isConnected());
  }

  @Test
  void shouldReplaceAScoutThatHasClosed() {
    scout.connection.close();

    run(2000);

    assertEquals(11, other.keepAlives);
  }

  private void run(final int milliseconds) {
    for (int i = 0; i < milliseconds; i++) {
      nowNs += MILLISECOND;
      List.of(scout, other, alone).forEach(Client::poll);
    }
  }

  /** A connection together with its network. */
  private final class Client implements Connector, LeaderConnection.Listener {
    private final LeaderHintCache cache;
    private final LeaderConnection connection;
    private boolean isIdle = true;
    private boolean isAnswered = true;
    private int keepAlives;

    Client(final LeaderHintCache cache) {
      this.cache = cache;
      connection =
          new LeaderConnection(
              CONFIG,
              this,
              () -> nowNs,
              new ConnectionEpochs(0, 0, new Random(1)),
              new IngressPublisher(new SessionToken(1, 1, 1, 0, 0), 8, false),
              null,
              this);
    }

    void poll() {
      final int before = keepAlives;
      connection.doWork(nowNs, isIdle);
      if (isAnswered && keepAlives > before) {
        connection.onAlive(EPOCH);
      }
    }

    @Override
    public Route open(final String endpoint) {
      return new CountingRoute(() -> keepAlives++);
    }

    @Override
    public LeaderHintCache leaderHints() {
      return cache;
    }

    @Override
    public void start(final EgressAdapter egress) {}

    @Override
    public int poll(final boolean hasSent) {
      return 0;
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}

    @Override
    public void onAdmitted(final ConnectResponse response) {}

    @Override
    public void onDisconnected(final String reason) {}

    @Override
    public void onSessionEnded(final String reason) {}

    @Override
    public void onEndpointsChanged(final List<String> endpoints) {}
  }

  /** Accepts every message, and reports the keep-alives. */
  private record CountingRoute(Runnable onKeepAlive, MutableDirectBuffer buffer)
      implements Route, MessageChannel {
    CountingRoute(final Runnable onKeepAlive) {
      this(onKeepAlive, new UnsafeBuffer(new byte[1024]));
    }

    @Override
    public void commit() {
      if (new MessageHeaderDecoder().wrap(buffer, 0).templateId() == KeepAliveEncoder.TEMPLATE_ID) {
        onKeepAlive.run();
      }
    }

    @Override
    public MessageChannel open(final long timeNs) {
      return this;
    }

    @Override
    public int streamId() {
      return 0;
    }

    @Override
    public boolean isConnected() {
      return true;
    }

    @Override
    public boolean isBroken(final long timeNs) {
      return false;
    }

    @Override
    public String responseEndpoint() {
      return "";
    }

    @Override
    public int maxPayloadLength() {
      return buffer.capacity();
    }

    @Override
    public long tryClaim(final int length) {
      return 1;
    }

    @Override
    public int offset() {
      return 0;
    }

    @Override
    public long offer(final DirectBuffer message, final int offset, final int length) {
      return 1;
    }

    @Override
    public long offer(
        final DirectBuffer head,
        final int headLength,
        final DirectBuffer body,
        final int offset,
        final int length) {
      return 1;
    }

    @Override
    public boolean isClosed() {
      return false;
    }

    @Override
    public void close() {}
  }
}
