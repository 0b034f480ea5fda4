package io.synod.api;

import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * Turns an application's messages and state into text for the {@code synod} command. Nodes never
 * call it, so it may allocate.
 *
 * <p>A message is formatted as one line. If the line has the form {@code Name key=value key=value},
 * JSON output shows an event's keys as fields. If a method returns null or throws, the tools print
 * the message by an SBE schema on the class path, or else in hex. A buffer holds exactly one
 * message, and is valid only during the call.
 */
public interface ApplicationFormatter {
  /** Formats a command or a query, or returns null if the bytes are not recognised. */
  default String formatCommand(final DirectBuffer buffer, final int offset, final int length) {
    return null;
  }

  /** Formats a reply, or returns null if the bytes are not recognised. */
  default String formatReply(final DirectBuffer buffer, final int offset, final int length) {
    return null;
  }

  /** Formats a published event, or returns null if the bytes are not recognised. */
  default String formatEvent(final DirectBuffer buffer, final int offset, final int length) {
    return null;
  }

  /**
   * Describes the state that {@code synod journal replay} has reached.
   *
   * @param machine created by the same application; it must not be modified.
   * @param options the {@code --show KEY=VALUE} arguments, which the application defines.
   * @return any number of lines, or null if there is nothing to show.
   * @throws IllegalArgumentException if an option is unknown or invalid.
   */
  default String formatState(final StateMachine machine, final Map<String, String> options) {
    if (!options.isEmpty()) {
      throw new IllegalArgumentException("this application has no options");
    }
    return null;
  }
}
