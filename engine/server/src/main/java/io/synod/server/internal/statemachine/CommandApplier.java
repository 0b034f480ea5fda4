package io.synod.server.internal.statemachine;

import io.synod.api.EventContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.StateMachine;
import io.synod.api.StateMachineException;
import io.synod.codec.log.EntryKind;
import io.synod.codec.log.RecordedHashDecoder;
import io.synod.codec.snapshot.Outcome;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Applies chosen batches to the state machine, on every node. It applies each session's commands
 * exactly once and in order, fires timers by cluster time, opens and closes sessions, and passes
 * the replies to a {@link ReplySink}. The session rules follow Ongaro's thesis, section 6.3.
 *
 * <p>A command is applied only if its session is open and its sequence number is the next one. A
 * lower number is a retry, which gets the cached reply. A higher number follows a gap, because an
 * earlier command was lost in a leader change. It is skipped, and the client resends all its
 * in-flight commands in order.
 *
 * <p>A command is also skipped if the log already has a higher connection epoch for its session
 * (fencing). A deposed leader's proposal can be re-proposed and chosen in a later instance than the
 * entry with which a newer leader admitted the client again. At that admission the client was told
 * its last applied sequence number. Another process may have resumed the session and used the next
 * number for a different command.
 *
 * <p>Cluster time comes only from the leaders' timestamps, so it is the same on every node. A batch
 * is applied at the highest timestamp so far, so time never goes back even if a new leader's clock
 * is behind.
 *
 * <p>The applier also tracks the applied configuration, which is the last change that it has
 * passed. Its settings name the active application version.
 */
public final class CommandApplier {
  /**
   * The approximate length in bytes that an instance takes in the journal, apart from its value.
   */
  public static final long INSTANCE_OVERHEAD = 128;

  /** A time in the year 2225. After it, the next deadline of a repeating timer could overflow. */
  private static final long MAX_CLUSTER_TIME_NS = Long.MAX_VALUE - EventContext.MAX_INTERVAL_NS - 1;

  /** Stands in for the first configuration until {@link #restore(Configuration)} is called. */
  private static final Configuration UNCONFIGURED = Configuration.servers(1);

  private static final DirectBuffer LOST_REASON =
      new UnsafeBuffer("the reason is no longer cached".getBytes(StandardCharsets.US_ASCII));

  private final StateMachine stateMachine;
  private final ReplySink replies;
  private final EventSink events;
  private final SystemState systemState = new SystemState();
  private final SessionTable sessions = systemState.sessions();
  private final StateMachineInvoker invoker;
  private final UserCode code;
  private final BatchReader reader = new BatchReader();
  private final EntryHandler entries = new Entries();
  private final SupportedVersions versions;
  private final Checkpoints checkpoints;
  private SessionListener sessionListener = SessionListener.NONE;
  private Configuration configuration;
  private Histories histories = Histories.NONE;

  /** Whether the state machine supports the active version. */
  private boolean isSupported;

  private long instance;
  private long clusterTimeNs;
  private long logBytes;
  private long checkpointInstance;
  private long commands;
  private long deduplicated;
  private long gaps;
  private long ofEndedSessions;
  private long fenced;
  private long expired;
  private long evicted;

  /** Creates an applier that discards the state machine's pushes and events. */
  public CommandApplier(final StateMachine stateMachine, final ReplySink replies) {
    this(stateMachine, replies, PushSink.NONE, EventSink.NONE);
  }

  /**
   * Creates an applier with no sessions and no timers, at application version 1.
   *
   * @param replies receives exactly one reply for each applied command.
   * @param pushes receives the unsolicited messages that the state machine sends to clients.
   * @param events receives the events that the state machine publishes.
   */
  public CommandApplier(
      final StateMachine stateMachine,
      final ReplySink replies,
      final PushSink pushes,
      final EventSink events) {
    this.stateMachine = stateMachine;
    this.replies = replies;
    this.events = events;
    code = new UserCode(stateMachine);
    systemState.hasEqualOutput(code.declaration().hasEqualOutput());
    invoker = new StateMachineInvoker(code, replies, pushes, events, systemState);
    versions = SupportedVersions.of(stateMachine);
    checkpoints = new Checkpoints(versions.max());
    restore(UNCONFIGURED);
  }

  /** Returns the gate through which all callbacks of this state machine pass. */
  public CallbackGate gate() {
    return code.gate();
  }

  public UserCode code() {
    return code;
  }

  public EventSink events() {
    return events;
  }

  /** Sets the listener for session events. By default they are ignored. */
  public void sessionListener(final SessionListener listener) {
    sessionListener = listener;
    invoker.sessionListener(listener);
  }

  /**
   * Sets the listener for warnings, as about a message that is too long. By default there is none.
   */
  public void warnings(final Consumer<String> listener) {
    invoker.warnings(listener);
    checkpoints.warnings(listener);
  }

  /**
   * Applies the value that was chosen in an instance.
   *
   * @param length the length of the value in bytes, or 0 for a no-op.
   * @throws MalformedBatchException if the value is neither a valid batch nor a valid change.
   * @throws UnsupportedVersionException if the state machine does not support the active version or
   *     the one that the value activates. The state is then unchanged.
   * @throws StateMachineException if the state machine throws and the node must stop.
   */
  public void apply(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    if (!isSupported) {
      versions.check(applicationVersion(), "instance " + instance + " of the log");
    }
    logBytes += INSTANCE_OVERHEAD + length;
    if (length == 0) {
      return;
    }
    this.instance = instance;
    if (ConfigurationCodec.isChange(buffer, offset, length)) {
      applyChange(BatchReader.readChange(instance, buffer, offset, length));
    } else {
      reader.read(instance, buffer, offset, length, entries);
    }
    replies.onBatchApplied();
    if (checkpointInstance == instance) {
      checkpoints.add(this);
    }
  }

  /**
   * Sets the configuration of the initial state, or of a snapshot that is being restored. The state
   * machine is not told, and its support is checked only when a value is applied: a node may skip
   * the versions that it no longer supports by loading a snapshot.
   */
  public void restore(final Configuration applied) {
    configuration = applied;
    isSupported = versions.contains(applicationVersion());
    invoker.applicationVersion(applicationVersion());
    timerLimit().onFormatVersion(applied.agreed().formatVersion());
  }

  /** Continues with the histories of a snapshot, which may not know the cluster's founding id. */
  public void restore(final Histories restored) {
    histories =
        histories.foundingId() == 0 ? restored : restored.withFoundingId(histories.foundingId());
    events.onHistories(histories, 0);
  }

  /** Sets the id of the cluster's first history, before any value is applied. */
  public void foundingId(final long id) {
    histories = histories.withFoundingId(id);
    events.onHistories(histories, 0);
  }

  public Histories histories() {
    return histories;
  }

  /** Returns the last change that was applied or restored, or else the first configuration. */
  public Configuration configuration() {
    return configuration;
  }

  /** Returns the active application version, as of the last applied instance. */
  public int applicationVersion() {
    return configuration.agreed().applicationVersion();
  }

  /** Returns the application versions that the state machine supports. */
  public SupportedVersions supportedVersions() {
    return versions;
  }

  /**
   * Continues after the snapshot of an instance, with the cluster time and the log length in its
   * header.
   */
  public void restore(final long snapshotInstance, final long timeNs, final long snapshotLogBytes) {
    clusterTimeNs = Math.max(clusterTimeNs, timeNs);
    logBytes = snapshotLogBytes;
    checkpoints.restore(snapshotInstance);
  }

  /**
   * Returns the length of all values so far, plus {@link #INSTANCE_OVERHEAD} for each, in bytes.
   */
  public long logBytes() {
    return logBytes;
  }

  public TimerLimit timerLimit() {
    return invoker.timerLimit();
  }

  public Checkpoints checkpoints() {
    return checkpoints;
  }

  /** Returns the last instance that has called the state machine in this process, or 0. */
  public long lastCallInstance() {
    return invoker.lastCallInstance();
  }

  /** Passes a cached reply to the sink again, or reports that it was evicted. */
  private void resendReply(final long sessionId, final long sequence) {
    final SessionReplies cached = sessions.find(sessionId).replies();
    if (sequence <= cached.evictedThrough()) {
      if (cached.wasRejected(sequence)) {
        replies.onCommandRejected(sessionId, sequence, 0, LOST_REASON, 0, LOST_REASON.capacity());
      } else {
        replies.onReplyEvicted(sessionId, sequence);
      }
      return;
    }
    final SessionReplies.Reader reply = cached.read(sequence);
    final long instance = reply.instance();
    if (reply.outcome() == Outcome.FAILED) {
      replies.onCommandFailed(sessionId, sequence, instance, "");
    } else if (reply.outcome() == Outcome.REJECTED) {
      replies.onCommandRejected(sessionId, sequence, instance, reply.payload(), 0, reply.length());
    } else if (reply.length() > EventContext.MAX_MESSAGE_LENGTH) {
      replies.onReplyTooLong(sessionId, sequence, EventContext.MAX_MESSAGE_LENGTH);
    } else {
      replies.onReply(sessionId, sequence, instance, reply.payload(), 0, reply.length());
    }
  }

  /** Returns the instance that is being applied. */
  public long instance() {
    return instance;
  }

  /** Returns the sessions as of the last applied entry. */
  public SessionTable sessions() {
    return sessions;
  }

  /**
   * Returns the sessions and timers as of the last applied entry. The caller may change them only
   * to load a snapshot.
   */
  public SystemState systemState() {
    return systemState;
  }

  /**
   * Returns the running hash of the replicated state, which combines the state machine's own hash
   * with that of the {@link SystemState}.
   */
  public long stateHash() {
    return stateHash(machineHash(), systemHash());
  }

  /** Returns the hash of the part of the {@link SystemState} that is the same on every node. */
  public long systemHash() {
    return systemState.hash(code.declaration().hasEqualOutput());
  }

  /** Returns the state machine's own hash. */
  public long machineHash() {
    return code.stateHash();
  }

  /**
   * Returns a hash that also covers the {@link SnapshotDigest} of the state machine. It costs one
   * serialisation, and may run on any thread that owns the state machine.
   *
   * @param progress runs once for each KiB.
   */
  public long fullStateHash(final Runnable progress) {
    final SnapshotDigest bytes = SnapshotDigest.save(stateMachine, applicationVersion(), progress);
    return bytes.with(stateHash(UserCode.hashOf(stateMachine), systemHash()));
  }

  /**
   * Combines two hashes as {@link #stateHash()} does, for state that is saved or loaded elsewhere.
   */
  public static long stateHash(final long stateMachineHash, final long systemStateHash) {
    return stateMachineHash * 31 + systemStateHash;
  }

  /**
   * Returns the cluster time of the last applied entry, in nanoseconds since 1970-01-01T00:00:00Z,
   * or 0 if there is none.
   */
  public long clusterTimeNs() {
    return clusterTimeNs;
  }

  /** Returns the number of commands applied since the process started. */
  public long commands() {
    return commands;
  }

  /** Returns the number of retries of commands that had already been applied. */
  public long deduplicated() {
    return deduplicated;
  }

  /** Returns the number of commands skipped because an earlier command was missing. */
  public long gaps() {
    return gaps;
  }

  /** Returns the number of commands skipped because their session had ended. */
  public long ofEndedSessions() {
    return ofEndedSessions;
  }

  /** Returns the number of commands skipped because the log had a higher connection epoch. */
  public long fenced() {
    return fenced;
  }

  /** Returns the number of events that were too long to publish since the process started. */
  public long refusedEvents() {
    return invoker.refusedEvents();
  }

  public long expired() {
    return expired;
  }

  /** Returns the number of unconfirmed replies evicted from the cache since the process started. */
  public long evicted() {
    return evicted;
  }

  private void applyChange(final Configuration next) {
    final int target = next.agreed().applicationVersion();
    versions.check(target, "instance " + instance + " of the log");
    invoker.advanceTo(instance, clusterTimeNs);
    int version = applicationVersion();
    while (version < target) {
      invoker.onVersionActivated(++version);
    }
    restore(next);
  }

  private void enforceReplyLimit() {
    evicted += sessions.replyCache().enforceLimit();
  }

  private void advance(final long batchTimeNs) {
    clusterTimeNs = Math.max(clusterTimeNs, batchTimeNs);
    clusterTimeNs = Math.min(clusterTimeNs, MAX_CLUSTER_TIME_NS);
    invoker.advanceTo(instance, clusterTimeNs);
  }

  private final class Entries implements EntryHandler {
    private boolean isFenced;

    @Override
    public void onCommand(
        final long instance,
        final long batchTimeNs,
        final long sessionId,
        final long sequence,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      final ClientSession session = sessionExpecting(batchTimeNs, sessionId, sequence);
      if (session != null) {
        commands++;
        invoker.onCommand(session, sequence, buffer, offset, length);
        enforceReplyLimit();
      }
    }

    @Override
    public void onRejectedCommand(
        final long instance,
        final long batchTimeNs,
        final long sessionId,
        final long sequence,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      final ClientSession session = sessionExpecting(batchTimeNs, sessionId, sequence);
      if (session != null) {
        session.replies().add(instance, Outcome.REJECTED, buffer, offset, length);
        replies.onCommandRejected(sessionId, sequence, instance, buffer, offset, length);
        enforceReplyLimit();
      }
    }

    /**
     * Returns the command's session if the command is the next one to apply. Otherwise this method
     * handles the retry or counts the skipped command, and returns null.
     */
    private ClientSession sessionExpecting(
        final long batchTimeNs, final long sessionId, final long sequence) {
      advance(batchTimeNs);
      final ClientSession session = sessions.find(sessionId);
      if (session == null) {
        ofEndedSessions++;
        sessionListener.onSessionEnded(sessionId);
        return null;
      }
      if (isFenced) {
        fenced++;
        return null;
      }
      session.onActive(clusterTimeNs);
      final long expected = session.appliedThrough() + 1;
      if (sequence < expected) {
        repeat(session, sequence);
      } else if (sequence > expected) {
        gaps++;
      } else {
        session.replies().confirm(sequence - session.window());
        return session;
      }
      return null;
    }

    @Override
    public void onOrigin(final long sessionId, final long epoch, final long confirmedThrough) {
      final ClientSession session = sessions.find(sessionId);
      isFenced = session != null && epoch < session.epoch();
      if (session != null && !isFenced) {
        session.replies().confirm(confirmedThrough);
      }
    }

    @Override
    public void onReplyCacheLimit(final long bytes) {
      sessions.replyCache().limit(bytes);
      enforceReplyLimit();
    }

    @Override
    public void onSessionOpen(
        final long batchTimeNs,
        final long sessionId,
        final long clientId,
        final long nonce,
        final long timeoutNs,
        final int window,
        final int limit,
        final String principal) {
      advance(batchTimeNs);
      ClientSession session = sessions.findByClient(clientId, nonce);
      if (session == null && sessions.size() >= limit) {
        sessionListener.onSessionRejected(clientId, nonce);
        return;
      }
      final boolean isNew = session == null;
      if (isNew) {
        session =
            new ClientSession(
                sessionId,
                clientId,
                nonce,
                timeoutNs,
                window,
                principal,
                sessions.replyCache().open(0, 0),
                clusterTimeNs);
        sessions.open(session);
      }
      session.onActive(clusterTimeNs);
      sessionListener.onSessionOpened(session);
      if (isNew) {
        invoker.onSessionOpened(session);
      }
    }

    @Override
    public void onSessionEvent(
        final long batchTimeNs, final EntryKind kind, final long sessionId, final long epoch) {
      advance(batchTimeNs);
      final ClientSession session = sessions.find(sessionId);
      if (session == null) {
        sessionListener.onSessionEnded(sessionId);
      } else if (kind == EntryKind.SESSION_KEEP_ALIVE) {
        session.onActive(clusterTimeNs);
        session.onEpoch(epoch);
        sessionListener.onSessionKeepAlive(session, epoch);
      } else if (kind == EntryKind.SESSION_CLOSE) {
        // Like a command, a close can be chosen after another process has resumed the session.
        if (epoch == 0 || epoch >= session.epoch()) {
          invoker.endSession(session, SessionCloseReason.CLOSED);
        }
      } else if (session.hasTimedOut(clusterTimeNs)) {
        // If the session has not timed out, one of its entries was chosen after the leader decided
        // to expire it, and the expiry is ignored.
        expired++;
        invoker.endSession(session, SessionCloseReason.EXPIRED);
      }
    }

    @Override
    public void onLeaderMessage(
        final long instance,
        final long batchTimeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      advance(batchTimeNs);
      invoker.onLeaderMessage(buffer, offset, length);
    }

    @Override
    public void onTimerLimit(final long batchTimeNs, final int limit) {
      // Timers that are due may set others, so the limit comes first.
      timerLimit().onEntry(limit);
      advance(batchTimeNs);
    }

    @Override
    public void onHistory(final long salt, final long lastSafeEvent) {
      // A leader that is elected again repeats the entry if it has not seen it chosen.
      if (salt != histories.salt()) {
        histories = histories.next(salt, lastSafeEvent);
        events.onHistories(histories, systemState.published());
      }
    }

    @Override
    public void onTime(final long batchTimeNs) {
      advance(batchTimeNs);
    }

    @Override
    public void onCheckpoint(final long batchTimeNs) {
      advance(batchTimeNs);
      checkpointInstance = instance;
    }

    @Override
    public void onRecordedHash(final long batchTimeNs, final RecordedHashDecoder recorded) {
      checkpoints.compare(recorded);
      advance(batchTimeNs);
    }

    private void repeat(final ClientSession session, final long sequence) {
      deduplicated++;
      if (session.replies().holds(sequence)) {
        resendReply(session.id(), sequence);
      }
    }
  }
}
