package io.synod.simulator.internal.cluster;

import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Loses datagrams as Aeron does, for {@code Fault.TAIL_LOSS}. A lost message holds back its stream
 * until it is retransmitted. The receiver asks for it only after a later message or a heartbeat of
 * the media driver has shown the gap.
 */
public final class DatagramLoss {
  /** The time from a NAK to the arrival of the retransmission. */
  private static final long REPAIR_NS = SimulationPlan.MILLISECOND / 5;

  private static final long DRIVER_HEARTBEAT_NS = 100 * SimulationPlan.MILLISECOND;
  private static final double MAX_LOSS = 0.1;

  /** Identifies a stream between two nodes. A client's stream identifies itself. */
  public record PeerLink(int from, int to, PeerStream stream) {}

  /** The deliveries that wait for a retransmission, by stream. */
  private final Map<Object, List<Runnable>> gaps = new HashMap<>();

  private Predicate<Object> isLost = stream -> false;
  private Scheduler scheduler;

  /** Loses each datagram for whose stream the predicate returns true. */
  public void lose(final Predicate<Object> predicate, final Scheduler newScheduler) {
    isLost = predicate;
    scheduler = newScheduler;
  }

  /** Draws a new rate of loss for all streams. */
  public void loseAtRandom(final SeededRandom random, final Scheduler newScheduler) {
    final double loss = MAX_LOSS * random.nextDouble() * random.nextDouble();
    lose(stream -> random.chance(loss), newScheduler);
  }

  /** Loses no more datagrams. The existing gaps are repaired as usual. */
  public void stop() {
    isLost = stream -> false;
  }

  /** Delivers a message now, or after the gap in its stream has been repaired. */
  public void onArrival(final Object stream, final Runnable delivery) {
    final List<Runnable> waiting = gaps.isEmpty() ? null : gaps.get(stream);
    if (waiting != null) {
      waiting.add(delivery);
      scheduler.schedule(REPAIR_NS, () -> repair(stream, waiting));
    } else if (isLost.test(stream)) {
      final List<Runnable> lost = new ArrayList<>(List.of(delivery));
      gaps.put(stream, lost);
      scheduler.schedule(DRIVER_HEARTBEAT_NS + REPAIR_NS, () -> repair(stream, lost));
    } else {
      delivery.run();
    }
  }

  /** Only the first call for a gap has an effect. */
  private void repair(final Object stream, final List<Runnable> waiting) {
    if (!waiting.isEmpty()) {
      gaps.remove(stream);
      waiting.forEach(Runnable::run);
      waiting.clear();
    }
  }
}
