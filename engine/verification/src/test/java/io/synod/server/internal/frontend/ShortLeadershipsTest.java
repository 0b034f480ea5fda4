package io.synod.server.internal.frontend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.Publication;
import io.synod.api.Authenticator.Authenticated;
import io.synod.api.Authenticator.Pending;
import io.synod.client.internal.protocol.MessageChannel;
import io.synod.codec.internal.client.ConnectedDecoder;
import io.synod.codec.internal.client.KeepAliveAckDecoder;
import io.synod.codec.internal.client.KeepAliveEncoder;
import io.synod.codec.internal.client.MessageHeaderDecoder;
import io.synod.codec.internal.client.MessageHeaderEncoder;
import io.synod.codec.internal.client.RedirectDecoder;
import io.synod.codec.internal.client.RejectedDecoder;
import io.synod.codec.internal.frame.FrameWriter;
import io.synod.codec.internal.log.EntryKind;
import io.synod.paxos.internal.Ballot;
import io.synod.paxos.internal.MemoryVoteStore;
import io.synod.paxos.internal.PeerSender;
import io.synod.paxos.internal.Replica;
import io.synod.paxos.internal.ReplicaListener;
import io.synod.paxos.internal.ValueView;
import io.synod.paxos.internal.VoteRanges;
import io.synod.server.EchoMachine;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.rsm.BatchBuilder;
import io.synod.server.internal.rsm.CommandApplier;
import io.synod.server.internal.rsm.CommandProposer;
import io.synod.server.internal.startup.PackageSettings;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks the responses that node 1 sends to a client while it gains and loses leadership. The test
 * plays the client and node 2 step by step. Time passes only for the sessions.
 */
class ShortLeadershipsTest implements ReplicaListener {
  private static final long NO_SESSION = 0;
  private static final long FAR_SESSION = 1L << 40;
  private static final int LENGTH = 1024;
  private static final int VALUE_LENGTH = 64;
  private static final long CLIENT = 7;
  private static final int WINDOW = 16;
  private static final String UNDECIDED = "?";

  private final Client client = new Client();
  private Replica replica;
  private ClientFrontend frontend;
  private CommandProposer proposer;
  private CommandApplier applier;
  private long heartbeatSequence;
  private long nowNs = 1;

  @BeforeEach
  void start() {
    final NodeConfig config =
        NodeConfig.builder()
            .set(NodeSettings.CLUSTER_ID, 1)
            .set(NodeSettings.NODE_ID, 1)
            .set(NodeSettings.MEMBERS, "1=127.0.0.1:20000,2=127.0.0.1:20010,3=127.0.0.1:20020")
            .set(NodeSettings.DATA_DIR, "unused")
            .authenticator(
                (credentials, challenge) -> {
                  final String name = new String(credentials, UTF_8);
                  return name.equals(UNDECIDED) ? new Pending() : new Authenticated(name);
                })
            .build();
    final PeerSender acceptAll =
        (PeerSender)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PeerSender.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("heartbeat")) {
                    heartbeatSequence = (long) arguments[4];
                  }
                  return true;
                });
    replica =
        new Replica(
            config.replicaSettings(), acceptAll, new MemoryVoteStore(false), this, new Random(1));
    frontend =
        new ClientFrontend(
            PackageSettings.frontend(config), client, CommitTracer.UNTIMED, warning -> {});
    proposer = new CommandProposer(replica, () -> nowNs, VALUE_LENGTH, LENGTH);
    applier = new CommandApplier(new EchoMachine(), frontend.replies(), LENGTH);
    frontend.start(applier, proposer, null, () -> nowNs, (to, segment) -> false, new Random(1));
    replica.start(0);
    lead();
    choose();
  }

  @Test
  void shouldNotEndASessionThatItsSuccessorMayHaveOpened() {
    connect(FAR_SESSION, 1);
    assertEquals(List.of(), client.responses);

    replica.onReject(2, replica.ballot(), successor());
    run();
    assertEquals(List.of("redirected 1"), client.responses);
  }

  /** Session ids can be guessed, and another client may be about to open this session. */
  @Test
  void shouldProposeNothingForASessionThatMayStillAppear() {
    final long lastInstance = replica.tail();

    connect(FAR_SESSION, 1);

    assertEquals(lastInstance, replica.tail());
  }

  @Test
  void shouldEndASessionBeyondItsLogOnceAQuorumHasConfirmedIt() {
    connect(FAR_SESSION, 1);
    replica.onAccepted(2, 1, replica.ballot(), replica.tail(), 0, heartbeatSequence);
    run();
    assertEquals(List.of("SESSION_ENDED"), client.responses);
  }

  @Test
  void shouldRedirectAnAdmittedClientIfAHigherEpochFollowsInTheLog() {
    connect(NO_SESSION, 1);
    choose();
    connect(client.sessionId, 2);
    final BatchBuilder later = new BatchBuilder(LENGTH, LENGTH);
    later.appendSessionEvent(EntryKind.SESSION_KEEP_ALIVE, client.sessionId, 3);
    later.finish(1);
    final long open = replica.tail();
    replica.onAccept(2, successor(), open, open + 1, open - 1, later.buffer(), 0, later.length());
    connect(client.sessionId, 2);
    client.responses.clear();

    lead();
    choose();

    assertEquals(List.of("redirected 2"), client.responses);
    connect(client.sessionId, 4);
    choose();
    assertEquals(List.of("redirected 2", "connected 4"), client.responses);
  }

  @Test
  void shouldNotReadmitAClientInTheSameEpochBeforeItIsRedirected() {
    connect(NO_SESSION, 1);
    choose();
    client.isFull = true;
    replica.stepDown();
    connect(NO_SESSION, 1);

    lead();
    choose();
    client.isFull = false;
    run();

    assertEquals(List.of("connected 1", "redirected 1"), client.responses);

    // The client has now been redirected. If it still uses this epoch, it never received Connected.
    connect(NO_SESSION, 1);
    choose();
    assertEquals(List.of("connected 1", "redirected 1", "connected 1"), client.responses);
  }

  @Test
  void shouldNotExpireTheSessionOfAClientThatWaitsForTheLog() {
    connect(NO_SESSION, 1);
    choose();
    while (nowNs < TimeUnit.SECONDS.toNanos(30)) {
      nowNs += TimeUnit.MILLISECONDS.toNanos(100);
      connect(client.sessionId, 2);
    }

    choose();

    assertEquals(List.of("connected 1", "connected 2"), client.responses);
  }

  @Test
  void shouldExpireADeadSessionAlthoughItStallsNowAndThen() {
    connect(NO_SESSION, 1);
    for (int i = 0; i < 200; i++) {
      choose();
      nowNs += TimeUnit.MILLISECONDS.toNanos(i % 20 == 0 ? 400 : 100);
    }

    assertEquals(1, applier.expired());
  }

  @Test
  void shouldGiveAClientTimeToComeBackAfterALongStall() {
    connect(NO_SESSION, 1);
    choose();
    frontend.close();
    nowNs += TimeUnit.MINUTES.toNanos(1);
    for (int i = 0; i < 50; i++) {
      choose();
      nowNs += TimeUnit.MILLISECONDS.toNanos(100);
    }

    assertEquals(1, applier.sessions().size());
  }

  @Test
  void shouldExpireNoSessionWhileManyClientsAreStillReconnecting() {
    final long[] sessions = new long[200];
    for (int i = 0; i < sessions.length; i++) {
      connect(i, NO_SESSION, 1, WINDOW, "127.0.0.1:1", "");
      choose();
      sessions[i] = client.sessionId;
    }
    replica.stepDown();
    lead();
    choose();

    // Ten clients reconnect per second, for two timeouts. The last one never does.
    for (int reconnected = 0; reconnected < 2 * sessions.length; reconnected++) {
      nowNs += TimeUnit.MILLISECONDS.toNanos(100);
      if (reconnected < sessions.length - 1) {
        connect(reconnected, sessions[reconnected], 2, WINDOW, "127.0.0.1:1", "");
        assertEquals(0, applier.expired());
      }
      choose();
      for (int i = 0; i < Math.min(reconnected, sessions.length - 1); i++) {
        keepAlive(sessions[i]);
      }
    }

    assertEquals(1, applier.expired());
  }

  @Test
  void shouldAdmitASessionHoweverManyClientsAreReadOnly() {
    for (int reader = 100; reader < 1300; reader++) {
      nowNs += TimeUnit.MILLISECONDS.toNanos(1);
      connect(reader, NO_SESSION, 1, 0, "127.0.0.1:1", "");
    }
    client.responses.clear();

    connect(NO_SESSION, 2);
    choose();

    assertEquals(List.of("connected 2"), client.responses);
  }

  @Test
  void shouldAdmitTheOwnerWhileAnotherPrincipalAuthenticatesAHigherEpoch() {
    connect(NO_SESSION, 1);
    choose();
    frontend.close();
    replica.stepDown();
    connect(CLIENT, client.sessionId, 100, WINDOW, "127.0.0.1:2", "thief");
    connect(CLIENT, client.sessionId, 101, WINDOW, "127.0.0.1:2", UNDECIDED);
    lead();
    choose();
    client.responses.clear();

    connect(client.sessionId, 2);
    choose();

    assertEquals(List.of("connected 2"), client.responses);
  }

  @Override
  public void onChosen(final long instance, final long ballot, final ValueView value) {
    applier.apply(instance, value.buffer(), value.offset(), value.length());
  }

  @Override
  public void onLeading(final long ballot) {
    frontend.onLeading(ballot);
  }

  @Override
  public void onFollowing(final int leader, final long ballot) {
    proposer.drop();
    frontend.onFollowing(leader);
  }

  @Override
  public void onSnapshotNeeded(final int node) {}

  private long successor() {
    return Ballot.of(Ballot.round(replica.ballot()) + 1, 2);
  }

  private void lead() {
    replica.campaign();
    run();
    replica.onPromise(2, 1, replica.ballot(), 0, 0, 0, 1, new VoteRanges());
    run();
  }

  private void choose() {
    replica.onAccepted(2, 1, replica.ballot(), replica.tail(), 0, 0);
    run();
  }

  private void connect(final long sessionId, final long epoch) {
    connect(CLIENT, sessionId, epoch, WINDOW, "127.0.0.1:1", "");
  }

  private void connect(
      final long id,
      final long sessionId,
      final long epoch,
      final int window,
      final String at,
      final String principal) {
    final int version = MessageHeaderDecoder.SCHEMA_VERSION;
    final byte[] name = principal.getBytes(UTF_8);
    frontend.onConnect(
        new ConnectRequest(
            version, 1, id, 8, sessionId, epoch, window, false, at, 0, name, 0, false, 1));
    run();
  }

  private void keepAlive(final long sessionId) {
    final int length = MessageHeaderEncoder.ENCODED_LENGTH + KeepAliveEncoder.BLOCK_LENGTH;
    final UnsafeBuffer message = new UnsafeBuffer(new byte[length]);
    new KeepAliveEncoder()
        .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
        .sessionId(sessionId);
    new FrameWriter().put(1, message, 0, length);
    frontend.onMessage(1, message, 0, length);
  }

  private void run() {
    for (int i = 0; i < 10; i++) {
      frontend.tick(nowNs, replica.leaderId());
      proposer.propose();
      replica.doWork(0);
      frontend.doWork();
    }
  }

  /** The stream to the client. */
  private static final class Client implements ClientTransport, MessageChannel {
    private final List<String> responses = new ArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[LENGTH]);
    private boolean isFull;
    private long sessionId;

    @Override
    public long tryClaim(final int length) {
      return isFull ? Publication.BACK_PRESSURED : 1;
    }

    @Override
    public void commit() {
      final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
      switch (header.templateId()) {
        case ConnectedDecoder.TEMPLATE_ID -> {
          final ConnectedDecoder connected =
              new ConnectedDecoder().wrapAndApplyHeader(message, 0, header);
          sessionId = connected.sessionId();
          responses.add("connected " + connected.epoch());
        }
        case RedirectDecoder.TEMPLATE_ID ->
            responses.add(
                "redirected "
                    + new RedirectDecoder().wrapAndApplyHeader(message, 0, header).epoch());
        case KeepAliveAckDecoder.TEMPLATE_ID -> {}
        default ->
            responses.add(
                new RejectedDecoder().wrapAndApplyHeader(message, 0, header).reason().name());
      }
    }

    @Override
    public long open(final String endpoint) {
      return 1;
    }

    @Override
    public MessageChannel find(final long registrationId) {
      return this;
    }

    @Override
    public void cancel(final long registrationId) {}

    @Override
    public int maxPayloadLength() {
      return LENGTH;
    }

    @Override
    public MutableDirectBuffer buffer() {
      return message;
    }

    @Override
    public int offset() {
      return 0;
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
      throw new AssertionError("every message fits into a claim");
    }

    @Override
    public long offer(
        final DirectBuffer head,
        final int headLength,
        final DirectBuffer body,
        final int offset,
        final int length) {
      throw new AssertionError("every message fits into a claim");
    }

    @Override
    public boolean isClosed() {
      return false;
    }

    @Override
    public void close() {}
  }
}
