package io.synod.server.internal.snapshot;

import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.Member;
import io.synod.paxos.internal.SnapshotSender;
import io.synod.server.internal.runtime.Worker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.LongFunction;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Serves parts of the newest snapshot to the {@link SnapshotFetcher}s of other nodes. The worker
 * reads the next part while the previous one is being sent. The node's thread only sends, and at
 * most two chunks per duty cycle.
 */
final class SnapshotServer {
  private static final int CHUNKS_PER_CYCLE = 2;
  private static final int PARTS = 4;
  private static final UnsafeBuffer NO_BYTES = new UnsafeBuffer(new byte[0]);

  private final SnapshotDisk disk;
  private final SnapshotSender peers;
  private final Worker worker;
  private final LongFunction<Path> files;
  private final int partLength;
  private final int chunkLength;
  private final long timeoutNs;
  private final Part[] parts = new Part[PARTS];
  private Peer[] nodes = {};

  private long newest;
  private long newestTotal;
  private long older;
  private long olderTotal;
  private long partsBegun;
  private long partsSent;
  private int nextMember;

  /** The last time at which sending was not blocked by the receiver's back pressure. */
  private long movedNs;

  /** The pending request of one node. */
  private static final class Peer {
    private final int id;
    private long askedInstance;
    private long askedTotal;
    private long askedFrom;
    private long askedThrough;
    private boolean needsOffer;

    private Peer(final int id) {
      this.id = id;
    }
  }

  /** A range of a snapshot file that is being read for, or sent to, one node. */
  private static final class Part {
    private final ByteBuffer bytes;
    private final UnsafeBuffer buffer;
    private Peer to;
    private long instance;
    private long total;
    private long position;
    private int length;
    private int sent;
    private boolean isReading;

    private Part(final int maxBytes) {
      bytes = ByteBuffer.allocateDirect(maxBytes);
      buffer = new UnsafeBuffer(bytes);
    }
  }

  /**
   * Creates a server that has no snapshot yet.
   *
   * @param files maps a snapshot's instance to its file.
   */
  SnapshotServer(
      final SnapshotSettings settings,
      final SnapshotDisk disk,
      final SnapshotSender peers,
      final Worker worker,
      final LongFunction<Path> files) {
    this.disk = disk;

    partLength = settings.partLength();
    chunkLength = settings.chunkLength();
    timeoutNs = settings.retryNs();
    this.peers = peers;
    this.worker = worker;
    this.files = files;
    reconfigure(settings.configuration());
  }

  /** Serves the peers of a new latest configuration. Transfers to those that remain continue. */
  void reconfigure(final Configuration latest) {
    final List<Member> members = latest.peers();
    for (final Peer peer : nodes) {
      if (Configuration.indexOf(members, peer.id) < 0) {
        drop(peer);
      }
    }
    nodes =
        members.stream()
            .map(Member::id)
            .map(id -> find(id) == null ? new Peer(id) : find(id))
            .toArray(Peer[]::new);
  }

  /** Starts to serve a newer snapshot. Transfers of the previous one can still continue. */
  void newest(final long instance, final long length) {
    older = newest;
    olderTotal = newestTotal;
    newest = instance;
    newestTotal = length;
  }

  /** Offers the newest snapshot to a node that has asked for compacted instances. */
  void offer(final int node) {
    final Peer peer = find(node);
    if (peer != null && newest > 0) {
      peer.needsOffer = true;
    }
  }

  /**
   * Handles a request for a part. If that snapshot is no longer served, the newest is offered
   * instead. A request that starts at the end of the pending range extends it, and any other
   * request replaces it.
   */
  void onFetch(final int from, final long instance, final long firstByte) {
    final Peer peer = find(from);
    if (peer != null && newest > 0) {
      final long total = totalOf(instance);
      if (firstByte < total) {
        if (instance != peer.askedInstance || firstByte != peer.askedThrough) {
          peer.askedInstance = instance;
          peer.askedTotal = total;
          peer.askedFrom = firstByte;
        }
        peer.askedThrough = Math.min(total, firstByte + partLength);
      } else {
        peer.needsOffer = true;
      }
    }
  }

  int doWork(final long nowNs) {
    if (newest == 0) {
      return 0;
    }
    int work = 0;
    for (final Peer peer : nodes) {
      if (peer.needsOffer && peers.snapshotChunk(peer.id, newest, 0, newestTotal, NO_BYTES, 0, 0)) {
        peer.needsOffer = false;
        work++;
      }
    }
    return work + begin() + send(nowNs);
  }

  private int begin() {
    if (partsBegun - partsSent == PARTS) {
      return 0;
    }
    for (int i = 0; i < nodes.length; i++) {
      nextMember = (nextMember + 1) % nodes.length;
      final Peer peer = nodes[nextMember];
      if (peer.askedFrom < peer.askedThrough) {
        begin(peer);
        return 1;
      }
    }
    return 0;
  }

  private void begin(final Peer peer) {
    final Part part = part(partsBegun++);
    part.to = peer;
    part.instance = peer.askedInstance;
    part.total = peer.askedTotal;
    part.position = peer.askedFrom;
    part.length = (int) Math.min(partLength, peer.askedThrough - part.position);
    part.sent = 0;
    part.isReading = true;
    peer.askedFrom += part.length;
    final Path file = files.apply(part.instance);
    worker.execute(() -> read(part, file));
  }

  private int send(final long nowNs) {
    int work = 0;
    while (partsSent < partsBegun && work < CHUNKS_PER_CYCLE) {
      final Part part = part(partsSent);
      if (part.isReading) {
        break;
      }
      if (part.sent < part.length && !send(part)) {
        if (nowNs - movedNs >= timeoutNs) {
          drop(part.to);
        }
        return work;
      }
      if (part.sent == part.length) {
        partsSent++;
      }
      movedNs = nowNs;
      work++;
    }
    movedNs = nowNs;
    return work;
  }

  /**
   * Drops the parts for a node that stays back-pressured, so that it does not block the others.
   * That node is either down or will ask again.
   */
  private void drop(final Peer peer) {
    peer.askedThrough = peer.askedFrom;
    for (long i = partsSent; i < partsBegun; i++) {
      final Part part = part(i);
      if (part.to == peer) {
        part.sent = part.length;
      }
    }
  }

  private boolean send(final Part part) {
    final int chunk = Math.min(chunkLength, part.length - part.sent);
    final long at = part.position + part.sent;
    if (!peers.snapshotChunk(
        part.to.id, part.instance, at, part.total, part.buffer, part.sent, chunk)) {
      return false;
    }
    part.sent += chunk;
    return true;
  }

  private Part part(final long number) {
    final int index = (int) (number % PARTS);
    if (parts[index] == null) {
      parts[index] = new Part(partLength);
    }
    return parts[index];
  }

  private void read(final Part part, final Path file) {
    boolean isRead = false;
    final ByteBuffer bytes = part.bytes;
    try (SeekableByteChannel channel = disk.open(file, StandardOpenOption.READ)) {
      channel.position(part.position);
      bytes.clear().limit(part.length);
      while (bytes.hasRemaining() && channel.read(bytes) >= 0) {
        // Read until the part is complete or the file ends.
      }
      isRead = !bytes.hasRemaining();
    } catch (final IOException e) {
      // The file was deleted or is unreadable. The requester will time out and ask another node.
      isRead = false;
    }
    final boolean isComplete = isRead;
    worker.complete(() -> onRead(part, isComplete));
  }

  private static void onRead(final Part part, final boolean isComplete) {
    part.isReading = false;
    if (!isComplete) {
      part.sent = part.length;
    }
  }

  /** Returns the length of a snapshot that is being served, or 0 for any other instance. */
  private long totalOf(final long instance) {
    if (instance == newest) {
      return newestTotal;
    }
    return instance == older ? olderTotal : 0;
  }

  private Peer find(final int id) {
    for (final Peer peer : nodes) {
      if (peer.id == id) {
        return peer;
      }
    }
    return null;
  }
}
