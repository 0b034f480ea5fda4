package io.synod.cli.members;

import com.google.gson.JsonObject;
import io.synod.cli.AdminClient;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import io.synod.cli.status.ClusterFinder;
import io.synod.cli.status.ClusterView;
import io.synod.net.protocol.Endpoint;
import io.synod.server.common.Membership;
import io.synod.server.internal.replica.membership.ChangeRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.time.Duration;
import org.agrona.CloseHelper;

/**
 * Sends one change to whichever node leads, and repeats it until the outcome is known. Every
 * attempt has the same request id, so the change takes effect at most once.
 */
public final class ChangeRun implements AutoCloseable {
  private static final long RETRY_INTERVAL_MS = 100;
  private static final int PERCENT = 100;

  private final ClusterFinder finder;

  private final boolean waitsForMembers;
  private final PrintWriter out;
  private final PrintWriter err;
  private Membership shown;
  private String obstacle = "";
  private TaskProgress catchUp;

  /** Whether an earlier attempt may have been proposed. */
  private boolean isInDoubt;

  /** Whether the leader has answered that no further attempt can succeed. */
  private boolean isRefused;

  /**
   * Prepares a run.
   *
   * @param out receives the changes of the configuration as they are seen.
   * @param err receives what the run is waiting for.
   */
  public ChangeRun(
      final ClusterFinder finder,
      final boolean waitsForMembers,
      final PrintWriter out,
      final PrintWriter err) {
    this.finder = finder;

    this.waitsForMembers = waitsForMembers;
    this.out = out;
    this.err = err;
  }

  /**
   * Returns the configuration in which the change is in effect, or null if the outcome remains
   * unknown.
   *
   * @throws UserException if the change is rejected.
   */
  public ClusterView apply(final ChangeRequest request, final Duration timeout)
      throws InterruptedException {
    final long startNs = System.nanoTime();
    shown = finder.find().membership();
    final int firstNumber = shown.number();
    while (true) {
      final ClusterView leader = finder.leader().orElse(null);
      if (leader == null) {
        report(finder.describeProblems());
      } else {
        show(leader.membership());
        final ClusterView result = send(leader, request);
        if (isRefused) {
          return giveUp();
        }
        if (result != null) {
          show(result.membership());
          if (shown.number() == firstNumber) {
            out.println("configuration " + firstNumber + " already has this change");
          }
          return result;
        }
      }
      if (Duration.ofNanos(System.nanoTime() - startNs).compareTo(timeout) >= 0) {
        return giveUp();
      }
      Thread.sleep(RETRY_INTERVAL_MS);
      finder.refresh();
    }
  }

  @Override
  public void close() {
    CloseHelper.close(catchUp);
    catchUp = null;
  }

  private ClusterView giveUp() {
    if (!isInDoubt) {
      throw new UserException(
          (isRefused ? "the change was rejected: " : "gave up after --timeout: ") + obstacle);
    }
    close();
    err.println(
        (isRefused
                ? "synod: an earlier attempt may have taken effect, so see synod members list: "
                : "synod: the outcome is unknown, so repeat this command later: ")
            + obstacle);
    return null;
  }

  /** Returns null if the request must be repeated. */
  private ClusterView send(final ClusterView leader, final ChangeRequest request)
      throws InterruptedException {
    try {
      final JsonObject answer = finder.client().changeMembers(leader.endpoint(), request);
      if (!answer.has("error")) {
        return ClusterView.parse(leader.endpoint(), answer);
      }
      final String error =
          answer.get("error").getAsString().replace("--join SEED", "--join " + leader.seed());
      switch (answer.has("reason") ? answer.get("reason").getAsString() : "") {
        case "not-leader" -> obstacle = error;
        case "outcome-unknown" -> {
          isInDoubt = true;
          report(error);
        }
        case "not-ready" -> onNotReady(leader.endpoint(), error);
        default -> {
          isRefused = true;
          obstacle = error;
        }
      }
    } catch (final IOException e) {
      if (!(e instanceof ConnectException)) {
        isInDoubt = true;
      }
      report(leader.endpoint() + ": " + AdminClient.describe(e));
    }
    return null;
  }

  private void onNotReady(final Endpoint leader, final String error) throws InterruptedException {
    // A leader that is cut off also rejects, so this answer does not end a doubt.
    if (!waitsForMembers && !isInDoubt) {
      throw new UserException("the change was rejected: " + error);
    }
    try {
      final Membership membership = ClusterView.probe(finder.client(), leader).membership();
      show(membership);
      report(error);
      membership.statuses().values().stream()
          .filter(status -> !status.isCaughtUp())
          .mapToLong(
              status ->
                  PERCENT * status.appliedThrough() / (status.appliedThrough() + status.lag()))
          .min()
          .ifPresent(this::showCatchUp);
    } catch (final IOException e) {
      report(error);
    }
  }

  private void showCatchUp(final long percent) {
    if (catchUp == null) {
      catchUp = TaskProgress.ofSteps("catch-up", PERCENT);
    }
    catchUp.to(percent);
  }

  /** Prints an obstacle, unless it differs from the last one only in a lag. */
  private void report(final String text) {
    if (!text.replaceAll("by [0-9]+", "").equals(obstacle.replaceAll("by [0-9]+", ""))) {
      close();
      err.println("waiting: " + text);
    }
    obstacle = text;
  }

  private void show(final Membership membership) {
    if (membership.number() > shown.number()) {
      close();
      out.println(
          "configuration "
              + membership.number()
              + ": "
              + String.join(", ", Differences.between(shown, membership)));
      shown = membership;
    }
  }
}
