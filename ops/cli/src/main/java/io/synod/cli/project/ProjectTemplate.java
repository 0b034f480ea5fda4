package io.synod.cli.project;

import io.synod.cli.UserException;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The tutorial's project, from which new projects are copied.
 *
 * @param source the directory of its POM.
 * @param repository the Maven repository with Synod's libraries.
 */
record ProjectTemplate(Path source, Path repository) {
  private static final String PACKAGE = "com.example.ledger";
  private static final String REPOSITORY = "file:///opt/synod/maven";

  /** Finds the template of the release archive or of the checkout that the launcher belongs to. */
  static ProjectTemplate installed() {
    final String home = System.getProperty("synod.home");
    final String checkout = System.getProperty("synod.project");
    if (home != null && Files.isDirectory(Path.of(home, "template"))) {
      return new ProjectTemplate(Path.of(home, "template"), Path.of(home, "maven"));
    }
    if (home == null && checkout != null) {
      return new ProjectTemplate(
          Path.of(checkout, "engine/examples/tutorial"), Path.of(checkout, "ops/target/maven"));
    }
    throw new UserException(
        "this installation has no project template: run bin/synod of the release archive, or"
            + " ops/synod of a checkout");
  }

  /** Returns the text of each file of a new project, by its relative path. */
  Map<Path, String> files(final String name, final String packageName) throws IOException {
    final Map<String, String> replacements =
        Map.of(
            PACKAGE,
            packageName,
            "<artifactId>ledger<",
            "<artifactId>" + name + "<",
            "\"ledger\"",
            "\"" + name + "\"",
            REPOSITORY,
            repositoryUrl());
    // One pass, because a replacement may contain another placeholder.
    final Pattern placeholder =
        Pattern.compile(
            String.join("|", replacements.keySet().stream().map(Pattern::quote).toList()));
    final Map<Path, String> files = new TreeMap<>(Map.of(Path.of(".gitignore"), "target/\n"));
    try (Stream<Path> sources = Files.walk(source.resolve("src"))) {
      final Stream<Path> all = Stream.concat(Stream.of(source.resolve("pom.xml")), sources);
      for (final Path file : all.filter(Files::isRegularFile).toList()) {
        final String path = source.relativize(file).toString();
        files.put(
            Path.of(path.replace(PACKAGE.replace('.', '/'), packageName.replace('.', '/'))),
            placeholder
                .matcher(Files.readString(file))
                .replaceAll(match -> Matcher.quoteReplacement(replacements.get(match.group()))));
      }
    }
    return files;
  }

  /** Maven 3.8 decodes each escaped byte as a character, so only ASCII characters are escaped. */
  private String repositoryUrl() {
    try {
      final String path = repository.toAbsolutePath().normalize().toString();
      return new URI("file", "", path, null).toString().replace("&", "%26");
    } catch (final URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }
}
