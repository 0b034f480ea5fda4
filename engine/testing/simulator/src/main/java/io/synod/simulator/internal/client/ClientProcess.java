package io.synod.simulator.internal.client;

import io.synod.api.Authoriser.Operation;
import io.synod.api.ReadConsistency;
import io.synod.client.ConnectionListener;
import io.synod.client.PushListener;
import io.synod.client.QueryListener;
import io.synod.client.ReplyListener;
import io.synod.client.SessionEndedException;
import io.synod.client.internal.core.ClientConfig;
import io.synod.client.internal.core.ClientCore;
import io.synod.client.internal.core.ClientListeners;
import io.synod.codec.client.RejectCode;
import io.synod.codec.frame.Bytes;
import io.synod.server.internal.statemachine.QueryApplier;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.plan.ClientFeature;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One process of a client application, which runs the production {@link ClientCore} on the
 * simulated clock and network. It records and checks its queries. Subclasses add commands.
 */
class ClientProcess implements ConnectionListener {
  /** The wall-clock time at which a run starts. */
  private static final long START_EPOCH_NS = 1_700_000_000_000_000_000L;

  private static final int MAX_POLLS = 8;

  private static final List<ReadConsistency> CONSISTENCIES =
      List.of(
          ReadConsistency.LINEARIZABLE,
          ReadConsistency.LEASE,
          ReadConsistency.LEASE,
          ReadConsistency.STALE,
          ReadConsistency.STALE);

  /** An instance that no cluster reaches. */
  private static final long UNREACHABLE = Long.MAX_VALUE;

  private static final double UNREACHABLE_CHANCE = 0.05;

  private record Query(
      int operation, ReadConsistency consistency, long minInstance, byte[] bytes, long offeredNs) {}

  final ClientEnvironment environment;
  final int client;
  private final Map<Long, Query> queries = new TreeMap<>();
  private SimulatedConnector connector;
  private ClientCore core;
  private long queryTimeoutNs;
  private long asleepUntilNs;
  private boolean isStopped;

  ClientProcess(final ClientEnvironment environment, final int client) {
    this.environment = environment;
    this.client = client;
  }

  /**
   * Creates the core.
   *
   * @param pushes null for none.
   */
  final void start(
      final ClientConfig config,
      final ReplyListener replies,
      final PushListener pushes,
      final long wallClockOffsetNs) {
    queryTimeoutNs = config.queryTimeoutNs();
    connector = new SimulatedConnector(environment, client, this::poll);
    core =
        new ClientCore(
            config,
            new ClientListeners(replies, new Results(), pushes, this),
            connector,
            environment::nowNs,
            () -> START_EPOCH_NS + wallClockOffsetNs + environment.nowNs(),
            environment.random().split());
  }

  public final ClientCore core() {
    return core;
  }

  final SimulatedConnector connector() {
    return connector;
  }

  final boolean isStopped() {
    return isStopped;
  }

  final boolean isAsleep() {
    return environment.nowNs() < asleepUntilNs;
  }

  final boolean hasPendingQueries() {
    return !queries.isEmpty();
  }

  /** Polls the core until it is idle, unless the process is asleep or has stopped. */
  final void poll() {
    try {
      for (int i = 0; i < MAX_POLLS && !isStopped && !isAsleep(); i++) {
        connector.limitWindow(Integer.MAX_VALUE);
        final int work = core.poll();
        final MutableLong written = environment.lastReplyInstance();
        written.set(Math.max(written.get(), core.lastReplyInstance()));
        if (work == 0) {
          return;
        }
      }
    } catch (final SessionEndedException e) {
      // The listener has been told.
      close();
    }
  }

  /** Stops polling for a while. The nodes can deliver only the given number of bytes. */
  final void sleep(final long durationNs, final int window) {
    asleepUntilNs = environment.nowNs() + durationNs;
    connector.limitWindow(window);
  }

  /** Closes the client, which ends its session if it can. */
  final void close() {
    isStopped = true;
    queries.clear();
    core.close();
  }

  /** Closes the client, but leaves its session open for a successor. */
  final void detach() {
    core.detach();
    kill();
  }

  /** Ends the process without telling the cluster. */
  final void kill() {
    isStopped = true;
    queries.clear();
    connector.close();
  }

  /** Offers a random query, and returns false if the core does not accept it. */
  public final boolean offerQuery() {
    if (!core.isConnected()) {
      return false;
    }
    final ReadConsistency consistency = environment.any(CONSISTENCIES);
    final byte[] query = environment.queries().next(environment.random(), client, 1);
    final DirectBuffer buffer = new UnsafeBuffer(query);
    final long minInstance = consistency == ReadConsistency.STALE ? drawMinInstance() : 0;
    // A deadline would hide a query that is never answered, so half of the queries have none.
    final long timeoutNs = environment.random().nextBoolean() ? queryTimeoutNs : Long.MAX_VALUE;
    final long number =
        core.offerQuery(buffer, 0, query.length, consistency, minInstance, timeoutNs);
    if (number < 0) {
      return false;
    }
    final boolean isLinearizable = consistency != ReadConsistency.STALE;
    final int operation = environment.recorder().onQuery(client, isLinearizable, query);
    queries.put(number, new Query(operation, consistency, minInstance, query, environment.nowNs()));
    connector.nameQuery(number, operation);
    return true;
  }

  /** Cancels the queries that have timed out. */
  final void cancelOverdueQueries() {
    final long overdueNs = environment.nowNs() - environment.plan().clientRetryNs();
    for (final long number : List.copyOf(queries.keySet())) {
      if (queries.get(number).offeredNs <= overdueNs) {
        core.cancelQuery(number);
        queries.remove(number);
      }
    }
  }

  /** Called after a query has been answered or rejected. */
  void onQueryCompleted() {}

  @Override
  public void onConnected(final int leaderId, final long ballot) {}

  @Override
  public void onDisconnected(final String reason) {}

  final SimulationFailure failure(final String violation) {
    return new SimulationFailure(violation + " client=" + client);
  }

  /** All clients belong to one application, which wants to read its writes from any node. */
  private long drawMinInstance() {
    if (environment.random().chance(UNREACHABLE_CHANCE)) {
      return UNREACHABLE;
    }
    return environment.random().nextBoolean() ? environment.lastReplyInstance().get() : 0;
  }

  private int completeQuery(final long number, final boolean isAnswered, final String rejection) {
    final Query query = queries.remove(number);
    if (query == null) {
      throw failure("a query that is not in flight has a result:");
    }
    final boolean isUnreached = rejection.startsWith(QueryApplier.UNREACHED);
    if (isUnreached != (query.minInstance == UNREACHABLE)) {
      throw failure(
          "a query's outcome contradicts its lowest instance: minInstance=" + query.minInstance);
    }
    // A query that exceeds a limit is rejected before the authoriser sees it.
    final boolean isAuthorised = !rejection.startsWith(RejectCode.NOT_AUTHORISED.name());
    if (!isUnreached
        && !rejection.startsWith(RejectCode.LIMIT.name())
        && isAuthorised != environment.principals().may(client, Operation.QUERY, query.bytes)) {
      throw failure("a query's outcome contradicts the authoriser: answered=" + isAnswered);
    }
    final ClientFeature feature =
        switch (query.consistency) {
          case LINEARIZABLE -> ClientFeature.LINEARIZABLE_QUERY;
          case LEASE -> ClientFeature.LEASE_QUERY;
          case STALE -> ClientFeature.STALE_QUERY;
        };
    environment.note(feature, isAnswered);
    environment.note(ClientFeature.OWN_WRITE_READ, isAnswered && query.minInstance > 0);
    onQueryCompleted();
    return query.operation;
  }

  private final class Results implements QueryListener {
    @Override
    public void onResult(
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      final Query query = queries.get(number);
      if (query != null && instance < query.minInstance) {
        throw failure("a query misses its application's own write: instance=" + instance);
      }
      final int operation = completeQuery(number, true, "");
      environment.recorder().onAnswer(operation, instance, Bytes.copy(buffer, offset, length));
    }

    @Override
    public void onRejected(final long number, final String reason) {
      completeQuery(number, false, reason);
    }

    @Override
    public void onTimeout(final long number, final String reason) {
      if (queries.remove(number) == null) {
        throw failure("a query that is not in flight times out:");
      }
    }
  }
}
