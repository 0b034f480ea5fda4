package io.synod.verification.modelcheck;

import io.synod.codec.internal.peer.Durability;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.PeerHandler;
import io.synod.paxos.internal.PeerSender;
import io.synod.paxos.internal.Replica;
import io.synod.paxos.internal.ReplicaListener;
import io.synod.paxos.internal.ReplicaSettings;
import io.synod.paxos.internal.ValueView;
import io.synod.server.internal.wire.PeerEncoder;
import io.synod.server.internal.wire.PeerStream;
import io.synod.server.internal.wire.WireConfig;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.MessageOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.agrona.concurrent.UnsafeBuffer;

/** One real replica under exploration, with its disk and the inputs that it has received. */
final class ExploredNode {
  /** An election timeout that never expires. Explicit campaign steps replace timeouts. */
  private static final long NEVER_NS = 1L << 40;

  /** The length of a tick. A tail-loss probe would take a thousand ticks to become due. */
  private static final long RETRY_NS = 1000;

  private static final int WINDOW = 16;
  private static final int MAX_CYCLES = 32;

  /** A proposer that every change keeps. */
  private static final int SUCCESSOR = 2;

  private final int id;
  private final Bounds bounds;
  private final Hooks hooks;
  private final Configuration configuration;
  private final MessageTable messages;
  private final Disk disk;
  private final SortedSet<Integer> sent = new TreeSet<>();
  private final List<String> applied = new ArrayList<>();
  private final Source random = new Source();
  private Replica replica;
  private PeerHandler handler;
  private long nowNs;
  private int campaigns;
  private int proposals;
  private int crashes;
  private int ticks;
  private int values;
  private boolean waiting;

  ExploredNode(
      final int id,
      final Bounds bounds,
      final Hooks hooks,
      final Configuration configuration,
      final MessageTable messages) {
    this.id = id;
    this.bounds = bounds;
    this.hooks = hooks;
    this.configuration = configuration;
    this.messages = messages;
    disk = new Disk();
    start();
  }

  Replica replica() {
    return replica;
  }

  Disk disk() {
    return disk;
  }

  SortedSet<Integer> sent() {
    return sent;
  }

  List<String> applied() {
    return applied;
  }

  int campaigns() {
    return campaigns;
  }

  int proposals() {
    return proposals;
  }

  int crashes() {
    return crashes;
  }

  int ticks() {
    return ticks;
  }

  boolean mayPropose() {
    return replica.mayPropose(1);
  }

  void apply(final int input) {
    act(Input.plain(input));
    if (Input.isStruck(input)) {
      crashes++;
      disk.lose(Math.min(Input.lost(input), disk.unsynced()));
      start();
    } else if (bounds.granularity() == StepGranularity.WHOLE) {
      disk.sync();
      runToTheEnd();
    }
  }

  private void act(final int input) {
    switch (input) {
      case Input.RUN -> replica.doWork(nowNs);
      case Input.NOTHING -> {}
      case Input.SYNC -> disk.sync();
      case Input.CAMPAIGN -> {
        campaigns++;
        replica.campaign();
      }
      case Input.PROPOSE -> {
        proposals++;
        propose();
      }
      case Input.CHANGE ->
          replica.proposeChange(bounds.next(replica.appliedThrough() + 1), SUCCESSOR);
      case Input.TICK -> {
        ticks++;
        nowNs += RETRY_NS + 1;
      }
      default -> {
        final SentMessage arrived = messages.get(input);
        arrived.message().deliver(arrived.from(), arrived.incarnation(), handler);
      }
    }
    if (bounds.granularity() != StepGranularity.FINE && input != Input.NOTHING) {
      runToTheEnd();
    }
  }

  private void runToTheEnd() {
    int work = 1;
    for (int i = 0; i < MAX_CYCLES && work > 0; i++) {
      work = replica.doWork(nowNs);
      if (waiting && replica.mayPropose(1)) {
        waiting = false;
        propose();
      }
    }
  }

  /** Returns a digest of the node's state, excluding the messages that it has sent. */
  Digest.Value digest(final Digest digest, final CoreDigest cores) {
    digest.reset().add(campaigns).add(proposals).add(crashes).add(ticks).add(random.next);
    digest.add(values).add(waiting ? 1 : 0);
    disk.add(digest);
    digest.add(applied.size());
    applied.forEach(digest::add);
    cores.add(replica, disk, digest);
    return digest.value();
  }

  private void start() {
    disk.reopened();
    waiting = false;
    applied.clear();
    final ReplicaSettings settings =
        new ReplicaSettings(
            id,
            hooks.configuration(id, configuration),
            WINDOW,
            Integer.MAX_VALUE,
            RETRY_NS,
            NEVER_NS,
            RETRY_NS,
            WINDOW);
    replica =
        new Replica(
            settings,
            hooks.peers(id, encoder(settings.configuration())),
            hooks.store(id, disk),
            new Machine(),
            random);
    handler = hooks.handler(id, replica);
    replica.start(nowNs);
  }

  private PeerSender encoder(final Configuration configuration) {
    final WireConfig config =
        new WireConfig(1, configuration, id, Durability.REPLICATED, Integer.MAX_VALUE);
    final MessageOutput output =
        new MessageOutput() {
          @Override
          protected boolean send(
              final int to, final PeerStream stream, final Message message, final byte[] bytes) {
            return onSent(to, message);
          }
        };
    return new PeerEncoder(config, disk.incarnation(), output);
  }

  private void propose() {
    values++;
    final byte[] value = Values.bytes("v" + id + "." + values);
    replica.propose(new UnsafeBuffer(value), 0, value.length);
  }

  private boolean onSent(final int to, final Message message) {
    sent.add(messages.number(new SentMessage(id, disk.incarnation(), to, message)));
    return true;
  }

  /** Records the applied values. */
  private final class Machine implements ReplicaListener {
    @Override
    public void onChosen(final long instance, final long ballot, final ValueView value) {
      if (instance != applied.size() + 1) {
        throw new IllegalStateException(
            "applied out of order: instance=" + instance + " after=" + applied.size());
      }
      applied.add(Values.text(value.buffer(), value.offset(), value.length()));
    }

    @Override
    public void onLeading(final long ballot) {
      waiting = bounds.granularity() != StepGranularity.FINE;
    }

    @Override
    public void onFollowing(final int leader, final long ballot) {
      waiting = false;
    }
  }

  /**
   * Replaces randomness. Election timeouts are irrelevant, and catch-up sources are chosen
   * round-robin, which is the only state.
   */
  private static final class Source implements RandomGenerator {
    private int next;

    @Override
    public long nextLong() {
      return 0;
    }

    @Override
    public long nextLong(final long bound) {
      return 0;
    }

    @Override
    public int nextInt(final int bound) {
      next = (next + 1) % bound;
      return next;
    }
  }
}
