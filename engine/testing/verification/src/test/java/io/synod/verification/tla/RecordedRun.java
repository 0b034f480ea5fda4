package io.synod.verification.tla;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.Role;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** Short runs of real replicas, recorded for validation against the TLA+ specification. */
final class RecordedRun {
  private static final int INSTANCES = 8;
  private static final long MILLISECOND = 1_000_000;
  private static final long LONG_NS = 10_000 * MILLISECOND;

  private final SimulatedCluster cluster;
  private final BehaviourRecorder recorder;

  private RecordedRun(final boolean isDurable, final long seed) {
    final Configuration configuration = Configuration.servers(1, 2, 3);
    cluster =
        new SimulatedCluster(
            configuration, id -> ReplicaSettings.defaults(id, configuration), isDurable, seed);
    recorder = new BehaviourRecorder(cluster, INSTANCES);
    cluster.startAll();
    recorder.observe();
  }

  /** One leader pipelines several values. */
  static List<Turn> steady() {
    final RecordedRun run = new RecordedRun(false, 1);
    run.lead(1);
    run.request(1, "a", "b", "c");
    run.untilAllKnow(4);
    return run.recorder.turns();
  }

  /** The leader crashes, leaving a gap and a vote that only one follower holds. */
  static List<Turn> takeover() {
    final RecordedRun run = new RecordedRun(false, 1);
    run.lead(1);
    run.cluster
        .network()
        .filter(
            (from, to, message) ->
                !(message instanceof Message.Accept accept && (accept.instance() == 2 || to == 3)));
    run.request(1, "a", "b");
    run.settle();
    run.cluster.crash(1);
    run.cluster.network().filter((from, to, message) -> true);
    run.cluster.node(3).replica().campaign();
    run.until(() -> run.cluster.node(3).replica().status().isLeader());
    run.request(3, "c");
    run.until(() -> run.cluster.node(2).replica().status().chosenThrough() >= 4);
    return run.recorder.turns();
  }

  /** A follower and then the leader crash, lose their unsynced records and restart. */
  static List<Turn> crashes() {
    final RecordedRun run = new RecordedRun(true, 1);
    run.cluster.node(1).replica().campaign();
    run.untilSyncing(() -> run.cluster.node(1).replica().status().isLeader());
    run.request(1, "a");
    run.settle();
    run.crash(2);
    run.untilSyncing(() -> run.cluster.node(1).replica().status().chosenThrough() >= 1);
    run.recorder.restart(2);
    run.request(1, "b");
    run.settle();
    run.crash(1);
    run.recorder.restart(1);
    run.cluster.node(2).replica().campaign();
    run.untilSyncing(() -> run.cluster.node(2).replica().status().isLeader());
    run.request(2, "c");
    final long tail = run.cluster.node(2).replica().status().tail() + 1;
    run.untilSyncing(
        () ->
            run.cluster.nodes().stream()
                .allMatch(node -> node.replica().status().chosenThrough() >= tail));
    return run.recorder.turns();
  }

  /** A partitioned follower reconnects and fetches the values that it missed. */
  static List<Turn> lagging() {
    final RecordedRun run = new RecordedRun(false, 1);
    run.lead(1);
    run.cluster.network().filter((from, to, message) -> to != 3);
    run.request(1, "a", "b");
    run.settle();
    run.cluster.network().filter((from, to, message) -> true);
    run.request(1, "c");
    run.untilAllKnow(4);
    return run.recorder.turns();
  }

  /** Injects random losses, duplicates, crashes and campaigns until the instance limit is near. */
  static List<Turn> random(final long seed) {
    final RecordedRun run = new RecordedRun(true, seed);
    final SplittableRandom random = new SplittableRandom(seed);
    run.cluster.network().delayNs(10_000, 2 * MILLISECOND).faults(0.2, 0.2, 0.05, 0);
    for (int i = 0; i < 60 && run.hasCapacity(); i++) {
      final SimulatedNode node = run.cluster.node(1 + random.nextInt(3));
      switch (random.nextInt(6)) {
        case 0 -> {
          if (node.isUp()) {
            run.crash(node.id());
          } else {
            run.recorder.restart(node.id());
          }
        }
        case 1 -> {
          if (node.isUp()) {
            node.replica().campaign();
          }
        }
        case 2 -> run.request(node.id(), "v" + i);
        default -> {
          run.sync();
        }
      }
      run.runFor(random.nextLong(3 * MILLISECOND));
    }
    return run.recorder.turns();
  }

  /** One change adds node 4 as an observer, and another promotes it and removes the leader. */
  static List<Turn> replacement() {
    final RecordedRun run = new RecordedRun(false, 1);
    run.lead(1);
    final Replica first = run.replica(1);
    final Member two = first.status().configuration().member(2);
    final Member three = first.status().configuration().member(3);
    final Member observer = new Member(4, Set.of(Role.LEARNER)).withSlot(3);
    run.change(1, 1, List.of(first.status().configuration().member(1), two, three, observer));
    run.until(() -> first.status().configuration().number() == 2);
    final SimulatedNode joiner = run.cluster.join(4, first.status().configuration());
    run.cluster.start(4);
    run.untilAllKnow(3);
    run.change(
        1,
        4,
        List.of(two, three, observer.withRoles(two.roles()).withDiskId(joiner.disk().diskId())));
    run.until(() -> run.replica(4).status().isLeader());
    run.request(4, "a");
    run.untilAllKnow(6);
    return run.recorder.turns();
  }

  /**
   * Node 2 chooses a change in instance 3 and crashes. Node 3 must adopt the change and drop node
   * 1's older vote in instance 4. Node 1 must not report that vote to the next configuration.
   */
  static List<Turn> adoptedChange() {
    final RecordedRun run = new RecordedRun(false, 1);
    run.lead(1);
    run.untilAllKnow(1);
    run.cluster.network().filter((from, to, message) -> from != 1 && to != 1);
    run.request(1, "a", "b", "c");
    run.settle();
    run.lead(2);
    run.change(2, 3, run.demoted(2, 2));
    run.cluster
        .network()
        .filter(
            (from, to, message) ->
                from == 3 ? to == 2 : to == 3 && message instanceof Message.Accept);
    run.until(() -> run.replica(2).status().configuration().number() == 2);
    run.crash(2);
    run.cluster.network().filter((from, to, message) -> true);
    run.replica(3).campaign();
    run.runFor(50 * MILLISECOND);
    return run.recorder.turns();
  }

  /**
   * Only node 1 votes for its change in instance 2. Node 2 takes over and crashes, and leaves a
   * vote in instance 3 on node 3. Node 3 finds both votes, and must replace the change with a
   * no-op.
   */
  static List<Turn> voidChange() {
    final RecordedRun run = new RecordedRun(false, 1);
    run.lead(1);
    run.untilAllKnow(1);
    run.cluster
        .network()
        .filter(
            (from, to, message) ->
                from != 1
                    && to != 1
                    && !(message instanceof Message.Accept accept && accept.instance() == 2));
    run.change(1, 1, run.demoted(1, 3));
    run.lead(2);
    run.settle();
    run.request(2, "a");
    run.settle();
    run.crash(2);
    run.cluster.network().filter((from, to, message) -> true);
    run.replica(3).campaign();
    run.runFor(50 * MILLISECOND);
    return run.recorder.turns();
  }

  /** Lets leaders demote and promote servers amid random losses, crashes and campaigns. */
  static List<Turn> randomChanges(final long seed) {
    final RecordedRun run = new RecordedRun(true, seed);
    final SplittableRandom random = new SplittableRandom(seed);
    run.cluster.network().delayNs(10_000, 2 * MILLISECOND).faults(0.2, 0.2, 0.05, 0);
    for (int i = 0; i < 400 && run.hasCapacity(); i++) {
      final int id = 1 + random.nextInt(3);
      final int other = id % 3 + 1;
      if (!run.cluster.node(id).isUp()) {
        run.recorder.restart(id);
      } else if (run.replica(id).mayProposeChange()) {
        run.change(id, other, run.demoted(id, other % 3 + 1));
      } else if (random.nextInt(20) == 0) {
        run.crash(id);
      } else if (random.nextInt(15) == 0
          && run.replica(id).status().configuration().member(id).isServer()) {
        run.replica(id).campaign();
      } else {
        run.sync();
      }
      run.runFor(random.nextLong(3 * MILLISECOND));
    }
    return run.recorder.turns();
  }

  /** Returns the leader's members, with one as an observer and the others as servers. */
  private List<Member> demoted(final int leader, final int observer) {
    return replica(leader).status().configuration().members().stream()
        .map(
            member ->
                member.withRoles(
                    member.id() == observer ? Set.of(Role.LEARNER) : Set.of(Role.values())))
        .toList();
  }

  private void change(final int leader, final int successor, final List<Member> members) {
    final Replica replica = replica(leader);
    until(replica::mayProposeChange);
    final Configuration now = replica.status().configuration();
    final Quorums quorums =
        Quorums.majority((int) members.stream().filter(Member::isServer).count());
    replica.proposeChange(
        now.next(
            replica.status().appliedThrough() + 1,
            members,
            quorums,
            now.agreed(),
            replica.status().ballot()),
        successor);
    recorder.observe();
  }

  private Replica replica(final int id) {
    return cluster.node(id).replica();
  }

  private boolean hasCapacity() {
    return cluster.nodes().stream()
        .allMatch(node -> node.replica().status().tail() < INSTANCES - 1);
  }

  private void lead(final int id) {
    cluster.node(id).replica().campaign();
    until(() -> cluster.node(id).replica().status().isLeader());
  }

  private void request(final int id, final String... values) {
    for (final String value : values) {
      cluster.node(id).request(value.getBytes(US_ASCII));
    }
  }

  /** Crashes a node, which loses its unsynced records. */
  private void crash(final int id) {
    cluster.node(id).store().crash();
    cluster.crash(id);
  }

  private void sync() {
    cluster.nodes().forEach(node -> node.store().sync());
    recorder.observe();
  }

  private void untilAllKnow(final long instance) {
    until(
        () ->
            cluster.nodes().stream()
                .allMatch(node -> node.replica().status().chosenThrough() >= instance));
  }

  private void until(final BooleanSupplier condition) {
    final boolean held =
        cluster.runUntil(
            () -> {
              recorder.observe();
              return condition.getAsBoolean();
            },
            LONG_NS);
    if (!held) {
      throw new IllegalStateException("the run did not finish");
    }
  }

  private void untilSyncing(final BooleanSupplier condition) {
    until(
        () -> {
          sync();
          return condition.getAsBoolean();
        });
  }

  private void settle() {
    runFor(5 * MILLISECOND);
  }

  private void runFor(final long durationNs) {
    final long endNs = cluster.nowNs() + durationNs;
    until(() -> cluster.nowNs() >= endNs);
  }
}
