package io.synod.server.internal.latency;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.Registered;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** A latency event for Java Flight Recorder. Its timestamp marks the end of the event. */
@Name("io.synod.LatencyEvent")
@Label("Latency event")
@Description(
    "An event that may have delayed commits, such as a slow callback, an election or a segment"
        + " roll")
@Category("Synod")
@StackTrace(false)
@Registered(false)
final class LatencyJfrEvent extends Event {
  @Label("Node")
  int node;

  @Label("Kind")
  String kind;

  @Label("Length")
  @Timespan(Timespan.NANOSECONDS)
  long length;

  @Label("Detail")
  long detail;

  @Label("Description")
  String description;
}
