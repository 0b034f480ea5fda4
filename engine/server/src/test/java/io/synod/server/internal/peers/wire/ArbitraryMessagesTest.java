package io.synod.server.internal.peers.wire;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.peer.Durability;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.Member;
import io.synod.paxos.MemoryVoteStore;
import io.synod.paxos.PeerSender;
import io.synod.paxos.Quorums;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaListener;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaStatus;
import io.synod.paxos.ReplicaTracer;
import io.synod.paxos.Role;
import io.synod.paxos.SilentSender;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteRanges;
import io.synod.paxos.VoteStore;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends messages with arbitrary fields through the encoder and the decoder to a replica, which must
 * never throw. Most numbers are close to the replica's own, so that they pass its first tests.
 *
 * <p>The peers avoid only the evidence for which a node must stop: they do not contradict a value
 * that it holds, and do not name a later incarnation of it.
 */
class ArbitraryMessagesTest {
  private static final int SEEDS = Integer.getInteger("synod.test.messageSeeds", 100);
  private static final int STEPS = 200;
  private static final int TIMEOUT_NS = 100;
  private static final long[] BOUNDARIES = {
    Long.MIN_VALUE,
    -1,
    0,
    1,
    1 << 17,
    Integer.MAX_VALUE,
    PeerDecoder.MAX_INSTANCE,
    PeerDecoder.MAX_INSTANCE + 1,
    Long.MAX_VALUE
  };
  private static final Configuration CLUSTER =
      new Configuration(
          1,
          List.of(
              Member.server(1),
              Member.server(2),
              new Member(3, Set.of(Role.ACCEPTOR)),
              new Member(4, Set.of(Role.LEARNER)),
              new Member(5, Set.of(Role.PROPOSER, Role.LEARNER))),
          Quorums.majority(3));

  /** The role in which the replica meets the first arbitrary message. */
  enum Start {
    FOLLOWER(1),
    RECOVERING_VOTES(1),
    CANDIDATE(1),
    REPROPOSING_LEADER(1),
    LEADER(1),
    WITNESS(3),
    OBSERVER(4),
    NON_VOTING_LEADER(5);

    private final int nodeId;

    Start(final int nodeId) {
      this.nodeId = nodeId;
    }
  }

  @Test
  void shouldDropAChangeThatIsMalformedOrBelongsToAnotherInstance() {
    final Victim victim = new Victim(Start.FOLLOWER, 1);
    final PeerSender leader = victim.peer(2, 1);
    final long ballot = victim.status.ballot();
    final UnsafeBuffer change = new UnsafeBuffer(ConfigurationCodec.encode(victim.change(2)));

    leader.accept(ballot, 1, 2, 0, change, 0, change.capacity() / 2);
    leader.accept(ballot, 1, 3, 0, change, 0, change.capacity());
    assertEquals(1, victim.status.tail());

    leader.accept(ballot, 1, 2, 0, change, 0, change.capacity());
    assertEquals(2, victim.status.tail());
  }

  @ParameterizedTest
  @EnumSource
  @Tag("thorough")
  void shouldSurviveArbitraryMessages(final Start start) {
    int decoded = 0;
    for (int seed = 1; seed <= SEEDS; seed++) {
      final Victim victim = new Victim(start, seed);
      assertDoesNotThrow(victim::run, "seed " + seed);
      decoded += victim.decoded;
    }
    assertTrue(decoded > SEEDS * STEPS / 4, "too few messages reached the replica: " + decoded);
  }

  private static final class Victim implements PeerOutput, ReplicaListener {
    private final MemoryVoteStore store = new MemoryVoteStore(true);
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[1024]);
    private final SplittableRandom random;
    private final int id;
    private Replica replica;
    private ReplicaStatus status;
    private PeerDecoder decoder;
    private long nowNs;
    private int from;
    private int headLength;
    private int decoded;

    Victim(final Start start, final int seed) {
      random = new SplittableRandom(seed);
      id = start.nodeId;
      if (start == Start.RECOVERING_VOTES) {
        store.crashHost();
      }
      restart(0);
      final long first = Ballot.of(1, 2);
      peer(2, 1).accept(first, 1, 1, 0, message, 0, 0);
      final VoteRanges votes = new VoteRanges();
      votes.record(1, start == Start.REPROPOSING_LEADER ? 4 : 1, first, VoteRanges.VOTE);
      switch (start) {
        case CANDIDATE -> campaign(votes);
        case REPROPOSING_LEADER, LEADER, NON_VOTING_LEADER -> campaign(votes, 2, 3);
        default -> assertEquals(2, status.leaderId());
      }
      assertEquals(start == Start.LEADER || start == Start.NON_VOTING_LEADER, status.isLeader());
    }

    void run() {
      for (int step = 0; step < STEPS; step++) {
        send(peer(1 + random.nextInt(5), near(1)));
        switch (random.nextInt(40)) {
          case 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 ->
              replica.doWork(nowNs += random.nextInt(TIMEOUT_NS / 8));
          case 10, 11, 12, 13 -> store.sync();
          case 14, 15 -> replica.propose(new UnsafeBuffer(new byte[] {(byte) step}), 0, 1);
          case 16 -> replica.reads().join();
          case 17 -> disturb();
          default -> {}
        }
      }
    }

    private void disturb() {
      switch (random.nextInt(4)) {
        case 0 -> restart(replica.prefix().compactedThrough());
        case 1 -> store.corrupt(instance());
        default -> replica.prefix().truncate(status.appliedThrough());
      }
    }

    private void restart(final long snapshot) {
      store.sync();
      store.opened();
      final ReplicaSettings settings =
          new ReplicaSettings(id, CLUSTER, 4, 1000, 20, TIMEOUT_NS, 5, 64);
      replica =
          new Replica(settings, new SilentSender(), store, this, random, ReplicaTracer.IGNORED);
      status = replica.status();
      decoder =
          new PeerDecoder(wire(id), replica.inbox(), null, null, null, new CountingListener());
      replica.start(nowNs, snapshot, null);
    }

    private void campaign(final VoteRanges votes, final int... acceptors) {
      replica.campaign();
      store.sync();
      replica.doWork(nowNs);
      for (final int acceptor : acceptors) {
        peer(acceptor, 1).promise(id, status.ballot(), 0, 0, 0, 1, votes, 0, 1);
      }
      replica.doWork(nowNs);
    }

    private void send(final PeerSender peer) {
      final long ballot = ballot();
      final long instance = instance();
      final long base = random.nextBoolean() ? 1 : instance();
      final DirectBuffer value = value(instance);
      final int length = value.capacity();
      switch (random.nextInt(22)) {
        case 0 -> peer.preVote(id, ballot, instance);
        case 1 -> peer.preVoteReply(id, ballot, random.nextBoolean());
        case 2 -> peer.prepare(id, ballot, instance, (int) near(0));
        case 3, 4 -> promise(peer, ballot);
        case 5 -> peer.reject(id, ballot, ballot());
        case 6, 7 -> peer.accept(ballot, base, instance, instance(), value, 0, length);
        case 8, 9 -> peer.accepted(id, ballot, instance, instance(), near(1));
        case 10 -> peer.resend(id, ballot, base, instance);
        case 11 -> peer.heartbeat(ballot, base, instance(), instance, near(1), incarnations());
        case 12 -> peer.resign(ballot, base, instance, (int) near(id));
        case 13 -> peer.requestReadIndex(id, near(1));
        case 14 -> peer.readIndex(id, near(store.incarnation()), near(1), instance);
        case 15 -> peer.fetchChosen(id, base, instance);
        case 16, 17 -> peer.learn(id, instance, ballot, value, 0, length);
        case 18 -> peer.fetchVotes(id, ballot, base, instance);
        case 19, 20 -> peer.votedValue(id, ballot, instance, ballot(), value, 0, length);
        default -> peer.configuration(id, change(instance));
      }
    }

    private void promise(final PeerSender peer, final long ballot) {
      final VoteRanges ranges = new VoteRanges();
      for (int i = random.nextInt(3); i > 0; i--) {
        ranges.record(instance(), instance(), ballot(), (byte) near(VoteRanges.VOTE));
      }
      final int page = (int) near(0);
      peer.promise(
          id, ballot, (int) near(0), instance(), page, (int) near(1), ranges, 0, ranges.size());
    }

    private long near(final long number) {
      return switch (random.nextInt(12)) {
        case 0 -> BOUNDARIES[random.nextInt(BOUNDARIES.length)];
        case 1, 2, 3 -> number + random.nextInt(-2, 3);
        default -> number;
      };
    }

    private long instance() {
      final long[] marks = {status.storedThrough(), status.chosenThrough(), status.tail()};
      return near(marks[random.nextInt(marks.length)] + random.nextInt(2));
    }

    private long ballot() {
      final long floor = Ballot.floor((int) near(status.configuration().number()));
      final long round = near(Ballot.round(status.ballot()) + random.nextInt(-1, 2));
      return switch (random.nextInt(6)) {
        case 0 -> floor | round << Short.SIZE | from;
        case 1 -> floor | round << Short.SIZE | id;
        default -> near(status.ballot());
      };
    }

    private long[] incarnations() {
      final long[] named = new long[random.nextInt(8)];
      Arrays.setAll(named, i -> Math.min(near(store.incarnation()), store.incarnation()));
      return named;
    }

    private DirectBuffer value(final long instance) {
      final ValueView held = new ValueView();
      if (store.read(instance, held) > VoteStore.NOT_HELD) {
        return held.buffer();
      }
      if (random.nextInt(8) > 0) {
        return new UnsafeBuffer(new byte[random.nextInt(3)]);
      }
      final byte[] change = ConfigurationCodec.encode(change(near(instance)));
      if (random.nextBoolean()) {
        change[random.nextInt(change.length)] = (byte) near(0);
      }
      return new UnsafeBuffer(change);
    }

    private Configuration change(final long instance) {
      final long number = near(status.configuration().number() + 1);
      return new Configuration(
          (int) Math.max(1, Math.min(number, Ballot.MAX_CONFIGURATION)),
          Math.max(0, instance),
          CLUSTER.members(),
          List.of(),
          List.of(),
          CLUSTER.quorums(),
          CLUSTER.agreed(),
          CLUSTER.highestId(),
          0);
    }

    private PeerSender peer(final int nodeId, final long incarnation) {
      from = nodeId;
      return new PeerEncoder(wire(nodeId), incarnation, this);
    }

    private static WireConfig wire(final int nodeId) {
      return new WireConfig(1, CLUSTER, nodeId, Durability.REPLICATED, 512);
    }

    @Override
    public int tryClaim(
        final int to, final PeerStream stream, final int headLength, final int valueLength) {
      this.headLength = headLength;
      return 0;
    }

    @Override
    public MutableDirectBuffer claimedBuffer() {
      return message;
    }

    @Override
    public boolean commit(
        final MessageKind kind, final DirectBuffer value, final int offset, final int length) {
      if (length > 0) {
        message.putBytes(headLength, value, offset, length);
      }
      if (decoder.onMessage(CLUSTER.member(from).slot(), message, 0, headLength + length)) {
        decoded++;
      }
      return true;
    }

    @Override
    public void onChosen(final long instance, final long ballot, final ValueView value) {}

    @Override
    public void onLeading(final long ballot) {}

    @Override
    public void onFollowing(final int leader, final long ballot) {}
  }
}
