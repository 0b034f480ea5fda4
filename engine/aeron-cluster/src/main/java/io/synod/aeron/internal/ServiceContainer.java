package io.synod.aeron.internal;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;
import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.aeron.protocol.DataHeaderFlyweight;
import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.CountedErrorHandler;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersReader;
import org.slf4j.LoggerFactory;

/**
 * Calls a service as Aeron's {@code ClusteredServiceContainer} does. A service can load a snapshot
 * only when it starts, so a load replaces it with a new instance.
 */
public final class ServiceContainer<S extends ClusteredService> {
  /** A header states a position as a term and an offset. These terms have 1 GiB. */
  private static final int TERM_BITS = 30;

  private final Supplier<? extends S> factory;
  private final ContainerState state;
  private final IntSupplier memberId;
  private final ServiceOutput output;
  private final ErrorHandler errors = ServiceContainer::logError;
  private final DataHeaderFlyweight frame =
      new DataHeaderFlyweight(DataHeaderFlyweight.createDefaultHeader(0, 0, 0));
  private final Header header = new Header(0, TERM_BITS).buffer(frame);
  private final ExpandableDirectByteBuffer copy = new ExpandableDirectByteBuffer();
  private final UnsafeBuffer message = new UnsafeBuffer(0, 0);
  private long clusterTimeNs = Aeron.NULL_VALUE;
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

  /** Delivers a client's message, or with a null command one that the service has offered. */
  public void onMessage(
      final EventContext context,
      final CommandContext command,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    // Some services write to their input, which would corrupt the journal.
    copy.putBytes(0, buffer, offset, length);
    message.wrap(copy, 0, length);
    begin(context, command, length);
    try {
      final ClientSession sender =
          command == null ? null : cluster.getClientSession(command.sessionId());
      service.onSessionMessage(sender, state.time, message, 0, length, header);
    } finally {
      end();
    }
  }

  public void onTimer(final EventContext context, final long correlationId) {
    begin(context, null, 0);
    try {
      service.onTimerEvent(correlationId, state.time);
    } finally {
      end();
    }
  }

  public void onSessionOpen(final EventContext context, final long id, final byte[] principal) {
    begin(context, null, 0);
    try {
      service.onSessionOpen(cluster.openSession(id, principal), state.time);
    } finally {
      end();
    }
  }

  public void onSessionClose(final EventContext context, final long id, final CloseReason reason) {
    begin(context, null, 0);
    try {
      service.onSessionClose(cluster.removeSession(id), state.time, reason);
    } finally {
      end();
    }
  }

  /** Starts a term. A request to close a session may be lost, so the service may repeat it. */
  public void onNewTerm(final EventContext context, final int leaderId) {
    state.closingSessions.clear();
    final long termBasePosition = state.logPosition;
    begin(context, null, 0);
    state.leaderId = leaderId;
    try {
      service.onNewLeadershipTermEvent(
          ++state.leadershipTermId,
          state.logPosition,
          state.time,
          termBasePosition,
          leaderId,
          0,
          state.timeUnit,
          cluster.context().appVersion());
    } finally {
      end();
    }
  }

  public void onRoleChange(final Cluster.Role newRole) {
    final S started = service();
    role = newRole;
    cluster.role(newRole);
    started.onRoleChange(newRole);
  }

  public void save(final SnapshotOutput snapshot) {
    final S started = service();
    state.save(snapshot);
    SnapshotChannel.save(state, snapshot, started::onTakeSnapshot);
  }

  public void load(final SnapshotInput snapshot) {
    terminate();
    clusterTimeNs = Aeron.NULL_VALUE;
    state.load(snapshot);
    SnapshotChannel.load(state, snapshot, this::start);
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
    cluster = new ServiceCluster(state, output, contextOf(created), memberId);
    created.onStart(cluster, snapshot);
    service = created;
    if (role != cluster.role()) {
      try {
        onRoleChange(role);
      } catch (final RuntimeException e) {
        errors.onError(e);
      }
    }
  }

  /** The context has Aeron's system properties and its clocks, but none of its files or streams. */
  private ClusteredServiceContainer.Context contextOf(final S created) {
    final UnsafeBuffer counter =
        new UnsafeBuffer(ByteBuffer.allocate(CountersReader.COUNTER_LENGTH));
    final AtomicCounter errorCount = new AtomicCounter(counter, 0);
    return new ClusteredServiceContainer.Context()
        .clusteredService(created)
        .serviceName(ClusteredServiceContainer.Configuration.SERVICE_NAME_DEFAULT)
        .idleStrategySupplier(() -> cluster.idleStrategy())
        .epochClock(SystemEpochClock.INSTANCE)
        .nanoClock(SystemNanoClock.INSTANCE)
        .errorHandler(errors)
        .errorCounter(errorCount)
        .countedErrorHandler(new CountedErrorHandler(errors, errorCount));
  }

  /** Advances the time and the log position by one event with a payload of the given length. */
  private void begin(final EventContext context, final CommandContext command, final int length) {
    service();
    final int frameLength = HEADER_LENGTH + SESSION_HEADER_LENGTH + length;
    frame
        .termId((int) (state.logPosition >>> TERM_BITS))
        .termOffset((int) state.logPosition & ((1 << TERM_BITS) - 1))
        .frameLength(frameLength);
    state.logPosition += BitUtil.align(frameLength, FrameDescriptor.FRAME_ALIGNMENT);
    if (context.clusterTimeNs() != clusterTimeNs) {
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
