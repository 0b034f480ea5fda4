package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.paxos.Configuration;
import io.synod.paxos.Replica;
import io.synod.paxos.VoteRanges;
import io.synod.server.internal.clients.frontend.ScriptedNode.Client;
import io.synod.server.internal.config.NodeSettings;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionAdmissionTest {
  private static final long FAR_SESSION = 1L << 40;
  private static final long CLIENT = 7;

  private final ScriptedNode node = new ScriptedNode(settings -> settings);

  @Test
  void shouldAcceptCommandsOnlyAfterTheLogHasOpenedTheSession() {
    final Client client = node.accept(null).authenticate("").connect(CLIENT, 0, 1).commit(1, 1);
    assertEquals(List.of("cluster 1", "leader 1", "connected"), client.take());
    assertEquals(List.of("COMMAND 1"), client.commit(1, 1).take());
  }

  @Test
  void shouldTellIdleClientsWhenItLeadsAndAdmittedOnesWhenItStops() {
    final Client client = node.admitted(null, CLIENT);
    node.replica.stepDown();
    node.run();
    assertEquals(List.of("leader 0"), client.take());
    assertEquals(List.of("leader 0"), client.connect(CLIENT, client.sessionId(), 1).take());
    node.lead();
    assertEquals(List.of("leader 1"), client.commit(1, 1).take());
  }

  @Test
  void shouldNotAdmitAResumingClientByALateSessionOpen() {
    final long session = node.admitted(null, CLIENT).sessionId();
    node.client(null).connect(CLIENT, 0, 1);
    final long open = node.replica.status().tail();
    final Client resuming = node.client(null).connect(CLIENT, session, 2);
    node.replica.inbox().onAccepted(2, 1, node.replica.status().ballot(), open, 0, 0);
    node.run();
    assertEquals(List.of(), resuming.take());
  }

  /** The client repeated its request before it knew its session, and then sent the command. */
  @Test
  void shouldNotApplyADelayedCommandInASecondSessionOfItsConnection() {
    final Client delayed = node.admitted(null, CLIENT);
    node.replica.stepDown();
    node.run();
    node.lead();
    final Client current = node.client(null).connect(CLIENT, delayed.sessionId(), 1);
    node.choose();
    current.commit(1, 1).wire.disconnect();
    node.run();
    node.choose();
    assertEquals(0, node.applier.sessions().size());

    delayed.take();
    delayed.connect(CLIENT, 0, 1);
    node.choose();
    delayed.commit(1, 1);
    assertEquals(1, node.applier.commands());
    assertEquals(List.of("UNAVAILABLE"), delayed.take());
  }

  @Test
  void shouldOpenNoSessionForAConnectionThatHasServedAnother() {
    final Client client = node.admitted(null, CLIENT).connect(CLIENT + 1, 0, 1);
    node.choose();
    assertEquals(List.of("UNAVAILABLE"), client.take());
    assertEquals(1, node.applier.sessions().size());
  }

  /** The client's last message may come at any point between two keep-alive entries. */
  @ParameterizedTest
  @CsvSource({"3,false", "4,false", "5,false", "3,true", "4,true", "5,true"})
  void shouldExpireASessionSoonAfterItsTimeout(final int seconds, final boolean isClosed) {
    final Client client = node.admitted(null, CLIENT);
    for (int i = 0; i < seconds; i++) {
      node.pass(1_000, node::choose);
      client.wire.keepAlive();
      node.run();
    }
    node.pass(100, node::choose);
    if (isClosed) {
      client.stream.close();
    }
    node.pass(9_800, node::choose);
    node.choose();
    assertEquals(1, node.applier.sessions().size());
    node.pass(400, node::choose);
    node.choose();
    assertEquals(0, node.applier.sessions().size());
  }

  /** The client would take the old entry's sequence number as proof that commands were lost. */
  @Test
  void shouldNotAdmitAClientByItsEntryFromAnEarlierLeadership() {
    final Client client = node.admitted(null, CLIENT);
    node.client(null).connect(CLIENT, client.sessionId(), 1);
    final long inherited = node.replica.status().tail();
    node.replica.stepDown();
    node.run();
    node.lead();
    client.take();
    client.connect(CLIENT, client.sessionId(), 1);
    node.replica.inbox().onAccepted(2, 1, node.replica.status().ballot(), inherited, 0, 0);
    node.run();
    assertEquals(inherited, node.replica.status().appliedThrough());
    assertEquals(List.of(), client.take());
    node.choose();
    assertEquals(List.of("connected"), client.take());
  }

  /** The client counts pushes from a new leader's number, so it would accept repeated ones. */
  @Test
  void shouldNotAdmitAClientByASessionOpenFromAnEarlierLeadership() {
    final Client client = node.client(null).connect(CLIENT, 0, 1);
    final long inherited = node.replica.status().tail();
    node.replica.stepDown();
    node.run();
    node.lead();
    client.take();
    client.connect(CLIENT, 0, 1);
    node.replica.inbox().onAccepted(2, 1, node.replica.status().ballot(), inherited, 0, 0);
    node.run();
    assertEquals(inherited, node.replica.status().appliedThrough());
    assertEquals(List.of(), client.take());
    node.choose();
    assertEquals(List.of("connected"), client.take());
  }

  /** Such a leader's log may end after its new proposals begin, because it has no votes there. */
  @Test
  void shouldAdmitAClientIfTheLeaderIsNotAnAcceptor() {
    final ScriptedNode proposer =
        new ScriptedNode(
            settings ->
                settings.set(NodeSettings.MEMBERS, "1=127.0.0.1:20000/proposer,2=127.0.0.1:20010"));
    final Client client = proposer.admitted(null, CLIENT);
    for (int i = 0; i < 4; i++) {
      proposer.client(null).connect(CLIENT + 1 + i, 0, 1);
    }
    proposer.replica.stepDown();
    proposer.run();
    final Replica replica = proposer.replica;
    replica.campaign();
    proposer.run();
    replica
        .inbox()
        .onPromise(
            2,
            1,
            replica.status().ballot(),
            0,
            replica.status().chosenThrough(),
            0,
            1,
            new VoteRanges());
    proposer.run();
    client.take();
    client.connect(CLIENT, client.sessionId(), 1);
    proposer
        .replica
        .inbox()
        .onAccepted(
            2,
            1,
            proposer.replica.status().ballot(),
            proposer.replica.status().proposedThrough(),
            0,
            0);
    proposer.run();
    assertEquals(List.of("connected"), client.take());
  }

  @Test
  void shouldFenceEveryConnectionWithALowerEpoch() {
    final Client first = node.admitted(null, CLIENT);
    final Client second = node.client(null).connect(CLIENT, first.sessionId(), 5);
    final Client late = node.client(null).connect(CLIENT, first.sessionId(), 4);
    final Client opening = node.client(null).connect(CLIENT, 0, 1);
    node.choose();
    assertEquals(List.of("FENCED"), first.take());
    assertEquals(List.of("FENCED"), late.take());
    assertEquals(List.of("FENCED"), opening.take());
    assertEquals(List.of("connected", "COMMAND 1"), second.commit(1, 1).take());
  }

  @Test
  void shouldMoveASessionToItsClientsNewConnection() {
    final Client first = node.admitted(null, CLIENT).commit(1, 1);
    final Client second = node.client(null).connect(CLIENT, first.sessionId(), 1);
    node.choose();
    assertEquals(List.of("COMMAND 1", "UNAVAILABLE"), first.take());
    assertEquals(List.of("connected", "COMMAND 1"), second.commit(1, 1).take());
    assertEquals(1, node.applier.commands());
  }

  @Test
  void shouldNotLetAnotherPrincipalWithTheTokenDisturbASession() {
    final Client owner = node.admitted("ann", CLIENT);
    final Client resuming = node.client("bob").connect(CLIENT, owner.sessionId(), 100);
    final Client opening = node.client("bob").connect(CLIENT, 0, 100);
    node.choose();
    assertEquals(List.of("NOT_AUTHENTICATED"), resuming.take());
    assertEquals(List.of("NOT_AUTHENTICATED"), opening.take());
    assertEquals(List.of("COMMAND 1"), owner.commit(1, 1).take());
  }

  @Test
  void shouldRejectAResumingClientWhenItsSessionEnds() {
    final Client first = node.admitted(null, CLIENT);
    first.wire.disconnect();
    node.run();
    final Client second = node.client(null).connect(CLIENT, first.sessionId(), 2);
    node.choose();
    assertEquals(List.of("SESSION_ENDED"), second.take());
  }

  /** Session ids can be guessed, and another client may be about to open this session. */
  @Test
  void shouldNeitherProposeNorEndASessionThatItsSuccessorMayHaveOpened() {
    final long lastInstance = node.replica.status().tail();
    final Client client = node.client(null).connect(CLIENT, FAR_SESSION, 1);
    assertEquals(lastInstance, node.replica.status().tail());
    node.replica.inbox().onReject(2, node.replica.status().ballot(), node.successor());
    node.run();
    assertEquals(List.of("leader 0"), client.take());
  }

  @Test
  void shouldEndASessionBeyondItsLogOnceAQuorumHasConfirmedIt() {
    final Client client = node.client(null).connect(CLIENT, FAR_SESSION, 1);
    node.confirm();
    assertEquals(List.of("SESSION_ENDED"), client.take());
  }

  @Test
  void shouldNotExpireTheSessionOfAClientThatWaitsForTheLog() {
    final Client client = node.admitted(null, CLIENT);
    client.connect(CLIENT, client.sessionId(), 1);
    node.pass(30_000, client.wire::keepAlive);
    node.choose();
    assertEquals(List.of("connected", "COMMAND 1"), client.commit(1, 1).take());
  }

  @Test
  void shouldExpireADeadSessionAlthoughItStallsNowAndThen() {
    node.admitted(null, CLIENT);
    for (int i = 0; i < 200; i++) {
      node.choose();
      node.nowNs += TimeUnit.MILLISECONDS.toNanos(i % 20 == 0 ? 400 : 100);
    }
    assertEquals(1, node.applier.expired());
  }

  @Test
  void shouldGiveAClientTimeToComeBackAfterALongStall() {
    node.admitted(null, CLIENT).wire.close();
    node.nowNs += TimeUnit.MINUTES.toNanos(1);
    node.pass(5000, node::choose);
    assertEquals(1, node.applier.sessions().size());
  }

  @Test
  @Tag("thorough")
  void shouldExpireNoSessionWhileManyClientsAreStillReconnecting() {
    final List<Client> clients =
        IntStream.range(0, 200).mapToObj(i -> node.admitted(null, i)).toList();
    node.replica.stepDown();
    node.lead();

    // Ten clients reconnect per second, for two timeouts. The last one never does.
    for (int i = 0; i < 2 * clients.size(); i++) {
      if (i < clients.size() - 1) {
        clients.get(i).connect(i, clients.get(i).sessionId(), 1);
        assertEquals(0, node.applier.expired());
      }
      node.choose();
      node.pass(100, () -> clients.forEach(client -> client.wire.keepAlive()));
    }
    assertEquals(1, node.applier.expired());
  }

  /** A node that has just started on a busy host finishes only a few handshakes a second. */
  @Test
  void shouldExpireNoSessionWhileClientsReconnectSlowly() {
    final List<Client> clients =
        IntStream.range(0, 48).mapToObj(i -> node.admitted(null, i)).toList();
    node.replica.stepDown();
    node.lead();

    for (int i = 0; i < clients.size(); i++) {
      clients.get(i).connect(i, clients.get(i).sessionId(), 1);
      node.choose();
      node.pass(500, () -> clients.forEach(client -> client.wire.keepAlive()));
    }
    node.choose();
    assertEquals(0, node.applier.expired());
  }

  @Test
  void shouldAdmitNoReaderWhileItCatchesUp() {
    node.frontend.isCatchingUp(true);
    assertEquals(List.of("UNAVAILABLE"), node.client(null).connectReadOnly().take());
    node.frontend.isCatchingUp(false);
    assertEquals(List.of("connected"), node.client(null).connectReadOnly().take());
  }

  @Test
  void shouldPassOnTheMembersAndStopServingIfItIsRemovedWhileItStillLeads() {
    final Client client = node.admitted(null, CLIENT);
    final Configuration first = node.replica.status().configuration();
    node.frontend.reconfigure(
        first.next(
            9,
            first.members().subList(1, 3),
            Configuration.servers(2, 3).quorums(),
            first.agreed(),
            0));
    node.run();
    assertEquals(List.of("cluster 2", "UNAVAILABLE"), client.take());
    assertEquals(List.of("cluster 2", "UNAVAILABLE"), node.accept(null).authenticate("").take());
  }
}
