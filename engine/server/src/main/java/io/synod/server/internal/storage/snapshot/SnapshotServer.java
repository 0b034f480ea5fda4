package io.synod.server.internal.storage.snapshot;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.SnapshotSender;
import io.synod.server.internal.runtime.Worker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.LongFunction;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Serves parts of the newest snapshot to the {@link SnapshotFetcher}s of other nodes. The worker
 * reads the next part while the previous one is being sent. The node's thread only sends, and at
 * most two chunks per duty cycle.
 *
 * <p>The file stays open for as long as a node asks for its parts. A transfer therefore finishes
 * even if newer snapshots cause the file's deletion meanwhile.
 */
final class SnapshotServer implements AutoCloseable {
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
  private final long expiryNs;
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

    /** The snapshot that the node is fetching, or null. */
    private Source source;

    /** The time of the last request from the node, or of the last chunk to it. */
    private long activeNs;

    private long askedFrom;
    private long askedThrough;
    private boolean needsOffer;

    private Peer(final int id) {
      this.id = id;
    }
  }

  /** A snapshot file that is being sent to one node. */
  private static final class Source {
    private final long instance;
    private final long total;
    private final Path file;

    /** Only the worker uses this, until the worker has ended. The first read opens it. */
    private SeekableByteChannel channel;

    private Source(final long instance, final long total, final Path file) {
      this.instance = instance;
      this.total = total;
      this.file = file;
    }
  }

  /** A range of a snapshot file that is being read for, or sent to, one node. */
  private static final class Part {
    private final ByteBuffer bytes;
    private final UnsafeBuffer buffer;
    private Peer to;
    private Source source;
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
    expiryNs = settings.expiryNs();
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
        release(peer);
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
  void onFetch(final int from, final long instance, final long firstByte, final long nowNs) {
    final Peer peer = find(from);
    if (peer == null || newest == 0) {
      return;
    }
    final boolean isBegun = peer.source != null && peer.source.instance == instance;
    final Source source = isBegun ? peer.source : source(instance);
    if (source == null || firstByte >= source.total) {
      peer.needsOffer = true;
      return;
    }
    if (!isBegun) {
      release(peer);
      peer.source = source;
    }
    if (firstByte != peer.askedThrough) {
      peer.askedFrom = firstByte;
    }
    peer.askedThrough = Math.min(source.total, firstByte + partLength);
    peer.activeNs = nowNs;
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
      if (peer.source != null && nowNs - peer.activeNs >= expiryNs) {
        release(peer);
      }
    }
    return work + begin() + send(nowNs);
  }

  /** Closes the files. The worker must have ended. */
  @Override
  public void close() {
    for (final Peer peer : nodes) {
      if (peer.source != null) {
        CloseHelper.quietClose(peer.source.channel);
      }
    }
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
    part.source = peer.source;
    part.position = peer.askedFrom;
    part.length = (int) Math.min(partLength, peer.askedThrough - part.position);
    part.sent = 0;
    part.isReading = true;
    peer.askedFrom += part.length;
    worker.execute(() -> read(part));
  }

  private int send(final long nowNs) {
    int work = 0;
    while (partsSent < partsBegun && work < CHUNKS_PER_CYCLE) {
      final Part part = part(partsSent);
      if (part.isReading) {
        break;
      }
      if (part.sent < part.length && !send(part, nowNs)) {
        if (nowNs - movedNs >= timeoutNs && isBlockingOthers(part.to)) {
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

  private boolean isBlockingOthers(final Peer slow) {
    for (final Peer peer : nodes) {
      if (peer != slow && peer.source != null) {
        return true;
      }
    }
    return false;
  }

  /** Ends the transfer to a node, if there is one. The file is closed after the pending reads. */
  private void release(final Peer peer) {
    final Source source = peer.source;
    if (source != null) {
      drop(peer);
      peer.source = null;
      worker.execute(() -> CloseHelper.quietClose(source.channel));
    }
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

  private boolean send(final Part part, final long nowNs) {
    final int chunk = Math.min(chunkLength, part.length - part.sent);
    final long at = part.position + part.sent;
    if (!peers.snapshotChunk(
        part.to.id, part.source.instance, at, part.source.total, part.buffer, part.sent, chunk)) {
      return false;
    }
    part.sent += chunk;
    // On a narrow link, sending what was requested can take longer than the expiry.
    part.to.activeNs = nowNs;
    return true;
  }

  private Part part(final long number) {
    final int index = (int) (number % PARTS);
    if (parts[index] == null) {
      parts[index] = new Part(partLength);
    }
    return parts[index];
  }

  private void read(final Part part) {
    final boolean isComplete =
        read(part.source, part.position, part.bytes.clear().limit(part.length));
    worker.complete(() -> onRead(part, isComplete));
  }

  private boolean read(final Source source, final long position, final ByteBuffer bytes) {
    try {
      if (source.channel == null) {
        source.channel = disk.open(source.file, StandardOpenOption.READ);
      }
      source.channel.position(position);
      while (bytes.hasRemaining() && source.channel.read(bytes) >= 0) {
        // Read until the part is complete or the file ends.
      }
      return !bytes.hasRemaining();
    } catch (final IOException e) {
      return false;
    }
  }

  private void onRead(final Part part, final boolean isComplete) {
    part.isReading = false;
    if (!isComplete && part.source == part.to.source) {
      // The file was deleted before the first read, or is unreadable.
      release(part.to);
      part.to.needsOffer = true;
    }
  }

  /** Returns one of the two newest snapshots, or null for any other instance. */
  private Source source(final long instance) {
    if (instance == 0 || (instance != newest && instance != older)) {
      return null;
    }
    return new Source(
        instance, instance == newest ? newestTotal : olderTotal, files.apply(instance));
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
