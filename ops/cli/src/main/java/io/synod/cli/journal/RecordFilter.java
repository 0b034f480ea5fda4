package io.synod.cli.journal;

import io.synod.paxos.Ballot;
import io.synod.server.internal.storage.journal.RecordKind;
import io.synod.server.internal.storage.journal.tools.JournalRecord;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that select which records {@code dump} prints. */
final class RecordFilter {
  @Option(
      names = "--instances",
      paramLabel = "A[..B]",
      converter = RangeConverter.class,
      description = "Only values of these instances. A.. means A and all later ones.")
  private Range instances;

  @Option(
      names = "--ballot",
      paramLabel = "ROUND.NODE",
      converter = BallotConverter.class,
      description =
          "Only records of this ballot. After a configuration change, ballots have the form"
              + " CONFIGURATION:ROUND.NODE.")
  private Long ballot;

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      split = ",",
      description =
          "Only records of these kinds, separated by commas: segment, promise, vote,"
              + " learned, chosen.")
  private List<RecordKind> kinds = List.of();

  @Option(
      names = "--session",
      paramLabel = "ID",
      description = "Only the commands of this session.")
  private Long session;

  private Set<RecordKind> kindSet;

  /** An inclusive range of instances. */
  record Range(long first, long last) {}

  /** Returns whether a record's header passes the filter. */
  boolean isWanted(final JournalRecord record) {
    if (kindSet == null) {
      kindSet = kinds.isEmpty() ? EnumSet.allOf(RecordKind.class) : EnumSet.copyOf(kinds);
    }
    final long instance = record.instance();
    return kindSet.contains(record.kind())
        && (instances == null || (instance >= instances.first && instance <= instances.last))
        && (ballot == null || record.ballot() == ballot)
        && (session == null || record.kind().hasValue());
  }

  /** Returns whether the commands of a session pass the filter. */
  boolean isWanted(final long sessionId) {
    return session == null || session == sessionId;
  }

  /** Returns whether the filter selects only values that contain a command of one session. */
  boolean isOfSession() {
    return session != null;
  }

  /** Parses A, A.. or A..B. */
  static final class RangeConverter implements ITypeConverter<Range> {
    private static final String DOTS = "..";

    @Override
    public Range convert(final String text) {
      final int dots = text.indexOf(DOTS);
      final String last = dots < 0 ? text : text.substring(dots + DOTS.length());
      try {
        final Range range =
            new Range(
                Long.parseLong(dots < 0 ? text : text.substring(0, dots)),
                last.isEmpty() ? Long.MAX_VALUE : Long.parseLong(last));
        if (range.first >= 1 && range.last >= range.first) {
          return range;
        }
      } catch (final NumberFormatException e) {
        throw new TypeConversionException(
            "'" + text + "' is not a range of instances such as 5, 5.. or 5..9");
      }
      throw new TypeConversionException(
          "'" + text + "' is not a range of instances: it must start at 1 or later, and ascend");
    }
  }

  /** Parses ROUND.NODE or CONFIGURATION:ROUND.NODE. */
  static final class BallotConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(final String text) {
      final int colon = text.indexOf(':');
      final int dot = text.indexOf('.');
      try {
        return Ballot.of(
            colon < 0 ? 1 : Integer.parseInt(text.substring(0, colon)),
            Long.parseLong(text.substring(colon + 1, Math.max(colon + 1, dot))),
            Integer.parseInt(text.substring(dot + 1)));
      } catch (final IllegalArgumentException e) {
        throw new TypeConversionException("'" + text + "' is not a ballot such as 3.1");
      }
    }
  }
}
