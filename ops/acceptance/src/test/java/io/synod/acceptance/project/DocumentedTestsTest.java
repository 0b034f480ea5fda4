package io.synod.acceptance.project;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the table in which the storage page maps each guarantee to the tests that show it. */
class DocumentedTestsTest {
  private static final Path PROJECT = Path.of(System.getProperty("synod.project"));
  private static final Pattern TEST_CLASS = Pattern.compile("`(\\w+Test)`");

  @Test
  void shouldNameExistingTestsForEveryStorageGuarantee() throws IOException {
    final Set<String> files = fileNames();
    final List<String> rows =
        Files.readAllLines(PROJECT.resolve("engine/docs/internals/storage.md")).stream()
            .dropWhile(line -> !line.equals("| guarantee | tests |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .toList();

    assertFalse(rows.isEmpty(), "the table of guarantees is missing");
    for (final String row : rows) {
      final List<String> tests =
          TEST_CLASS.matcher(row).results().map(match -> match.group(1)).toList();
      assertFalse(tests.isEmpty(), "no test is named in " + row);
      tests.forEach(test -> assertTrue(files.contains(test + ".java"), test + " does not exist"));
    }
  }

  private static Set<String> fileNames() throws IOException {
    try (Stream<Path> files = Files.walk(PROJECT)) {
      return files.map(file -> String.valueOf(file.getFileName())).collect(toSet());
    }
  }
}
