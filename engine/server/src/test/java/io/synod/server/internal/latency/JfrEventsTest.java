package io.synod.server.internal.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.runtime.NodeLogger;
import io.synod.test.ChildJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JfrEventsTest {
  private static final String METADATA = "jdk.jfr.internal.MetadataLoader ";
  private static final String RECORDING = "the recording begins";
  private static final String FILE = "run.jfr";

  @TempDir private Path directory;

  @Test
  void shouldLoadTheMetadataOnlyWhenARecordingBegins() throws Exception {
    final String output = run("-verbose:class");
    assertFalse(output.substring(0, output.indexOf(RECORDING)).contains(METADATA));
    assertTrue(output.contains(METADATA));
  }

  @Test
  void shouldRecordIfTheRecorderHasStartedWithTheJvm() throws Exception {
    run("-XX:StartFlightRecording");
  }

  /** Runs a process, checks that it has recorded one event of each type, and returns its output. */
  private String run(final String option) throws Exception {
    final String output = ChildJvm.run(ChildJvm.command(List.of(option), Child.class), directory);
    assertEquals(
        List.of("io.synod.Commit", "io.synod.LatencyEvent", "io.synod.Vote"),
        RecordingFile.readAllEvents(directory.resolve(FILE)).stream()
            .map(event -> event.getEventType().getName())
            .filter(name -> name.startsWith("io.synod."))
            .sorted()
            .toList());
    return output;
  }

  static final class Child {
    private Child() {}

    public static void main(final String[] arguments) throws IOException {
      final long slowNs = TimeUnit.MILLISECONDS.toNanos(2);
      final CommitSampler sampler = new CommitSampler(1);
      final LatencyEventRing ring = new LatencyEventRing(1, NodeLogger.silent());
      System.out.println(RECORDING);
      try (Recording recording = new Recording()) {
        recording.start();
        sampler.onCommit(1, 0, 0, 0, 0, 0, 0, slowNs, 0);
        sampler.onVote(1, 0, 0, slowNs);
        ring.add(LatencyEvent.Kind.values()[0], System.nanoTime(), slowNs, 0);
        recording.dump(Path.of(FILE));
      }
    }
  }
}
