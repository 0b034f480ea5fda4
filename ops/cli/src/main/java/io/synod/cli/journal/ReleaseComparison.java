package io.synod.cli.journal;

import io.synod.api.Application;
import io.synod.cli.message.MessagePrinter;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.SnapshotDigest;
import io.synod.server.internal.statemachine.SnapshotHash;
import java.util.List;
import java.util.Objects;

/**
 * Applies a history to two releases of an application in step, and finds the first call after which
 * their messages or their states differ.
 *
 * <p>A hash of the whole state costs as much as a snapshot, so the first pass compares the states
 * rarely. After a difference, each further pass compares them more often, from the last call at
 * which they were equal. A difference in state that disappears again between two samples is not
 * found.
 */
final class ReleaseComparison {
  /** One release of the application, with the printer of its messages. */
  record Release(Application application, MessagePrinter printer) {}

  private static final int FIRST_STRIDE = 1 << 18;
  private static final int NARROWING = 64;

  private final ClusterHistory history;
  private final ReplayStart start;
  private final Moment to;
  private final Release first;
  private final Release second;
  private long equalThrough;
  private long calls;
  private long failures;
  private String difference;
  private boolean hasSameBytes;

  ReleaseComparison(
      final ClusterHistory history,
      final ReplayStart start,
      final Moment to,
      final Release first,
      final Release second) {
    this.history = history;
    this.start = start;
    this.to = to;
    this.first = first;
    this.second = second;
  }

  /** Describes the first difference, or returns null if there is none. */
  String run() {
    for (int stride = FIRST_STRIDE; stride >= 1; stride /= NARROWING) {
      pass(stride);
      if (difference == null) {
        break;
      }
    }
    return difference;
  }

  /** Returns the number of calls that the last pass has compared. */
  long calls() {
    return calls;
  }

  /** Returns how many of those calls have failed in both releases, if there is no difference. */
  long failures() {
    return failures;
  }

  /** Whether the final snapshots are equal byte for byte, if there is no difference. */
  boolean hasSameBytes() {
    return hasSameBytes;
  }

  private void pass(final int stride) {
    final Transcript one = new Transcript(history, start, first.application());
    final Transcript other = new Transcript(history, start, second.application());
    final boolean isSameHash =
        one.replay().machine().declaration().maxVersion()
            == other.replay().machine().declaration().maxVersion();
    for (final Transcript each : List.of(one, other)) {
      each.afterCall(
          step -> {
            if (step.number > equalThrough && step.number % stride == 0) {
              step.state = state(each.replay(), isSameHash);
            }
          });
    }
    final boolean[] isEqual = {true};
    start.play(
        history,
        to,
        (instance, buffer, offset, length) -> {
          isEqual[0] =
              compare(
                  one.apply(instance, buffer, offset, length),
                  other.apply(instance, buffer, offset, length));
          return isEqual[0];
        });
    failures = one.replay().failures();
    if (isEqual[0] && state(one.replay(), isSameHash) != state(other.replay(), isSameHash)) {
      difference = "the final states differ";
    }
    hasSameBytes = difference == null && bytes(one.replay()) == bytes(other.replay());
  }

  private static long bytes(final LogReplay replay) {
    return SnapshotHash.ofBytes(replay.machine(), replay.applier().applicationVersion());
  }

  /** Both lists have the same calls up to the first difference in state, which includes timers. */
  private boolean compare(final List<Transcript.Step> ones, final List<Transcript.Step> others) {
    for (int i = 0; i < Math.min(ones.size(), others.size()); i++) {
      final Transcript.Step one = ones.get(i);
      final Transcript.Step other = others.get(i);
      final boolean isSameOutput =
          one.input.equals(other.input)
              && one.outputs.equals(other.outputs)
              && (one.failure == null) == (other.failure == null);
      if (!isSameOutput || !Objects.equals(one.state, other.state)) {
        final StringBuilder lines = new StringBuilder();
        lines.append(isSameOutput ? "the states" : "the messages").append(" first differ at\n");
        one.appendHeading(lines, first.printer());
        one.appendOutcome(lines, "- ", first.printer());
        other.appendOutcome(lines, "+ ", second.printer());
        difference = lines.toString();
        return false;
      }
      calls = one.number;
      if (one.state != null) {
        equalThrough = one.number;
      }
    }
    if (ones.size() != others.size()) {
      difference = "the numbers of calls differ after call " + calls;
    }
    return ones.size() == others.size();
  }

  /** Code of another version may hash differently, but must save the active version's format. */
  private static long state(final LogReplay replay, final boolean isSameHash) {
    final SnapshotDigest bytes =
        SnapshotDigest.save(replay.machine(), replay.applier().applicationVersion(), () -> {});
    final long machineHash = isSameHash ? replay.machine().stateHash() : 0;
    return bytes.with(CommandApplier.stateHash(machineHash, replay.applier().systemHash()));
  }
}
