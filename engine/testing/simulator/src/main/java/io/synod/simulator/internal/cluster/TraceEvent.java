package io.synod.simulator.internal.cluster;

import io.synod.simulator.internal.cluster.SimulatedNetwork.Fate;

/** An event that {@code RunTrace} records. */
public sealed interface TraceEvent {
  /** Returns the simulated time of the event in nanoseconds. */
  long timeNs();

  /** A node sent a message to another. */
  public record Sent(long timeNs, int from, int to, Message message, Fate fate)
      implements TraceEvent {}

  /** A client sent a command or a query to a node. */
  public record Asked(
      long timeNs, int client, int node, Subject.Command name, byte[] command, boolean isLost)
      implements TraceEvent {}

  /** A node replied to a client, naming an instance. */
  public record Answered(
      long timeNs,
      int node,
      int client,
      Subject.Command name,
      long instance,
      byte[] reply,
      boolean isLost)
      implements TraceEvent {}

  /** A note, such as the crash or start of a node. */
  public record Noted(long timeNs, String text) implements TraceEvent {}
}
