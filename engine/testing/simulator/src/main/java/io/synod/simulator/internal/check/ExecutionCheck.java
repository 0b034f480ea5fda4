package io.synod.simulator.internal.check;

import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.history.AppliedCommand;
import io.synod.simulator.internal.history.AppliedEvent;
import io.synod.simulator.internal.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Checks what the nodes execute and reply against the chosen values.
 *
 * <p>Every node must execute exactly the commands that {@link SessionModel} expects, once and in
 * order, with the same replies and cluster times. A retry must get the original reply. Every state
 * machine must see each session open and close at its position in the log, and each timer in the
 * first instance that reaches its deadline, before that instance's entries. All state machines must
 * also request the same timers and pushes.
 */
public final class ExecutionCheck {
  private record Executed(int node, long clusterTimeNs, byte[] reply) {}

  private record Name(long session, long sequence) {}

  private record Answer(long instance, byte[] reply) {}

  /**
   * A chosen value. The account lists the events that state machines received in it and the actions
   * that they requested.
   */
  private record Batch(
      long instance, List<SessionModel.Due> due, long timeNs, List<Object> account) {}

  /**
   * If this many different snapshots have the same state hash, the hash does not cover the state.
   */
  private static final int MAX_SNAPSHOTS_PER_HASH = 8;

  /** A node's position in the value that it is applying. */
  private static final class Cursor {
    private final Batch batch;
    private final List<SessionModel.Due> due;
    private int at;
    private int commands;
    private int told;

    Cursor(final Batch batch) {
      this.batch = batch;
      due = batch.due;
    }
  }

  private final SessionModel model = new SessionModel();
  private final List<Batch> batches = new ArrayList<>();
  private final TimerModel timers = new TimerModel();
  private final List<AppliedEvent> events = new ArrayList<>();
  private int activatedVersion;
  private long firedThrough;
  private final Map<Integer, Cursor> cursors = new HashMap<>();
  private final Map<Long, List<Executed>> executed = new HashMap<>();
  private final Map<Name, Answer> answers = new HashMap<>();
  private final List<AppliedCommand> log = new ArrayList<>();

  /** The instance of the snapshot that each node last loaded. */
  private final Map<Integer, Long> loaded = new HashMap<>();

  private final Set<Long> stateHashes = new HashSet<>();
  private final Set<Long> snapshots = new HashSet<>();
  private Predicate<Throwable> isExpected = InjectedException::explains;
  private boolean forbidsPartialChanges;
  private long appliedThrough;
  private long clusterTimeNs;
  private List<byte[]> diverged = List.of();
  private BiConsumer<AppliedCommand, byte[]> observer = (command, reply) -> {};

  /** Adds an observer that sees each command and its reply when the first node executes it. */
  public void observe(final BiConsumer<AppliedCommand, byte[]> next) {
    observer = observer.andThen(next);
  }

  /** Lets the state machines throw further exceptions without failing the run. */
  public void expect(final Predicate<Throwable> exceptions) {
    isExpected = isExpected.or(exceptions);
  }

  /** Lets a state machine throw an expected exception only before it has changed anything. */
  public void forbidPartialChanges() {
    forbidsPartialChanges = true;
  }

  boolean forbidsPartialChanges() {
    return forbidsPartialChanges;
  }

  boolean isExpected(final Throwable exception) {
    return isExpected.test(exception);
  }

  /** Returns every command that any node has executed, in log order. */
  public List<AppliedCommand> log() {
    return log;
  }

  /** Returns the timer expiries, session events and activations, in log order. */
  public List<AppliedEvent> events() {
    return events;
  }

  /** Returns true if a session has ended in the given way. */
  public boolean hasEnded(final AppliedEvent.Kind kind, final long sessionId) {
    return events.stream().anyMatch(event -> event.kind() == kind && event.id() == sessionId);
  }

  /** Returns the next timer deadline, or {@link Long#MAX_VALUE} if no timer is set. */
  public long nextDeadlineNs() {
    return timers.nextDeadlineNs();
  }

  /** Returns the latest cluster time that any node has applied. */
  public long timeNs() {
    return model.timeNs();
  }

  /** The cluster time after an instance that some node has applied. */
  public long timeNs(final long instance) {
    return batches.get((int) instance - 1).timeNs;
  }

  /** Returns the reply to a command in the log. */
  public byte[] reply(final AppliedCommand command) {
    return executed.get(command.instance()).get(command.position()).reply;
  }

  /** Returns the length of the reply to a command that was executed or rejected. */
  int replyLength(final long session, final long sequence) {
    final Answer answer = answers.get(new Name(session, sequence));
    if (answer == null) {
      return model.refusalLength(session, sequence);
    }
    return Operation.isFailure(answer.reply) ? 0 : answer.reply.length;
  }

  boolean isRefused(final long session, final long sequence) {
    return model.isRefused(session, sequence);
  }

  /** The limit on cached replies that the log has set as of an instance. */
  long replyCacheBytes(final long instance) {
    return model.replyCacheBytes(instance);
  }

  /** Returns the differing replies of a violation. They may not have reached any client. */
  public List<byte[]> diverged() {
    return diverged;
  }

  /** Called after a node has replaced its state with a snapshot. */
  public void onLoaded(final int node, final long instance) {
    loaded.put(node, instance);
  }

  /** Called for each snapshot, to check that a state machine's own hash, if any, ever changes. */
  void onSaved(final long stateHash, final long checksum) {
    stateHashes.add(stateHash);
    snapshots.add(checksum);
    if (stateHash != 0 && stateHashes.size() == 1 && snapshots.size() == MAX_SNAPSHOTS_PER_HASH) {
      throw new SimulationFailure(
          "stateHash() does not distinguish states: "
              + MAX_SNAPSHOTS_PER_HASH
              + " different snapshots have hash="
              + stateHash);
    }
  }

  /** Called before a node applies a chosen value. */
  void onApplied(final int node, final long instance, final byte[] value) {
    if (instance == batches.size() + 1) {
      model.begin(instance, value);
      batches.add(new Batch(instance, new ArrayList<>(), model.timeNs(), new ArrayList<>()));
    }
    cursors.put(node, new Cursor(batches.get((int) instance - 1)));
  }

  /** Returns the principal that opened a session, or null if the log has no such session. */
  public String principal(final long session) {
    return model.principal(session);
  }

  /** Returns true if some node has applied the opening of a session, and none its end. */
  public boolean isOpen(final long session) {
    return model.lives(session);
  }

  /** Called before a state machine receives a command. */
  void onCommand(final int node, final long session, final String principal) {
    checkFired(cursors.get(node).batch);
    hasNext(cursors.get(node));
    checkPrincipal(node, session, principal);
  }

  private void checkPrincipal(final int node, final long session, final String principal) {
    require(
        principal.equals(model.principal(session)),
        () ->
            "a session's principal differs from the one in the log: node="
                + node
                + " session="
                + session
                + " principal="
                + principal
                + " expected="
                + model.principal(session));
  }

  /** Records an activation for the replay of the log, when the first node applies it. */
  void onActivated(final long instance, final long timeNs, final int version) {
    if (version > activatedVersion) {
      activatedVersion = version;
      events.add(
          new AppliedEvent(instance, 0, timeNs, AppliedEvent.Kind.ACTIVATED, version, "", ""));
    }
  }

  /** Called before a state machine receives a timer expiry, a session event or a message. */
  void onEvent(
      final int node,
      final long instance,
      final long timeNs,
      final AppliedEvent.Kind kind,
      final long id,
      final String principal,
      final String message) {
    final Cursor cursor = cursors.get(node);
    final Batch batch = cursor.batch;
    final AppliedEvent event =
        new AppliedEvent(instance, cursor.commands, timeNs, kind, id, principal, message);
    final boolean isTimer = kind == AppliedEvent.Kind.TIMER;
    require(
        instance == batch.instance && timeNs == batch.timeNs && (isTimer || isNext(cursor, event)),
        () ->
            "an event was delivered that is not next in the chosen value: node="
                + node
                + " "
                + event);
    if (!isTimer && kind != AppliedEvent.Kind.TERMINATED) {
      checkFired(batch);
    }
    if (kind == AppliedEvent.Kind.OPENED) {
      checkPrincipal(node, id, principal);
    }
    if (isFirst(node, event)) {
      events.add(event);
      if (isTimer) {
        require(
            firedThrough < instance && !model.isClosing() && timers.isNext(id, timeNs),
            () -> "a timer fired that is not the next one due: node=" + node + " " + event);
        timers.fire(timeNs);
      }
    }
  }

  /** Called when a state machine schedules a timer. */
  void onSchedule(final int node, final long id, final long deadlineNs, final long intervalNs) {
    if (isFirst(node, "schedule timer=" + id + " at " + deadlineNs + " every " + intervalNs)) {
      timers.schedule(id, Math.max(deadlineNs, cursors.get(node).batch.timeNs + 1), intervalNs);
    }
  }

  /** Called when a state machine cancels a timer. */
  void onCancel(final int node, final long id) {
    if (isFirst(node, "cancel timer=" + id)) {
      timers.cancel(id);
    }
  }

  /** Called when a state machine closes a session. */
  void onCloseSession(final int node, final long session) {
    if (isFirst(node, "close session=" + session)) {
      model.close(session);
    }
  }

  /** Called when a state machine pushes a message. */
  void onPush(final int node, final long session, final int length) {
    isFirst(node, "push to session=" + session + " bytes=" + length);
  }

  /**
   * Called after a command is executed. Every node must give the same reply at the same position.
   */
  public void onExecuted(final int node, final AppliedCommand command, final byte[] reply) {
    final Cursor cursor = cursors.get(node);
    cursor.commands++;
    require(
        isNext(cursor, command),
        () ->
            "a command was executed that is not next in the chosen value: node="
                + node
                + " "
                + command);
    final List<Executed> batch =
        executed.computeIfAbsent(command.instance(), each -> new ArrayList<>());
    if (command.position() == batch.size()) {
      batch.add(new Executed(node, command.clusterTimeNs(), reply));
      require(
          command.clusterTimeNs() >= clusterTimeNs,
          () -> "cluster time went backwards: node=" + node + " " + command);
      clusterTimeNs = command.clusterTimeNs();
      require(
          command.instance() >= appliedThrough,
          () -> "a batch is longer on one node: node=" + node + " " + command);
      appliedThrough = command.instance();
      log.add(command);
      answers.put(
          new Name(command.session(), command.sequence()), new Answer(command.instance(), reply));
      if (!Operation.isFailure(reply)) {
        observer.accept(command, reply);
      }
    } else {
      checkAgain(node, command, batch.get(command.position()), reply);
    }
  }

  /** Called when a retry is answered from the reply cache. */
  public void onRepeated(
      final int node,
      final long session,
      final long sequence,
      final long instance,
      final byte[] reply) {
    final Answer first = answers.get(new Name(session, sequence));
    require(
        first != null && first.instance == instance && Arrays.equals(first.reply, reply),
        () ->
            "a retry did not get the original reply: node="
                + node
                + " session="
                + session
                + " sequence="
                + sequence);
  }

  /** Called when a node reports that a command is rejected and will never be executed. */
  public void onRefused(
      final int node,
      final long session,
      final long sequence,
      final long instance,
      final String reason) {
    if (cursors.containsKey(node)) {
      hasNext(cursors.get(node));
    }
    require(
        model.isRefused(session, sequence, instance, reason),
        () ->
            "a command's rejection does not match the log: node="
                + node
                + " session="
                + session
                + " sequence="
                + sequence
                + " reason="
                + reason);
  }

  /**
   * Called when a client is told that its session has ended, and abandons its in-flight commands.
   */
  public void onToldOfEnd(final long session) {
    require(
        !model.lives(session),
        () ->
            "a client was told that its session had ended, but the session is open: session="
                + session);
  }

  /** Called after a node has applied a whole instance. */
  public void onBatchApplied(final int node) {
    final Cursor cursor = cursors.get(node);
    require(!hasNext(cursor), () -> "a part of the chosen value was not applied: node=" + node);
    checkFired(cursor.batch);
    require(
        cursor.told == cursor.batch.account.size(),
        () ->
            "a state machine lacks an event or an action that other nodes had: node="
                + node
                + " instance="
                + cursor.batch.instance
                + " "
                + cursor.batch.account.get(cursor.told));
  }

  /**
   * Checks that no timer is still due. It runs once per instance, on the first node that gets past
   * the timers.
   */
  private void checkFired(final Batch batch) {
    if (batch.instance > firedThrough) {
      require(
          timers.nextDeadlineNs() > batch.timeNs,
          () -> "a timer is due but did not fire: instance=" + batch.instance);
      firedThrough = batch.instance;
    }
  }

  /**
   * Returns true if this node is the first to reach this point. Otherwise the item must equal that
   * of the first node.
   */
  private boolean isFirst(final int node, final Object item) {
    final Cursor cursor = cursors.get(node);
    final List<Object> account = cursor.batch.account;
    if (cursor.told == account.size()) {
      account.add(item);
      cursor.told++;
      return true;
    }
    final Object other = account.get(cursor.told++);
    require(
        other.equals(item),
        () ->
            "the state machine is not deterministic, or received different events: node="
                + node
                + " instance="
                + cursor.batch.instance
                + ": "
                + item
                + " instead of "
                + other
                + snapshotHint(node));
    return false;
  }

  /** Lets the model catch up with the first node to apply a value, and tells if a call is due. */
  private boolean hasNext(final Cursor cursor) {
    if (cursor.at == cursor.due.size() && cursor.batch.instance == batches.size()) {
      model.advance(cursor.due);
    }
    return cursor.at < cursor.due.size();
  }

  private boolean isNext(final Cursor cursor, final AppliedEvent event) {
    if (!hasNext(cursor)) {
      return false;
    }
    final SessionModel.Due next = cursor.due.get(cursor.at++);
    return next.event() == event.kind()
        && next.session() == event.id()
        && HexFormat.of().formatHex(next.command()).equals(event.message());
  }

  private boolean isNext(final Cursor cursor, final AppliedCommand command) {
    if (!hasNext(cursor)) {
      return false;
    }
    final SessionModel.Due next = cursor.due.get(cursor.at++);
    return next.event() == null
        && next.session() == command.session()
        && next.sequence() == command.sequence()
        && Arrays.equals(next.command(), command.command());
  }

  private void checkAgain(
      final int node, final AppliedCommand command, final Executed first, final byte[] reply) {
    require(
        first.clusterTimeNs == command.clusterTimeNs(),
        () -> "the cluster's time differs: " + nodes(first.node, node) + " " + command);
    if (!Arrays.equals(first.reply, reply)) {
      diverged = List.of(first.reply, reply);
    }
    require(
        diverged.isEmpty(),
        () ->
            "the state machine is not deterministic: nodes "
                + first.node
                + " and "
                + node
                + " reply differently to "
                + command
                + ": "
                + Operation.show(first.reply)
                + " and "
                + Operation.show(reply)
                + snapshotHint(first.node)
                + snapshotHint(node));
  }

  /**
   * Adds a hint, because state that both the snapshot and the state hash omit looks like
   * non-determinism.
   */
  private String snapshotHint(final int node) {
    return loaded.containsKey(node)
        ? "; or a snapshot lacks a part of the state: node "
            + node
            + " was restored from a snapshot of instance="
            + loaded.get(node)
        : "";
  }

  private static String nodes(final int one, final int other) {
    return "nodes=" + one + "," + other;
  }

  private static void require(final boolean holds, final Supplier<String> violation) {
    if (!holds) {
      throw new SimulationFailure(violation.get());
    }
  }
}
