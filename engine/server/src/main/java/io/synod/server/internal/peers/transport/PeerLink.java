package io.synod.server.internal.peers.transport;

import io.synod.paxos.Member;
import io.synod.server.internal.peers.transport.PeerMonitor.Activity;
import io.synod.server.internal.peers.transport.PeerMonitor.Route;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.server.internal.runtime.ErrorLogger;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * The three publications to one peer. They share a socket that no other peer uses, and they are
 * reopened whenever the {@link PeerMonitor} finds another address or MTU.
 */
final class PeerLink implements AutoCloseable {

  private final PeerChannels channels;
  private final Member peer;
  private final int peerCount;
  private final PeerPublication broadcast;
  private final PeerPublication control;
  private final PeerPublication bulk;
  private final PeerPublication[] publications;
  private final Activity activity = new Activity();
  private final PeerMonitor monitor;
  private final ControlConnection connection;

  private Route route;
  private long naks;
  private long broadcastNaks;
  private long broadcastNakNs;
  private boolean hasBroadcastGap;

  /**
   * Starts the monitor, which finds the route on which the streams are then opened.
   *
   * @param peerCount the number of peers among which this node divides its buffers.
   * @throws IllegalArgumentException if the peer's address is not valid.
   */
  PeerLink(
      final AeronRuntime runtime,
      final PeerChannels channels,
      final Member peer,
      final int peerCount,
      final MemberAccess access,
      final TransportCounts counts,
      final ErrorLogger listener) {
    this.channels = channels;
    this.peer = peer;
    this.peerCount = peerCount;
    final TransportSettings settings = runtime.settings();

    final long retryNs = TimeUnit.MILLISECONDS.toNanos(settings.limits().reopenMs());
    final Function<PeerStream, PeerPublication> publication =
        stream ->
            new PeerPublication(
                runtime,
                StreamIds.of(settings.nodeId(), peer.slot(), stream),
                retryNs,
                counts,
                listener);
    broadcast = publication.apply(PeerStream.BROADCAST);
    control = publication.apply(PeerStream.CONTROL);
    bulk = publication.apply(PeerStream.BULK);
    publications = new PeerPublication[] {broadcast, control, bulk};
    connection = new ControlConnection(settings, peer, access, runtime.keys(), activity);
    monitor = new PeerMonitor(settings, runtime.keys(), peer, activity, connection, listener);
    // A thread that the node's thread started would inherit its CPU affinity.
    runtime.worker().execute(monitor::start);
    runtime.worker().execute(connection::start);
  }

  /** Whether this link leads to a member at its current address. */
  boolean leadsTo(final Member member) {
    return peer.id() == member.id()
        && peer.slot() == member.slot()
        && peer.address().equals(member.address());
  }

  int peerId() {
    return peer.id();
  }

  PeerPublication broadcast() {
    return broadcast;
  }

  PeerPublication control() {
    return control;
  }

  PeerPublication bulk() {
    return bulk;
  }

  boolean isConnected() {
    return broadcast.isConnected() && control.isConnected() && bulk.isConnected();
  }

  ControlConnection connection() {
    return connection;
  }

  /** Whether Accepts and heartbeats would reach the peer now, as far as this node can tell. */
  boolean canBroadcast() {
    return broadcast.isHalfEmpty() && !hasBroadcastGap;
  }

  /** The current faults with their remedies, or empty strings. Any thread may call this. */
  Stream<String> problems() {
    return Stream.concat(
        Stream.of(monitor.problem().text()),
        Arrays.stream(publications)
            .map(PeerPublication::problem)
            .filter(text -> !text.isEmpty())
            .limit(1));
  }

  /** Whether one of the problems says that the peer may be down. Any thread may call this. */
  boolean reportsDown() {
    return monitor.problem().isPeerDown();
  }

  /** Follows changes of the route and completes the opening of publications. */
  @SuppressWarnings("ReferenceEquality") // The monitor replaces the route only if it changes.
  int doWork(final long nowNs) {
    final Route latest = monitor.route();
    if (latest != route) {
      follow(latest, nowNs);
    }
    return control.doWork(nowNs) + broadcast.doWork(nowNs) + bulk.doWork(nowNs);
  }

  /**
   * Informs the monitor, and wakes it up if the link has changed or loses datagrams.
   *
   * @param isReceiving whether this node receives the peer's control stream.
   */
  void watch(final long nowNs, final boolean isReceiving) {
    final long naksBefore = naks;
    long offeredBytes = 0;
    naks = 0;
    for (final PeerPublication publication : publications) {
      naks += publication.naks();
      offeredBytes += publication.position();
    }
    watchBroadcast(nowNs);
    final boolean isSending = control.isConnected();
    final boolean hasChanged =
        isSending != activity.isSending || isReceiving != activity.isReceiving;
    activity.sessionId = control.sessionId();
    activity.offeredBytes = offeredBytes;
    activity.isSending = isSending;
    activity.isReceiving = isReceiving;
    if (hasChanged || naks != naksBefore) {
      monitor.wakeUp();
    }
  }

  /** Stops the threads and withdraws the keys. {@link #retire} closes the streams. */
  void disconnect() {
    monitor.close();
    connection.close();
  }

  /**
   * Takes the next step to close the link of a running node, without blocking.
   *
   * @return true once the driver holds nothing more for this link.
   */
  boolean retire(final long nowNs) {
    boolean isDone = true;
    for (final PeerPublication publication : publications) {
      publication.revoke();
      publication.doWork(nowNs);
      if (publication.isRegistering()) {
        isDone = false;
      }
    }
    return isDone;
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(monitor, connection, broadcast, control, bulk);
  }

  private void watchBroadcast(final long nowNs) {
    final long before = broadcastNaks;
    broadcastNaks = broadcast.naks();
    if (broadcastNaks > before) {
      hasBroadcastGap = true;
      broadcastNakNs = nowNs;
    } else if (nowNs - broadcastNakNs > TransportTimeouts.GAP_NS) {
      hasBroadcastGap = false;
    }
  }

  private void follow(final Route next, final long nowNs) {
    // A connected socket keeps its source address, so a new one is needed if that has changed.
    final boolean needsNewSocket =
        route != null
            && next.remote().equals(route.remote())
            && !next.local().equals(route.local());
    final long openNs = needsNewSocket ? nowNs + TransportTimeouts.SOCKET_CLOSE_NS : nowNs;
    route = next;
    broadcast.open(channels.broadcast(next, peerCount), openNs);
    control.open(channels.control(next), openNs);
    bulk.open(channels.bulk(next), openNs);
    for (final PeerPublication publication : publications) {
      publication.enable(next.isUsable());
    }
  }
}
