package io.synod.server.internal.storage.journal;

import static io.synod.server.internal.storage.journal.Held.BALLOT;
import static io.synod.server.internal.storage.journal.Held.bootstrap;
import static io.synod.server.internal.storage.journal.Held.read;
import static io.synod.server.internal.storage.journal.Held.reopen;
import static io.synod.server.internal.storage.journal.Held.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Ballot;
import io.synod.server.internal.storage.datadir.Directories;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("essential")
class JournalCrashTest {
  private static final int KILLS = 8;

  @TempDir Path temp;

  /** The child fills a segment in a few milliseconds, so most kills hit a roll. */
  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void shouldLoseNothingAcknowledgedWhenKilledAgainAndAgain() throws Exception {
    kill(KILLS, new Random(11));
  }

  /** Set the number of kills with, for example, {@code -Dsynod.kills=500}. */
  @Test
  @EnabledIfSystemProperty(named = "synod.kills", matches = "\\d+")
  @Timeout(value = 5, unit = TimeUnit.HOURS)
  void shouldLoseNothingAcknowledgedInACampaignOfKills() throws Exception {
    final int kills = Integer.getInteger("synod.kills");
    final int killsPerDirectory = 2 * KILLS;
    for (int i = 0; i * killsPerDirectory < kills; i++) {
      kill(killsPerDirectory, new Random(i));
      Directories.delete(temp.resolve("d"));
    }
  }

  private void kill(final int kills, final Random random) throws Exception {
    final Path directory = temp.resolve("d");
    final Map<Long, Long> acknowledged = new TreeMap<>();
    try (Journal journal = bootstrap(directory)) {
      journal.promise(BALLOT);
    }
    long next = 1;
    long promised = BALLOT;
    for (int kill = 0; kill < kills; kill++) {
      final Process child = JournalChild.start(directory, next, Long.MAX_VALUE);
      try (BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(child.getInputStream(), StandardCharsets.US_ASCII))) {
        int linesToKill = 1 + random.nextInt(2_000);
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          final String[] words = line.split(" ", 0);
          if (!line.endsWith(JournalChild.WHOLE_LINE)) {
            assertNull(lines.readLine(), "only the last line may be incomplete");
            break;
          }
          switch (words[0]) {
            case "promised" -> promised = Long.parseLong(words[1]);
            case "voted" -> acknowledged.put(Long.parseLong(words[1]), Long.parseLong(words[2]));
            default -> throw new AssertionError(line);
          }
          if (--linesToKill == 0) {
            // Process.destroyForcibly would also close the pipe and discard its unread output.
            child.toHandle().destroyForcibly();
          }
        }
      } finally {
        child.destroyForcibly();
        child.waitFor();
      }
      assertEquals(List.of(), JournalFiles.corruptions(directory));
      next = assertHeld(directory, acknowledged, promised);
    }
    assertTrue(acknowledged.size() > kills);
  }

  private static long assertHeld(
      final Path directory, final Map<Long, Long> acknowledged, final long promised) {
    final Held held = new Held();
    try (Journal journal = reopen(directory, held)) {
      assertEquals(Map.of(), held.faulty);
      assertFalse(journal.mayHaveLostVotes());
      assertTrue(journal.promised() >= promised);
      for (final Map.Entry<Long, Long> vote : acknowledged.entrySet()) {
        final long instance = vote.getKey();
        final long ballot = vote.getValue();
        assertEquals(ballot, held.votes.get(instance), "instance " + instance);
        assertEquals(
            Ballot.format(ballot) + ":" + value(instance, ballot, 3_000), read(journal, instance));
      }
      return held.votes.keySet().stream().mapToLong(Long::longValue).max().orElse(0) + 1;
    }
  }
}
