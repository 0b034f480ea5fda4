package io.synod.aeron.internal;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.DirectBufferVector;
import io.aeron.Publication;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.logbuffer.BufferClaim;
import io.synod.aeron.internal.RequestList.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/** The {@link Cluster} that one instance of a service sees. */
final class ServiceCluster implements Cluster, AutoCloseable {
  private final ContainerState state;
  private final ServiceOutput output;
  private final ClusteredServiceContainer.Context context;
  private final IntSupplier memberId;
  private final List<ClientSession> sessions = new ArrayList<>();
  private final Collection<ClientSession> sessionsView =
      Collections.unmodifiableCollection(sessions);
  private final Long2ObjectHashMap<Session> sessionsById = new Long2ObjectHashMap<>();
  private Role role = Role.FOLLOWER;
  private Aeron aeron;
  private boolean hasSharedContext;

  ServiceCluster(
      final ContainerState state,
      final ServiceOutput output,
      final ClusteredServiceContainer.Context context,
      final IntSupplier memberId) {
    this.state = state;
    this.output = output;
    this.context = context;
    this.memberId = memberId;
    state.sessions.forEach(this::add);
  }

  ClientSession openSession(final long id, final SessionOrigin origin) {
    state.sessions.put(id, origin);
    final Session session = add(id, origin);
    sortLast();
    return session;
  }

  ClientSession removeSession(final long id) {
    final Session session = sessionsById.remove(id);
    session.isClosed = true;
    sessions.remove(session);
    state.sessions.remove(id);
    session.wasClosing = state.closingSessions.remove(id);
    return session;
  }

  void role(final Role newRole) {
    role = newRole;
  }

  @Override
  public Role role() {
    output.onRoleRead();
    return role;
  }

  @Override
  public int memberId() {
    return memberId.getAsInt();
  }

  @Override
  public long logPosition() {
    return state.logPosition;
  }

  /** The node's own media driver carries the replication, so a service must not share it. */
  @Override
  public Aeron aeron() {
    if (aeron == null) {
      final Aeron.Context client = new Aeron.Context().errorHandler(context.errorHandler());
      client.concludeAeronDirectory();
      if (!CommonContext.isDriverActive(
          client.aeronDirectory(), client.driverTimeoutMs(), text -> {})) {
        throw output.unsupported(
            new UnsupportedOperationException(
                "Cluster.aeron() needs a media driver of your own, but there is none in "
                    + client.aeronDirectoryName()
                    + ": start io.aeron.driver.MediaDriver there, or set the system property aeron.dir"));
      }
      aeron = Aeron.connect(client);
    }
    return aeron;
  }

  @Override
  public ClusteredServiceContainer.Context context() {
    hasSharedContext = true;
    return context;
  }

  /**
   * Returns a callback's exception, or a better one if a null from the context may have caused it.
   */
  RuntimeException explain(final NullPointerException thrown) {
    final RuntimeException named = hasSharedContext ? ServiceContext.nameMissingPart(thrown) : null;
    if (named != null) {
      return output.unsupported(named);
    }
    return hasSharedContext ? ServiceContext.listMissingParts(thrown) : thrown;
  }

  @Override
  public ClientSession getClientSession(final long clusterSessionId) {
    return sessionsById.get(clusterSessionId);
  }

  @Override
  public Collection<ClientSession> clientSessions() {
    return sessionsView;
  }

  @Override
  public void forEachClientSession(final Consumer<? super ClientSession> action) {
    sessions.forEach(action);
  }

  @Override
  public boolean closeClientSession(final long clusterSessionId) {
    final Session session = sessionsById.get(clusterSessionId);
    if (session == null) {
      throw new ClusterException("unknown clusterSessionId: " + clusterSessionId);
    }
    session.close();
    return true;
  }

  @Override
  public long time() {
    return state.time;
  }

  @Override
  public TimeUnit timeUnit() {
    return state.timeUnit;
  }

  @Override
  public boolean scheduleTimer(final long correlationId, final long deadline) {
    output.request(Kind.SCHEDULE_TIMER, correlationId, deadline);
    return true;
  }

  @Override
  public boolean cancelTimer(final long correlationId) {
    output.request(Kind.CANCEL_TIMER, correlationId, 0);
    return true;
  }

  @Override
  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    return output.offer(ServiceOutput.SELF, buffer, offset, length);
  }

  @Override
  public long offer(final DirectBufferVector[] vectors) {
    return output.offer(ServiceOutput.SELF, vectors);
  }

  @Override
  public long tryClaim(final int length, final BufferClaim bufferClaim) {
    return output.tryClaim(ServiceOutput.SELF, length, bufferClaim);
  }

  @Override
  public IdleStrategy idleStrategy() {
    return YieldingIdleStrategy.INSTANCE;
  }

  @Override
  public void close() {
    CloseHelper.close(aeron);
  }

  /**
   * The ids of an imported log need not ascend. As in Aeron's container, a new session then follows
   * the last one with a lower id, or stays at the end if there is none.
   */
  private void sortLast() {
    final int last = sessions.size() - 1;
    int index = last;
    while (index > 0 && sessions.get(index - 1).id() > sessions.get(last).id()) {
      index--;
    }
    if (index > 0 && index < last) {
      sessions.add(index, sessions.remove(last));
      sessions.forEach(each -> state.sessions.put(each.id(), state.sessions.remove(each.id())));
    }
  }

  private Session add(final long id, final SessionOrigin origin) {
    final Session session = new Session(id, origin);
    sessions.add(session);
    sessionsById.put(id, session);
    return session;
  }

  private final class Session implements ClientSession {
    private final long id;
    private final SessionOrigin origin;
    private final byte[] principal;
    private boolean wasClosing;
    private boolean isClosed;

    Session(final long id, final SessionOrigin origin) {
      this.id = id;
      this.origin = origin;
      principal = origin.principal.clone();
    }

    @Override
    public long id() {
      return id;
    }

    @Override
    public int responseStreamId() {
      return origin.responseStreamId;
    }

    @Override
    public String responseChannel() {
      return origin.responseChannel;
    }

    @Override
    public byte[] encodedPrincipal() {
      return principal;
    }

    @Override
    public void close() {
      if (!isClosing() && !isClosed) {
        output.request(Kind.CLOSE_SESSION, id, 0);
        state.closingSessions.add(id);
      }
    }

    @Override
    public boolean isClosing() {
      return wasClosing || state.closingSessions.contains(id);
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
      return isDisconnected()
          ? Publication.NOT_CONNECTED
          : output.offer(target(), buffer, offset, length);
    }

    @Override
    public long offer(final DirectBufferVector[] vectors) {
      return isDisconnected() ? Publication.NOT_CONNECTED : output.offer(target(), vectors);
    }

    @Override
    public long tryClaim(final int length, final BufferClaim bufferClaim) {
      return isDisconnected()
          ? Publication.NOT_CONNECTED
          : output.tryClaim(target(), length, bufferClaim);
    }

    @Override
    public String toString() {
      return "ClientSession{id=" + id + ", isClosing=" + isClosing() + "}";
    }

    private long target() {
      return isClosed ? ServiceOutput.NOBODY : id;
    }

    /** As in Aeron Cluster, every offer of a follower succeeds. */
    private boolean isDisconnected() {
      return isClosed && role == Role.LEADER;
    }
  }
}
