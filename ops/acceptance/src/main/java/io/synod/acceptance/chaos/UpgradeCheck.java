package io.synod.acceptance.chaos;

import io.synod.acceptance.chaos.ClientHistories.Event;
import io.synod.acceptance.chaos.ClientHistories.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that the state machine changed its behaviour at one point of the log, and that this point
 * lies within the operator's activation. Version 2 numbers the commands from 1 and appends this
 * serial number to each reply. Version 1 has no serial numbers, which is recorded as 0.
 *
 * @param requestedNs when the operator first asked for version 2, or {@code Long.MAX_VALUE}.
 * @param confirmedNs when the operator's command succeeded, or {@code Long.MAX_VALUE}.
 */
record UpgradeCheck(long requestedNs, long confirmedNs) {
  static final UpgradeCheck NEVER_ACTIVATED = new UpgradeCheck(Long.MAX_VALUE, Long.MAX_VALUE);

  /** Separates a reply of version 2 from its serial number. */
  static final String SEPARATOR = " #";

  private record Call(long client, long sequence) {}

  /** Returns the reply that version 1 would have given. */
  static String withoutSerial(final String reply) {
    return reply.split(SEPARATOR, 2)[0];
  }

  /** Returns the first violation in the merged log or the clients' events. */
  Optional<String> check(final List<AppliedCommands.Entry> log, final List<Event> events) {
    final Map<Call, Long> serials = new HashMap<>();
    long previous = 0;
    for (final AppliedCommands.Entry entry : log) {
      if (entry.serial() != previous + 1 && (previous > 0 || entry.serial() != 0)) {
        return Optional.of(entry + " follows serial number " + previous);
      }
      previous = entry.serial();
      serials.put(new Call(entry.command().session(), entry.command().sequence()), previous);
    }
    for (final Event event : events) {
      final Long serial = serials.get(new Call(event.client(), event.number()));
      final String problem = serial == null ? null : problem(event, serial);
      if (problem != null) {
        return Optional.of(event + " " + problem);
      }
    }
    return Optional.empty();
  }

  private String problem(final Event event, final long serial) {
    if (event.kind() == Kind.COMMAND && serial == 0 && event.timeNs() > confirmedNs) {
      return "was sent after the activation, but ran in version 1";
    }
    if (event.kind() != Kind.REPLY) {
      return null;
    }
    if (serial > 0 && event.timeNs() < requestedNs) {
      return "was received before the activation, but ran in version 2";
    }
    final String expected = withoutSerial(event.text()) + (serial == 0 ? "" : SEPARATOR + serial);
    return event.text().equals(expected) ? null : "should be " + expected;
  }
}
