package io.synod.simulator.internal.node;

import io.synod.server.internal.replica.group.CallbackWatchdog;
import io.synod.server.internal.statemachine.CallbackGate;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.PeerEndpoint;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;

/**
 * Plays the thread that runs a node's {@link CallbackWatchdog}, and checks its messages. They must
 * acknowledge nothing new and ask for no acknowledgement, so that they extend no lease.
 */
public final class SimulatedWatchdog implements CallbackWatchdog.Host, PeerEndpoint.Observer {
  /** Carries an exception of the simulator out of a callback, where the engine would catch it. */
  static final class Escape extends Error {
    private static final long serialVersionUID = 1L;

    private Escape(final RuntimeException cause) {
      super(cause);
    }

    RuntimeException unwrap() {
      return (RuntimeException) getCause();
    }
  }

  /** The interval between two runs of the watchdog. */
  public static final long INTERVAL_NS = 4 * SimulationPlan.MILLISECOND;

  private static final double CHECKED_CALLBACKS = 0.1;

  private final SimulatedNode node;
  private final CallbackWatchdog watchdog;
  private final SeededRandom random;
  private final boolean isEnabled;
  private Runnable delay = () -> {};
  private Message.Accepted lastAccepted;
  private long checkedNs;
  private boolean isChecking;
  private boolean hasLoggedHang;

  SimulatedWatchdog(
      final SimulatedNode node, final SimulationPlan plan, final CallbackWatchdog watchdog) {
    this.node = node;
    this.watchdog = watchdog;
    random = plan.random("watchdog " + node.id() + " " + node.incarnation());
    isEnabled = plan.has(Fault.SLOW_CALLBACK);
  }

  /** Sets an action that runs inside each callback. It may let simulated time pass. */
  public void delay(final Runnable action) {
    delay = action;
  }

  /** Runs the watchdog once. */
  public void check() {
    check(node.monotonicNs() - node.cycleStartNs());
  }

  /** Runs the watchdog if that is due, as if the last callback had not returned yet. */
  void checkDuring(final CallbackGate gate) {
    if (node.monotonicNs() - checkedNs >= INTERVAL_NS) {
      checkedNs = node.monotonicNs();
      gate.release();
      check();
      gate.reclaim();
    }
  }

  public boolean hasLoggedHang() {
    return hasLoggedHang;
  }

  /** The real thread can step in at any callback of a late cycle, whatever the node's state is. */
  void onCallback() {
    try {
      if (isEnabled && random.chance(CHECKED_CALLBACKS)) {
        check(Long.MAX_VALUE);
      }
      node.onCallback();
      delay.run();
    } catch (final RuntimeException e) {
      throw new Escape(e);
    }
  }

  /** Returns true if the watchdog is the source of an error in the node's log. */
  boolean explains(final String error) {
    hasLoggedHang |= error.contains("counts as hung");
    return isChecking;
  }

  @Override
  public void serveTransport(final long nowNs) {
    node.peers().flush();
    node.peers().doWork(nowNs);
  }

  @Override
  public StackTraceElement[] stackTrace() {
    return new StackTraceElement[0];
  }

  @Override
  public void onSend(final int to, final Message message, final boolean isSent) {
    if (isChecking && !isKeepAlive(message)) {
      throw new SimulationFailure(
          "a keep-alive may extend a lease or count as a vote: node=" + node.id() + " " + message);
    }
    if (isSent && message instanceof Message.Accepted accepted) {
      lastAccepted = accepted;
    }
  }

  @Override
  public void afterReceive(final int from, final Message message) {}

  private void check(final long stalledNs) {
    isChecking = true;
    watchdog.check(node.monotonicNs(), stalledNs, this);
    isChecking = false;
  }

  private boolean isKeepAlive(final Message message) {
    if (message instanceof Message.Accepted accepted) {
      return lastAccepted != null
          && accepted.ballot() == lastAccepted.ballot()
          && accepted.acceptedThrough() == lastAccepted.acceptedThrough()
          && accepted.sequence() == lastAccepted.sequence();
    }
    return message instanceof Message.Heartbeat heartbeat && heartbeat.sequence() == 0;
  }
}
