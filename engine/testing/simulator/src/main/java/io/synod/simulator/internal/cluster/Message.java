package io.synod.simulator.internal.cluster;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.VoteRanges;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A decoded peer message, for checkers and traces. The simulated network carries the encoded bytes.
 */
public sealed interface Message {
  /** Returns a short description of a value. An empty value is a no-op. */
  static String valueText(final byte[] value) {
    if (value.length == 0) {
      return "no-op";
    }
    final Configuration change = ConfigurationHistory.parse(value);
    if (change != null) {
      return "configuration " + change.number();
    }
    for (final byte each : value) {
      if (each < ' ' || each > '~') {
        return value.length + " bytes";
      }
    }
    return new String(value, StandardCharsets.US_ASCII);
  }

  private static String ballotText(final long ballot) {
    return "b=" + Ballot.format(ballot);
  }

  /** See {@link io.synod.paxos.PeerSender#preVote}. */
  public record PreVote(long ballot, long appliedThrough) implements Message {
    @Override
    public String toString() {
      return "PreVote(" + ballotText(ballot) + ", applied=" + appliedThrough + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#preVoteReply}. */
  public record PreVoteReply(long ballot, boolean granted) implements Message {
    @Override
    public String toString() {
      return "PreVoteReply(" + ballotText(ballot) + ", " + (granted ? "yes" : "no") + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#prepare}. */
  public record Prepare(long ballot, long firstInstance, int attempt) implements Message {
    @Override
    public String toString() {
      return "Prepare(" + ballotText(ballot) + ", from I=" + firstInstance + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#promise}. */
  public record Promise(
      long ballot, int attempt, long chosenThrough, int page, int pages, VoteRanges ranges)
      implements Message {

    @Override
    public String toString() {
      return "Promise("
          + ballotText(ballot)
          + ", chosen="
          + chosenThrough
          + ", votes="
          + ranges
          + (pages > 1 ? ", page " + (page + 1) + " of " + pages : "")
          + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#reject}. */
  public record Reject(long ballot, long promised) implements Message {
    @Override
    public String toString() {
      return "Reject(" + ballotText(ballot) + ", promised=" + Ballot.format(promised) + ")";
    }
  }

  /**
   * See {@link io.synod.paxos.PeerSender#accept} and {@link
   * io.synod.paxos.PeerSender#retransmitAccept}.
   */
  public record Accept(
      long ballot, long firstInstanceOfBallot, long instance, long chosenThrough, byte[] value)
      implements Message {

    @Override
    public String toString() {
      return "Accept("
          + ballotText(ballot)
          + ", I="
          + instance
          + ", "
          + valueText(value)
          + ", chosen="
          + chosenThrough
          + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#accepted}. */
  public record Accepted(long ballot, long acceptedThrough, long appliedThrough, long sequence)
      implements Message {
    @Override
    public String toString() {
      return "Accepted(" + ballotText(ballot) + ", through I=" + acceptedThrough + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#resend}. */
  public record Resend(long ballot, long first, long last) implements Message {
    @Override
    public String toString() {
      return "Resend(" + ballotText(ballot) + ", I=" + first + ".." + last + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#heartbeat}. */
  public record Heartbeat(
      long ballot,
      long firstInstanceOfBallot,
      long chosenThrough,
      long tail,
      long sequence,
      List<Long> incarnations)
      implements Message {

    @Override
    public String toString() {
      return "Heartbeat(" + ballotText(ballot) + ", chosen=" + chosenThrough + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#fetchChosen}. */
  public record FetchChosen(long first, long last) implements Message {
    @Override
    public String toString() {
      return "FetchChosen(I=" + first + ".." + last + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#learn}. */
  public record Learn(long instance, long ballot, byte[] value) implements Message {

    @Override
    public String toString() {
      return "Learn(I=" + instance + ", " + valueText(value) + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#fetchVotes}. */
  record FetchVotes(long ballot, long first, long last) implements Message {
    @Override
    public String toString() {
      return "FetchVotes(" + ballotText(ballot) + ", I=" + first + ".." + last + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#votedValue}. */
  public record VotedValue(long ballot, long instance, long voted, byte[] value)
      implements Message {

    @Override
    public String toString() {
      return "VotedValue("
          + ballotText(ballot)
          + ", I="
          + instance
          + " voted in "
          + Ballot.format(voted)
          + ", "
          + valueText(value)
          + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#resign}. */
  public record Resign(long ballot, long base, long chosenThrough, int successor)
      implements Message {
    @Override
    public String toString() {
      return "Resign("
          + ballotText(ballot)
          + ", chosen through I="
          + chosenThrough
          + ", in favour of "
          + successor
          + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#requestReadIndex}. */
  record ReadIndexRequest(long request) implements Message {
    @Override
    public String toString() {
      return "ReadIndexRequest(" + request + ")";
    }
  }

  /** See {@link io.synod.paxos.PeerSender#readIndex}. */
  public record ReadIndex(long asked, long request, long index) implements Message {
    @Override
    public String toString() {
      return "ReadIndex(" + request + ", through I=" + index + ")";
    }
  }

  /** See {@link io.synod.paxos.SnapshotSender#fetchSnapshot}. */
  public record FetchSnapshot(long instance, long position) implements Message {

    @Override
    public String toString() {
      return "FetchSnapshot("
          + (instance == 0 ? "any" : "I=" + instance + " from " + position)
          + ")";
    }
  }

  /** See {@link io.synod.paxos.SnapshotSender#retainLog}. */
  public record RetainLog(long after) implements Message {}

  /** See {@link io.synod.paxos.SnapshotSender#snapshotChunk}. */
  public record SnapshotChunk(long instance, long position, long total, byte[] bytes)
      implements Message {

    @Override
    public String toString() {
      return bytes.length == 0
          ? "SnapshotOffer(I=" + instance + ", " + total + " bytes)"
          : "SnapshotChunk(I=" + instance + ", " + position + ".. of " + total + ")";
    }
  }

  /** See {@link io.synod.paxos.ClockSender#clockProbe}. */
  public record ClockProbe(boolean isReply, long originNs, long wallNs) implements Message {

    @Override
    public String toString() {
      return isReply ? "ClockReply(" + wallNs + ")" : "ClockProbe";
    }
  }

  /** See {@link io.synod.paxos.StateHashSender#requestCheckpoint}. */
  public record RequestCheckpoint(long instance) implements Message {

    @Override
    public String toString() {
      return "RequestCheckpoint(I=" + instance + ")";
    }
  }

  /** See {@link io.synod.paxos.StateHashSender#stateHash}. */
  public record StateHash(long instance, long hash) implements Message {

    @Override
    public String toString() {
      return "StateHash(I=" + instance + ", " + Long.toHexString(hash) + ")";
    }
  }

  /** Asks a peer for its progress and capabilities. */
  record MemberProbe(long nonce) implements Message {}

  /** Says that the sender cannot forward clients to the receiver. */
  record PortUnreachable() implements Message {}

  /** Says that the sender's answers differ from the leader's. */
  record Dissent() implements Message {}

  /** Answers a {@link MemberProbe}. The fields that no checker reads are omitted. */
  record MemberReport(long nonce, int configuration, long storedThrough) implements Message {}

  /** See {@link io.synod.paxos.PeerSender#configuration}. */
  public record LatestConfiguration(Configuration configuration) implements Message {
    @Override
    public String toString() {
      return "LatestConfiguration("
          + configuration.number()
          + ", I="
          + configuration.instance()
          + ")";
    }
  }
}
