package io.synod.simulator;

import java.util.Locale;

/**
 * The statistics of a simulated run that passed all checks.
 *
 * @param seed the seed of the run's randomness. A shrunk run may have a different seed than its
 *     original.
 * @param fingerprint a hash of everything that happened, which is equal for equal runs.
 * @param events the number of simulated events: message deliveries, and timer wake-ups of nodes and
 *     clients.
 * @param simulatedNs the simulated duration in nanoseconds.
 * @param chosen the number of log instances that were chosen.
 * @param replies the number of commands whose replies reached their clients.
 * @param isInconclusive true if the search for a linearization of the clients' history reached its
 *     work limit. The history was then checked only against the order of the log.
 */
public record SimulationResult(
    long seed,
    long fingerprint,
    long events,
    long simulatedNs,
    int chosen,
    long replies,
    boolean isInconclusive) {
  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "seed=%d events=%,d simulated=%.3f s chosen=%,d replies=%,d hash=%016x%s",
        seed,
        events,
        simulatedNs / 1e9,
        chosen,
        replies,
        fingerprint,
        isInconclusive ? " undecided" : "");
  }
}
