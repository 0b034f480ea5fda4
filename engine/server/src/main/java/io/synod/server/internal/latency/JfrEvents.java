package io.synod.server.internal.latency;

import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.FlightRecorderListener;

/**
 * Registers events with Java Flight Recorder only if the JVM uses it. The first registration loads
 * the metadata of all the JDK's events, which would slow down every start of a node. The event
 * classes are therefore annotated with {@code @Registered(false)}.
 */
final class JfrEvents {
  private JfrEvents() {}

  /**
   * Registers the class of an event, and returns the event. If the recorder is not initialised yet,
   * the thread that starts the first recording does the work.
   */
  static <T extends Event> T register(final T event) {
    FlightRecorder.addListener(
        new FlightRecorderListener() {
          @Override
          public void recorderInitialized(final FlightRecorder recorder) {
            FlightRecorder.register(event.getClass());
          }
        });
    return event;
  }
}
