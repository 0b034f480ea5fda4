package io.synod.server.internal.latency;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.Registered;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/**
 * The stages of one commit, for Java Flight Recorder. The event is emitted shortly after the
 * replies were sent.
 */
@Name("io.synod.Commit")
@Label("Commit")
@Description("Every commit that took at least a millisecond, and one in 1,024 of the others")
@Category("Synod")
@StackTrace(false)
@Registered(false)
final class CommitJfrEvent extends Event {
  @Label("Node")
  int node;

  @Label("Instance")
  long instance;

  @Label("First command polled to replies sent")
  @Timespan(Timespan.NANOSECONDS)
  long whole;

  @Label("First command polled to Accept sent")
  @Timespan(Timespan.NANOSECONDS)
  long sent;

  @Label("Accept sent to first Accepted")
  @Timespan(Timespan.NANOSECONDS)
  long firstAccepted;

  @Label("First Accepted to quorum")
  @Timespan(Timespan.NANOSECONDS)
  long quorum;

  @Label("Quorum to chosen")
  @Timespan(Timespan.NANOSECONDS)
  long chosen;

  @Label("Chosen to applied")
  @Timespan(Timespan.NANOSECONDS)
  long applied;

  @Label("Applied to replies sent")
  @Timespan(Timespan.NANOSECONDS)
  long replied;

  @Label("First command polled to own vote durable (0 if not durable yet)")
  @Timespan(Timespan.NANOSECONDS)
  long journaled;
}
