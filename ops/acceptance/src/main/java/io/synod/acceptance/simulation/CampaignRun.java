package io.synod.acceptance.simulation;

import io.synod.cli.Terminal;
import io.synod.verification.campaign.Campaign;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Runs a simulation campaign and reports its progress: on a terminal as one line that is updated in
 * place, and otherwise as periodic lines.
 */
final class CampaignRun {
  private static final int SHOWN_FAILURES = 10;
  private static final long INTERVAL_MS = 200;
  private static final long PLAIN_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
  private static final double NS_PER_SECOND = 1e9;
  private static final String ERASE = "\r\u001b[K";

  /** The progress line names a seed that has run for longer than this many seconds. */
  private static final long LONG_S = 10;

  private final PrintWriter out;
  private final Campaign campaign;
  private final long first;
  private final String options;
  private final LongFunction<String> commands;
  private final Duration duration;
  private final int columns = Terminal.columns();
  private final long startNs = System.nanoTime();
  private long plainNs = startNs;
  private int shown;

  /**
   * Creates the run.
   *
   * @param first the campaign's first seed.
   * @param options the user's options without {@code --first}, for the command that continues the
   *     campaign.
   * @param commands returns the command that repeats the run of a seed.
   * @param duration the time after which no further seed starts, or null for no limit.
   */
  CampaignRun(
      final PrintWriter out,
      final Campaign campaign,
      final long first,
      final String options,
      final LongFunction<String> commands,
      final Duration duration) {
    this.out = out;
    this.commands = commands;
    this.campaign = campaign;
    this.first = first;
    this.options = options;
    this.duration = duration;
  }

  /** Runs until the campaign ends or the thread is interrupted, and prints a summary. */
  Void run(final int threads) {
    final Thread progress = new Thread(this::show, "simulation-progress");
    progress.setDaemon(true);
    progress.start();
    boolean isStopped = false;
    try {
      campaign.run(
          threads, () -> duration != null && System.nanoTime() - startNs >= duration.toNanos());
    } catch (final InterruptedException ex) {
      isStopped = true;
    }
    progress.interrupt();
    try {
      progress.join();
    } catch (final InterruptedException ex) {
      isStopped = true;
    }
    sumUp(isStopped);
    return null;
  }

  private void sumUp(final boolean isStopped) {
    final Campaign.Totals totals = campaign.totals();
    say(statistics());
    say(String.format(Locale.ROOT, "%,d configuration changes were chosen", totals.changes()));
    say(String.format(Locale.ROOT, "trace hash of all runs %016x", totals.fingerprint()));
    if (totals.undecided() > 0) {
      say(
          String.format(
              Locale.ROOT,
              "in %,d of these runs the linearizability search was inconclusive; each of"
                  + " their histories passed the check against the log",
              totals.undecided()));
    }
    final long next = campaign.nextSeed();
    final long beyond = campaign.done() - (next - first);
    say(
        (next == first
                ? "the first seed did not finish"
                : "seeds " + first + " to " + (next - 1) + " ran")
            + (beyond > 0 ? ", and " + beyond + " later ones" : ""));
    say("to continue: ./ops/synod simulate " + options + " --first " + next);
    final List<Campaign.Failure> failures = campaign.failures();
    if (failures.isEmpty()) {
      say(isStopped ? "stopped; no violations found so far" : "no violations found");
      return;
    }
    say(String.format(Locale.ROOT, "%,d of %,d seeds failed:", failures.size(), campaign.done()));
    failures.stream().limit(SHOWN_FAILURES).forEach(failure -> say("  " + text(failure)));
    if (failures.size() > SHOWN_FAILURES) {
      say("  and " + (failures.size() - SHOWN_FAILURES) + " more, listed above");
    }
    say("add --shrink to any of these commands to get a run that is small enough to read");
  }

  private void show() {
    try {
      while (true) {
        TimeUnit.MILLISECONDS.sleep(INTERVAL_MS);
        showFailures();
        if (columns > 0) {
          final String line = statistics();
          out.print(ERASE + line.substring(0, Math.min(line.length(), columns - 1)));
          out.flush();
        } else if (System.nanoTime() - plainNs >= PLAIN_INTERVAL_NS) {
          plainNs = System.nanoTime();
          say(statistics());
        }
      }
    } catch (final InterruptedException ex) {
      // The campaign is over.
      showFailures();
    }
  }

  /** Prints each failure as soon as it is found, because a campaign may last for hours. */
  private void showFailures() {
    final List<Campaign.Failure> failures = campaign.failures();
    while (shown < failures.size()) {
      say(text(failures.get(shown++)));
    }
  }

  /** Describes a failure with the command that reproduces it. */
  private String text(final Campaign.Failure failure) {
    return commands.apply(failure.seed())
        + ": "
        + failure.violation().lines().findFirst().orElse("");
  }

  private String statistics() {
    final double seconds = (System.nanoTime() - startNs) / NS_PER_SECOND;
    final Campaign.Totals totals = campaign.totals();
    final Campaign.UnderWay oldest = campaign.oldestRunning();
    return String.format(
            Locale.ROOT,
            "%,.0f s: %,d seeds, %,d failed, %,d undecided, %,d events (%,.0f/s; %,.0f per"
                + " CPU second), %,.0f simulated s (%,.0f/s), %,d commands answered",
            seconds,
            campaign.done(),
            campaign.failures().size(),
            totals.undecided(),
            totals.events(),
            totals.events() / seconds,
            campaign.eventsPerCpuSecond(),
            totals.simulatedNs() / NS_PER_SECOND,
            totals.simulatedNs() / NS_PER_SECOND / seconds,
            totals.replies())
        + (oldest == null || oldest.seconds() < LONG_S
            ? ""
            : String.format(
                Locale.ROOT,
                "; seed %d has been running for %,d s",
                oldest.seed(),
                oldest.seconds()));
  }

  private void say(final String text) {
    if (columns > 0) {
      out.print(ERASE);
    }
    out.println(text);
  }
}
