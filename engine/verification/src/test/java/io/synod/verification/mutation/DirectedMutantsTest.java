package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.synod.verification.scenario.RejectedCandidateRun;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Mutants whose trigger is too rare in the default mix, so a scripted run provides it. */
@Tag("slow")
@Tag("mutants")
class DirectedMutantsTest {
  static final Mutant REJECTS_IGNORED =
      mutant("rejects ignored in the next ballot", "the next ballot exceeds a rejected one")
          .edit("Replica", "election.onSeen(promised);", "");

  static final Mutant TORN_TAIL_IGNORED =
      mutant("torn tail not noticed", "a torn tail may have been a vote")
          .edit("JournalRecovery", "isTorn |= found == ", "isTorn |= false && found == ")
          .edit(
              "Journal",
              "if (isTorn || directory.isSyncedLost(state.nextRecord)) {",
              "if (false) {");

  static final Mutant EARLY_BASE =
      mutant(
              "leader starts before its configuration",
              "a leader's first instance follows its change")
          .edit("Leader", "settings.configuration().instance());", "0);");

  static final Mutant HIDDEN_CHANGE =
      mutant(
              "value learned past a hidden change",
              "a corrupt change is repaired before later values are learned")
          .edit("Learner", "Ballot.configuration(ballot) > log.configuration().number()", "false")
          .edit("Learner", "&& !awaitsRepairToSeal()", "")
          .edit("Learner", "&& log.isReadableIfChange(through)", "");

  /** Each mutant with the method of {@code TailLossTest} that must catch it. */
  static final List<Map.Entry<Mutant, String>> TAIL_LOSS =
      List.of(
          Map.entry(
              mutant("leader never probes", "a lost Accept or vote does not wait for a heartbeat")
                  .edit("Leader", "isProbe = sendsProbes &&", "isProbe = false &&"),
              "shouldRepairALossBetweenNodes"),
          Map.entry(
              mutant(
                      "commands not probed",
                      "a lost command or reply does not wait for a keep-alive")
                  .edit("ClientCore", "commands.probe(nowNs) +", ""),
              "shouldRepairALostCommandOrReply"),
          Map.entry(
              mutant("queries not probed", "a lost query or result does not wait for a keep-alive")
                  .edit("ClientCore", "+ queries.probe(nowNs)", ""),
              "shouldRepairALostQueryOrResult"),
          Map.entry(
              mutant("probes while idle", "only an unanswered request causes a probe")
                  .edit("ProbeTimer", "answered >= sent ||", ""),
              "shouldNotProbeWithoutLoss"),
          Map.entry(
              mutant("probes never back off", "the probe timeout doubles")
                  .edit("ProbeTimer", "timeoutNs *= 2;", ""),
              "shouldBackOffAndAdaptOnASlowLink"),
          Map.entry(
              mutant("round trip measured once", "the probe timeout follows the round trip")
                  .edit(
                      "ProbeTimer",
                      "smoothedNs += (roundTripNs - smoothedNs) / 8;",
                      "variationNs = 0;"),
              "shouldBackOffAndAdaptOnASlowLink"));

  private static final String TAIL_LOSS_TEST = "io.synod.simulator.internal.run.TailLossTest";
  private static final String SEAL_TEST = "io.synod.paxos.internal.SealTest";

  @TempDir private Path temp;

  @Test
  void shouldFindThatACandidateIgnoresARejection() {
    assertNull(
        new SeedRunner(getClass().getClassLoader(), RejectedCandidateRun.class).violation(1));
    final ClassLoader mutated = new MutantLoader(MutantCompiler.compile(REJECTS_IGNORED));
    assertEquals(
        RejectedCandidateRun.VIOLATION,
        new SeedRunner(mutated, RejectedCandidateRun.class).violation(1));
  }

  @Test
  void shouldFindThatATornTailIsIgnored() throws Exception {
    assertCaught(
        TORN_TAIL_IGNORED,
        "io.synod.server.internal.journal.JournalCorruptionTest",
        "shouldDiscardATornTailAndReportLostVotes");
  }

  /** A random run corrupts only one disk, but this mutant needs a whole quorum of corrupt ones. */
  @Test
  void shouldFindThatALeaderStartsBeforeItsConfiguration() throws Exception {
    assertCaught(
        EARLY_BASE,
        SEAL_TEST,
        "shouldLeadAfterTheChangeEvenIfEveryPromiseHasACorruptRecordBeforeIt");
  }

  @Test
  void shouldFindThatAValueIsLearnedPastAHiddenChange() throws Exception {
    assertCaught(HIDDEN_CHANGE, SEAL_TEST, "shouldRepairACorruptChangeBeforeItLearnsLaterValues");
  }

  @TestFactory
  Stream<DynamicTest> shouldFindEachMutantOfTheTailLossProbe() {
    return TAIL_LOSS.stream()
        .map(
            each ->
                dynamicTest(
                    each.getKey().name(),
                    () -> assertCaught(each.getKey(), TAIL_LOSS_TEST, each.getValue())));
  }

  /** Asserts that a unit test passes without the mutant, and fails with it. */
  private void assertCaught(final Mutant mutant, final String test, final String method)
      throws Exception {
    runUnitTest(Map.of(), test, method);
    final Map<String, byte[]> mutated = MutantCompiler.compile(mutant);
    final Exception failure =
        assertThrows(Exception.class, () -> runUnitTest(mutated, test, method));
    assertInstanceOf(AssertionError.class, failure.getCause(), mutant.rule());
  }

  private void runUnitTest(final Map<String, byte[]> mutated, final String test, final String name)
      throws Exception {
    final Class<?> type = new MutantLoader(mutated).loadClass(test);
    final Object instance = accessible(type.getDeclaredConstructor()).newInstance();
    for (final Field field : type.getDeclaredFields()) {
      if (field.isAnnotationPresent(TempDir.class)) {
        accessible(field).set(instance, Files.createTempDirectory(temp, type.getSimpleName()));
      }
    }
    for (final Method method : type.getDeclaredMethods()) {
      if (method.isAnnotationPresent(BeforeEach.class)) {
        accessible(method).invoke(instance);
      }
    }
    final Method method =
        Arrays.stream(type.getDeclaredMethods())
            .filter(each -> each.getName().equals(name))
            .findFirst()
            .orElseThrow();
    accessible(method).invoke(instance);
  }

  private static <T extends AccessibleObject> T accessible(final T member) {
    member.setAccessible(true);
    return member;
  }
}
