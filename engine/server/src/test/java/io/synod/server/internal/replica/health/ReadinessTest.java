package io.synod.server.internal.replica.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.paxos.Replica;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.replica.health.Readiness.State;
import io.synod.server.internal.runtime.NodeLogger;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the readiness of node 1 of three servers on a simulated clock. */
class ReadinessTest implements Readiness.Probe {
  private static final HostState RUNNING =
      new HostState(HostState.Phase.RUNNING, null, 0, "a query");
  private static final int STEP_MS = 10;

  private final NodeLogger logger = new NodeLogger();
  private final PeerContact contact = new PeerContact(1, logger);
  private final Readiness readiness =
      new Readiness(this, contact, TimeUnit.MILLISECONDS.toNanos(200), logger);
  private Set<Integer> answering = Set.of(2, 3);
  private State obstacle = State.READY;
  private int leaderId = Replica.NO_LEADER;
  private long chosen;
  private long applied;

  @BeforeEach
  void configure() {
    final Configuration configuration =
        NodeConfig.builder()
            .set("cluster.id", "1")
            .set("node.id", "1")
            .set("data.dir", "unused")
            .set("members", "1=127.0.0.1:9000,2=127.0.0.1:9100,3=127.0.0.1:9200")
            .build()
            .configuration();
    contact.reconfigure(configuration);
    readiness.reconfigure(configuration);
  }

  @AfterEach
  void close() {
    logger.close();
  }

  @Test
  void shouldWarnAboutASilentPeerUnlessTheTransportDoes() {
    leaderId = 2;
    answering = Set.of(2);
    run(2_100, 0, 0);

    assertEquals(
        List.of("has no contact with node 3 at 127.0.0.1:9200"), readiness.warnings(id -> false));
    assertEquals(List.of(), readiness.warnings(id -> id == 3));
  }

  @Test
  void shouldNotBeReadyUnlessTheThreadRuns() {
    leaderId = 2;
    assertEquals("", run(100, 0, 0));

    assertEquals(
        "is stopping",
        readiness.notReadyReason(new HostState(HostState.Phase.STOPPING, null, 0, "a query")));
    assertEquals(
        Liveness.describeStall(
            new HostState(HostState.Phase.RUNNING, null, ReplicaTimeouts.MAX_STALL_NS, "a query")),
        readiness.notReadyReason(
            new HostState(HostState.Phase.RUNNING, null, ReplicaTimeouts.MAX_STALL_NS, "a query")));
    assertEquals(
        "has failed and no longer votes (Error)",
        readiness.notReadyReason(
            new HostState(HostState.Phase.STOPPING, new Error(), 0, "a query")));
  }

  @Test
  void shouldOutlastAnElectionButNotTheLossOfTheQuorum() {
    assertEquals("has not heard a leader since it started", run(100, 0, 0));
    leaderId = 2;
    assertEquals("", run(100, 0, 0));
    leaderId = Replica.NO_LEADER;
    assertEquals("", run(1_900, 0, 0));
    leaderId = 3;
    assertEquals("", run(100, 0, 0));
    assertEquals(1, logger.events(0).size(), "only the first readiness is an event");

    leaderId = Replica.NO_LEADER;
    answering = Set.of();
    final String reason =
        "has no quorum: it knows no leader, and reaches 1 of 3 voters (2 are needed); no contact"
            + " with node 2, node 3";
    assertEquals(reason, run(2_100, 0, 0));
    assertEquals(List.of(reason), readiness.warnings(id -> false));

    leaderId = 2;
    answering = Set.of(2, 3);
    chosen = 500;
    assertEquals("is catching up: it is 500 instances behind", run(100, 0, 0));
    assertEquals(List.of(), readiness.warnings(id -> false));
    assertEquals("", run(600, 0, 10));
  }

  @Test
  void shouldMeasureLagInTime() {
    leaderId = 2;
    run(100, 0, 0);
    run(500, 100_000, 0);
    assertEquals("", run(20_000, 100_000, 100_000), "millions behind, but only half a second");
    applied = chosen;
    chosen++;
    assertEquals("", run(4_900, 0, 0));
    assertEquals("is catching up: it is 1 instances behind", run(200, 0, 0));
    run(3_000, 10, 0);
    assertTrue(run(20_000, 10, 10).startsWith("is catching up"), "still three seconds behind");
    assertEquals("", run(10_000, 10, 20));
  }

  @Test
  void shouldMeasureItsLagAgainAfterALongPause() {
    leaderId = 2;
    run(100, 1, 1);
    readiness.onGap(TimeUnit.SECONDS.toNanos(1));
    assertEquals("", run(STEP_MS, 1, 1));

    readiness.onGap(TimeUnit.MINUTES.toNanos(1));
    assertEquals(State.RESUMING.text, run(100, 1, 1), "the queued messages are old");
    chosen += 1_000;
    assertEquals("is catching up: it is 1000 instances behind", run(1_000, 0, 0));
    assertEquals("", run(2_000, 0, 100));
  }

  @Test
  void shouldNotTrustTheFirstMessagesAfterARestartOrALossOfTheQuorum() {
    chosen = applied = 100;
    for (final int leaderlessMs : List.of(100, 3_000)) {
      leaderId = Replica.NO_LEADER;
      run(leaderlessMs, 0, 0);
      leaderId = 2;
      assertEquals(State.RESUMING.text, run(100, 1, 1), "the queued messages are old");
      chosen += 1_000;
      assertEquals("is catching up: it is 1000 instances behind", run(1_000, 0, 0));
      assertEquals("", run(2_000, 0, 100));
    }
  }

  @Test
  void shouldNotBeReadyIfTheLeaderDoesNotHearThisNode() {
    leaderId = 2;
    answering = Set.of(2);
    assertEquals("", run(3_000, 1, 1), "the loss of another follower does not matter");
    answering = Set.of(3);
    assertTrue(run(2_100, 1, 1).contains("the leader does not answer"));
  }

  @Test
  void shouldReportEachObstacleAtOnce() {
    leaderId = 2;
    for (final State state :
        List.of(
            State.REMOVED,
            State.FOREIGN_DISK,
            State.OUT_OF_SPACE,
            State.LOADING,
            State.JOINING,
            State.RECOVERING_VOTES)) {
      obstacle = State.READY;
      assertEquals("", run(100, 0, 0));
      obstacle = state;
      assertEquals(state.text, run(STEP_MS, 0, 0));
    }
  }

  /** Lets time pass, with a number of instances chosen and applied in each step. */
  private String run(final int ms, final long chosenPerStep, final long appliedPerStep) {
    for (int i = 0; i < ms / STEP_MS; i++) {
      chosen += chosenPerStep;
      applied = Math.min(chosen, applied + appliedPerStep);
      for (final int id : List.of(2, 3)) {
        contact.onClockProbe(id, answering.contains(id));
      }
      contact.update(TimeUnit.MILLISECONDS.toNanos(STEP_MS));
      readiness.update(TimeUnit.MILLISECONDS.toNanos(STEP_MS));
    }
    return readiness.notReadyReason(RUNNING);
  }

  @Override
  public int leaderId() {
    return leaderId;
  }

  @Override
  public long knownChosen() {
    return chosen;
  }

  @Override
  public long position() {
    return applied;
  }

  @Override
  public State obstacle() {
    return obstacle;
  }
}
