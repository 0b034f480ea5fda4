package io.synod.aeron;

import io.aeron.Aeron;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.MillisecondClusterClock;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusterClock;
import io.aeron.cluster.service.ClusteredService;
import io.synod.aeron.internal.ContainerState;
import io.synod.aeron.internal.RecordedCalls;
import io.synod.aeron.internal.RequestAppender;
import io.synod.aeron.internal.RequestList;
import io.synod.aeron.internal.ServiceContainer;
import io.synod.aeron.internal.ServiceRequests;
import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.Lifecycle;
import io.synod.api.LocalNode;
import io.synod.api.MetricRegistry;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.SnapshotPolicy;
import io.synod.api.StateMachine;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentTerminationException;
import org.slf4j.LoggerFactory;

/**
 * Runs an Aeron Cluster service as a state machine.
 *
 * <pre>{@code
 * SynodNode.launch(settings, ClusteredServiceMachine.of(new AuctionService()));
 * }</pre>
 *
 * <p>The first non-empty message that the service sends to the sender of a command is the reply to
 * that command, and survives a failover if the new leader has sent it too. All its other messages
 * to clients are {@linkplain EventContext#push pushes}. Timers, closed sessions and messages to the
 * service itself go through the log, as they do in Aeron Cluster.
 *
 * <p>As in Aeron Cluster, a node starts and terminates one instance of the service, calls it on one
 * thread, and takes no snapshot unasked. See {@link SnapshotPolicy#ON_REQUEST}.
 *
 * <p>Two of Aeron's system properties apply. {@code aeron.cluster.clock} selects the unit of
 * cluster time for a new cluster. The parameters {@code term-length} and {@code mtu} of {@code
 * aeron.cluster.snapshot.channel} limit the messages of a snapshot.
 *
 * @param <S> the type of the service.
 */
public final class ClusteredServiceMachine<S extends ClusteredService> implements StateMachine {
  private static final String DISSENT_WARNING =
      "runs a service that has sent other messages here than on the leader: unless they depend on"
          + " the role, the two nodes are configured differently, or the service is not"
          + " deterministic or has an incomplete snapshot";
  private static final String SETTLED_WARNING =
      "agrees with the current leader, but an earlier leader has sent other messages to clients:"
          + " find out which were right, and then take a snapshot and restart this node";

  private final ContainerState state = ContainerState.initial(configuredTimeUnit());
  private final ServiceRequests requests = state.requests();
  private final Lifecycle lifecycle = new NodeEvents();
  private final ServiceContainer<S> container;
  private final RecordedCalls recorded;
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
    recorded = new RecordedCalls(container, state);
    state.digests().listeners(this::onMismatch, this::onDissent);
  }

  /**
   * Creates a state machine for a node. A node whose messages differ from the cluster's keeps
   * voting but does not lead, unless {@code application.role.dependent} is set. Snapshots are not
   * compared.
   *
   * @throws IllegalArgumentException if one of Aeron's system properties is invalid.
   */
  public static ClusteredServiceMachine<ClusteredService> of(final ClusteredService service) {
    final Iterator<ClusteredService> once = List.of(service).iterator();
    return of(
        () -> {
          if (!once.hasNext()) {
            throw new IllegalStateException(
                "a test that reloads a service needs a factory: call of(MyService::new)");
          }
          return once.next();
        });
  }

  /**
   * Like {@link #of(ClusteredService)}, for the test kit, which replaces the service to load a
   * snapshot.
   *
   * @param factory returns a new service on every call. A node calls it once.
   */
  public static <S extends ClusteredService> ClusteredServiceMachine<S> of(
      final Supplier<? extends S> factory) {
    return new ClusteredServiceMachine<>(factory, false, false);
  }

  /**
   * Like {@link #of(Supplier)}, for the simulator. Every instance of the service is told that it is
   * the leader, so all of them must send the same messages, and the simulator can compare those.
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
    container.onMessage(context, context, context.sessionId(), buffer, offset, length);
  }

  @Override
  public void onTimer(final EventContext context, final long timerId) {
    onDeadline(timerId);
  }

  @Override
  public void onSessionOpened(
      final EventContext context, final long sessionId, final String principal) {
    container.onSessionOpen(context, sessionId, principal);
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
    Throwable failure = null;
    for (; group != null && !group.isEmpty(); group.removeFirst()) {
      try {
        apply(context, group);
      } catch (final Throwable e) {
        // One failure must not lose the other requests. The node also judges the suppressed ones.
        if (failure == null) {
          failure = new IllegalStateException("the service has thrown " + e, e);
        }
        failure.addSuppressed(e);
      }
    }
    if (failure != null) {
      LangUtil.rethrowUnchecked(failure.getSuppressed().length == 1 ? failure.getCause() : failure);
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
  public Declaration declaration() {
    return Declaration.DEFAULT
        .withSnapshotPolicy(SnapshotPolicy.ON_REQUEST)
        .withEqualOutput(hasEqualOutput)
        .withMaxTimers(EventContext.MAX_TIMERS)
        .stoppingOn(AgentTerminationException.class);
  }

  @Override
  public void registerMetrics(final MetricRegistry registry) {
    mismatchCounter =
        registry.counter(
            "service_mismatches_total",
            "Comparisons in which the service had sent other messages here than on the leader.");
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
              Aeron.NULL_VALUE,
              group.buffer(),
              group.payloadOffset(first),
              group.payloadLength(first));
      case RECORDED -> recorded.deliver(context, group);
      case INHERITED -> requests.inherit(group);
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

  private void onDissent(final long dissent) {
    if (node != null) {
      node.dissent(dissent);
      node.warn(dissent == 0 ? SETTLED_WARNING : DISSENT_WARNING);
    }
  }

  private void onMismatch(final long logPosition) {
    mismatchCounter.increment();
    // The node's limiter is not public, and a service may cause a mismatch with every message.
    if (Long.bitCount(++mismatches) == 1) {
      LoggerFactory.getLogger(ClusteredServiceMachine.class)
          .warn(
              "this process {}; logPosition={} occurrences={}",
              DISSENT_WARNING,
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
              + EventContext.MAX_TIMERS
              + " timers are set: share one timer between many deadlines; correlationId="
              + id);
    }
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

  private final class NodeEvents implements Lifecycle, RecordedCalls.Owner {
    @Override
    public RecordedCalls recordedCalls() {
      return recorded;
    }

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
      return (appender == null ? 0 : appender.doWork(nowNs)) + container.doBackgroundWork(nowNs);
    }

    @Override
    public void onStop() {
      container.terminate();
    }
  }
}
