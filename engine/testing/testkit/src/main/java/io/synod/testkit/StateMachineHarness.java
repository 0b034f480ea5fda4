package io.synod.testkit;

import io.synod.api.Declaration;
import io.synod.api.Lifecycle;
import io.synod.api.SessionCloseReason;
import io.synod.api.StateMachine;
import io.synod.api.StateMachineException;
import io.synod.client.RejectedException;
import io.synod.client.internal.ClientJvmFlags;
import io.synod.codec.frame.Bytes;
import io.synod.codec.log.EntryKind;
import io.synod.net.protocol.ClientName;
import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.server.NodeContext;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.config.Setting;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.ApplicationMetrics;
import io.synod.server.internal.statemachine.BatchBuilder;
import io.synod.server.internal.statemachine.Callback;
import io.synod.server.internal.statemachine.ClientSession;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.LifecycleInvoker;
import io.synod.server.internal.statemachine.PushSink;
import io.synod.server.internal.statemachine.QueryInvoker;
import io.synod.server.internal.statemachine.ReplySink;
import io.synod.server.internal.statemachine.SessionTable;
import io.synod.server.internal.statemachine.SnapshotBytes;
import io.synod.server.internal.statemachine.SnapshotDigest;
import io.synod.server.internal.statemachine.SnapshotHash;
import io.synod.server.internal.statemachine.SupportedVersions;
import io.synod.server.internal.statemachine.Timers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Drives one state machine on the calling thread, without a cluster, a network or files.
 *
 * <pre>{@code
 * StateMachineHarness<Ledger> harness = StateMachineHarness.of(Ledger::new);
 * long alice = harness.openSession("alice");
 * DirectBuffer reply = harness.command(alice, deposit);
 * harness.advanceTime(Duration.ofDays(1));
 * harness.snapshotRoundTrip();
 * harness.verifyReplay();
 * }</pre>
 *
 * <p>The harness encodes each action as a log instance and applies it with the same code as a node,
 * so timers, sessions and limits behave as they do in a cluster. Cluster time starts at {@link
 * #START_TIME} and moves only when the test moves it. Sessions never expire by themselves.
 *
 * <p>If the state machine throws from a command, timer or session event, the method that caused the
 * call completes its action and then throws {@link StateMachineException}. The harness stays
 * usable. Nothing is rolled back, so the method throws {@link AssertionError} instead if the
 * callback had already changed the state, unless the test {@linkplain #allowPartialChanges allows
 * that}. If a node would {@linkplain Declaration#stoppingOn stop}, or a message is too long, every
 * later action throws {@link IllegalStateException}.
 *
 * <p>The state machine's {@link Lifecycle} is told that node 1 has started and leads. After each
 * action, the harness calls {@link Lifecycle#doWork} and applies the messages that it appends,
 * until there are no more.
 *
 * <p>Returned buffers are copies that span from index 0 to their capacity. This class is not
 * thread-safe and holds nothing that must be closed.
 *
 * @param <M> the type of the state machine.
 */
public final class StateMachineHarness<M extends StateMachine> {
  /** The cluster time at which every harness starts: 2030-01-01T00:00:00Z. */
  public static final Instant START_TIME = Instant.parse("2030-01-01T00:00:00Z");

  private static final long EPOCH = 1;
  private static final int NODE_ID = 1;
  private static final int MAX_LEADER_MESSAGES = 1 << 22;

  private final int maxCommandLength;
  private final int sessionLimit;
  private final long sessionTimeoutNs;
  private final BatchBuilder batch;
  private final Map<Long, List<DirectBuffer>> replies = new HashMap<>();
  private final Map<Long, List<DirectBuffer>> pushes = new HashMap<>();
  private final List<DirectBuffer> events = new ArrayList<>();

  private Supplier<? extends M> machines;
  private M machine;
  private WatchedMachine watched;
  private Metrics metrics;
  private CommandApplier applier;
  private LifecycleInvoker lifecycle;
  private QueryInvoker queries;
  private ReplayCheck replay;
  private long instance;
  private long nowNs = toNanos(START_TIME);
  private Throwable failure;

  /** The first exception of the current action after which a node would continue, or null. */
  private StateMachineException thrown;

  /** The first callback of the current action that has thrown after a change, or null. */
  private AssertionError partialChange;

  private boolean allowsPartialChanges;

  /** Whether a callback of the current instance has thrown while the state was not watched. */
  private boolean needsRepeat;

  private StateMachineHarness(final Supplier<M> machines, final NodeContext settings) {
    this.machines = machines;
    maxCommandLength = Math.toIntExact(number(settings, NodeSettings.MAX_COMMAND_LENGTH));
    sessionLimit = Math.toIntExact(number(settings, NodeSettings.SESSION_LIMIT));
    sessionTimeoutNs =
        TimeUnit.MILLISECONDS.toNanos(number(settings, NodeSettings.SESSION_TIMEOUT_MS));
    batch = new BatchBuilder(0, maxCommandLength);
    final M initial = newMachine(machines);
    final int stated = Math.toIntExact(number(settings, NodeSettings.APPLICATION_VERSION));
    final int version = stated == 0 ? initial.declaration().maxVersion() : stated;
    checkSupported(initial, version);
    attach(start(initial), version);
    applier.timerLimit().useDeclared();
    replay = new ReplayCheck(configuration(version), applier, null);
    applyLeaderMessages();
    rethrow();
  }

  /**
   * Creates a harness with a node's default settings. The state machine's newest version is active.
   *
   * @param machines returns a new state machine in its initial state on every call.
   * @throws IllegalStateException if the JVM lacks a flag that Agrona needs.
   */
  public static <M extends StateMachine> StateMachineHarness<M> of(final Supplier<M> machines) {
    ClientJvmFlags.check();
    return of(machines, new NodeContext());
  }

  /**
   * Creates a harness with the given settings.
   *
   * @param machines returns a new state machine in its initial state on every call.
   * @param settings supplies {@code max.command.length}, {@code application.version}, {@code
   *     session.limit} and {@code session.timeout.ms}. Other settings are ignored, and none is
   *     required.
   * @throws IllegalArgumentException if the state machine does not support {@code
   *     application.version}.
   * @throws IllegalStateException if the JVM lacks a flag that Agrona needs.
   */
  public static <M extends StateMachine> StateMachineHarness<M> of(
      final Supplier<M> machines, final NodeContext settings) {
    ClientJvmFlags.check();
    return new StateMachineHarness<>(machines, settings);
  }

  /**
   * Lets callbacks throw after they have changed the state, set or cancelled a timer, published an
   * event or closed a session. As on a node, those effects remain. By default such a callback fails
   * the test, because a cluster would keep half of its work.
   *
   * <p>The check compares snapshots. It saves one before each of a test's first callbacks, and
   * later repeats the test's actions on a new state machine if a callback throws.
   *
   * @return this harness.
   */
  public StateMachineHarness<M> allowPartialChanges() {
    allowsPartialChanges = true;
    watched.budget(0);
    return this;
  }

  /** Returns the current state machine. {@link #snapshotRoundTrip} replaces it. */
  public M stateMachine() {
    return machine;
  }

  /**
   * Opens a session, which calls {@link StateMachine#onSessionOpened}.
   *
   * @param principal the client's authenticated name, or empty for an anonymous client.
   * @return the session's id.
   * @throws IllegalArgumentException if no client can have this name.
   * @throws IllegalStateException if {@code session.limit} sessions are open.
   */
  public long openSession(final String principal) {
    checkRunning();
    final String refusal = ClientName.refusal(principal, null);
    if (refusal != null) {
      throw new IllegalArgumentException(refusal + ": principal=" + principal);
    }
    if (applier.sessions().size() >= sessionLimit) {
      throw new IllegalStateException("too many open sessions: session.limit=" + sessionLimit);
    }
    final long sessionId = SessionTable.idOf(instance + 1, 0);
    batch.appendOpen(sessionId, 0, sessionTimeoutNs, 1, sessionLimit, principal);
    replies.put(sessionId, new ArrayList<>());
    pushes.put(sessionId, new ArrayList<>());
    apply();
    return sessionId;
  }

  /** Returns true if a session has been opened and has not ended. */
  public boolean isOpen(final long sessionId) {
    return applier.sessions().find(sessionId) != null;
  }

  /**
   * Ends a session with {@link SessionCloseReason#CLOSED}.
   *
   * @throws IllegalArgumentException if the session is not open.
   */
  public void closeSession(final long sessionId) {
    batch.appendSessionEvent(EntryKind.SESSION_CLOSE, session(sessionId).id(), EPOCH);
    apply();
  }

  /**
   * Lets a session's client fall silent. This advances time by {@code session.timeout.ms}, firing
   * the timers that are due, and then ends the session with {@link SessionCloseReason#EXPIRED}.
   * Other sessions stay open.
   *
   * @throws IllegalArgumentException if the session is not open.
   */
  public void expireSession(final long sessionId) {
    advanceTo(after(Duration.ofNanos(session(sessionId).timeoutNs())));
    batch.appendSessionEvent(EntryKind.SESSION_EXPIRE, sessionId, 0);
    apply();
  }

  /** Applies a command that fills an array. See {@link #command(long, DirectBuffer, int, int)}. */
  public DirectBuffer command(final long sessionId, final byte[] command) {
    return command(sessionId, new UnsafeBuffer(command), 0, command.length);
  }

  /**
   * Applies a session's next command at the current cluster time.
   *
   * @return the reply, which is empty if the state machine did not reply.
   * @throws IllegalArgumentException if the session is not open, or the command is longer than
   *     {@code max.command.length}.
   */
  public DirectBuffer command(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
    final long previous = session(sessionId).appliedThrough();
    checkLength(length);
    batch.append(sessionId, EPOCH, previous + 1, previous, buffer, offset, length);
    apply();
    final List<DirectBuffer> all = replies.get(sessionId);
    return all.get(all.size() - 1);
  }

  /** Runs a query that fills an array. See {@link #query(long, DirectBuffer, int, int)}. */
  public DirectBuffer query(final long sessionId, final byte[] query) {
    return query(sessionId, new UnsafeBuffer(query), 0, query.length);
  }

  /**
   * Runs a query with the principal of a session.
   *
   * @return the result, which is empty if the state machine did not reply.
   * @throws AssertionError if the query changes the state. The check saves the state twice.
   * @throws RejectedException if {@link StateMachine#onQuery} throws. The harness remains usable.
   * @throws IllegalArgumentException if the session is not open, or the query is longer than {@code
   *     max.command.length}.
   */
  public DirectBuffer query(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
    final String principal = session(sessionId).principal();
    checkLength(length);
    final long hash = SnapshotHash.of(machine, applicationVersion());
    queries.invoke(principal, instance, buffer, offset, length);
    replay.onQuery(instance, principal, copy(buffer, offset, length));
    if (SnapshotHash.of(machine, applicationVersion()) != hash) {
      throw new AssertionError(
          "the query changed the state; onQuery runs on one node only, so it must not change"
              + " the state");
    }
    if (queries.isRejected()) {
      throw new RejectedException(
          "the state machine rejected the query: "
              + queries.buffer().getStringWithoutLengthAscii(0, queries.length()));
    }
    return copy(queries.buffer(), 0, queries.length());
  }

  /** Returns cluster time, in nanoseconds since 1970-01-01T00:00:00Z. */
  public long clusterTimeNs() {
    return nowNs;
  }

  /**
   * Advances cluster time as a running cluster does. Each timer that becomes due fires exactly at
   * its deadline, and a repeating timer fires once for each period.
   *
   * @throws IllegalArgumentException if the duration is negative.
   */
  public void advanceTime(final Duration duration) {
    advanceTo(after(duration));
    rethrow();
  }

  /**
   * Advances cluster time to an instant, as {@link #advanceTime} does.
   *
   * @throws IllegalArgumentException if the instant is in the past.
   */
  public void advanceTimeTo(final Instant time) {
    advanceTime(Duration.ofNanos(toNanos(time) - nowNs));
  }

  /**
   * Advances cluster time in one step, as if the cluster had been down. Timers that have become due
   * fire late, at the new time, and a repeating timer fires only once.
   *
   * @throws IllegalArgumentException if the duration is negative.
   */
  public void jumpTime(final Duration duration) {
    moveTo(after(duration));
    rethrow();
  }

  /**
   * Advances cluster time to the earliest deadline, and fires every timer with that deadline.
   *
   * @throws IllegalStateException if no timer is set.
   */
  public void fireNextTimer() {
    checkRunning();
    if (timerCount() == 0) {
      throw new IllegalStateException("no timer is set");
    }
    moveTo(timers().nextDeadlineNs());
    rethrow();
  }

  /** Returns the number of timers that are set. */
  public int timerCount() {
    return timers().size();
  }

  /**
   * Saves a snapshot, loads it into a new state machine, and continues with that one, as a
   * restarted node does. Sessions, timers and the captured output are kept.
   *
   * <p>The comparison cannot see a field that is never saved, unless {@link
   * StateMachine#stateHash()} covers it. {@link #verifyReplay} finds such a field by its effects.
   *
   * @return the bytes that {@link StateMachine#saveSnapshot} wrote.
   * @throws AssertionError if the new state machine has a different hash or saves different bytes.
   *     Their order does not matter.
   * @throws IllegalStateException if it leaves part of the snapshot unread, or the supplier did not
   *     return a new instance.
   */
  public byte[] snapshotRoundTrip() {
    return restartWith(machines);
  }

  /**
   * Replaces the code of the state machine, as an upgrade or a rollback of a node does. This is a
   * {@link #snapshotRoundTrip} that loads the snapshot into another release. The active version
   * stays the same, so both releases must save the same entries. Their hashes are compared only if
   * they have the same {@link Declaration#maxVersion()}.
   *
   * @param release returns a new state machine on every call. It replaces the harness's supplier.
   * @return the bytes that the previous release wrote.
   * @throws IllegalArgumentException if the release does not support the active version.
   */
  public byte[] restartWith(final Supplier<? extends M> release) {
    checkRunning();
    final int version = applicationVersion();
    final long hash = machine.stateHash();
    final byte[] snapshot = SnapshotBytes.save(machine, version);
    final Started<M> started = load(release, version, snapshot);
    final M restored = started.machine();
    if (SnapshotDigest.of(snapshot) != SnapshotDigest.save(restored, version, () -> {}).with(0)) {
      throw new AssertionError(
          "the restored state machine saves a different snapshot, and not only in another order;"
              + " loadSnapshot must restore everything that saveSnapshot writes");
    }
    if (restored.stateHash() != hash
        && restored.declaration().maxVersion() == machine.declaration().maxVersion()) {
      throw new AssertionError(
          "the restored state machine has a different state hash; the snapshot must contain"
              + " everything that stateHash covers: saved="
              + hash
              + " restored="
              + restored.stateHash());
    }
    if (restored.declaration().minVersion() > machine.declaration().minVersion()) {
      // This release may be unable to apply the earlier actions.
      replay = new ReplayCheck(configuration(version), applier, snapshot.clone());
    }
    if (release != machines) {
      replay.forgetFollower();
    }
    machines = release;
    continueWith(started, version);
    return snapshot;
  }

  /**
   * Continues with a new state machine that has loaded a snapshot, such as one that an earlier
   * release wrote and that the test keeps as a resource. Sessions, timers and the captured output
   * are kept.
   *
   * @param version the application version of the snapshot, which is active afterwards.
   * @param snapshot bytes that {@link #snapshotRoundTrip} has returned.
   * @throws IllegalArgumentException if the state machine does not support the version or rejects
   *     the bytes.
   * @throws IllegalStateException if it leaves part of the snapshot unread.
   */
  public void loadSnapshot(final int version, final byte[] snapshot) {
    checkRunning();
    final Started<M> started = load(machines, version, snapshot);
    replay = new ReplayCheck(configuration(version), applier, snapshot.clone());
    continueWith(started, version);
  }

  /**
   * Repeats the test's actions on new state machines, and compares one that never loads a snapshot
   * with others that are saved and loaded after every action. Call it at the end of a test. It
   * finds nondeterminism, a field that the snapshot lacks, and a load that keeps some of the old
   * state, if they affect an output, the result of a query, the state hash or a later snapshot.
   *
   * <p>The actions begin at the last {@link #loadSnapshot}, or restart with a higher {@link
   * Declaration#minVersion()}, if there was one. Each costs a new state machine and several
   * snapshots. No {@link Lifecycle} is called, and {@link #stateMachine()} is not affected.
   *
   * @throws AssertionError if the state machines differ. The message names the instance and the
   *     cause.
   */
  public void verifyReplay() {
    checkRunning();
    replay.verify(() -> newMachine(machines));
  }

  /** Returns the active application version. */
  public int applicationVersion() {
    return applier.applicationVersion();
  }

  /**
   * Activates a later application version, which calls {@link StateMachine#onVersionActivated}.
   *
   * @throws IllegalArgumentException if the version is not above the active one, or the state
   *     machine does not support it.
   */
  public void activateVersion(final int version) {
    checkRunning();
    if (version <= applicationVersion()) {
      throw new IllegalArgumentException(
          "only a later version can be activated: version="
              + version
              + " active="
              + applicationVersion());
    }
    checkSupported(machine, version);
    // A change has no timestamp, so an entry must first bring the cluster time into the log.
    moveTo(nowNs);
    final byte[] change = ConfigurationCodec.encode(configuration(version));
    apply(new UnsafeBuffer(change), change.length);
    applyLeaderMessages();
    rethrow();
  }

  /**
   * Returns the replies to a session's commands so far, in order, even if the session has ended. A
   * command that failed has none.
   */
  public List<DirectBuffer> replies(final long sessionId) {
    return List.copyOf(replies.getOrDefault(sessionId, List.of()));
  }

  /**
   * Returns the messages that were pushed to a session so far, in order. They include the messages
   * that were pushed to all sessions while this one was open.
   */
  public List<DirectBuffer> pushes(final long sessionId) {
    return List.copyOf(pushes.getOrDefault(sessionId, List.of()));
  }

  /** Returns the events that were published so far. The event with number n is at index n - 1. */
  public List<DirectBuffer> events() {
    return List.copyOf(events);
  }

  /**
   * Returns the values of the metrics that the state machine has registered, by keys such as {@code
   * orders_total} or {@code orders_total{side="buy"}}. As on a node that restarts, they start again
   * at 0 when a snapshot is loaded into a new state machine.
   */
  public Map<String, Long> metrics() {
    return metrics.values();
  }

  /** A state machine whose metrics are registered. */
  private record Started<M>(M machine, Metrics metrics) {}

  private Started<M> start(final M target) {
    final Metrics registry = new Metrics();
    ApplicationMetrics.of(target).registerWith(registry);
    return new Started<>(target, registry);
  }

  private Started<M> load(
      final Supplier<? extends M> release, final int version, final byte[] snapshot) {
    final M restored = newMachine(release);
    checkSupported(restored, version);
    final Started<M> started = start(restored);
    SnapshotBytes.load(restored, version, snapshot);
    return started;
  }

  private void continueWith(final Started<M> restored, final int version) {
    final byte[] systemState = SnapshotBytes.save(applier.systemState()::save);
    final long timeNs = applier.clusterTimeNs();
    lifecycle.stop();
    attach(restored, version);
    SnapshotBytes.load(applier.systemState()::load, systemState);
    applier.restore(instance, timeNs, 0);
    applier.timerLimit().useDeclared();
    applyLeaderMessages();
    rethrow();
  }

  private static void checkSupported(final StateMachine target, final int version) {
    final SupportedVersions versions = SupportedVersions.of(target);
    if (!versions.contains(version)) {
      throw new IllegalArgumentException(
          "the state machine supports only " + versions + ", not version " + version);
    }
  }

  private static Configuration configuration(final int version) {
    return Configuration.servers(1)
        .withAgreedSettings(
            AgreedSettings.DEFAULT
                .withFormatVersion(AgreedSettings.HIGHEST_FORMAT_VERSION)
                .withApplicationVersion(version));
  }

  private M newMachine(final Supplier<? extends M> release) {
    final M created = Objects.requireNonNull(release.get(), "the supplier returned null");
    if (created == machine) {
      throw new IllegalStateException("the supplier must return a new state machine on every call");
    }
    return created;
  }

  private void attach(final Started<M> target, final int version) {
    machine = target.machine();
    metrics = target.metrics();
    watched = new WatchedMachine(machine);
    watched.budget(allowsPartialChanges ? 0 : WatchedMachine.DEFAULT_BUDGET);
    final Capture capture = new Capture();
    applier =
        new CommandApplier(
            watched,
            capture,
            capture,
            (number, timeNs, buffer, offset, length) -> events.add(copy(buffer, offset, length)));
    applier.restore(configuration(version));
    applier.code().failureListener(this::onFailure);
    applier.warnings(this::onTooLong);
    queries = new QueryInvoker(applier);
    lifecycle =
        new LifecycleInvoker(
            applier.code(), NODE_ID, true, () -> maxCommandLength, batch::appendLeaderMessage);
    lifecycle.onLeading(instance + 1, instance);
  }

  private void onFailure(final Callback callback, final String call, final Throwable cause) {
    if (callback != Callback.QUERY && thrown == null) {
      thrown = new StateMachineException(call, cause);
    }
    final WatchedMachine.Failure failed = watched.takeFailure();
    if (failed != null && !allowsPartialChanges) {
      checkUnchanged(failed, call, cause);
      needsRepeat |= !failed.isCompared();
    }
  }

  private void checkUnchanged(
      final WatchedMachine.Failure failed, final String call, final Throwable cause) {
    if (failed != null && failed.change() != null && partialChange == null) {
      partialChange =
          new AssertionError(
              call
                  + failed.input()
                  + " threw "
                  + cause
                  + " after it had "
                  + failed.change()
                  + "; a node rolls nothing back, so validate before the first change, or call"
                  + " allowPartialChanges() if this is intended",
              cause);
    }
  }

  /** A node only warns of a message that is too long, but a test should not overlook it. */
  private void onTooLong(final String warning) {
    thrown =
        new StateMachineException("instance=" + instance, new IllegalArgumentException(warning));
    failure = thrown;
  }

  /** Ends an action. */
  private void rethrow() {
    final StateMachineException first = thrown;
    final AssertionError partial = partialChange;
    thrown = null;
    partialChange = null;
    if (partial != null) {
      throw partial;
    }
    if (first != null) {
      throw first;
    }
  }

  private void advanceTo(final long endNs) {
    while (timers().nextDeadlineNs() < endNs) {
      moveTo(timers().nextDeadlineNs());
    }
    moveTo(endNs);
  }

  private void moveTo(final long timeNs) {
    nowNs = timeNs;
    batch.appendTime();
    applyBatch();
  }

  private void apply() {
    applyBatch();
    rethrow();
  }

  /** Applies the one entry in the batch as the next instance of the log. */
  private void applyBatch() {
    batch.finish(nowNs);
    apply(batch.buffer(), batch.length());
    applyLeaderMessages();
  }

  private void applyLeaderMessages() {
    for (int count = 0; count < MAX_LEADER_MESSAGES; count++) {
      lifecycle.doWork(instance, nowNs);
      if (batch.count() == 0) {
        return;
      }
      batch.finish(nowNs);
      apply(batch.buffer(), batch.length());
    }
    throw new IllegalStateException(
        "the state machine appends messages without end; use a timer to pace them");
  }

  private void apply(final DirectBuffer value, final int length) {
    try {
      applier.apply(++instance, value, 0, length);
      replay.onApplied(instance, copy(value, 0, length));
    } catch (final RuntimeException | Error e) {
      failure = e;
      throw e;
    } finally {
      batch.clear();
    }
    if (needsRepeat && partialChange == null) {
      replay.repeatLast(() -> newMachine(machines), this::checkUnchanged);
    }
    needsRepeat = false;
  }

  private long after(final Duration duration) {
    checkRunning();
    if (duration.isNegative()) {
      throw new IllegalArgumentException("cluster time cannot go back: duration=" + duration);
    }
    return Math.addExact(nowNs, duration.toNanos());
  }

  private ClientSession session(final long sessionId) {
    checkRunning();
    final ClientSession session = applier.sessions().find(sessionId);
    if (session == null) {
      throw new IllegalArgumentException("the session is not open: sessionId=" + sessionId);
    }
    return session;
  }

  private Timers timers() {
    return applier.systemState().timers();
  }

  private void checkRunning() {
    if (failure != null) {
      throw new IllegalStateException(
          "the state machine has failed for good; create another harness", failure);
    }
  }

  private void checkLength(final int length) {
    if (length > maxCommandLength) {
      throw new IllegalArgumentException(
          "the message is too long: length=" + length + " max.command.length=" + maxCommandLength);
    }
  }

  private static long number(final NodeContext settings, final Setting<?> setting) {
    return Long.parseLong(settings.get(setting.name()));
  }

  private static long toNanos(final Instant time) {
    return Duration.between(Instant.EPOCH, time).toNanos();
  }

  private static DirectBuffer copy(final DirectBuffer buffer, final int offset, final int length) {
    return new UnsafeBuffer(Bytes.copy(buffer, offset, length));
  }

  /** Records what a node would send to its clients. */
  private final class Capture implements ReplySink, PushSink {
    @Override
    public void onReply(
        final long sessionId,
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      replies.get(sessionId).add(copy(buffer, offset, length));
    }

    @Override
    public void onBatchApplied() {}

    @Override
    public void onPush(
        final ClientSession session,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      pushes.get(session.id()).add(copy(buffer, offset, length));
    }

    @Override
    public void onPushToAll(
        final long instance, final DirectBuffer buffer, final int offset, final int length) {
      applier.sessions().forEach(session -> onPush(session, instance, buffer, offset, length));
    }
  }
}
