package io.synod.bench.demo;

import io.synod.cli.AdminClient;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Collects a hash of every node's whole state at the same log instance. */
final class StateHashes {
  private static final long TIMEOUT_S = 60;
  private static final long NOTICE_S = 3;
  private static final long POLL_MS = 50;

  private StateHashes() {}

  /**
   * Waits until all nodes have applied the same instance, and returns their hashes. The load must
   * have stopped.
   *
   * @param nodes the endpoints in the order of the node ids, which start at 1.
   * @param check is called periodically, and may throw to end the wait.
   * @param print receives one notice if the wait is long.
   * @throws UserException if a node does not catch up in time.
   */
  static List<AdminClient.Hash> await(
      final AdminClient admin,
      final List<Endpoint> nodes,
      final Runnable check,
      final Consumer<String> print)
      throws InterruptedException {
    return await(admin, nodes, check, print, TIMEOUT_S);
  }

  static List<AdminClient.Hash> await(
      final AdminClient admin,
      final List<Endpoint> nodes,
      final Runnable check,
      final Consumer<String> print,
      final long timeoutS)
      throws InterruptedException {
    final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutS);
    long noticeNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(NOTICE_S);
    while (true) {
      check.run();
      final List<AdminClient.Hash> hashes = new ArrayList<>();
      final List<String> late = new ArrayList<>();
      for (int i = 0; i < nodes.size(); i++) {
        try {
          hashes.add(admin.fullStateHash(nodes.get(i)));
        } catch (final IOException e) {
          hashes.add(null);
          late.add("node " + (i + 1) + " does not report its state: " + AdminClient.describe(e));
        }
      }
      addLaggingNodes(hashes, late);
      if (late.isEmpty()) {
        return hashes;
      }
      if (System.nanoTime() - deadlineNs >= 0) {
        throw new UserException(
            "not all nodes caught up within " + timeoutS + " s: " + String.join("; ", late));
      }
      if (System.nanoTime() - noticeNs >= 0) {
        // A node that is still restarting is no cause for alarm, so only a timeout gives details.
        print.accept("Waiting up to " + timeoutS + " s for all nodes to catch up");
        noticeNs = deadlineNs + 1;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
    }
  }

  static boolean areEqual(final List<AdminClient.Hash> hashes) {
    return hashes.stream().map(AdminClient.Hash::hash).distinct().count() == 1;
  }

  private static void addLaggingNodes(
      final List<AdminClient.Hash> hashes, final List<String> late) {
    final long newest =
        hashes.stream()
            .filter(Objects::nonNull)
            .mapToLong(AdminClient.Hash::appliedThrough)
            .max()
            .orElse(0);
    for (int i = 0; i < hashes.size(); i++) {
      final AdminClient.Hash hash = hashes.get(i);
      if (hash != null && hash.appliedThrough() < newest) {
        late.add(
            String.format(
                "node %s has applied through instance %s of %s",
                i + 1, hash.appliedThrough(), newest));
      }
    }
  }
}
