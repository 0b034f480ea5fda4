package io.synod.simulator.internal.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.simulator.internal.history.AppliedCommand;
import io.synod.simulator.internal.history.AppliedEvent;
import io.synod.simulator.internal.history.AppliedEvent.Kind;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppliedLogTest {
  @Test
  void shouldListTheLastCommandsTimersAndSessionEventsInLogOrder() {
    final List<AppliedCommand> commands =
        List.of(
            new AppliedCommand(2, 0, 0, 7, 1, new byte[] {1}),
            new AppliedCommand(2, 1, 0, 8, 1, new byte[] {2}));
    final List<AppliedEvent> events =
        List.of(
            new AppliedEvent(1, 0, 0, Kind.OPENED, 8, "", ""),
            new AppliedEvent(2, 0, 0, Kind.OPENED, 7, "alice", ""),
            new AppliedEvent(2, 1, 0, Kind.EXPIRED, 7, "", ""),
            new AppliedEvent(3, 0, 0, Kind.TIMER, 42, "", ""));
    assertEquals(
        List.of(
            "instance 2: session 7 (alice) opened",
            "instance 2: [1], from session 7 (alice)",
            "instance 2: session 7 (alice) expired",
            "instance 2 (2): [2], from session 8",
            "instance 3: timer 42 fired"),
        LastCalls.tail(commands, events, id -> id == 7 ? "alice" : "", Arrays::toString, 5));
  }
}
