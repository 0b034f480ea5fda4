package io.synod.server.internal.storage.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Ballot;
import io.synod.test.ChildJvm;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChroniclePropertiesTest {
  private static final int COUNT = 20;
  private static final long MAX_SEGMENT_LENGTH = 1 << 30;

  @Test
  @Tag("thorough")
  void shouldIgnoreTheDefaultsOfTheProcess(@TempDir final Path temp) throws Exception {
    final Path data = temp.resolve("data");
    final String output =
        ChildJvm.run(
            ChildJvm.command(
                UnusualProperties.OPTIONS, ChroniclePropertiesTest.class, data.toString()),
            temp);

    try (Journal journal = Held.reopen(data, new Held())) {
      for (long instance = 1; instance <= COUNT; instance++) {
        assertEquals(
            Ballot.format(Held.BALLOT) + ":" + value(instance),
            Held.read(journal, instance),
            output);
      }
    }
  }

  /** A second index would displace a record, and a full one would refuse it. */
  @Test
  void shouldNeedOnlyOneIndexInTheLongestSegment() {
    final SegmentCycle cycle = new SegmentCycle(1);
    final long records = MAX_SEGMENT_LENGTH / RecordView.HEADER_LENGTH;

    assertTrue(records < (long) cycle.defaultIndexCount() * cycle.defaultIndexSpacing());
  }

  public static void main(final String[] arguments) {
    try (Journal journal = Held.bootstrap(Path.of(arguments[0]))) {
      for (long instance = 1; instance <= COUNT; instance++) {
        Held.vote(journal, instance, Held.BALLOT, value(instance));
      }
    }
  }

  private static String value(final long instance) {
    return Held.value(instance, Held.BALLOT, 40_000);
  }
}
