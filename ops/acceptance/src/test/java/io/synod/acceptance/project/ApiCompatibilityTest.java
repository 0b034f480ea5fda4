package io.synod.acceptance.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.synod.verification.MainCode;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Compares the public API with that of the earlier release, whose built checkout the step {@code
 * api} of {@code .ci/full} provides. A break is intended if an upgrade step in the newest section
 * of the changelog names it, as in {@code `Type.member`} or {@code `Type`}.
 */
@EnabledIfSystemProperty(named = ApiCompatibilityTest.EARLIER, matches = ".+")
class ApiCompatibilityTest {
  static final String EARLIER = "synod.test.earlier";

  /** The guides also show these packages, although they belong to no library. */
  private static final Set<String> DOCUMENTED =
      Set.of(
          "io.synod.codec.journal",
          "io.synod.examples.exchange.client",
          "io.synod.examples.exchange.protocol");

  @Test
  void shouldBreakOnlyWhatHasAnUpgradeStep() throws IOException {
    final List<JApiClass> types =
        compare(Path.of(System.getProperty(EARLIER)), MainCode.PROJECT).stream()
            .filter(type -> isPublic(type.getFullyQualifiedName()))
            .toList();
    assertFalse(types.isEmpty(), "the jars have no public type");

    final Set<String> breaks = new TreeSet<>();
    types.forEach(type -> addBreaks(type, breaks));
    final String steps = upgradeSteps();
    breaks.removeIf(name -> steps.contains("`" + name + "`") || steps.contains("`" + name + "("));
    assertEquals(Set.of(), breaks, "undo these breaks, or add upgrade steps to the changelog");
  }

  private static List<JApiClass> compare(final Path earlier, final Path current)
      throws IOException {
    final JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setNoAnnotations(true);
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(jars(earlier).stream().map(Path::toString).toList());
    options.setNewClassPath(jars(current).stream().map(Path::toString).toList());
    return new JarArchiveComparator(options).compare(archives(earlier), archives(current));
  }

  private static void addBreaks(final JApiClass type, final Set<String> breaks) {
    final String name = type.getFullyQualifiedName().replaceAll(".*[.]", "").replace('$', '.');
    if (type.getNewClass().isPresent()) {
      type.getMethods().stream()
          .filter(ApiCompatibilityTest::isBroken)
          .forEach(method -> breaks.add(name + "." + method.getName()));
      type.getFields().stream()
          .filter(ApiCompatibilityTest::isBroken)
          .forEach(field -> breaks.add(name + "." + field.getName()));
    }
    final boolean isItselfBroken =
        type.getCompatibilityChanges().stream()
                .anyMatch(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
            || Stream.of(
                    type.getConstructors(), type.getInterfaces(), List.of(type.getSuperclass()))
                .flatMap(List::stream)
                .anyMatch(ApiCompatibilityTest::isBroken);
    if (isItselfBroken) {
      breaks.add(name);
    }
  }

  private static boolean isBroken(final JApiCompatibility element) {
    return !element.isBinaryCompatible() || !element.isSourceCompatible();
  }

  private static boolean isPublic(final String type) {
    final String name = type.substring(0, type.lastIndexOf('.'));
    return DOCUMENTED.contains(name)
        || (PublicApiTest.LIBRARY.matcher(name).matches() && !name.contains(".internal"));
  }

  private static String upgradeSteps() throws IOException {
    final String changelog =
        Files.readString(MainCode.PROJECT.resolve("engine/docs/reference/changelog.md"));
    final String newest = changelog.split("\n## ", 3)[1];
    return newest.substring(newest.indexOf("\n### Upgrade"));
  }

  private static List<JApiCmpArchive> archives(final Path checkout) throws IOException {
    return jars(checkout).stream()
        .filter(jar -> jar.getFileName().toString().startsWith("synod-"))
        .map(jar -> new JApiCmpArchive(jar.toFile(), ""))
        .toList();
  }

  private static List<Path> jars(final Path checkout) throws IOException {
    try (Stream<Path> files = Files.list(checkout.resolve("ops/target/lib"))) {
      return files.toList();
    }
  }
}
