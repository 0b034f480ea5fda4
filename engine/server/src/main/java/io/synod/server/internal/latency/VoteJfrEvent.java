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
 * The stages of one vote of a follower, for Java Flight Recorder. The event is emitted at the next
 * flush, shortly after the vote.
 */
@Name("io.synod.Vote")
@Label("Vote")
@Description("Every vote that took at least a millisecond, and one in 1,024 of the others")
@Category("Synod")
@StackTrace(false)
@Registered(false)
final class VoteJfrEvent extends Event {
  @Label("Node")
  int node;

  @Label("Instance")
  long instance;

  @Label("Accept polled to Accepted sent")
  @Timespan(Timespan.NANOSECONDS)
  long whole;

  @Label("Accept polled to vote durable")
  @Timespan(Timespan.NANOSECONDS)
  long journaled;

  @Label("Vote durable to Accepted sent")
  @Timespan(Timespan.NANOSECONDS)
  long acknowledged;
}
