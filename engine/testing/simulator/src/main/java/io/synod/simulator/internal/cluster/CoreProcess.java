package io.synod.simulator.internal.cluster;

import io.synod.paxos.ClockHandler;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaListener;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaTracer;
import io.synod.paxos.SnapshotHandler;
import io.synod.paxos.StateHashHandler;
import io.synod.paxos.ValueView;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.peers.wire.PeerEncoder;
import io.synod.simulator.internal.plan.SeededRandom;
import java.util.ArrayDeque;
import java.util.Queue;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs the bare Paxos core, which proposes single values and applies them to nothing. It serves the
 * protocol's flows and the validation against the TLA+ specification.
 */
final class CoreProcess implements NodeProcess, ReplicaListener {
  private final Queue<byte[]> requests = new ArrayDeque<>();
  private final SimulatedNode node;
  private final Replica replica;
  private final PeerEncoder encoder;
  private final PeerDecoder decoder;
  private boolean isReconfigured;

  CoreProcess(final SimulatedNode node, final ReplicaSettings settings, final SeededRandom random) {
    this.node = node;
    final PeerEndpoint peers = node.peers();
    encoder = peers.newEncoder();
    replica = new Replica(settings, encoder, node.disk(), this, random, ReplicaTracer.IGNORED);
    decoder =
        new PeerDecoder(
            peers.config(),
            replica.inbox(),
            SnapshotHandler.NONE,
            StateHashHandler.NONE,
            ClockHandler.NONE,
            peers);
  }

  void request(final byte[] value) {
    requests.add(value);
  }

  @Override
  public Replica replica() {
    return replica;
  }

  @Override
  public void start(final long nowNs) {
    replica.start(nowNs, 0, null);
    replica.inbox().onConfiguration(node.id(), node.stored());
    onReconfigured();
    connect();
  }

  @Override
  public int doWork(final long nowNs) {
    node.peers().poll(decoder);
    node.disk().doWork();
    int work = node.advanceDisk() + replica.doWork(nowNs);
    connect();
    while (!requests.isEmpty() && replica.mayPropose(requests.peek().length)) {
      final byte[] value = requests.peek();
      if (replica.propose(new UnsafeBuffer(value), 0, value.length) < 0) {
        break;
      }
      requests.remove();
      work++;
    }
    return work;
  }

  @Override
  public void onChosen(final long instance, final long ballot, final ValueView value) {
    node.onChosen(instance, ballot, value);
  }

  @Override
  public void onLeading(final long ballot) {}

  @Override
  public void onFollowing(final int leader, final long ballot) {
    requests.clear();
  }

  @Override
  public void onReconfigured() {
    encoder.reconfigure(replica.status().latestConfiguration());
    decoder.reconfigure(replica.status().latestConfiguration());
    isReconfigured = true;
  }

  private void connect() {
    if (isReconfigured) {
      isReconfigured = false;
      node.peers()
          .connect(
              replica.status().latestConfiguration().peers().stream()
                  .filter(peer -> peer.id() != node.id())
                  .toList());
    }
  }
}
