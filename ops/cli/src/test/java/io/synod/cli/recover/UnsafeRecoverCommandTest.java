package io.synod.cli.recover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.Synod;
import io.synod.paxos.Ballot;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.JournalSettings;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnsafeRecoverCommandTest {
  @TempDir private Path directory;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void shouldSayWhatMayBeLostAndChangeNothingWhenTheAnswerIsNotYes() throws IOException {
    crashHost();
    for (final String answer : new String[] {"no\n", "y\n", ""}) {
      assertEquals(1, recover(answer));
    }
    assertTrue(out.toString().contains("node 3 of cluster 7 may have lost votes"), out.toString());
    assertTrue(out.toString().contains("still holds records through instance 2"), out.toString());
    assertTrue(out.toString().contains("no vote was changed"), out.toString());
    assertEquals(0, recover("yes\n"));
    assertTrue(out.toString().contains("votes again when it is started"), out.toString());
    assertEquals(0, recover(""));
    assertTrue(out.toString().contains("there is nothing to recover"), out.toString());
  }

  @Test
  @Tag("thorough")
  void shouldInvalidateEventsThatTheLogMayHaveLost() throws IOException {
    write();
    corruptTheLastVote();
    final Path boot = Files.createDirectory(data().resolve("feed")).resolve("boot");
    Files.writeString(boot, "this one");
    assertEquals(1, recover("no\n"));
    assertTrue(Files.exists(boot));
    assertEquals(0, recover("yes\n"));
    assertFalse(Files.exists(boot));
  }

  @Test
  void shouldNotReassureAboutANodeThatStoppedForSafety() throws IOException {
    write();
    Files.writeString(data().resolve("safety-stop"), "VIOLATION: the directory was wiped");
    assertEquals(1, recover("yes\n"));
    assertTrue(err.toString().contains("the directory was wiped"), err::toString);
    assertEquals("", out.toString());
  }

  @Test
  void shouldNotAskWhenItIsToldYes() throws IOException {
    crashHost();
    assertEquals(0, recover("", "--yes"));
    assertTrue(!out.toString().contains("Continue?"), out.toString());
    assertEquals(0, recover(""));
    assertTrue(out.toString().contains("there is nothing to recover"), out.toString());
  }

  @Test
  @Tag("slow")
  void shouldReplaceCorruptVotesWithEmptyOnesIfConfirmed() throws IOException {
    write();
    corruptTheLastVote();
    assertEquals(1, recover("no\n"));
    assertTrue(out.toString().contains("has corrupt votes, starting at instance 2"), out::toString);
    assertEquals(0, recover("yes\n"));
    final StringBuilder records = new StringBuilder();
    try (Journal journal = new Journal(JournalSettings.standalone(data(), 7, 3, false))) {
      journal.recover(
          new VoteStore.Recovery() {
            @Override
            public void onRecord(final long instance, final long ballot, final byte state) {
              records.append(instance).append('@').append(Ballot.format(ballot)).append(' ');
            }

            @Override
            public void onChosenThrough(final long instance) {}
          });
      assertFalse(journal.mayHaveLostVotes());
    }
    assertTrue(records.toString().endsWith("2@1.0 "), records::toString);
    assertEquals(0, recover(""));
    assertTrue(out.toString().contains("there is nothing to recover"), out.toString());
  }

  @Test
  void shouldSayWhatIsWrongWhenThereIsNoNodesData() throws IOException {
    assertEquals(1, recover("yes\n"));
    assertTrue(err.toString().contains("no such directory"), err.toString());
    Files.createDirectory(directory.resolve("node-3"));
    assertEquals(1, recover("yes\n"));
    assertTrue(err.toString().contains("manifest"), err.toString());
  }

  @Test
  void shouldStateTheLossOfGivingUpAnUnreadableSnapshot() throws IOException {
    write();
    Files.createDirectories(SnapshotDirectory.file(data().resolve("snapshots"), 1));
    assertEquals(1, recover("yes\n"));
    assertTrue(err.toString().contains("only if it is permanently unreadable"), err::toString);
    assertTrue(err.toString().contains("are then lost"), err::toString);
  }

  private int recover(final String answer, final String... options) {
    final InputStream before = System.in;
    System.setIn(new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)));
    try {
      final String[] arguments = new String[options.length + 2];
      arguments[0] = "unsafe-recover";
      arguments[1] = directory.resolve("node-3").toString();
      System.arraycopy(options, 0, arguments, 2, options.length);
      return Synod.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    } finally {
      System.setIn(before);
    }
  }

  private Path data() {
    return directory.resolve("node-3");
  }

  private void corruptTheLastVote() throws IOException {
    try (var files = Files.walk(data().resolve("segments"))) {
      final Path segment =
          files.filter(file -> file.toString().endsWith(".cq4")).findFirst().orElseThrow();
      final byte[] bytes = Files.readAllBytes(segment);
      final int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("second");
      bytes[at]++;
      Files.write(segment, bytes);
    }
  }

  private void crashHost() throws IOException {
    write();
    final Path file = data().resolve("manifest");
    final String text = Files.readString(file, StandardCharsets.ISO_8859_1);
    final String changed =
        text.substring(0, text.lastIndexOf("crc32c="))
            .replaceAll("bootId=.*", "bootId=another")
            .replace("isCleanShutdown=true", "isCleanShutdown=false");
    final CRC32C crc = new CRC32C();
    crc.update(changed.getBytes(StandardCharsets.ISO_8859_1));
    Files.writeString(file, changed + String.format("crc32c=%08x%n", crc.getValue()));
  }

  private void write() {
    final Path data = data();
    try (Journal journal = new Journal(JournalSettings.standalone(data, 7, 3, true))) {
      journal.recover(
          new VoteStore.Recovery() {
            @Override
            public void onRecord(final long instance, final long ballot, final byte state) {}

            @Override
            public void onChosenThrough(final long instance) {}
          });
      for (final String value : new String[] {"first", "second"}) {
        final byte[] bytes = value.getBytes(StandardCharsets.ISO_8859_1);
        journal.vote(
            "first".equals(value) ? 1 : 2,
            Ballot.of(1, 3),
            new UnsafeBuffer(bytes),
            0,
            bytes.length);
      }
    }
  }
}
