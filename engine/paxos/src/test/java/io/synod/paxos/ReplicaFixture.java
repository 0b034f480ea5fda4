package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;

/** A single replica under test. The test plays the part of all other nodes. */
final class ReplicaFixture implements ReplicaListener {
  static final long HEARTBEAT_NS = 20;
  static final long TIMEOUT_NS = 100;
  static final long RETRY_NS = 5;

  final RecordingSender peers = new RecordingSender();
  final List<String> events = new ArrayList<>();
  final ReplicaSettings settings;
  final MemoryVoteStore store;
  Replica replica;
  long nowNs;

  ReplicaFixture(final ReplicaSettings settings, final MemoryVoteStore store, final long nowNs) {
    this.settings = settings;
    this.store = store;
    store.opened();
    this.nowNs = nowNs;
    restart();
  }

  /** Returns a node of the given cluster whose records are durable at once. */
  static ReplicaFixture of(final int id, final Configuration configuration) {
    return new ReplicaFixture(settings(id, configuration), new MemoryVoteStore(false), 0);
  }

  /** Returns one of three servers whose records are durable at once. */
  static ReplicaFixture ofThree(final int id) {
    return of(id, Configuration.servers(1, 2, 3));
  }

  /** Returns one of three servers whose records are durable only after an explicit sync. */
  static ReplicaFixture ofThreeSyncedLate(final int id) {
    return new ReplicaFixture(
        settings(id, Configuration.servers(1, 2, 3)), new MemoryVoteStore(true), 0);
  }

  static ReplicaSettings settings(final int id, final Configuration configuration) {
    return window(id, configuration, 16, 1000);
  }

  static ReplicaSettings window(
      final int id, final Configuration configuration, final int instances, final int bytes) {
    return new ReplicaSettings(
        id, configuration, instances, bytes, HEARTBEAT_NS, TIMEOUT_NS, RETRY_NS, 64);
  }

  static VoteRanges votes(final long first, final long last, final long ballot) {
    final VoteRanges ranges = new VoteRanges();
    ranges.record(first, last, ballot, VoteRanges.VOTE);
    return ranges;
  }

  static VoteRanges none() {
    return new VoteRanges();
  }

  static UnsafeBuffer bytes(final String value) {
    return new UnsafeBuffer(value.getBytes(StandardCharsets.US_ASCII));
  }

  void restart() {
    restart(0);
  }

  void restart(final long restoredThrough) {
    replica =
        new Replica(
            settings,
            peers.peers(),
            store,
            this,
            new SplittableRandom(settings.nodeId()),
            ReplicaTracer.IGNORED);
    replica.start(nowNs, restoredThrough, null);
  }

  /** Runs duty cycles until the replica is idle, and returns the messages that it sent. */
  List<String> run() {
    for (int i = 0; i < 100 && replica.doWork(nowNs) > 0; i++) {
      // The loop condition does the work.
    }
    return peers.take();
  }

  /** Advances time in small steps, and returns the messages that the replica sent. */
  List<String> pass(final long durationNs) {
    final long endNs = nowNs + durationNs;
    while (nowNs - endNs < 0) {
      nowNs++;
      replica.doWork(nowNs);
    }
    return peers.take();
  }

  /** Starts phase 1, lets the replica send its Prepares, and returns its ballot. */
  long campaign() {
    replica.campaign();
    store.sync();
    run();
    return status().ballot();
  }

  /** Runs the replica until it is idle, and asserts that it has sent exactly these messages. */
  void expectSent(final String... messages) {
    assertEquals(List.of(messages), run());
  }

  void expectSilence() {
    expectSent();
  }

  ReplicaStatus status() {
    return replica.status();
  }

  /** Returns another node, which sends its messages in the given ballot. */
  ScriptedPeer peer(final int id, final long ballot) {
    return new ScriptedPeer(this, id, ballot);
  }

  /** Returns the owner of a ballot, as a leader whose first instance is 1. */
  ScriptedPeer leaderOf(final long ballot) {
    return peer(Ballot.nodeId(ballot), ballot);
  }

  /**
   * Elects this node, which must be node 1 of three, in its next ballot. The promises report no
   * votes.
   */
  long lead() {
    final long ballot = campaign();
    promise(2, ballot, 0, none());
    run();
    store.sync();
    run();
    return ballot;
  }

  long propose(final String value) {
    return replica.propose(bytes(value), 0, value.length());
  }

  void promise(
      final int from, final long ballot, final long chosenThrough, final VoteRanges ranges) {
    replica.inbox().onPromise(from, 1, ballot, 0, chosenThrough, 0, 1, ranges);
  }

  void accept(
      final long ballot,
      final long base,
      final long instance,
      final long chosenThrough,
      final String value) {
    replica
        .inbox()
        .onAccept(
            Ballot.nodeId(ballot),
            ballot,
            base,
            instance,
            chosenThrough,
            bytes(value),
            0,
            value.length());
  }

  void accepted(final int from, final long ballot, final long through) {
    replica.inbox().onAccepted(from, 1, ballot, through, 0, 0);
  }

  void heartbeat(final long ballot, final long base, final long chosenThrough, final long tail) {
    replica
        .inbox()
        .onHeartbeat(
            Ballot.nodeId(ballot),
            ballot,
            base,
            chosenThrough,
            tail,
            0,
            PeerSender.NO_INCARNATIONS);
  }

  void learn(final int from, final long instance, final long ballot, final String value) {
    replica.inbox().onLearn(from, instance, ballot, bytes(value), 0, value.length());
  }

  void votedValue(
      final int from,
      final long ballot,
      final long instance,
      final long voted,
      final String value) {
    replica.inbox().onVotedValue(from, ballot, instance, voted, bytes(value), 0, value.length());
  }

  @Override
  public void onChosen(final long instance, final long ballot, final ValueView value) {
    final byte[] copy = new byte[value.length()];
    value.buffer().getBytes(value.offset(), copy);
    events.add("chosen " + instance + " '" + new String(copy, StandardCharsets.US_ASCII) + "'");
  }

  @Override
  public void onLeading(final long ballot) {
    events.add("leading " + Ballot.format(ballot));
  }

  @Override
  public void onFollowing(final int leader, final long ballot) {
    events.add("following " + leader + " " + Ballot.format(ballot));
  }

  @Override
  public void onSnapshotNeeded(final int node) {
    events.add("snapshot needed " + node);
  }
}
