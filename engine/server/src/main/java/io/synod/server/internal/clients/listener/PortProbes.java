package io.synod.server.internal.clients.listener;

import io.synod.net.protocol.Endpoint;
import io.synod.net.socket.Dialer;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Remembers the members to which a connection could not be forwarded, and calls each of them until
 * its port answers. Only {@link #isFailing} may be called by another thread than the forwarder's.
 */
final class PortProbes implements AutoCloseable {
  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /** The call of one interval. The dialer is null if it has failed. */
  private record Probe(Dialer dialer, long startNs) {}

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

  void onFailed(final int nodeId) {
    probes.putIfAbsent(nodeId, new Probe(null, System.nanoTime() - INTERVAL_NS));
  }

  /** Advances the calls. A node that is no longer a member is forgotten. */
  void onTick(final Map<Integer, Endpoint> members, final long nowNs) {
    if (!probes.isEmpty()) {
      for (final int id : Map.copyOf(probes).keySet()) {
        probes.compute(id, (key, probe) -> advance(probe, members.get(id), nowNs));
      }
      failing = probes.keySet().stream().mapToInt(Integer::intValue).toArray();
    }
  }

  @Override
  public void close() {
    probes.values().forEach(PortProbes::abandon);
  }

  /** Returns null if the member needs no further call. */
  private static Probe advance(final Probe probe, final Endpoint member, final long nowNs) {
    try {
      if (member == null || (probe.dialer != null && probe.dialer.poll())) {
        abandon(probe);
        return null;
      }
    } catch (final IOException e) {
      return new Probe(null, probe.startNs);
    }
    if (nowNs - probe.startNs < INTERVAL_NS) {
      return probe;
    }
    abandon(probe);
    return new Probe(new Dialer(member), nowNs);
  }

  private static void abandon(final Probe probe) {
    if (probe.dialer != null) {
      probe.dialer.abandon();
    }
  }
}
