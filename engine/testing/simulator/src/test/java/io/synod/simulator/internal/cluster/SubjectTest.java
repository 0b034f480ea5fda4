package io.synod.simulator.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.simulator.internal.cluster.Subject.Command;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SubjectTest {
  @Test
  void shouldReadInstancesAndBallotsAsViolationsAndMessagesNameThem() {
    assertEquals(
        new Subject(Set.of(5L), Set.of("3.2"), Set.of()),
        Subject.of("two values were chosen: instance=5 ballot=3.2"));
    assertEquals(
        new Subject(Set.of(22L), Set.of("8.1"), Set.of()),
        Subject.of("proposed against: node=1 Accept(b=8.1, I=22, no-op, chosen=16)\n  at 3 ms"));
  }

  @Test
  void shouldNotMistakeAWatermarkForAnInstance() {
    assertEquals(
        new Subject(Set.of(), Set.of("1.4"), Set.of()),
        Subject.of("took part in the protocol: node=3 Accepted(b=1.4, through I=1)"));
  }

  @Test
  void shouldReadCommandsAndQueriesOfTheFirstTwoLines() {
    assertEquals(
        Set.of(new Command(81920, 26), new Command(Subject.QUERY, 7)),
        Subject.of(
                "one session=81920 sequence=26\n  two session=-2 sequence=7\nsession=1 sequence=1")
            .commands());
  }

  @Test
  void shouldFindNothingInAStateOfAllNodes() {
    assertEquals(
        new Subject(Set.of(), Set.of(), Set.of()),
        Subject.of("no progress: clients done=false\n  node 1 leads=true ballot=1.2 chosen=4"));
  }
}
