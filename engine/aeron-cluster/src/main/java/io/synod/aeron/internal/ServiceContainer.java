package io.synod.aeron.internal;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;
import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.aeron.protocol.DataHeaderFlyweight;
import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.UnsafeBuffer;
import org.slf4j.LoggerFactory;

/**
 * Calls a service as Aeron's {@code ClusteredServiceContainer} does. A service can load a snapshot
 * only when it starts, so a later load, which only tests make, replaces it with a new instance.
 */
public final class ServiceContainer<S extends ClusteredService> {
  /** A header states a position as a term and an offset. These terms have 1 GiB. */
  private static final int TERM_BITS = 30;

  private final Supplier<? extends S> factory;
  private final ContainerState state;
  private final ServiceOutput output;
  private final ErrorHandler errors = ServiceContainer::logError;
  private final DataHeaderFlyweight frame =
      new DataHeaderFlyweight(DataHeaderFlyweight.createDefaultHeader(0, 0, 0));
  private final Header header = new Header(0, TERM_BITS).buffer(frame);
  private final ExpandableDirectByteBuffer copy = new ExpandableDirectByteBuffer();
  private final UnsafeBuffer message = new UnsafeBuffer(0, 0);
  private long clusterTimeNs = Aeron.NULL_VALUE;

  /** The end of the next event in an imported log, or -1 if the event is not from such a log. */
  private long recordedPosition = Aeron.NULL_VALUE;

  private IntSupplier memberId;
  private Cluster.Role role;
  private S service;
  private ServiceCluster cluster;

  /**
   * Creates a container, which creates its service on first use.
   *
   * @param memberId supplies {@link Cluster#memberId}, or is null to use the id of the leader.
   */
  public ServiceContainer(
      final Supplier<? extends S> factory,
      final ContainerState state,
      final Cluster.Role role,
      final IntSupplier memberId) {
    this.factory = factory;
    this.state = state;
    this.role = role;
    this.memberId = memberId == null ? () -> state.leaderId : memberId;
    output = new ServiceOutput(state);
  }

  /** Returns the service, after starting one without a snapshot if there is none. */
  public S service() {
    if (service == null) {
      try {
        start(null);
      } catch (final RuntimeException e) {
        throw new AgentTerminationException("the service has failed to start: " + e, e);
      }
    }
    return service;
  }

  /**
   * Delivers a message. The command is null if no client awaits a reply, and the id of the session
   * is negative if the service has offered the message.
   */
  public void onMessage(
      final EventContext context,
      final CommandContext command,
      final long sessionId,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    // Some services write to their input, which would corrupt the journal.
    copy.putBytes(0, buffer, offset, length);
    message.wrap(copy, 0, length);
    begin(context, command, length);
    try {
      final ClientSession sender = sessionId < 0 ? null : cluster.getClientSession(sessionId);
      service.onSessionMessage(sender, state.time, message, 0, length, header);
    } catch (final NullPointerException e) {
      throw cluster.explain(e);
    } finally {
      end();
    }
  }

  public void onTimer(final EventContext context, final long correlationId) {
    begin(context, null, 0);
    try {
      service.onTimerEvent(correlationId, state.time);
    } catch (final NullPointerException e) {
      throw cluster.explain(e);
    } finally {
      end();
    }
  }

  public void onSessionOpen(final EventContext context, final long id, final String principal) {
    onSessionOpen(context, id, SessionOrigin.ofClient(id, principal));
  }

  void onSessionOpen(final EventContext context, final long id, final SessionOrigin origin) {
    begin(context, null, 0);
    try {
      service.onSessionOpen(cluster.openSession(id, origin), state.time);
    } catch (final NullPointerException e) {
      throw cluster.explain(e);
    } finally {
      end();
    }
  }

  public void onSessionClose(final EventContext context, final long id, final CloseReason reason) {
    begin(context, null, 0);
    try {
      service.onSessionClose(cluster.removeSession(id), state.time, reason);
    } catch (final NullPointerException e) {
      throw cluster.explain(e);
    } finally {
      end();
    }
  }

  /** Starts a term. A request to close a session may be lost, so the service may repeat it. */
  public void onNewTerm(final EventContext context, final int leaderId) {
    service();
    onNewTerm(
        context, state.leadershipTermId + 1, state.logPosition, leaderId, 0, state.appVersion);
  }

  void onNewTerm(
      final EventContext context,
      final long termId,
      final long termBasePosition,
      final int leaderId,
      final int logSessionId,
      final int appVersion) {
    state.closingSessions.clear();
    state.leadershipTermId = termId;
    begin(context, null, 0);
    state.leaderId = leaderId;
    try {
      service.onNewLeadershipTermEvent(
          termId,
          state.logPosition,
          state.time,
          termBasePosition,
          leaderId,
          logSessionId,
          state.timeUnit,
          appVersion);
    } catch (final NullPointerException e) {
      throw cluster.explain(e);
    } finally {
      end();
    }
  }

  public void onRoleChange(final Cluster.Role newRole) {
    final S started = service();
    role = newRole;
    cluster.role(newRole);
    output.onRoleChange();
    explaining(() -> started.onRoleChange(newRole));
  }

  public int doBackgroundWork(final long nowNs) {
    try {
      return service().doBackgroundWork(nowNs);
    } catch (final NullPointerException e) {
      throw cluster.explain(e);
    }
  }

  /** Gives the next event the position and the time that it has in an imported log. */
  void moveTo(final long position, final long time) {
    service();
    recordedPosition = position;
    state.time = time;
    clusterTimeNs = Aeron.NULL_VALUE;
  }

  /** Lets a tool take the place of a node. */
  void attach(final int id, final CallListener listener) {
    memberId = () -> id;
    output.listener(listener);
  }

  public void save(final SnapshotOutput snapshot) {
    // A hash of the state ends the save at this prefix, and must not start the service.
    state.save(snapshot, true);
    snapshot.endBookkeeping();
    final S started = service();
    explaining(
        () -> SnapshotChannel.save(state, snapshot, started::onTakeSnapshot, output::unsupported));
  }

  public void load(final SnapshotInput snapshot) {
    terminate();
    clusterTimeNs = Aeron.NULL_VALUE;
    if (state.load(snapshot)) {
      SnapshotChannel.load(state, snapshot, this::start);
    }
  }

  /** Terminates the service, if one has started. */
  public void terminate() {
    if (service != null) {
      try (ServiceCluster closed = cluster) {
        service.onTerminate(closed);
      } catch (final RuntimeException e) {
        errors.onError(e);
      }
      service = null;
      cluster = null;
    }
  }

  private void start(final Image snapshot) {
    final S created = factory.get();
    cluster =
        new ServiceCluster(
            state,
            output,
            ServiceContext.of(created, errors, output).appVersion(state.appVersion),
            () -> memberId.getAsInt());
    explaining(() -> created.onStart(cluster, snapshot));
    service = created;
    if (role != cluster.role()) {
      try {
        onRoleChange(role);
      } catch (final RuntimeException e) {
        errors.onError(e);
      }
    }
  }

  private void explaining(final Runnable call) {
    try {
      call.run();
    } catch (final NullPointerException e) {
      throw cluster.explain(e);
    }
  }

  /** Advances the time and the log position by one event with a payload of the given length. */
  private void begin(final EventContext context, final CommandContext command, final int length) {
    service();
    final int frameLength = HEADER_LENGTH + SESSION_HEADER_LENGTH + length;
    final int alignedLength = BitUtil.align(frameLength, FrameDescriptor.FRAME_ALIGNMENT);
    final boolean isRecorded = recordedPosition != Aeron.NULL_VALUE;
    if (isRecorded) {
      state.logPosition = recordedPosition - alignedLength;
      recordedPosition = Aeron.NULL_VALUE;
    }
    frame
        .termId((int) (state.logPosition >>> TERM_BITS))
        .termOffset((int) state.logPosition & ((1 << TERM_BITS) - 1))
        .frameLength(frameLength);
    state.logPosition += alignedLength;
    if (!isRecorded && context.clusterTimeNs() != clusterTimeNs) {
      advanceTo(context.clusterTimeNs());
    }
    output.begin(context, command);
  }

  /** The commands of a batch share their time, which saves these divisions. */
  private void advanceTo(final long timeNs) {
    final long previousSecond = state.timeUnit.toSeconds(state.time);
    clusterTimeNs = timeNs;
    state.time = state.timeUnit.convert(timeNs, TimeUnit.NANOSECONDS);
    if (state.timeUnit.toSeconds(state.time) != previousSecond) {
      output.addDigest();
    }
  }

  private void end() {
    if (!output.end()) {
      errors.onError(
          new IllegalStateException(
              "a message is lost, because its claim was open when the callback ended: commit or"
                  + " abort every claim"));
    }
  }

  private static void logError(final Throwable error) {
    LoggerFactory.getLogger(ServiceContainer.class).error("the service has an error", error);
  }
}
