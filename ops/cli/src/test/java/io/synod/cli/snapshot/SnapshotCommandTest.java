package io.synod.cli.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.synod.cli.CommandRun;
import io.synod.cli.SumMachine;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotCommandTest {
  @TempDir private Path data;

  @Test
  void shouldListAndVerifyWhatANodeHolds() throws IOException {
    final SnapshotDirectory snapshots = save();

    final CommandRun list = CommandRun.of("snapshot", "list", data.toString());
    assertEquals(0, list.exitCode(), list.err());
    assertEquals(3, list.out().lines().count(), list.out());
    assertTrue(list.out().contains("000000000000abcd"), list.out());
    final String json = CommandRun.of("snapshot", "list", data.toString(), "--json").out();
    final JsonObject newest =
        JsonParser.parseString(json)
            .getAsJsonObject()
            .getAsJsonArray("snapshots")
            .get(0)
            .getAsJsonObject();
    assertEquals(20, newest.get("instance").getAsLong());
    assertEquals("0000000000000001", newest.get("stateHash").getAsString());
    final CommandRun verify = CommandRun.of("snapshot", "verify", data.toString());
    assertEquals(0, verify.exitCode(), verify.out());
    assertEquals(2, verify.out().lines().filter(line -> line.startsWith("intact")).count());
    assertTrue(verify.out().contains("checked only the bytes"), verify.out());

    final byte[] bytes = Files.readAllBytes(snapshots.file(20));
    bytes[bytes.length / 2]++;
    Files.write(snapshots.file(20), bytes);
    final CommandRun corrupt = CommandRun.of("snapshot", "verify", snapshots.file(20).toString());
    assertEquals(1, corrupt.exitCode());
    assertTrue(corrupt.out().startsWith("CORRUPT"), corrupt.out());
    final CommandRun both = CommandRun.of("snapshot", "verify", data.toString(), "--json");
    assertEquals(1, both.exitCode());
    assertEquals(1, both.out().lines().filter(line -> line.contains("\"corruption\"")).count());

    Files.delete(snapshots.file(20));
    Files.createDirectory(snapshots.file(20));
    final CommandRun unreadable = CommandRun.of("snapshot", "verify", data.toString());
    assertEquals(1, unreadable.exitCode());
    assertTrue(unreadable.out().startsWith("UNREADABLE"), unreadable.out());
  }

  @Test
  void shouldFailIfTheNewestSnapshotCannotBeLoaded() {
    save();
    final CommandRun run =
        CommandRun.of(
            "snapshot", "verify", data.toString(), "--application=" + SumMachine.class.getName());
    assertEquals(1, run.exitCode());
    assertTrue(run.err().matches("(?s).*cannot load .*20.synod.*"), run.err());
  }

  @Test
  void shouldFailIfThereIsNoSnapshotOrNode() {
    final CommandRun run = CommandRun.of("snapshot", "list", data.toString());
    assertEquals(1, run.exitCode());
    assertTrue(run.err().contains("there are no snapshots in " + data), run.err());
    final CommandRun take = CommandRun.of("snapshot", "take", "127.0.0.1:1");
    assertEquals(1, take.exitCode());
    assertTrue(take.err().contains("down"), take.err());
  }

  private SnapshotDirectory save() {
    final SnapshotDirectory snapshots = new SnapshotDirectory(data.resolve("snapshots"), 7, 2);
    final UnsafeBuffer state = new UnsafeBuffer(new byte[500]);
    snapshots.save(
        new SnapshotMetadata(7, null, 10, 0, 0, 0xabcd, 1, "", 1, 1),
        output -> output.write(state, 0, 500),
        output -> {});
    snapshots.save(
        new SnapshotMetadata(7, null, 20, 0, 0, 1, 1, "", 1, 1),
        output -> output.write(state, 0, 500),
        output -> {});
    return snapshots;
  }
}
