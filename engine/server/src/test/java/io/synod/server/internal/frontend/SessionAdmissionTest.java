package io.synod.server.internal.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Authenticator;
import io.synod.codec.internal.client.ConnectEncoder;
import io.synod.codec.internal.client.RejectCode;
import io.synod.codec.internal.log.EntryKind;
import io.synod.server.EchoMachine;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.frontend.ClientConnection.Response;
import io.synod.server.internal.frontend.ClientConnection.State;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.rsm.BatchBuilder;
import io.synod.server.internal.rsm.CommandApplier;
import io.synod.server.internal.rsm.CommandProposer;
import io.synod.server.internal.rsm.SessionTable;
import io.synod.server.internal.startup.PackageSettings;
import java.util.List;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Drives the connections of one client through their states. The test writes the log. */
class SessionAdmissionTest {
  private static final long CLIENT_ID = 7;
  private static final long NONCE = 8;
  private static final long SESSION_ID = SessionTable.idOf(1, 0);
  private static final int LENGTH = 1024;
  private static final int WINDOW = 16;
  private static final int STREAM = 1;
  private static final String OWNER = "owner";

  private final BatchBuilder batch = new BatchBuilder(LENGTH, LENGTH);
  private Authenticator.Verdict verdict = new Authenticator.Authenticated(OWNER);
  private int authenticatorCalls;
  private ConnectionTable connections;
  private SessionAdmission admission;
  private CommandApplier applier;
  private long instance;
  private int window = WINDOW;

  @BeforeEach
  void start() {
    final FrontendSettings config =
        PackageSettings.frontend(
            NodeConfig.builder()
                .set(NodeSettings.CLUSTER_ID, 1)
                .set(NodeSettings.NODE_ID, 1)
                .set(NodeSettings.MEMBERS, "1=127.0.0.1:20000")
                .set(NodeSettings.DATA_DIR, "unused")
                .authenticator(
                    (credentials, challenge) -> {
                      authenticatorCalls++;
                      return verdict;
                    })
                .build());
    final RecordingTransport transport = new RecordingTransport();
    final FrontendCounts counts = new FrontendCounts();
    connections = new ConnectionTable(config, transport, counts, warning -> {});
    applier =
        new CommandApplier(
            new EchoMachine(),
            new ReplyBatcher(
                config, connections, new CachedNanoClock(), CommitTracer.UNTIMED, counts),
            LENGTH);
    final CommandProposer proposer = new CommandProposer(null, () -> 1, LENGTH, LENGTH);
    admission =
        new SessionAdmission(
            config,
            connections,
            transport,
            applier.sessions(),
            proposer,
            () -> 1,
            counts,
            warning -> {});
    applier.sessionListener(admission);
    admission.onLeading();
  }

  @Test
  void shouldAcceptCommandsOnlyAfterTheLogHasOpenedTheSession() {
    final ClientConnection connection = connect(0, 1, STREAM);
    assertEquals(State.PROPOSED, connection.state());
    assertEquals(0, connections.admittedCount());

    applyOpen();

    assertSame(connection, connections.findAdmitted(SESSION_ID));
    assertEquals(Response.CONNECTED, connection.response());
  }

  /**
   * A session can be requested twice. If the second entry is applied late, the client's first
   * process may have sent commands and died. Its successor would be told that none of them was
   * applied, and would reuse their sequence numbers.
   */
  @Test
  void shouldNotAdmitAResumingClientByALateSessionOpen() {
    applyOpen();
    final ClientConnection connection = connect(SESSION_ID, 2, STREAM);

    applyOpen();
    assertEquals(State.PROPOSED, connection.state());

    applyKeepAlive(2);
    assertEquals(State.ADMITTED, connection.state());
  }

  @Test
  void shouldIgnoreThePreviousStreamOfAClient() {
    final ClientConnection previous = admit();

    final ClientConnection next = connect(SESSION_ID, 2, STREAM + 1);
    applyKeepAlive(2);

    assertEquals(State.CLOSED, previous.state());
    assertEquals(List.of(next), connections.all());
    assertEquals(1, connections.admittedCount());
    assertTrue(next.acceptsMessagesFrom(STREAM + 1));
    assertFalse(next.acceptsMessagesFrom(STREAM));
  }

  @Test
  void shouldIgnoreAStreamAfterItHasLostAMessage() {
    final ClientConnection connection = admit();

    connections.onStreamEnded(STREAM);

    assertFalse(connection.acceptsMessagesFrom(STREAM));
    assertEquals(Response.REDIRECT, connection.response());
  }

  @Test
  void shouldStopServingAClientUntilItsNewEpochIsAuthenticated() {
    final ClientConnection connection = admit();
    verdict = new Authenticator.Pending();

    connect(SESSION_ID, 2, STREAM);

    assertEquals(State.UNAUTHENTICATED, connection.state());
    assertFalse(connection.acceptsMessagesFrom(STREAM));
    assertEquals(0, connections.admittedCount());
    assertEquals(List.of(), connections.pushRecipients());
  }

  @Test
  void shouldNotLetAnImpostorDisturbAnAdmittedClient() {
    final ClientConnection connection = admit();
    verdict = new Authenticator.Authenticated("impostor");

    final ClientConnection impostor = connect(SESSION_ID, 2, STREAM + 1);

    assertEquals(RejectCode.NOT_AUTHENTICATED, impostor.rejectCode());
    assertSame(connection, connections.findAdmitted(SESSION_ID));
    assertEquals(1, connection.epoch());
  }

  @Test
  void shouldAskTheAuthenticatorAboutADeniedClientOnlyInANewEpoch() {
    verdict = new Authenticator.Rejected("wrong password");
    final ClientConnection connection = connect(0, 1, STREAM);
    connection.onResponseSent();
    verdict = new Authenticator.Authenticated(OWNER);

    connect(0, 1, STREAM);
    assertEquals(State.DENIED, connection.state());
    assertEquals(Response.REJECTED, connection.response());
    assertEquals(1, authenticatorCalls);

    connect(0, 2, STREAM);
    assertEquals(State.PROPOSED, connection.state());
  }

  @Test
  void shouldRepeatAChallengeThatTheClientHasMissed() {
    verdict = new Authenticator.Challenged(new byte[] {1, 2, 3});
    final ClientConnection connection = connect(0, 1, STREAM);
    connection.onResponseSent();

    connect(0, 1, STREAM);

    assertEquals(Response.CHALLENGE, connection.response());
    assertEquals(1, authenticatorCalls);
  }

  /** An empty reason must not be replaced by an unrelated standard one. */
  @Test
  void shouldNameTheAuthenticatorIfItRejectsWithoutAReason() {
    verdict = new Authenticator.Rejected("");

    final String reason = connect(0, 1, STREAM).rejectReason();

    assertTrue(reason.contains("authenticator"), reason);
  }

  @Test
  void shouldNotOpenASessionForAnImpostorWhoUsesTheIdOfAnAdmittedClient() {
    admit();
    verdict = new Authenticator.Authenticated("impostor");

    final ClientConnection impostor = connect(0, 2, STREAM + 1);

    assertEquals(State.IDLE, impostor.state());
    assertEquals(Response.REJECTED, impostor.response());
  }

  @Test
  void shouldFenceAConnectionWithALowerEpochThanTheCurrentOne() {
    applyOpen();
    final ClientConnection current = connect(SESSION_ID, 3, STREAM);
    applyKeepAlive(3);

    final ClientConnection stale = connect(SESSION_ID, 2, STREAM + 1);

    assertEquals(State.IDLE, stale.state());
    assertEquals(Response.REDIRECT, stale.response());
    assertEquals(3, stale.latestEpoch());
    assertSame(current, connections.findAdmitted(SESSION_ID));
  }

  @Test
  void shouldFenceAWaitingConnectionIfTheLogHasAHigherEpoch() {
    applyOpen();
    applyKeepAlive(5);
    final ClientConnection connection = connect(SESSION_ID, 2, STREAM);

    applyKeepAlive(2);

    assertEquals(State.IDLE, connection.state());
    assertEquals(5, connection.latestEpoch());
  }

  @Test
  void shouldRejectAnAdmittedClientWhenItsSessionEnds() {
    final ClientConnection connection = admit();

    applyClose();

    assertEquals(RejectCode.SESSION_ENDED, connection.rejectCode());
    assertEquals(0, connections.admittedCount());
  }

  @Test
  void shouldRejectAResumingClientWhenItsSessionEnds() {
    applyOpen();
    final ClientConnection connection = connect(SESSION_ID, 2, STREAM);

    applyClose();

    assertEquals(RejectCode.SESSION_ENDED, connection.rejectCode());
  }

  @Test
  void shouldRepeatAConnectedThatTheClientHasMissed() {
    final ClientConnection connection = admit();
    connection.onResponseSent();

    connect(0, 1, STREAM);

    assertEquals(State.ADMITTED, connection.state());
    assertEquals(Response.CONNECTED, connection.response());
  }

  @Test
  void shouldAdmitAWaitingClientWhenTheNodeBecomesTheLeader() {
    admission.onFollowing();
    final ClientConnection connection = connect(0, 1, STREAM);
    assertEquals(State.AWAITING_LEADER, connection.state());

    admission.onLeading();

    assertEquals(State.PROPOSED, connection.state());
  }

  /** The client would ignore a second Connected for its epoch, so it must pick a new one. */
  @Test
  void shouldRedirectAClientThatAsksAgainInAnEpochThatWasAlreadyAnnounced() {
    final ClientConnection connection = admit();
    connection.onResponseSent();
    applyClose();
    connection.onResponseSent();

    connect(0, 1, STREAM);

    assertEquals(State.IDLE, connection.state());
    assertEquals(Response.REDIRECT, connection.response());
  }

  @Test
  void shouldRejectAnImpostorWhoResumesASessionThatHasNoConnection() {
    applyOpen();
    verdict = new Authenticator.Authenticated("impostor");

    final ClientConnection impostor = connect(SESSION_ID, 2, STREAM);

    assertEquals(State.IDLE, impostor.state());
    assertEquals(Response.REJECTED, impostor.response());
    assertEquals(RejectCode.NOT_AUTHENTICATED, impostor.rejectCode());
  }

  @Test
  void shouldTellAResumingClientThePreviousEpochInTheLog() {
    applyOpen();
    applyKeepAlive(5);
    final ClientConnection connection = connect(SESSION_ID, 7, STREAM);

    applyKeepAlive(7);

    assertEquals(5, connection.admission().previousEpoch());
  }

  @Test
  void shouldAdmitAReaderOnlyWhileTheNodeIsACaughtUpMember() {
    window = 0;
    admission.onConfiguration(2, false);
    admission.isCatchingUp(true);
    final ClientConnection reader = connect(0, 1, STREAM);
    assertEquals(Response.REDIRECT, reader.response());
    assertTrue(reader.areEndpointsDue());

    admission.isCatchingUp(false);
    assertTrue(connect(0, 1, STREAM).isConnected());
    reader.onEndpointsSent();

    admission.onConfiguration(3, true);
    assertFalse(reader.isConnected());
    assertEquals(Response.REDIRECT, reader.response());
    assertTrue(reader.areEndpointsDue());
    assertFalse(connect(0, 2, STREAM).isConnected());
  }

  @Test
  void shouldStopServingASessionIfTheNodeIsRemovedWhileItStillLeads() {
    final ClientConnection connection = admit();

    admission.onConfiguration(2, true);

    assertFalse(connection.isConnected());
    assertEquals(State.IDLE, connect(SESSION_ID, 2, STREAM).state());
  }

  private ClientConnection admit() {
    final ClientConnection connection = connect(0, 1, STREAM);
    applyOpen();
    assertEquals(List.of(connection), connections.pushRecipients());
    return connection;
  }

  /** Sends a Connect, and returns the newest connection. */
  private ClientConnection connect(final long sessionId, final long epoch, final int stream) {
    admission.onConnect(
        new ConnectRequest(
            ConnectEncoder.SCHEMA_VERSION,
            1,
            CLIENT_ID,
            NONCE,
            sessionId,
            epoch,
            window,
            true,
            "client",
            0,
            new byte[0],
            0,
            false,
            stream));
    return connections.all().get(connections.all().size() - 1);
  }

  private void applyOpen() {
    batch.appendOpen(CLIENT_ID, NONCE, 1_000_000, WINDOW, 10, OWNER);
    applyBatch();
  }

  private void applyKeepAlive(final long epoch) {
    batch.appendSessionEvent(EntryKind.SESSION_KEEP_ALIVE, SESSION_ID, epoch);
    applyBatch();
  }

  private void applyClose() {
    batch.appendSessionEvent(EntryKind.SESSION_CLOSE, SESSION_ID, 1);
    applyBatch();
  }

  private void applyBatch() {
    batch.finish(1);
    applier.apply(++instance, batch.buffer(), 0, batch.length());
    batch.clear();
  }
}
