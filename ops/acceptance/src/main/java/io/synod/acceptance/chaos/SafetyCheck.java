package io.synod.acceptance.chaos;

import io.synod.cli.UserException;
import io.synod.simulator.internal.history.History;
import io.synod.simulator.internal.history.LinearizabilitySearch;
import io.synod.simulator.internal.history.LogOrderCheck;
import io.synod.simulator.internal.history.SearchResult;
import io.synod.verification.workload.KeyValueMachine;
import io.synod.verification.workload.KeyValueModel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The verdict of the checkers on a round.
 *
 * @param violations one message for each checker that found a violation.
 * @param isSearchDecided false if the search gave up. The check against the log is always complete.
 */
record SafetyCheck(List<String> violations, boolean isSearchDecided) {
  private static final long MAX_SEARCH_STEPS = 2_000_000;

  /** Checks the history against the nodes' applied logs, and again without trusting the logs. */
  static SafetyCheck of(
      final ClientHistories clients,
      final Path directory,
      final List<Integer> nodes,
      final UpgradeCheck upgrade)
      throws IOException {
    final History history = clients.toHistory();
    final List<String> violations = new ArrayList<>();
    try {
      final List<AppliedCommands.Entry> log = AppliedCommands.merge(directory, nodes);
      Stream.of(
              new LogOrderCheck(KeyValueMachine::new)
                  .check(history, log.stream().map(AppliedCommands.Entry::command).toList()),
              checkSessions(log),
              upgrade.check(log, clients.events()))
          .flatMap(Optional::stream)
          .forEach(violation -> violations.add("safety violation: " + violation));
    } catch (final UserException e) {
      violations.add("safety violation: " + e.getMessage());
    }
    final SearchResult search =
        new LinearizabilitySearch<>(new KeyValueModel(), MAX_SEARCH_STEPS).search(history);
    if (search.violation() != null) {
      violations.add("safety violation: " + search.violation());
    }
    return new SafetyCheck(violations, search.verdict() != SearchResult.Verdict.UNDECIDED);
  }

  /** A client must keep one session for the whole round. */
  private static Optional<String> checkSessions(final List<AppliedCommands.Entry> log) {
    final Map<Long, Long> sessions = new HashMap<>();
    for (final AppliedCommands.Entry entry : log) {
      final long first =
          sessions.computeIfAbsent(entry.command().session(), client -> entry.session());
      if (first != entry.session()) {
        return Optional.of("a client has lost session " + first + " before " + entry);
      }
    }
    return Optional.empty();
  }
}
