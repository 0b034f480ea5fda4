package io.synod.acceptance.chaos;

import static io.synod.acceptance.chaos.Schedule.NEW_HOSTS;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The fault {@code missed-change}. A cluster grows from three voters to five while one voter is cut
 * off, and then loses all nodes that this voter knows. The voter and the two new nodes are a
 * majority, but it cannot ask them for the configuration.
 */
record MissedChange(Testbed testbed, Monitor monitor, RunbookOperator operator, Injector injector) {
  /** Runs the fault, and restores the original members after a commit or the timeout. */
  void run(final Disruption cut, final Duration timeout) throws IOException, InterruptedException {
    final List<Integer> known = new ArrayList<>(testbed.nodes());
    known.removeAll(cut.hosts());
    injector.inject(cut);
    for (final int host : NEW_HOSTS) {
      operator.change(RunbookOperator.Interference.NONE, "members add " + Testbed.endpoint(host));
      testbed.join(host);
    }
    final List<Integer> connected = new ArrayList<>(testbed.nodes());
    connected.removeAll(cut.hosts());
    monitor.awaitRecovery(connected);
    final String ids =
        operator.memberId(NEW_HOSTS.get(0)) + " " + operator.memberId(NEW_HOSTS.get(1));
    operator.change(RunbookOperator.Interference.NONE, "members promote " + ids);
    monitor.awaitRecovery(connected);

    injector.kill(known);
    injector.heal(cut);
    monitor.sleep(cut.duration());
    monitor.awaitCommit(timeout);

    known.forEach(testbed::start);
    monitor.awaitRecovery();
    NEW_HOSTS.forEach(testbed::allowExit);
    operator.change(RunbookOperator.Interference.NONE, "members remove " + ids);
    for (final int host : NEW_HOSTS) {
      monitor.awaitRemoval(host);
    }
  }
}
