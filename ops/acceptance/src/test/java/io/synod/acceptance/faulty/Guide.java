package io.synod.acceptance.faulty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.acceptance.faulty.FaultyLedger.Hashed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The table in faulty-services.md, from which the tests take the outcomes that they expect. */
final class Guide {
  private static final Path PAGE =
      Path.of(System.getProperty("synod.project"), "engine/docs/guides/faulty-services.md");

  private Guide() {}

  /** Returns one cell of the row that describes a service, with "stops" made more precise. */
  static String cell(final Mistake mistake, final Hashed hashed, final String column)
      throws IOException {
    final List<List<String>> table =
        Files.readAllLines(PAGE).stream()
            .filter(line -> line.startsWith("| "))
            .map(line -> List.of(line.substring(2).split(" \\| ?")))
            .toList();
    final List<List<String>> rows =
        table.stream().filter(row -> row.get(0).equals(rowOf(mistake))).toList();
    assertEquals(1, rows.size(), "the rows for " + mistake.label());
    final String cell = rows.get(0).get(table.get(0).indexOf(column));
    return cell.equals("stops") ? stopOf(mistake, hashed).label() : cell;
  }

  private static String rowOf(final Mistake mistake) {
    return switch (mistake) {
      case NONE, REORDERED_MAP -> "none, or a map that loads in another order";
      case EMPTY_SNAPSHOT, RESET_FIELD, IGNORED_FIELD, OUTLIVING_STATE ->
          "a snapshot that omits state";
      case ADDING_LOAD -> "a load that does not clear the old state";
      case THROWING_SAVE, THROWING_LOAD, CHANGED_CODE -> mistake.label();
    };
  }

  /** As the text above the table says, a state hash finds a faulty snapshot when it is loaded. */
  private static Outcome stopOf(final Mistake mistake, final Hashed hashed) {
    return switch (mistake) {
      case THROWING_LOAD -> Outcome.LOAD_FAILS;
      case CHANGED_CODE -> Outcome.REPLAY_STOPS;
      default -> hashed == Hashed.OUTPUT_AND_STATE ? Outcome.LOAD_FAILS : Outcome.REPLAY_STOPS;
    };
  }
}
