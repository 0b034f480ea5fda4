package io.synod.simulator.internal.client;

import io.synod.api.Authoriser.Operation;
import io.synod.client.PushListener;
import io.synod.client.ReplyListener;
import io.synod.client.SessionEndedException;
import io.synod.client.internal.core.SessionToken;
import io.synod.codec.client.PushDecoder;
import io.synod.codec.frame.Bytes;
import io.synod.paxos.Member;
import io.synod.simulator.internal.plan.ClientFeature;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client process that owns, or once owned, a session. It checks the guarantees of the client API:
 * each command gets one outcome, in order; a replayed command keeps its sequence; a fenced client
 * gets none of its successor's replies; and a session ends only for a reason.
 */
public final class SessionProcess extends ClientProcess implements ReplyListener, PushListener {
  /** What the application remembers about a session across its processes. */
  static final class Session {
    /** The tokens that the session's processes have saved, oldest first. */
    final List<SessionToken> tokens = new ArrayList<>();

    /** The commands that have no outcome yet, by sequence. */
    final TreeMap<Long, byte[]> unanswered = new TreeMap<>();

    long nextSequence = 1;

    /** The process that was admitted last. */
    SessionProcess owner;

    /** True if a process may have had higher epochs than one that was started after it. */
    boolean hasUnorderedEpochs;

    long id() {
      return tokens.get(0).sessionId();
    }

    long firstUnanswered() {
      return unanswered.isEmpty() ? nextSequence : unanswered.firstKey();
    }
  }

  private static final double WITHDRAWAL = 0.02;
  private static final long UNKNOWN = -1;

  private final Session session;
  private final boolean isReplay;
  private final UnsafeBuffer claimed = new UnsafeBuffer(0, 0);
  private long expectedOutcome;
  private long pushedThrough;
  private int node;
  private List<Member> learnedServers = List.of();
  private boolean hasSuccessor;
  private boolean hasLostSession;

  /** The last command that had been applied when a successor was admitted. */
  private long fencedAfter = Long.MAX_VALUE;

  /** A replaying process offers the session's unanswered commands again. */
  SessionProcess(
      final ClientEnvironment environment,
      final int client,
      final Session session,
      final boolean isReplay) {
    super(environment, client);
    this.session = session;
    this.isReplay = isReplay;
    pushedThrough = session.tokens.isEmpty() ? 0 : UNKNOWN;
  }

  /** Returns the id of the session, or 0 if it has not been opened. */
  public long sessionId() {
    return session.tokens.isEmpty() ? 0 : session.id();
  }

  /** Returns true if the cluster has told this process that its session has ended. */
  public boolean hasLostSession() {
    return hasLostSession;
  }

  /** Returns the node that admitted this process last, or 0. */
  int node() {
    return node;
  }

  /** Returns the servers of the configuration in which this process was admitted last. */
  List<Member> learnedServers() {
    return learnedServers;
  }

  /** Notes that another process is about to resume the session. */
  void onSuccessor() {
    hasSuccessor = true;
  }

  /** Offers the saved commands that this process has not offered yet, as far as they fit. */
  void replay() {
    while (core().isConnected() && session.owner == this && isBehind()) {
      if (!offer(session.unanswered.get(core().nextSequence()))) {
        return;
      }
      environment.note(ClientFeature.COMMAND_REPLAYED, true);
    }
  }

  /** Offers a new command, and returns false if the core does not accept it. */
  public boolean offerNewCommand() {
    final boolean isOwner = session.owner == this;
    if (!core().isConnected() || (isOwner && isBehind())) {
      return false;
    }
    final long sequence = core().nextSequence();
    if (sequence - expectedOutcome > environment.plan().clientWindow()) {
      throw failure("more commands are in flight than the session's window allows:");
    }
    final byte[] command = environment.commands().next(environment.random(), client, sequence);
    if (!offer(command)) {
      return false;
    }
    if (!core().isInFlight(sequence) || !core().hasInFlightCommands()) {
      throw failure("an accepted command is not in flight: " + name(sequence));
    }
    if (isOwner) {
      session.unanswered.put(session.nextSequence++, command);
      environment.recorder().onInvoke(client, session.id(), sequence, command);
    }
    return true;
  }

  /** Sometimes tries to take back the last command, and returns true if that succeeded. */
  boolean maybeWithdraw() {
    final long last = session.nextSequence - 1;
    if (session.owner != this
        || isBehind()
        || !environment.random().chance(WITHDRAWAL)
        || !core().withdraw(last)) {
      return false;
    }
    environment.note(ClientFeature.COMMAND_WITHDRAWN, true);
    forgetFrom(last);
    return true;
  }

  @Override
  public void onConnected(final int leaderId, final long ballot) {
    node = leaderId;
    learnedServers =
        environment.cluster().history().ofBallot(ballot).members().stream()
            .filter(SimulationPlan::serves)
            .toList();
    if (core().connectionCount() > 1) {
      return;
    }
    environment.note(ClientFeature.SESSION_RESUMED, !session.tokens.isEmpty());
    // An application saves the token as text.
    session.tokens.add(SessionToken.parse(core().sessionToken().toString()));
    expectedOutcome = core().nextSequence();
    final long first = session.firstUnanswered();
    if (expectedOutcome < first || expectedOutcome > (isReplay ? first : session.nextSequence)) {
      throw failure("a session is resumed at the wrong command: " + name(expectedOutcome));
    }
    if (!isReplay) {
      if (session.owner != null) {
        session.owner.fencedAfter = expectedOutcome - 1;
      }
      forgetFrom(expectedOutcome);
      // The earlier commands were applied, and their replies stay unknown.
      session.unanswered.clear();
    }
    session.owner = this;
  }

  @Override
  public void onBackPressureCleared() {
    environment.note(ClientFeature.BACK_PRESSURE_CLEARED, true);
  }

  @Override
  public void onSessionEnded(final SessionEndedException end) {
    final boolean isTakeover = end.getMessage().contains("another client has resumed");
    environment.note(
        isTakeover ? ClientFeature.SESSION_TAKEN_OVER : ClientFeature.SESSION_LOST, true);
    if (isTakeover) {
      if (core().connectionCount() == 0 || !(hasSuccessor || session.hasUnorderedEpochs)) {
        throw failure("a client reports a takeover that has not happened: " + name(0));
      }
    } else {
      environment.recorder().onEnded(sessionId());
      hasLostSession = true;
    }
    if (session.owner == this && !hasSuccessor) {
      if (end.firstUnknown() != session.firstUnanswered()) {
        throw failure("the first unknown outcome is misreported: " + name(end.firstUnknown()));
      }
      forgetFrom(end.firstUnsent());
    }
  }

  @Override
  public void onReply(
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final byte[] command = complete(sequence);
    if (command != null) {
      if (!isAllowed(command)) {
        throw failure("a command was applied that its client may not send: " + name(sequence));
      }
      environment.note(ClientFeature.COMMAND_RESENT, core().resentCommands() > 0);
      environment.note(ClientFeature.FORWARDED_REPLY, core().isRelayed());
      final byte[] reply = Bytes.copy(buffer, offset, length);
      environment.recorder().onReply(client, node, session.id(), sequence, instance, reply);
      environment.commands().onReply(client, command, reply);
    }
  }

  @Override
  public void onRejected(final long sequence, final String reason) {
    final byte[] command = complete(sequence);
    if (command != null) {
      if (isAllowed(command)) {
        throw failure("an authorised command was rejected: " + reason + ": " + name(sequence));
      }
      environment.recorder().onForgotten(session.id(), sequence);
    }
  }

  @Override
  public void onFailed(final long sequence, final long instance, final String exception) {
    if (complete(sequence) != null) {
      environment.note(ClientFeature.COMMAND_FAILED, true);
      environment.note(ClientFeature.FAILURE_RESENT, exception.isEmpty());
      environment.recorder().onFailed(client, node, session.id(), sequence, instance);
    }
  }

  /** The command stays in the history with an unknown result. */
  @Override
  public void onReplyEvicted(final long sequence) {
    complete(sequence);
  }

  @Override
  public void onPush(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    // The listener is not told the number, which precedes the payload in the frame.
    final long number =
        buffer.getLong(offset - PushDecoder.payloadHeaderLength() - PushDecoder.BLOCK_LENGTH);
    if (pushedThrough != UNKNOWN && number != pushedThrough + 1) {
      throw failure("a pushed message is repeated, or a gap is misreported: number=" + number);
    }
    pushedThrough = number;
    final byte[] message = Bytes.copy(buffer, offset, length);
    environment.recorder().onPush(client, session.id(), number, message);
    if (session.owner == this) {
      environment.commands().onPush(client, message);
    }
  }

  @Override
  public void onMissed(final long count) {
    environment.note(ClientFeature.PUSH_MISSED, true);
    if (pushedThrough != UNKNOWN) {
      pushedThrough += count;
    }
  }

  private boolean isBehind() {
    return core().nextSequence() < session.nextSequence;
  }

  private boolean offer(final byte[] command) {
    if (environment.random().nextBoolean()) {
      return core().offer(new UnsafeBuffer(command), 0, command.length) > 0;
    }
    final boolean isClaimed = core().tryClaim(command.length, claimed) > 0;
    if (isClaimed) {
      claimed.putBytes(0, command);
    }
    return isClaimed;
  }

  /** Returns the command that has an outcome, or null if a successor has taken over. */
  private byte[] complete(final long sequence) {
    if (sequence != expectedOutcome++) {
      throw failure("an outcome is repeated or out of order: " + name(sequence));
    }
    if (sequence > fencedAfter) {
      throw failure("a fenced client gets the reply to another's command: " + name(sequence));
    }
    return session.owner == this ? session.unanswered.remove(sequence) : null;
  }

  /** Records the core's promise that the commands from a sequence on are never applied. */
  private void forgetFrom(final long sequence) {
    while (session.nextSequence > sequence) {
      session.unanswered.remove(--session.nextSequence);
      environment.recorder().onForgotten(session.id(), session.nextSequence);
    }
  }

  private boolean isAllowed(final byte[] command) {
    return environment.principals().may(client, Operation.COMMAND, command);
  }

  private String name(final long sequence) {
    return "session=" + session.id() + " sequence=" + sequence;
  }
}
