package io.synod.server.internal.replica.group;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.ReplicaSettings;
import io.synod.server.internal.clients.frontend.FrontendSettings;
import io.synod.server.internal.config.Capabilities;
import io.synod.server.internal.peers.wire.WireConfig;
import io.synod.server.internal.storage.snapshot.SnapshotSettings;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The settings of a {@link ReplicaGroup} and its parts.
 *
 * @param batchLength the length in bytes up to which commands share a batch.
 * @param latest the newest configuration that is known at the start.
 * @param locator gives a member the address that the node's settings impose on it, if any.
 * @param isRoleDependent whether a node may serve although its answers differ from the leader's.
 */
public record GroupConfig(
    FrontendSettings frontend,
    ReplicaSettings replica,
    SnapshotSettings snapshots,
    WireConfig wire,
    int batchLength,
    Configuration latest,
    Capabilities capabilities,
    UnaryOperator<Member> locator,
    List<Integer> preferredLeaders,
    long maxClockSkewNs,
    long stateHashIntervalNs,
    long callbackTimeoutNs,
    boolean isRoleDependent) {}
