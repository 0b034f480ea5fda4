package io.synod.acceptance.chaos;

import java.util.List;

/**
 * The outcome of a round, as written to its result.json.
 *
 * @param commands the acknowledged commands that were checked.
 * @param reads the answered reads that were checked.
 * @param changes the changes of the configuration that took effect.
 * @param kills the times that a node was killed.
 * @param failures empty if the round passed.
 */
record RoundResult(
    Topology topology,
    long seed,
    List<Gap> gaps,
    long commands,
    long reads,
    int changes,
    int kills,
    List<String> failures) {
  static final String FILE = "result.json";

  /** The longest gap in commits that one fault or step caused while a quorum was connected. */
  record Gap(String name, long millis) {}
}
