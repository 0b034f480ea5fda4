package io.synod.server.internal.clients.listener;

import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.socket.SocketStream;
import java.util.HashMap;
import java.util.Map;
import org.agrona.CloseHelper;

/**
 * Calls the members that have not answered a forwarded connection, until they do. Only {@link
 * #isFailing} may be called by another thread than the forwarder's.
 */
final class PortProbes implements AutoCloseable {

  /** A node refuses a hello without a service at once, and logs nothing. */
  private static final Greeting HELLO =
      new Greeting(
          Greeting.VERSION, 0, Greeting.ANY_NODE, Greeting.ANY_CLUSTER, Greeting.ANY_HISTORY);

  /**
   * The call of one interval.
   *
   * @param isFailing whether the previous call got no welcome. The caller of a forwarded connection
   *     proves nothing, because it may have left early.
   */
  private record Probe(SocketStream stream, long startNs, boolean isFailing) {}

  private final Map<Integer, Probe> probes = new HashMap<>();
  private volatile int[] failing = {};

  boolean isFailing(final int nodeId) {
    for (final int id : failing) {
      if (id == nodeId) {
        return true;
      }
    }
    return false;
  }

  void onUnanswered(final int nodeId, final Endpoint member) {
    probes.computeIfAbsent(nodeId, id -> call(member, false));
  }

  /** Advances the calls. A node that is no longer a member is forgotten. */
  void onTick(final Map<Integer, Endpoint> members, final long nowNs) {
    if (!probes.isEmpty()) {
      for (final int id : Map.copyOf(probes).keySet()) {
        probes.compute(id, (key, probe) -> advance(probe, members.get(id), nowNs));
      }
      failing =
          probes.keySet().stream()
              .filter(id -> probes.get(id).isFailing)
              .mapToInt(id -> id)
              .toArray();
    }
  }

  @Override
  public void close() {
    probes.values().forEach(probe -> CloseHelper.close(probe.stream));
  }

  /** Returns null if the member needs no further call. */
  private static Probe advance(final Probe probe, final Endpoint member, final long nowNs) {
    probe.stream.advance();
    final boolean isDone = member == null || probe.stream.welcome() != null;
    if (!isDone && nowNs - probe.startNs < PortTimeouts.PROBE_INTERVAL_NS) {
      return probe;
    }
    probe.stream.close();
    return isDone ? null : call(member, true);
  }

  private static Probe call(final Endpoint member, final boolean isFailing) {
    final SocketStream stream = SocketStream.connect(member, HELLO, null, SocketStream.Owner.NONE);
    return new Probe(stream, System.nanoTime(), isFailing);
  }
}
