package io.synod.server.internal.replica.membership;

import static io.synod.server.common.MembershipChangeException.Reason.INVALID;
import static io.synod.server.common.MembershipChangeException.Reason.NOT_READY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.peer.Durability;
import io.synod.codec.peer.Fitness;
import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.Member;
import io.synod.paxos.Predecessor;
import io.synod.paxos.Quorums;
import io.synod.paxos.Role;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.common.MembershipChangeException.Reason;
import io.synod.server.internal.peers.wire.MemberReport;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the planning and the checking of changes against made-up reports. */
class ChangePlannerTest {
  private static final long TAIL = 1_000;
  private static final long MAX_LAG = 10;
  private static final long REQUEST = 77;

  private final Map<Integer, Node> nodes = new HashMap<>();
  private Configuration current = servers(Quorums.majority(3));
  private boolean isSurveyComplete = true;
  private boolean isDrained = true;
  private List<Integer> preferred = List.of();
  private int successor;

  /** What a node reports. It is healthy unless a test says otherwise. */
  private static final class Node {
    private boolean isDown;
    private long stored = TAIL;
    private long applied = TAIL;
    private int missedChanges;
    private int disconnectedSlots;
    private boolean isRecovering;
    private boolean hasCapacity = true;
    private boolean hasForeignDisk;
    private boolean canLead = true;
    private int minVersion = 1;
    private int maxVersion = 1;
    private int maxFormat = 1;
    private Durability durability = Durability.REPLICATED;
    private int maxLength = 65 << 10;
  }

  @Test
  void shouldAddAndPromoteWithNewIdsSlotsAndDiskIds() {
    change(new Edit.Add("d:9000", false), new Edit.Add("e:9000", true));
    assertEquals(new Member(4, Set.of(Role.LEARNER), 3, "d:9000", 0), current.member(4));
    assertEquals(new Member(5, Set.of(), 4, "e:9000", 0), current.member(5));
    assertEquals(REQUEST, current.requestId());

    change(new Edit.Promote(4), new Edit.Promote(5));
    assertEquals(new Member(4, Set.of(Role.values()), 3, "d:9000", 104), current.member(4));
    assertEquals(new Member(5, Set.of(Role.ACCEPTOR), 4, "e:9000", 105), current.member(5));
    assertEquals(Quorums.majority(5), current.quorums());

    change(new Edit.Demote(4), new Edit.Demote(5));
    assertEquals(Set.of(Role.LEARNER), current.member(4).roles());
    assertEquals(Set.of(), current.member(5).roles());

    change(new Edit.Add("f:9000", false), new Edit.Remove(5));
    assertEquals(5, current.member(6).slot());
    change(new Edit.Add("g:9000", false));
    assertEquals(4, current.member(7).slot());
  }

  @Test
  void shouldChangeNothingIfTheEditsAlreadyHold() {
    final Edit[] edits = {
      new Edit.Add("d:9000", false),
      new Edit.Remove(3),
      new Edit.Promote(1),
      new Edit.QuorumSizes(2, 1),
      new Edit.Setting("lease.ms", "100")
    };
    change(new Edit.Setting("lease.ms", "100"));
    change(edits);
    assertNull(check(edits).next());
  }

  @Test
  void shouldRejectInvalidEdits() {
    change(new Edit.Add("d:9000", false), new Edit.Add("e:9000", false));
    rejected(INVALID, "changes nothing");
    rejected(INVALID, "node 9 is not a member", new Edit.Remove(9));
    rejected(INVALID, "node 4 is not a member", new Edit.Promote(4), new Edit.Remove(4));
    rejected(INVALID, "host:port", new Edit.Add("d", false));
    rejected(INVALID, "cannot send to", new Edit.Add("0.0.0.0:9000", false));
    rejected(INVALID, "members replace 2", new Edit.Add("H2:9000", false));
    rejected(INVALID, "node 4 already has", new Edit.Add("d:9000", true));
    rejected(INVALID, "add it first", new Edit.Add("f:9000", false), new Edit.Promote(6));
    rejected(INVALID, "no voter", new Edit.Remove(1), new Edit.Remove(2), new Edit.Demote(3));
    rejected(INVALID, "do not intersect", new Edit.QuorumSizes(1, 2));
    rejected(INVALID, "would share ports", new Edit.Move(4, "h1:9000"));
    rejected(INVALID, "still running", new Edit.Remove(3), new Edit.Add("h3:9000", false));
    rejected(INVALID, "cannot be combined", new Edit.Replace(3, ""), new Edit.Remove(4));
    rejected(INVALID, "agreed settings", new Edit.Setting("mtu", "1408"));
    rejected(INVALID, "lease.drift.percent", new Edit.Setting("lease.drift.percent", "51"));
    rejected(INVALID, "durability=memory", new Edit.Setting("durability", "memory"));
    rejected(
        INVALID, "separate change", new Edit.Add("f:1", false), new Edit.Setting("lease.ms", "1"));
  }

  @Test
  void shouldKeepThePortsOfOneHostApart() {
    rejected(INVALID, "would share ports", new Edit.Add("h1:9001", false));
    rejected(INVALID, "past 65535", new Edit.Add("d:65535", false));
    change(new Edit.Add("h1:9002", false));
    change(new Edit.Add("e:9000", false));
  }

  @Test
  void shouldRejectAConfigurationThatIsTooLarge() {
    change(
        IntStream.range(3, 32)
            .mapToObj(i -> new Edit.Add("n" + i + ":1", true))
            .toArray(Edit[]::new));
    rejected(INVALID, "at most 32 members", new Edit.Remove(9), new Edit.Add("d:1", true));
  }

  @Test
  void shouldKeepCustomQuorumsOnlyWhileTheyAreValid() {
    current = servers(new Quorums(5, 4, 2));
    change(new Edit.Remove(5));
    assertEquals(new Quorums(4, 4, 2), current.quorums());
    rejected(INVALID, "give new quorums", new Edit.Remove(4));
    change(new Edit.Remove(4), new Edit.QuorumSizes(0, 0));
    assertEquals(Quorums.majority(3), current.quorums());
  }

  @Test
  void shouldNeedThePhase1QuorumThatARunningLeaderDoesWithout() {
    current = servers(new Quorums(5, 4, 2));
    node(4).isDown = true;
    node(5).isDown = true;
    rejected(
        NOT_READY,
        "needs 4 of 5 voters, but node 4 does not answer, and node 5",
        new Edit.Add("d:1", false));
    change(new Edit.QuorumSizes(3, 3));
  }

  @Test
  void shouldNotPromoteAnObserverBeforeItHasStoredTheEvents() {
    change(new Edit.Add("d:9000", false));
    node(4).isRecovering = true;
    rejected(NOT_READY, "has not stored all events", new Edit.Promote(4));
    rejected(NOT_READY, "has not stored all events", new Edit.Replace(1, "d:9000"));
    change(new Edit.Remove(4));
  }

  /** The planner runs on the leader's thread, where any other exception would stop the node. */
  @Test
  void shouldOnlyAcceptOrRejectArbitraryEdits() {
    final Random random = new Random(1);
    final int[] numbers = {Integer.MIN_VALUE, -1, 0, 1, 1, 2, 2, 3, 4, 5, 6, Integer.MAX_VALUE};
    final List<String> texts =
        List.of(
            "",
            "%s",
            "0",
            "-1",
            "50",
            "99999999999999",
            "durable",
            "[:]:1",
            "d:65535",
            "d:9000",
            "e:9000");
    final List<String> names =
        List.of(
            "", "node.id", "lease.ms", "lease.drift.percent", "durability", "max.command.length");
    for (int i = 0; i < 2_000; i++) {
      final Edit[] edits = new Edit[1 + random.nextInt(2)];
      for (int j = 0; j < edits.length; j++) {
        final int a = numbers[random.nextInt(numbers.length)];
        final int b = numbers[random.nextInt(numbers.length)];
        final String text = texts.get(random.nextInt(texts.size()));
        final List<Edit> kinds =
            List.of(
                new Edit.Add(text, random.nextBoolean()),
                new Edit.Promote(a),
                new Edit.Demote(a),
                new Edit.Remove(a),
                new Edit.Replace(a, text),
                new Edit.Move(a, text),
                new Edit.QuorumSizes(a, b),
                new Edit.Setting(names.get(random.nextInt(names.size())), text),
                new Edit.ApplicationVersion(a),
                new Edit.FormatVersion(a));
        edits[j] = kinds.get(random.nextInt(kinds.size()));
      }
      if (i % 100 == 0) {
        current = servers(Quorums.majority(3));
      }
      try {
        final Configuration next = check(edits).next();
        if (next != null) {
          assertEquals(next, ConfigurationCodec.decode(ConfigurationCodec.encode(next)));
          change(edits);
        }
      } catch (final MembershipChangeException e) {
        assertTrue(e.reason() == Reason.INVALID || e.reason() == NOT_READY, e::toString);
      }
    }
  }

  @Test
  void shouldCountOnlyVotersThatCouldTakePartInTheNextElection() {
    final Edit remove = new Edit.Remove(3);
    node(2).isRecovering = true;
    rejected(NOT_READY, "node 2 is recovering", remove);
    nodes.clear();
    node(2).hasCapacity = false;
    rejected(NOT_READY, "node 2 has a fault in its storage", remove);
    nodes.clear();
    node(2).hasForeignDisk = true;
    rejected(NOT_READY, "synod members replace 2", remove);
    nodes.clear();
    node(2).missedChanges = 1;
    rejected(NOT_READY, "node 2 has not caught up with", remove);
    nodes.clear();
    rejected(NOT_READY, "node 2 is down while it moves", remove, new Edit.Move(2, "d:1"));
    node(2).stored = TAIL - 1;
    rejected(NOT_READY, "node 2 lags by 1 ", remove);
    isDrained = false;
    check(remove);
    node(2).stored = TAIL - MAX_LAG - 1;
    rejected(NOT_READY, "node 2 lags by 11 ", remove);
  }

  @Test
  void shouldNotLetAPartitionedLeaderShrinkTheClusterToItself() {
    node(2).isDown = true;
    node(3).isDown = true;
    rejected(NOT_READY, "cannot commit", new Edit.Remove(2), new Edit.Remove(3));
    rejected(NOT_READY, "cannot commit", new Edit.Promote(1));
  }

  @Test
  void shouldPromoteOnlyANodeThatIsCaughtUpAndSupportsTheSettings() {
    change(new Edit.Add("d:9000", false));
    node(4).isDown = true;
    rejected(NOT_READY, "--address d:9000", new Edit.Promote(4));
    node(4).isDown = false;
    node(4).applied = 0;
    rejected(NOT_READY, "node 4 lags by 1000", new Edit.Promote(4));
    node(4).applied = TAIL;
    node(4).minVersion = 2;
    rejected(NOT_READY, "supports application versions 2 to", new Edit.Promote(4));
  }

  @Test
  void shouldNeedTheSupportOfEveryMemberForVersionsAndSettings() {
    change(new Edit.Add("d:9000", false), new Edit.Add("e:9000", true));
    final Edit version = new Edit.ApplicationVersion(2);
    IntStream.rangeClosed(1, 3).forEach(id -> node(id).maxVersion = 2);
    rejected(NOT_READY, "node 4 supports application versions 1 to 1", version);
    node(4).maxVersion = 2;
    node(5).isDown = true;
    rejected(NOT_READY, "members remove 5", version);
    node(5).isDown = false;
    change(version);
    rejected(INVALID, "cannot be undone", new Edit.ApplicationVersion(1));

    rejected(NOT_READY, "format versions up to 1", new Edit.FormatVersion(2));
    rejected(NOT_READY, "durability=durable", new Edit.Setting("durability", "durable"));
    rejected(NOT_READY, "max.command.length=", new Edit.Setting("max.command.length", "100000"));
    rejected(NOT_READY, "election.timeout.ms=250", new Edit.Setting("lease.ms", "251"));
    for (final Node node : nodes.values()) {
      node.maxFormat = 2;
      node.durability = Durability.DURABLE;
      node.maxLength = 200_000;
    }
    change(
        new Edit.FormatVersion(2),
        new Edit.Setting("durability", "durable"),
        new Edit.Setting("max.command.length", "100000"));
    rejected(INVALID, "cannot be undone", new Edit.FormatVersion(1));
    change(new Edit.Setting("max.command.length", "8"));
    assertEquals(8, current.agreed().maxCommandLength());
    assertTrue(current.agreed().maxValueLength() > 100_000);
  }

  @Test
  void shouldRevokeABoundedNumberOfCertificatesWhileAMemberIsDown() {
    node(3).isDown = true;
    final Edit revoke = new Edit.Revoke("ffffffffffffffff", false);
    change(revoke);
    assertEquals(List.of(-1L), current.agreed().revoked());
    assertNull(check(revoke).next());
    rejected(INVALID, "16 hexadecimal digits", new Edit.Revoke("ff", false));

    final Edit[] many =
        IntStream.range(0, AgreedSettings.MAX_REVOKED)
            .mapToObj(i -> new Edit.Revoke(HexFormat.of().toHexDigits((long) i), false))
            .toArray(Edit[]::new);
    rejected(INVALID, "at most 1024", many);
    change(new Edit.Revoke("ffffffffffffffff", true));
    change(many);
  }

  @Test
  void shouldPreferTheLeaderAndThenAPreferredLeaderAsSuccessor() {
    current = servers(Quorums.majority(5));
    preferred = List.of(9, 4, 3);
    check(new Edit.Remove(5));
    assertEquals(1, successor);
    check(new Edit.Demote(1));
    assertEquals(4, successor);
    node(4).canLead = false;
    node(3).applied = 0;
    node(2).applied = TAIL - 1;
    check(new Edit.Remove(1));
    assertEquals(5, successor);
    node(2).canLead = false;
    node(5).canLead = false;
    rejected(NOT_READY, "no server could lead", new Edit.Remove(1));
  }

  @Test
  void shouldPreferAnExistingServerToAPromotedOneAsSuccessor() {
    change(new Edit.Add("newcomer:9000", false));
    node(2).applied = TAIL - 1;
    node(3).applied = TAIL - 2;

    check(new Edit.Promote(4), new Edit.Demote(1));

    assertEquals(2, successor);
  }

  @Test
  void shouldRejectAChangeIfTheNextVotersDoNotReachEachOther() {
    node(3).disconnectedSlots = 1 << current.member(2).slot();
    rejected(NOT_READY, "do not reach each other", new Edit.Remove(1));
    check(new Edit.Remove(2));
    assertEquals(1, successor);
  }

  @Test
  void shouldReplaceADeadNodeAtItsAddress() {
    final Edit replace = new Edit.Replace(3, "");
    rejected(INVALID, "stop it first", replace);
    node(3).isDown = true;
    isSurveyComplete = false;
    rejected(NOT_READY, "has not answered yet", replace);
    isSurveyComplete = true;

    assertFalse(change(replace).isLastStep());
    assertEquals(ChangeRequest.of(REQUEST).firstStepId(), current.requestId());
    assertEquals(-1, current.indexOf(3));
    assertTrue(change(replace).isLastStep());
    assertEquals(
        new Member(4, Set.of(Role.values()), 3, "h3:9000", 104, new Predecessor(3, Set.of())),
        current.member(4));

    assertNull(check(new Edit.Replace(3, "h3:9000")).next());
    assertNull(check(replace).next());
  }

  @Test
  void shouldKeepALiveNodeUntilItsReplacementIsPromoted() {
    final Edit replace = new Edit.Replace(1, "d:9000");
    rejected(INVALID, "cannot replace node 1", new Edit.Replace(1, "h2:9000"));
    change(replace);
    assertEquals(4, current.members().size());
    node(4).stored = 0;
    rejected(NOT_READY, "node 4 lags", replace);
    node(4).stored = TAIL;
    change(replace);
    assertEquals(List.of(2, 3, 4), current.members().stream().map(Member::id).toList());
    assertTrue(current.member(4).isServer());
    assertNull(check(replace).next());
  }

  @Test
  void shouldReplaceAnObserverWithoutPromotingIt() {
    change(new Edit.Add("d:9000", false));
    change(new Edit.Replace(4, "e:9000"));
    node(5).isDown = true;
    rejected(NOT_READY, "because it does not answer", new Edit.Replace(4, "e:9000"));
    node(5).isDown = false;
    change(new Edit.Replace(4, "e:9000"));
    node(5).isDown = true;
    assertTrue(change(new Edit.Replace(5, "f:9000")).isLastStep());
    assertEquals(
        new Member(6, Set.of(Role.LEARNER), 3, "f:9000", 0),
        current.member(6).withPredecessor(Predecessor.NONE));
    change(new Edit.Add("g:9000", false));
    assertNull(check(new Edit.Replace(5, "f:9000")).next());
  }

  @Test
  void shouldNotRemoveAWipedObserverThatMayBeStartingUnderItsId() {
    change(new Edit.Add("d:9000", false));
    final Edit replace = new Edit.Replace(4, "");
    node(4).isDown = true;
    rejected(NOT_READY, "node 4 does not answer at d:9000", replace);
    node(4).isDown = false;
    node(4).applied = 0;
    rejected(NOT_READY, "node 4 lags", replace);
    node(4).applied = TAIL;
    assertNull(check(replace).next());
  }

  @Test
  void shouldFinishReplacementsThatOtherChangesHaveInterrupted() {
    change(new Edit.Add("d:9000", true));
    change(new Edit.Promote(4));
    node(3).isDown = true;
    change(new Edit.Replace(3, ""));
    node(4).isDown = true;
    change(new Edit.Replace(4, "e:9000"));
    change(new Edit.Add("f:9000", false));
    rejected(INVALID, "removed by an earlier change", new Edit.Replace(3, "f:9000"));

    assertTrue(change(new Edit.Replace(3, "")).isLastStep());
    assertTrue(change(new Edit.Replace(4, "e:9000")).isLastStep());
    assertTrue(current.member(5).isServer());
    assertEquals(105, current.member(5).diskId());
    assertEquals(Set.of(Role.ACCEPTOR), current.member(6).roles());
    assertTrue(current.member(7).isObserver());
  }

  @Test
  void shouldChangeNothingIfAFinishedReplacementIsRepeatedAfterOtherChanges() {
    final Edit replace = new Edit.Replace(3, "");
    node(3).isDown = true;
    change(replace);
    change(replace);
    assertNull(check(replace).next());
    change(new Edit.Add("f:9000", false));
    assertNull(check(replace).next());

    change(new Edit.Demote(4));
    assertNull(check(replace).next(), "a later demotion stands");
  }

  @Test
  void shouldContinueWithTheFirstAddressIfARepeatedReplacementNamesNone() {
    assertFalse(change(new Edit.Replace(3, "d:9000")).isLastStep());
    node(3).isDown = true;
    assertTrue(change(new Edit.Replace(3, "")).isLastStep());
    assertEquals(List.of(1, 2, 4), current.members().stream().map(Member::id).toList());
    assertTrue(current.member(4).isServer());
  }

  @Test
  void shouldRemoveTheOldNodeIfItsSuccessorWasPromotedInBetween() {
    change(new Edit.Replace(3, "d:9000"));
    change(new Edit.Promote(4));
    rejected(INVALID, "node 3 is running", new Edit.Replace(3, ""));
    change(new Edit.Replace(3, "d:9000"));
    assertEquals(List.of(1, 2, 4), current.members().stream().map(Member::id).toList());
  }

  private static Configuration servers(final Quorums quorums) {
    return new Configuration(
        2,
        IntStream.rangeClosed(1, quorums.acceptors())
            .mapToObj(id -> Member.server(id).withAddress("h" + id + ":9000"))
            .toList(),
        quorums);
  }

  private Node node(final int id) {
    return nodes.computeIfAbsent(id, each -> new Node());
  }

  private ChangePlanner.Plan change(final Edit... edits) {
    final ChangePlanner.Plan plan = check(edits);
    current = plan.next();
    return plan;
  }

  private ChangePlanner.Plan check(final Edit... edits) {
    final Map<Integer, Reports.Answer> answers = new HashMap<>();
    current.members().stream()
        .map(Member::id)
        .filter(id -> !node(id).isDown)
        .forEach(id -> answers.put(id, new Reports.Answer(report(id), TAIL)));
    final Reports reports = new Reports(answers, isSurveyComplete, MAX_LAG);
    final ChangePlanner.Plan plan =
        ChangePlanner.plan(current, ChangeRequest.of(REQUEST, edits), reports, TAIL + 1);
    final ChangeCheck check = new ChangeCheck(current, plan, reports, member -> member, isDrained);
    check.check();
    successor = plan.next() == null ? 0 : check.successor(1, preferred);
    return plan;
  }

  private MemberReport report(final int id) {
    final Node node = node(id);
    return new MemberReport(
        100 + id,
        current.number() - node.missedChanges,
        node.stored,
        node.applied,
        node.isRecovering,
        node.hasCapacity ? Fitness.READY : Fitness.FAULTY,
        node.hasForeignDisk,
        node.canLead,
        node.minVersion,
        node.maxVersion,
        node.maxFormat,
        node.durability,
        node.maxLength,
        node.maxLength,
        250_000_000,
        node.disconnectedSlots,
        0,
        0);
  }

  private void rejected(final Reason reason, final String text, final Edit... edits) {
    final MembershipChangeException e =
        assertThrows(MembershipChangeException.class, () -> check(edits));
    assertEquals(reason, e.reason(), e.getMessage());
    assertTrue(e.getMessage().contains(text), e.getMessage());
  }
}
