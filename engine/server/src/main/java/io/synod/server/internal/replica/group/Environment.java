package io.synod.server.internal.replica.group;

import io.synod.server.internal.clients.frontend.ClientTransport;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.peers.wire.PeerNetwork;
import io.synod.server.internal.replica.membership.Introductions;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.EventSink;
import io.synod.server.internal.storage.journal.LogStore;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import java.util.random.RandomGenerator;
import org.agrona.concurrent.EpochNanoClock;
import org.agrona.concurrent.NanoClock;

/**
 * Everything outside a {@link ReplicaGroup}. A production node supplies Aeron, files and threads,
 * and the simulator supplies doubles. The supplier opens and closes these ports.
 *
 * @param clock monotonic time.
 * @param random randomises the election timeouts.
 * @param signer signs with the node's certificate, or is null without TLS.
 * @param snapshots already searched for its newest intact snapshot.
 * @param workers creates the background workers, which the group closes.
 * @param events receives the events that the state machine publishes.
 */
public record Environment(
    NanoClock clock,
    EpochNanoClock wallClock,
    RandomGenerator random,
    PeerNetwork peers,
    Introductions.Signer signer,
    ClientTransport clients,
    LogStore store,
    SnapshotDirectory snapshots,
    Worker.Factory workers,
    EventSink events,
    DeployedCode code,
    Metrics metrics,
    CommitTracer tracer,
    ErrorLogger logger,
    Interceptor interceptor) {}
