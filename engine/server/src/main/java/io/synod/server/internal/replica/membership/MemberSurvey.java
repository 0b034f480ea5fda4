package io.synod.server.internal.replica.membership;

import io.synod.paxos.Member;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.peers.wire.MemberHandler;
import io.synod.server.internal.peers.wire.MemberReport;
import io.synod.server.internal.peers.wire.PeerEncoder;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Asks the members for their reports, and answers their probes. Probes are sent only on demand, in
 * numbered rounds. A caller notes {@link #nextRound} when its need arises, and later reads only the
 * answers to that round and newer ones, so it never acts on an old report.
 */
public final class MemberSurvey implements MemberHandler {
  /** The number of rounds whose answers are accepted. */
  private static final int ROUNDS = 64;

  /**
   * This node has had the time to read the answers to a round once it has started this many,
   * counting that one. Unlike a timeout, the count does not advance while the node is stalled.
   */
  private static final int ROUNDS_TO_READ = 3;

  private final int nodeId;
  private final long timeoutNs;
  private final long maxLag;
  private final ReplicaStatus replica;
  private final PeerEncoder encoder;
  private final Supplier<MemberReport> ownReport;
  private final Round[] rounds = new Round[ROUNDS];
  private final Map<Integer, Received> received = new HashMap<>();
  private long nextRound;
  private boolean hasNews;

  private record Round(long nonce, long sentNs, long chosenThrough) {}

  private record Received(Round round, MemberReport report) {}

  public MemberSurvey(
      final ReplicaSettings settings,
      final long incarnation,
      final ReplicaStatus replica,
      final PeerEncoder encoder,
      final Supplier<MemberReport> ownReport) {
    nodeId = settings.nodeId();
    timeoutNs = settings.electionTimeoutNs();
    // A follower learns that an instance is chosen only from the next message, a window later.
    maxLag = 2L * settings.windowInstances();
    this.replica = replica;
    this.encoder = encoder;
    this.ownReport = ownReport;
    // Answers to the probes of an earlier incarnation may still arrive.
    nextRound = incarnation << Integer.SIZE;
  }

  long nextRound() {
    return nextRound;
  }

  /** Starts a round, unless the last one began less than {@code intervalNs} ago. */
  boolean probe(final long nowNs, final long intervalNs) {
    final Round last = rounds[Math.floorMod(nextRound - 1, ROUNDS)];
    if (last != null && nowNs - last.sentNs() < intervalNs) {
      return false;
    }
    final long chosenThrough = Math.max(replica.chosenThrough(), replica.knownChosen());
    final Round round = new Round(nextRound++, nowNs, chosenThrough);
    rounds[Math.floorMod(round.nonce(), ROUNDS)] = round;
    received.values().removeIf(each -> round.nonce() - each.round().nonce() >= ROUNDS);
    for (final Member member : replica.latestConfiguration().members()) {
      if (member.id() != nodeId) {
        encoder.memberProbe(member.id(), round.nonce());
      }
    }
    onMemberReport(nodeId, round.nonce(), ownReport.get());
    return true;
  }

  /** Starts a round, and returns its number. */
  public long startRound(final long nowNs) {
    probe(nowNs, 0);
    return nextRound - 1;
  }

  /** Returns a member's answer to the given round or a later one, however late it was, or null. */
  public MemberReport reportSince(final long firstRound, final int id) {
    final Received answer = received.get(id);
    return answer != null && answer.round().nonce() - firstRound >= 0 ? answer.report() : null;
  }

  /** Returns false while missing answers to a round may be due to a stall of this node. */
  boolean hasHadTimeToRead(final long round) {
    return nextRound - round >= ROUNDS_TO_READ;
  }

  /** Returns true if a round has begun or a report has arrived since the last call. */
  boolean takeNews() {
    final boolean result = hasNews;
    hasNews = false;
    return result;
  }

  /**
   * Returns the answers to the given round and later ones, unless they are older than an election
   * timeout although this node could have read newer ones.
   *
   * @param sinceNs when the caller began to wait for them.
   */
  Reports reports(final long firstRound, final long sinceNs, final long nowNs) {
    final Map<Integer, Reports.Answer> fresh = new HashMap<>();
    received.forEach(
        (id, each) -> {
          final Round round = each.round();
          final boolean isOld =
              nowNs - round.sentNs() > timeoutNs && hasHadTimeToRead(round.nonce() + 1);
          if (round.nonce() - firstRound >= 0 && !isOld) {
            fresh.put(id, new Reports.Answer(each.report(), round.chosenThrough()));
          }
        });
    return new Reports(fresh, nowNs - sinceNs >= timeoutNs && hasHadTimeToRead(firstRound), maxLag);
  }

  @Override
  public void onMemberProbe(final int from, final long nonce) {
    encoder.memberReport(from, nonce, ownReport.get());
  }

  @Override
  public void onMemberReport(final int from, final long nonce, final MemberReport report) {
    final Round round = rounds[Math.floorMod(nonce, ROUNDS)];
    final Received previous = received.get(from);
    if (round != null
        && round.nonce() == nonce
        && (previous == null || nonce - previous.round().nonce() > 0)) {
      received.put(from, new Received(round, report));
      hasNews = true;
    }
  }
}
