package io.synod.server;

import io.synod.api.StateMachine;
import io.synod.net.tls.KeyUpdateLimit;
import io.synod.server.common.Membership;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.common.NodeRemovedException;
import io.synod.server.common.SafetyStopException;
import io.synod.server.common.StateHash;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.node.host.Accessors;
import io.synod.server.internal.node.host.NodeLauncher;
import io.synod.server.internal.node.host.NodeRunner;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.journal.Journal;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A running node of a cluster. It takes the place of Aeron Cluster's media driver, archive,
 * consensus module and service container. A node runs on a thread of its own ({@link #launch}) or
 * on the caller's thread ({@link #launchOnCallerThread}), and it must be closed.
 *
 * <p>Any thread may query the node and make requests. The node's threads complete the returned
 * futures, so a dependent action that may block must run on an executor. A future fails if the node
 * ends first. A node on the caller's thread serves requests only during {@link #doWork}.
 *
 * <p>The node's threads ignore interrupts, and the node fails if one of them fails. {@link #doWork}
 * and {@link #close} work on an interrupted thread, and preserve its status.
 *
 * <p>A background thread logs the node's start, recovery, elections, roles, quorum, snapshots and
 * membership to this class's SLF4J logger, so a slow appender does not delay the node.
 */
public final class SynodNode implements AutoCloseable {
  static {
    new Accessors<SynodNode, NodeContext, MembershipChange>(
            node -> node.runner, SynodNode::new, NodeContext::config, MembershipChange::request)
        .install();
  }

  private final NodeRunner runner;

  private SynodNode(final NodeRunner runner) {
    this.runner = runner;
  }

  /**
   * Starts a node on a new thread, and returns after the node has recovered its journal. If the
   * start fails, nothing stays open. A node with {@link NodeContext#join} and an empty data
   * directory first waits until the cluster has added its address; interrupt the caller to end that
   * wait with an {@link IllegalStateException}.
   *
   * @param context the settings, which this call concludes.
   * @param stateMachine a state machine in its initial state. Only the node may use it afterwards.
   *     A witness applies nothing, but takes the defaults of {@code application.name} and {@code
   *     application.version} from it. Both must be the same as on the other nodes.
   * @throws IllegalArgumentException if settings are invalid or need more memory than the JVM has.
   * @throws SafetyStopException if the node has stopped for safety before.
   * @throws NodeRemovedException if the cluster has removed the node.
   * @throws RuntimeException if a port or the data directory cannot be used.
   */
  public static SynodNode launch(final NodeContext context, final StateMachine stateMachine) {
    return new SynodNode(NodeLauncher.launch(context.config(), stateMachine).checkJvm());
  }

  /**
   * Starts a node whose duty cycle the caller runs with {@link #doWork}. This method, {@code
   * doWork} and {@link #close} must be called from the same thread. Give it a stack of 64 MiB, as a
   * node's own thread has, so that a deep recursion ends alike on all replicas. The parameters and
   * exceptions are those of {@link #launch(NodeContext, StateMachine)}.
   */
  public static SynodNode launchOnCallerThread(
      final NodeContext context, final StateMachine stateMachine) {
    return new SynodNode(
        NodeLauncher.launchOnCallerThread(context.config(), stateMachine, Journal::new).checkJvm());
  }

  /**
   * Lets nodes that run without OpenSSL interrupt a TLS record that is packed with key updates.
   * Otherwise the holder of a certificate can stall a node with one such record before the node
   * bans it.
   *
   * <p>This changes the whole JVM: it inserts a security provider, which offers no algorithm, ahead
   * of all others. {@code synod node} calls this method. Further calls have no effect.
   */
  public static void installKeyUpdateLimit() {
    KeyUpdateLimit.install();
  }

  /**
   * Runs one duty cycle of a node that was started with {@link #launchOnCallerThread}. With {@link
   * io.synod.api.SnapshotPolicy#ON_REQUEST}, a call may last for a whole save or load.
   *
   * @return the amount of work done. If it is 0, the caller may idle.
   * @throws IllegalStateException if the node has a thread of its own.
   * @throws RuntimeException if the node has failed. It must then be closed.
   */
  public int doWork() {
    return runner.doWork();
  }

  /**
   * Returns a future that completes after the node has been closed, or has ended because the
   * cluster removed it. {@link #warnings()} then says so, and the node must still be closed. If a
   * node with its own thread fails, the future fails with the cause.
   */
  public CompletableFuture<Void> terminationFuture() {
    return runner.terminationFuture();
  }

  /**
   * Returns whether this node is the leader. The result may be 10 ms old, so it must not be used
   * for mutual exclusion. It is false once the node's thread has been blocked for 5 seconds.
   */
  public boolean isLeader() {
    return metric(Metric.IS_LEADER.key(), 0) == 1 && !runner.isStale();
  }

  /**
   * Returns all metrics by the names in {@code engine/docs/reference/metrics.md}, at most 10 ms
   * old.
   */
  public Map<String, Long> metrics() {
    return runner.metrics();
  }

  /**
   * Returns one of {@link #metrics()} without allocating.
   *
   * @param defaultValue the result if there is no such metric or the node is closed.
   */
  public long metric(final String name, final long defaultValue) {
    return runner.metric(name, defaultValue);
  }

  /** Returns every setting by name, including the defaults. */
  public Map<String, String> settings() {
    return runner.settings();
  }

  /** Describes the current conditions that need an operator's attention, such as a full disk. */
  public List<String> warnings() {
    return runner.warnings();
  }

  /**
   * Describes why the node should get no traffic, or is empty if it is ready. A ready node is a
   * working member of a cluster that has a leader, and is at most seconds behind. An ordinary
   * election does not change the result. {@code GET /ready} reports the same.
   */
  public String notReadyReason() {
    return runner.notReadyReason();
  }

  /**
   * Describes why a restart could help the node, or is empty if it is live. A node that has no
   * quorum is live, and so is one that has stopped because of its journal or for safety. {@code GET
   * /health} reports the same.
   */
  public String notLiveReason() {
    return runner.notLiveReason();
  }

  /** Describes why the node has failed and stopped voting, or is empty if it has not failed. */
  public String failure() {
    return runner.failure();
  }

  /**
   * Requests the running hash, which covers all that the state machine has emitted, and its {@link
   * StateMachine#stateHash()}. The cost does not depend on the size of the state. The request waits
   * while the node saves or loads a snapshot, and fails on a witness.
   */
  public CompletableFuture<StateHash> stateHash() {
    return runner.stateHash();
  }

  /**
   * Requests a hash that covers how often each byte value occurs in the state machine's snapshot,
   * besides what {@link #stateHash()} covers. The order of the entries therefore does not matter. A
   * snapshot in Java serialisation or gzip, or that of an Aeron service, is left out. The node
   * keeps voting, but applies nothing and answers no query for the length of one {@link
   * StateMachine#saveSnapshot}. If it leads, its clients wait.
   */
  public CompletableFuture<StateHash> fullStateHash() {
    return runner.fullStateHash();
  }

  /**
   * Requests a snapshot of this node's state.
   *
   * @return a future that completes with the snapshot's instance after the snapshot is on disk. It
   *     fails if the node is a witness, if it leads and another node has a state machine, or if an
   *     election interrupts the snapshot.
   */
  public CompletableFuture<Long> takeSnapshot() {
    return runner.takeSnapshot();
  }

  /**
   * Transfers leadership as {@link #transferLeadership(int)} does, to a server of this node's
   * choice.
   */
  public CompletableFuture<Integer> transferLeadership() {
    return runner.transferLeadership(AdminSource.ANY);
  }

  /**
   * Transfers leadership from this node to another server. Clients see a pause of a few
   * milliseconds.
   *
   * @param nodeId the id of the server that should lead.
   * @return a future that completes with the new leader's id. It fails with the reason if this node
   *     is not the leader or the transfer does not succeed.
   */
  public CompletableFuture<Integer> transferLeadership(final int nodeId) {
    return runner.transferLeadership(nodeId);
  }

  /**
   * Requests the latest configuration that this node knows, with the status of each member. Any
   * node answers. It probes the members, and waits for up to an election timeout if one does not
   * answer.
   */
  public CompletableFuture<Membership> membership() {
    return runner.membership();
  }

  /**
   * Changes the cluster's members, quorums, versions or agreed settings. Clients see a pause of a
   * few milliseconds. The leader rejects a change after which the cluster would have no quorum.
   *
   * <p>Only the leader makes changes. A follower does not forward the request, but rejects it with
   * {@link MembershipChangeException.Reason#NOT_LEADER} and the leader's id.
   *
   * @return a future that completes with the new configuration after that has committed an entry of
   *     its own. Removed nodes may then be shut down, and this holds even if this node is one of
   *     them. Otherwise the future fails with a {@link MembershipChangeException}.
   */
  public CompletableFuture<Membership> changeMembership(final MembershipChange change) {
    return runner.changeMembership(change.request());
  }

  /**
   * Stops the node and releases its resources. A leader that has its own thread tries to transfer
   * leadership first. If the node runs on the caller's thread, call {@link #transferLeadership()}
   * before this method, and keep calling {@link #doWork} until the transfer has completed.
   */
  @Override
  public void close() {
    runner.close();
  }
}
