package io.synod.acceptance.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the path from the files that clients and nodes write to the checkers' verdict. */
class SafetyCheckTest {
  @TempDir private Path directory;
  private UpgradeCheck upgrade = UpgradeCheck.NEVER_ACTIVATED;

  @BeforeEach
  void writeTwoCommands() throws IOException {
    client(101, "10 101 COMMAND 1 0 put k a", "20 101 REPLY 1 5 ok");
    client(102, "30 102 COMMAND 1 0 put k b", "40 102 REPLY 1 6 ok");
    node(1, "5 0 101 1 101 0 put k a");
    node(2, "6 0 102 1 102 0 put k b");
  }

  @Test
  void shouldAcceptALogThatNoSingleNodeHasApplied() throws IOException {
    client(103, "50 103 QUERY 1 0 get k", "60 103 ANSWER 1 6 b");
    assertEquals(List.of(), violations());
  }

  @Test
  void shouldFindAStaleReadWithBothCheckers() throws IOException {
    client(103, "50 103 QUERY 1 0 get k", "60 103 ANSWER 1 5 a");
    assertViolations("REAL_TIME_ORDER", "NOT_LINEARIZABLE");
  }

  @Test
  void shouldFindAnAcknowledgedCommandThatNoNodeApplied() throws IOException {
    client(101, "50 101 COMMAND 2 0 put j c", "60 101 REPLY 2 7 ok");
    assertViolations("LOST");
  }

  @Test
  void shouldFindNodesThatDisagree() throws IOException {
    node(1, "6 0 101 2 101 0 put j c");
    assertViolations("but node 2 applied instance=6");
  }

  @Test
  void shouldFindACommandThatWasAppliedTwice() throws IOException {
    node(2, "7 0 102 1 102 0 put k b");
    assertViolations("APPLIED_TWICE");
  }

  @Test
  void shouldFindAClientThatContinuesInAnotherSession() throws IOException {
    client(101, "50 101 COMMAND 2 0 put j c", "60 101 REPLY 2 7 ok");
    node(1, "7 0 101 2 999 0 put j c");
    assertViolations("lost session 101");
  }

  @Test
  void shouldAcceptTheNewBehaviourOnlyFromTheActivation() throws IOException {
    client(101, "50 101 COMMAND 2 0 put j c", "60 101 REPLY 2 7 ok #1");
    node(1, "7 0 101 2 101 1 put j c");
    assertViolations("before the activation, but ran in version 2");
    upgrade = new UpgradeCheck(22, 25);
    assertViolations("after the activation, but ran in version 1");
    upgrade = new UpgradeCheck(22, 45);
    assertViolations();
    client(101, "70 101 COMMAND 3 0 put j d", "80 101 REPLY 3 8 ok #1");
    node(1, "8 0 101 3 101 2 put j d");
    assertViolations("should be ok #2");
    client(101, "90 101 COMMAND 4 0 put j e");
    node(1, "9 0 101 4 101 0 put j e");
    assertViolations("follows serial number 2");
  }

  @Test
  void shouldFindAnOldCommandThatWasReplayedWithTheNewBehaviour() throws IOException {
    node(2, "6 0 102 1 102 1 put k b");
    assertViolations("serial=0, but node 2 applied");
  }

  @Test
  void shouldIgnoreALineThatAKillHasTorn() throws IOException {
    Files.writeString(ClientHistories.file(directory, 103), "45 103 QUE");
    assertEquals(List.of(), violations());
    client(103, "50 103 QUERY 1 0 get k", "60 103 ANSWER 1 6 b");
    assertEquals(List.of(), violations());
  }

  @Test
  void shouldDetectCorruptPadding() {
    final Payload payload = new Payload(101, "put k a");
    final byte[] bytes = payload.encode(6);
    assertEquals(payload, Payload.decode(new UnsafeBuffer(bytes), 0, bytes.length, 6));
    bytes[2000]++;
    assertEquals(
        Payload.CORRUPT, Payload.decode(new UnsafeBuffer(bytes), 0, bytes.length, 6).text());
  }

  private void assertViolations(final String... expected) throws IOException {
    final List<String> violations = violations();
    assertEquals(expected.length, violations.size(), violations::toString);
    for (int i = 0; i < expected.length; i++) {
      assertTrue(violations.get(i).contains(expected[i]), violations.get(i));
    }
  }

  private List<String> violations() throws IOException {
    final ClientHistories clients = new ClientHistories(directory);
    clients.poll();
    return SafetyCheck.of(clients, directory, List.of(1, 2), upgrade).violations();
  }

  private void client(final int id, final String... lines) throws IOException {
    append(ClientHistories.file(directory, id), lines);
  }

  private void node(final int id, final String... lines) throws IOException {
    append(AppliedCommands.file(directory, id), lines);
  }

  private static void append(final Path file, final String... lines) throws IOException {
    try (LineFile.Writer writer = new LineFile.Writer(file)) {
      List.of(lines).forEach(writer::append);
    }
  }
}
