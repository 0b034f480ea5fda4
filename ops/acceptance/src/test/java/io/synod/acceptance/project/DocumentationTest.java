package io.synod.acceptance.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.HtmlBlock;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.text.TextContentRenderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the links and the code samples of every Markdown page.
 *
 * <p>Each Java or XML block must follow a comment such as {@code <!-- source: pom.xml -->} and be
 * an excerpt of that file, so the documentation shows only code that the build compiles and runs.
 * The comparison ignores indentation and blank lines. A line with only an ellipsis in a comment
 * skips any number of lines.
 */
class DocumentationTest {
  private static final Path PROJECT = Path.of(System.getProperty("synod.project"));
  private static final Path DOC = PROJECT.resolve("engine/docs");
  private static final Pattern SOURCE = Pattern.compile("<!-- source: (\\S+) -->");
  private static final String ELLIPSIS = "(?m)^\\s*(// \\.\\.\\.|<!-- \\.\\.\\. -->)\\s*$";

  static List<Path> pages() throws IOException {
    final List<Path> pages = new ArrayList<>(List.of(PROJECT.resolve("README.md")));
    for (final String directory : List.of(".github", "bench", "engine", "ops")) {
      try (Stream<Path> files = Files.walk(PROJECT.resolve(directory))) {
        files
            .filter(file -> file.toString().endsWith(".md"))
            .filter(file -> !PROJECT.relativize(file).toString().contains("target/"))
            .sorted()
            .forEach(pages::add);
      }
    }
    return pages;
  }

  @ParameterizedTest
  @MethodSource("pages")
  void shouldHaveWorkingLinksAndCompiledSamples(final Path page) {
    assertEquals(List.of(), new Page(page).problems(), page.toString());
  }

  @Test
  void shouldListEveryPageInTheIndex() throws IOException {
    final Path index = DOC.resolveSibling("README.md");
    final List<Path> missing = new ArrayList<>(pages());
    missing.removeIf(page -> !page.startsWith(DOC));
    new Page(index).links.forEach(link -> missing.remove(index.resolveSibling(link)));
    assertEquals(List.of(), missing);
  }

  @Test
  void shouldReportBrokenLinksAndSamples(@TempDir final Path directory) throws IOException {
    final String text =
        """
        # The `first` heading

        [a](#the-first-heading) [b](#second) [c](other.md)

        ```java
        int i;
        ```

        <!-- source: pom.xml -->
        ```xml
        <nonsense/>
        ```
        """;
    assertEquals(
        List.of(
            "broken link: #second",
            "broken link: other.md",
            "the sample has no source comment: int i;",
            "the sample is not in pom.xml: <nonsense/>"),
        new Page(Files.writeString(directory.resolve("page.md"), text)).problems());
    assertTrue(isExcerpt("a\n// ...\n d", "a\nb\nc\nd"));
    assertFalse(isExcerpt("d\n// ...\na", "a\nb\nc\nd"));
  }

  private static boolean isExcerpt(final String sample, final String source) {
    List<String> rest = lines(source);
    for (final String part : sample.split(ELLIPSIS, -1)) {
      final List<String> wanted = lines(part);
      final int index = Collections.indexOfSubList(rest, wanted);
      if (index < 0) {
        return false;
      }
      rest = rest.subList(index + wanted.size(), rest.size());
    }
    return true;
  }

  private static List<String> lines(final String text) {
    return text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
  }

  private static String read(final Path file) {
    try {
      return Files.readString(file);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The links, heading anchors and code samples of one page. */
  private static final class Page extends AbstractVisitor {
    private final Path file;
    private final List<String> links = new ArrayList<>();
    private final List<String> anchors = new ArrayList<>();
    private final List<FencedCodeBlock> samples = new ArrayList<>();

    Page(final Path file) {
      this.file = file;
      Parser.builder().build().parse(read(file)).accept(this);
    }

    @Override
    public void visit(final Link link) {
      links.add(link.getDestination());
      visitChildren(link);
    }

    @Override
    public void visit(final Image image) {
      links.add(image.getDestination());
    }

    /** Derives the anchor as GitHub does. */
    @Override
    public void visit(final Heading heading) {
      final String text = TextContentRenderer.builder().build().render(heading).strip();
      anchors.add(text.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-'));
    }

    @Override
    public void visit(final FencedCodeBlock block) {
      if (List.of("java", "xml").contains(block.getInfo())) {
        samples.add(block);
      }
    }

    List<String> problems() {
      final List<String> problems = new ArrayList<>();
      links.stream().filter(this::isBroken).forEach(link -> problems.add("broken link: " + link));
      for (final FencedCodeBlock sample : samples) {
        final String source = sourceOf(sample);
        final String firstLine = lines(sample.getLiteral()).get(0);
        if (source == null) {
          problems.add("the sample has no source comment: " + firstLine);
        } else if (!isExcerpt(sample.getLiteral(), read(PROJECT.resolve(source)))) {
          problems.add("the sample is not in " + source + ": " + firstLine);
        }
      }
      return problems;
    }

    /** Links to other sites are not followed, because the build must work offline. */
    private boolean isBroken(final String link) {
      if (link.startsWith("https://")) {
        return false;
      }
      final String[] parts = link.split("#", 2);
      final Path target = parts[0].isEmpty() ? file : file.resolveSibling(parts[0]);
      return !Files.exists(target)
          || (parts.length == 2 && !new Page(target).anchors.contains(parts[1]));
    }

    private static String sourceOf(final Node sample) {
      if (sample.getPrevious() instanceof HtmlBlock comment) {
        return SOURCE
            .matcher(comment.getLiteral())
            .results()
            .map(match -> match.group(1))
            .findFirst()
            .orElse(null);
      }
      return null;
    }
  }
}
