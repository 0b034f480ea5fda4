package io.synod.simulator.internal.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.history.Violation.Rule;
import io.synod.verification.workload.KeyValueMachine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LogOrderCheckTest {
  private final Script script = new Script();

  @Test
  void shouldFindNothingWhenTheLogExplainsTheHistory() {
    script.call(1, "put a 1").call(2, "get a").call(3, "put a 2");
    script.applies(2, 4, 0).applies(1, 4, 1).applies(3, 9, 0);
    script.reply(1, "ok", 4).reply(2, "nil", 4);
    assertNone();
  }

  @Test
  void shouldAllowALostReplyWhetherOrNotItWasApplied() {
    script.call(1, "put a 1").call(2, "put b 1");
    script.applies(2, 1, 0);
    assertNone();
  }

  @Test
  void shouldNameExpectedAndFoundWhenAReplyIsAnother() {
    script.call(1, "get a").applies(1, 3, 0).reply(1, "7", 3);
    final Violation violation = assertBroken(Rule.OTHER_REPLY);
    assertEquals(List.of(script.history.operation(0)), violation.operations());
    assertTrue(violation.text().contains("operation=0"), violation.text());
    assertTrue(violation.text().contains("expected reply=\"nil\" at instance=3"), violation.text());
    assertTrue(violation.text().contains("found reply=\"7\""), violation.text());
  }

  @Test
  void shouldFindThatAnAcknowledgedOperationIsLost() {
    script.call(1, "put a 1").reply(1, "ok", 1);
    assertBroken(Rule.LOST);
  }

  @Test
  void shouldFindThatAReplyNamesAnotherInstance() {
    script.call(1, "put a 1").applies(1, 2, 0).reply(1, "ok", 3);
    final Violation violation = assertBroken(Rule.OTHER_INSTANCE);
    assertTrue(violation.text().contains("instance=3"), violation.text());
    assertTrue(violation.text().contains("instance=2 position=0"), violation.text());
  }

  @Test
  void shouldAllowAQueryThatSawAllThatHadReturned() {
    script.call(1, "put a 1").applies(1, 3, 0).reply(1, "ok", 3);
    script.query(true, "get a", "1", 3);
    script.query(true, "get a", "1", 8);
    script.query(false, "get a", "nil", 2);
    script.call(2, "put a 2").applies(2, 9, 0).reply(2, "ok", 9);
    assertNone();
  }

  @Test
  void shouldFindThatAQueryIsStale() {
    script.call(1, "put a 1").applies(1, 3, 0).reply(1, "ok", 3);
    script.query(true, "get a", "nil", 2);
    assertBroken(Rule.REAL_TIME_ORDER);
  }

  @Test
  void shouldFindAQueryResultThatContradictsTheLog() {
    script.call(1, "put a 1").applies(1, 3, 0).reply(1, "ok", 3);
    script.query(false, "get a", "1", 2);
    assertBroken(Rule.OTHER_REPLY);
  }

  @Test
  void shouldFindACommandThatNoClientSent() {
    script.log.add(new AppliedCommand(1, 0, 0, 77, 1, Text.encode("put a 1")));
    final Violation violation = assertBroken(Rule.NEVER_SENT);
    assertTrue(violation.text().contains("session=77"), violation.text());
  }

  @Test
  void shouldFindACommandWithDifferentBytes() {
    script.call(1, "put a 1");
    script.log.add(new AppliedCommand(1, 0, 0, 1, 1, Text.encode("put a 2")));
    assertBroken(Rule.OTHER_COMMAND);
  }

  @Test
  void shouldFindASecondExecution() {
    script.call(1, "delete a").call(2, "put a 1");
    script.applies(1, 1, 0).applies(2, 2, 0).applies(1, 3, 0);
    script.reply(1, "1", 3);
    assertBroken(Rule.APPLIED_TWICE);
  }

  @Test
  void shouldFindASecondExecutionInOneInstance() {
    script.call(1, "delete a").call(2, "put a 1");
    script.applies(1, 1, 0).applies(2, 1, 1).applies(1, 1, 2);
    script.reply(1, "1", 1).reply(2, "ok", 1);
    assertBroken(Rule.APPLIED_TWICE);
  }

  @Test
  void shouldFindAViolationOfRealTimeOrder() {
    script.call(1, "put a 1").reply(1, "ok", 2).call(2, "put a 2").reply(2, "ok", 1);
    script.applies(script.history.operation(1), 1, 0);
    script.applies(script.history.operation(0), 2, 0);
    final Violation violation = assertBroken(Rule.REAL_TIME_ORDER);
    assertEquals(script.history.operations(), violation.operations());
  }

  @Test
  void shouldFindAnUnansweredOperationOrderedBeforeItsInvocation() {
    script.call(1, "put a 1").reply(1, "ok", 2).call(2, "put a 2");
    script.applies(2, 1, 0);
    script.applies(script.history.operation(0), 2, 0);
    assertBroken(Rule.REAL_TIME_ORDER);
  }

  @Test
  void shouldRefuseALogThatDoesNotAscend() {
    script.call(1, "put a 1").call(2, "put a 2");
    script.applies(1, 2, 0).applies(2, 2, 0);
    assertBroken(Rule.LOG_OUT_OF_ORDER);
  }

  @Test
  void shouldFindEveryEntryLostDoubledOrMovedInALongLog() {
    final Script random = RandomHistoriesTest.keyValue(11, 6, 2, 0.05, 400, true);
    for (int i = 0; i < random.log.size(); i++) {
      final AppliedCommand entry = random.log.get(i);
      final Operation operation =
          random.history.operation(random.history.find(entry.session(), entry.sequence()));
      final List<AppliedCommand> log = new ArrayList<>(random.log);
      log.remove(i);
      if (operation.isCompleted()) {
        assertTrue(check(random.history, log).isPresent());
      }

      log.add(i, entry);
      log.add(
          new AppliedCommand(1 << 30, 0, 0, entry.session(), entry.sequence(), entry.command()));
      assertEquals(Rule.APPLIED_TWICE, check(random.history, log).orElseThrow().rule());

      Collections.swap(log, i, log.size() - 1);
      assertTrue(check(random.history, log).isPresent());
    }
  }

  @Test
  void shouldRejectAnImpossibleHistory() {
    final History history = script.history;
    script.call(1, "get a").reply(1, "nil");
    assertThrows(
        IllegalArgumentException.class, () -> history.invoke(1, 1, 2, 1, new byte[0]), "time");
    assertThrows(
        IllegalArgumentException.class, () -> history.invoke(1, 1, 1, 9, new byte[0]), "name");
    assertThrows(IllegalStateException.class, () -> history.complete(0, 9, 0, new byte[0]));
  }

  private void assertNone() {
    assertEquals(Optional.empty(), check(script.history, script.log));
  }

  private Violation assertBroken(final Rule rule) {
    final Violation violation = check(script.history, script.log).orElseThrow();
    assertEquals(rule, violation.rule(), violation.text());
    return violation;
  }

  private static Optional<Violation> check(final History history, final List<AppliedCommand> log) {
    return new LogOrderCheck(KeyValueMachine::new).check(history, log);
  }
}
