package io.synod.acceptance.project;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the files outside the Maven reactor state the version of the root POM. */
class VersionTest {
  private static final Path PROJECT = Path.of(System.getProperty("synod.project"));

  @ParameterizedTest
  @CsvSource({
    "engine/examples/tutorial/pom.xml, synod-parent</artifactId>\\s*<version>(.*)<",
    "engine/parent/pom.xml, synod-[a-z]+</artifactId>\\s*<version>(.*)<",
    "ops/dist/src/compose/compose.yaml, IMAGE:-synod:(.*)}",
    "ops/dist/src/helm/synod/Chart.yaml, appVersion: (.*)"
  })
  void shouldUseTheSameVersion(final String file, final String regex) throws IOException {
    assertEquals(List.of(version()), find(PROJECT.resolve(file), regex), file);
  }

  /** The parent POM of users' projects cannot inherit these from the root POM. */
  @ParameterizedTest
  @ValueSource(strings = {"junit.version", "sbe.version", "slf4j.version", "jvm.flags.base"})
  void shouldGiveUsersTheSameLibrariesAndFlags(final String property) throws IOException {
    final String regex = "<" + property + ">(.*)<";
    assertEquals(
        find(PROJECT.resolve("pom.xml"), regex),
        find(PROJECT.resolve("engine/parent/pom.xml"), regex));
  }

  /** These formats do not know Maven's suffix for a build between releases. */
  @ParameterizedTest
  @CsvSource({
    "engine/clients/c/CMakeLists.txt, Synod VERSION (\\S+)",
    "engine/clients/python/pyproject.toml, (?m)^version = \"(.*)\"",
    "ops/dist/src/helm/synod/Chart.yaml, (?m)^version: (.*)"
  })
  void shouldUseTheSameNumber(final String file, final String regex) throws IOException {
    assertEquals(
        List.of(version().replace("-SNAPSHOT", "")), find(PROJECT.resolve(file), regex), file);
  }

  @Test
  void shouldNameOnlyArtifactsOfThisVersionInTheDocumentation() throws IOException {
    final String version = version();
    for (final Path page : DocumentationTest.pages()) {
      for (final String named : find(page, "synod[a-z_-]*[:-](\\d+\\.\\d+\\.\\d+(-SNAPSHOT)?)")) {
        assertEquals(version, named, page.toString());
      }
    }
  }

  private static String version() throws IOException {
    return find(PROJECT.resolve("pom.xml"), "<version>(.*)<").get(0);
  }

  private static List<String> find(final Path file, final String regex) throws IOException {
    return Pattern.compile(regex)
        .matcher(Files.readString(file))
        .results()
        .map(match -> match.group(1))
        .distinct()
        .toList();
  }
}
