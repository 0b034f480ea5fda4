package io.synod.client.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.ConnectionListener;
import io.synod.client.Credentials;
import io.synod.client.internal.protocol.MessageChannel;
import io.synod.codec.internal.client.RejectCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Runs the core on a network in which no node can be reached. */
class ClientCoreTest {
  private static final long MILLISECOND = 1_000_000;

  private final List<String> opened = new ArrayList<>();
  private int closed;
  private long nowNs;

  @Test
  void shouldTryEachNodeInTurnAndReportWhyItFailed() {
    final ClientCore client = newClient(Credentials.NONE);

    pollFor(client, 1000);

    assertEquals(List.of("a:1", "b:1"), opened);
    assertEquals("cannot send to b:1: unreachable", client.connectionProblem());
    client.close();
    assertEquals(2, closed);
  }

  @Test
  void shouldCloseTheRouteIfTheCredentialsAreInvalid() {
    final ClientCore client = newClient(challenge -> new byte[Credentials.MAX_LENGTH + 1]);

    pollFor(client, 1000);

    assertTrue(client.connectionProblem().contains("credentials are too long"));
    assertTrue(closed > 0);
    assertEquals(opened.size(), closed);
  }

  /** The search during a failover also asks the seeds, whose addresses may have been reused. */
  @Test
  void shouldNotGiveUpIfTheAddressOfARemovedNodeBelongsToAnotherCluster() {
    final ConnectionEpochs epochs = new ConnectionEpochs(0, 0, new Random(1));
    final LeaderConnection connection =
        new LeaderConnection(
            config(Credentials.NONE),
            new DeadNetwork(),
            () -> nowNs,
            epochs,
            null,
            null,
            new Ignoring());
    connection.onEndpoints(new Endpoints(0, 2, "b:1", List.of("b:1"), 1));
    while (opened.size() < 2) {
      nowNs += MILLISECOND;
      connection.doWork(nowNs, true);
    }

    connection.onRejected(0, 1 + opened.indexOf("a:1"), RejectCode.OTHER_CLUSTER, "");
    assertFalse(connection.isPermanentlyRejected());
    connection.onRejected(0, 1 + opened.indexOf("b:1"), RejectCode.OTHER_CLUSTER, "");
    assertTrue(connection.isPermanentlyRejected());
  }

  private void pollFor(final ClientCore client, final int milliseconds) {
    for (int i = 0; i < milliseconds; i++) {
      nowNs += MILLISECOND;
      client.poll();
    }
  }

  private static ClientConfig config(final Credentials credentials) {
    return new ClientConfig(
        1,
        List.of("a:1", "b:1"),
        64,
        8,
        1024,
        100 * MILLISECOND,
        0,
        400 * MILLISECOND,
        credentials,
        null,
        null,
        0,
        false,
        true);
  }

  private ClientCore newClient(final Credentials credentials) {
    return new ClientCore(
        config(credentials),
        new ClientListeners(null, null, null, ConnectionListener.NONE),
        new DeadNetwork(),
        () -> nowNs,
        () -> nowNs,
        new Random(1));
  }

  private static final class Ignoring implements LeaderConnection.Listener {
    @Override
    public void onAdmitted(final ConnectResponse response) {}

    @Override
    public void onDisconnected(final String reason) {}

    @Override
    public void onSessionEnded(final String reason) {}

    @Override
    public void onEndpointsChanged(final List<String> endpoints) {}
  }

  private final class DeadNetwork implements Connector {
    @Override
    public void start(final EgressAdapter egress) {}

    @Override
    public Route open(final String endpoint) {
      opened.add(endpoint);
      return new DeadRoute();
    }

    @Override
    public int poll(final boolean hasSent) {
      return 0;
    }

    @Override
    public void flush() {}

    @Override
    public LeaderHintCache leaderHints() {
      return null;
    }

    @Override
    public void close() {}
  }

  private final class DeadRoute implements Route {
    @Override
    public MessageChannel open(final long timeNs) throws RouteException {
      throw new RouteException("unreachable", null);
    }

    @Override
    public int streamId() {
      return 0;
    }

    @Override
    public boolean isConnected() {
      return false;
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
    public void close() {
      closed++;
    }
  }
}
