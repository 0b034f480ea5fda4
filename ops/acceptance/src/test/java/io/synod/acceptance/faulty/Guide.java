package io.synod.acceptance.faulty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.acceptance.faulty.FaultyLedger.Hashed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The table in faulty-services.md, from which the tests take the outcomes that they expect. */
final class Guide {
  private static final Path PAGE =
      Path.of(System.getProperty("synod.project"), "engine/docs/guides/faulty-services.md");

  private Guide() {}

  /** Returns one cell of the only row that describes a service. */
  static String cell(final Mistake mistake, final Hashed hashed, final String column)
      throws IOException {
    final List<List<String>> table =
        Files.readAllLines(PAGE).stream()
            .filter(line -> line.startsWith("| "))
            .map(line -> List.of(line.substring(2).split(" \\| ?")))
            .toList();
    final Set<String> hashes = Set.of("either", hashed == Hashed.OUTPUT_AND_STATE ? "yes" : "no");
    final List<List<String>> rows =
        table.stream()
            .filter(row -> row.get(0).equals(mistake.label()) && hashes.contains(row.get(1)))
            .toList();
    assertEquals(1, rows.size(), "the rows for " + mistake.label());
    return rows.get(0).get(table.get(0).indexOf(column));
  }
}
