package io.synod.aeron;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.MillisecondClusterClock;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusterClock;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.synod.aeron.internal.ContainerState;
import io.synod.aeron.internal.RequestAppender;
import io.synod.aeron.internal.RequestList;
import io.synod.aeron.internal.ServiceContainer;
import io.synod.aeron.internal.ServiceRequests;
import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.api.Lifecycle;
import io.synod.api.LocalNode;
import io.synod.api.MetricRegistry;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.SystemUtil;
import org.agrona.concurrent.AgentTerminationException;
import org.slf4j.LoggerFactory;

/**
 * Runs an Aeron Cluster service as a state machine.
 *
 * <pre>{@code
 * SynodNode.launch(settings, ClusteredServiceMachine.of(AuctionService::new));
 * }</pre>
 *
 * <p>The first non-empty message that the service sends to the sender of a command is the reply to
 * that command, and survives a failover if the new leader has sent it too. All its other messages
 * to clients are {@linkplain EventContext#push pushes}. Timers, closed sessions and messages to the
 * service itself go through the log, as they do in Aeron Cluster.
 *
 * <p>To load a snapshot, this class terminates the service and starts a new one. A running node
 * does that too, and on another thread, so the service must not keep its state in static fields.
 *
 * <p>Two of Aeron's system properties apply. {@code aeron.cluster.clock} selects the unit of
 * cluster time for a new cluster. The parameters {@code term-length} and {@code mtu} of {@code
 * aeron.cluster.snapshot.channel} limit the messages of a snapshot.
 *
 * @param <S> the type of the service.
 */
public final class ClusteredServiceMachine<S extends ClusteredService> implements StateMachine {
  private static final String DEFAULT_TERM_LENGTH = "64m";
  private static final String DEFAULT_MTU_LENGTH = "1408";

  private final ContainerState state = initialState();
  private final ServiceRequests requests = state.requests();
  private final Lifecycle lifecycle = new NodeEvents();
  private final ServiceContainer<S> container;
  private final boolean isAlwaysLeader;
  private final boolean hasEqualOutput;
  private LocalNode node;

  /** Null unless this node leads. */
  private RequestAppender appender;

  private MetricRegistry.Counter mismatchCounter = MetricRegistry.Counter.NONE;
  private long mismatches;

  ClusteredServiceMachine(
      final Supplier<? extends S> factory,
      final boolean isAlwaysLeader,
      final boolean hasEqualOutput) {
    Objects.requireNonNull(factory, "factory");
    this.isAlwaysLeader = isAlwaysLeader;
    this.hasEqualOutput = hasEqualOutput;
    container =
        isAlwaysLeader
            ? new ServiceContainer<>(factory, state, Cluster.Role.LEADER, null)
            : new ServiceContainer<>(factory, state, Cluster.Role.FOLLOWER, this::nodeId);
    requests.onMismatch(this::onMismatch);
  }

  /**
   * Creates a state machine for a node or the test kit. The service may act on its role, so a node
   * whose messages differ from the leader's only warns. Snapshots are not compared.
   *
   * @param factory returns a new service on every call.
   * @throws IllegalArgumentException if one of Aeron's system properties is invalid.
   */
  public static <S extends ClusteredService> ClusteredServiceMachine<S> of(
      final Supplier<? extends S> factory) {
    return new ClusteredServiceMachine<>(factory, false, false);
  }

  /**
   * Like {@link #of}, for the simulator. Every instance of the service is told that it is the
   * leader, so all of them must send the same messages, and the simulator can compare those.
   */
  public static <S extends ClusteredService> ClusteredServiceMachine<S> forSimulation(
      final Supplier<? extends S> factory) {
    return new ClusteredServiceMachine<>(factory, true, true);
  }

  /** Returns the current instance of the service, for assertions and invariants. */
  public S service() {
    return container.service();
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    container.onMessage(context, context, buffer, offset, length);
  }

  @Override
  public void onTimer(final EventContext context, final long timerId) {
    onDeadline(timerId);
  }

  @Override
  public void onSessionOpened(
      final EventContext context, final long sessionId, final String principal) {
    container.onSessionOpen(context, sessionId, principal.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void onSessionClosed(
      final EventContext context, final long sessionId, final SessionCloseReason reason) {
    container.onSessionClose(
        context,
        sessionId,
        switch (reason) {
          case CLOSED -> CloseReason.CLIENT_ACTION;
          case EXPIRED -> CloseReason.TIMEOUT;
          case TERMINATED -> CloseReason.SERVICE_ACTION;
        });
  }

  @Override
  public void onLeaderMessage(
      final EventContext context, final DirectBuffer buffer, final int offset, final int length) {
    final RequestList group = requests.accept(buffer, offset, length);
    RuntimeException failure = null;
    for (; group != null && !group.isEmpty(); group.removeFirst()) {
      try {
        apply(context, group);
      } catch (final RuntimeException e) {
        // One failure must not lose the other requests.
        failure = failure == null || stopsOn(e) ? e : failure;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    container.save(output);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    container.load(input);
  }

  @Override
  public boolean hasEqualOutput() {
    return hasEqualOutput;
  }

  /** Returns true for the exception with which a service stops its container. */
  @Override
  public boolean stopsOn(final Exception exception) {
    return exception instanceof AgentTerminationException;
  }

  @Override
  public int maxTimers() {
    return EventContext.MAX_TIMERS;
  }

  @Override
  public void registerMetrics(final MetricRegistry registry) {
    mismatchCounter =
        registry.counter(
            "service_mismatches_total",
            "Seconds in which the service sent other messages here than on the leader.");
  }

  @Override
  public Optional<Lifecycle> lifecycle() {
    return Optional.of(lifecycle);
  }

  /** Returns the service's description. */
  @Override
  public String toString() {
    return String.valueOf(service());
  }

  private int nodeId() {
    return node == null ? Aeron.NULL_VALUE : node.nodeId();
  }

  private void apply(final EventContext context, final RequestList group) {
    final long first = group.head();
    final long id = group.id(first);
    switch (group.kind(first)) {
      case NEW_TERM -> onNewTerm(context, (int) id, group.value(first));
      case SCHEDULE_TIMER -> schedule(context, id, group.value(first));
      case CANCEL_TIMER -> cancel(context, id);
      case FIRE_TIMER -> {
        if (requests.removeDue(id)) {
          container.onTimer(context, id);
        }
      }
      case CLOSE_SESSION -> context.closeSession(id);
      case EXPIRE_SESSION -> container.onSessionClose(context, id, CloseReason.TIMEOUT);
      case MESSAGE ->
          container.onMessage(
              context,
              null,
              group.buffer(),
              group.payloadOffset(first),
              group.payloadLength(first));
      case DIGEST -> {
        // Accepting the group has compared it.
      }
    }
  }

  private void onDeadline(final long timerId) {
    requests.addDue(timerId);
    if (appender != null) {
      appender.onDue(timerId);
    }
  }

  private void cancel(final EventContext context, final long timerId) {
    context.cancel(timerId);
    requests.removeDue(timerId);
  }

  /** This does not stop the node, because a service may put its role into its messages. */
  private void onMismatch(final long logPosition) {
    mismatchCounter.increment();
    if (Long.bitCount(++mismatches) == 1) {
      LoggerFactory.getLogger(ClusteredServiceMachine.class)
          .warn(
              "the service has sent other messages here than on the leader: logPosition={}"
                  + " occurrences={}; unless they depend on its role, it is not deterministic or its"
                  + " snapshot is incomplete, which a simulation finds",
              logPosition,
              mismatches);
    }
  }

  private void onNewTerm(final EventContext context, final int leaderId, final long timeUnitNs) {
    if (timeUnitNs != state.timeUnit().toNanos(1)) {
      throw new AgentTerminationException(
          "cluster time is in "
              + state.timeUnit()
              + " here, but in another unit on node "
              + leaderId
              + ": give all nodes the same aeron.cluster.clock");
    }
    container.onNewTerm(context, leaderId);
  }

  private void schedule(final EventContext context, final long id, final long deadline) {
    cancel(context, id);
    if (state.timeUnit().toNanos(deadline) <= context.clusterTimeNs()) {
      // The node would fire overdue timers later, and in the order of their ids.
      onDeadline(id);
    } else if (!context.schedule(id, state.timeUnit().toNanos(deadline))) {
      throw new IllegalStateException(
          "scheduleTimer has had no effect, because "
              + maxTimers()
              + " timers are set: share one timer between many deadlines; correlationId="
              + id);
    }
  }

  private static ContainerState initialState() {
    final ChannelUri channel =
        ChannelUri.parse(ClusteredServiceContainer.Configuration.snapshotChannel());
    return new ContainerState(
        configuredTimeUnit(),
        size(channel, CommonContext.TERM_LENGTH_PARAM_NAME, DEFAULT_TERM_LENGTH),
        size(channel, CommonContext.MTU_LENGTH_PARAM_NAME, DEFAULT_MTU_LENGTH));
  }

  private static int size(final ChannelUri channel, final String name, final String otherwise) {
    return Math.toIntExact(SystemUtil.parseSize(name, channel.get(name, otherwise)));
  }

  private static TimeUnit configuredTimeUnit() {
    final String property = ConsensusModule.Configuration.CLUSTER_CLOCK_PROP_NAME;
    final String name = System.getProperty(property, MillisecondClusterClock.class.getName());
    try {
      return Class.forName(name, true, Thread.currentThread().getContextClassLoader())
          .asSubclass(ClusterClock.class)
          .getConstructor()
          .newInstance()
          .timeUnit();
    } catch (final ReflectiveOperationException | ClassCastException e) {
      throw new IllegalArgumentException(
          property + "=" + name + " must name a ClusterClock with a public constructor", e);
    }
  }

  private final class NodeEvents implements Lifecycle {
    @Override
    public void onStart(final LocalNode started) {
      node = started;
      container.service();
    }

    @Override
    public void onRoleChange(final boolean leads) {
      appender = leads ? new RequestAppender(state, node) : null;
      if (!isAlwaysLeader) {
        container.onRoleChange(leads ? Cluster.Role.LEADER : Cluster.Role.FOLLOWER);
      }
    }

    @Override
    public int doWork(final long nowNs) {
      return (appender == null ? 0 : appender.doWork()) + service().doBackgroundWork(nowNs);
    }

    @Override
    public void onStop() {
      container.terminate();
    }
  }
}
