package io.synod.bench.report;

import io.synod.cli.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/**
 * Writes the output of a benchmark scenario. Text and tables go to the console at once. {@link
 * #save} also writes them as Markdown and HTML, with the plots and a JSON file of the results.
 */
public final class Report {
  private static final List<Extension> EXTENSIONS = List.of(TablesExtension.create());

  private final String name;
  private final String title;
  private final Path directory;
  private final PrintWriter console;
  private final StringBuilder body = new StringBuilder();
  private final Map<String, Object> conditions = new LinkedHashMap<>(HostInfo.describe());
  private final Map<String, Object> results = new LinkedHashMap<>();

  /**
   * Starts an empty report.
   *
   * @param name the base name of its files.
   * @param directory an existing directory; an earlier report of the same name is overwritten.
   */
  public Report(
      final String name, final String title, final Path directory, final PrintWriter console) {
    this.name = name;
    this.title = title;
    this.directory = directory;
    this.console = console;
    results.put("conditions", conditions);
  }

  /** Prints a line to the console only. */
  public void progress(final String line) {
    console.println(line);
  }

  public void text(final String paragraph) {
    progress(paragraph);
    markdown(paragraph);
  }

  /** Adds a block to the page only. */
  public void markdown(final String block) {
    body.append(block).append("\n\n");
  }

  /**
   * Adds an image to the page, and returns the file to which the caller must write it. If the JRE
   * has no fonts, the page gets a note instead, and writing a plot does nothing.
   */
  public Path plot(final String fileName, final String description) {
    if (Fonts.ARE_AVAILABLE) {
      markdown("![" + description + "](" + fileName + ")");
    } else if (conditions.put("warning", Fonts.MISSING) == null) {
      progress(Fonts.MISSING);
    }
    return directory.resolve(fileName);
  }

  /** Records a condition of the run, such as a setting. The host is recorded automatically. */
  public void condition(final String key, final Object value) {
    conditions.put(key, value);
  }

  public Map<String, Object> conditions() {
    return Map.copyOf(conditions);
  }

  /** Adds a value to the JSON results. */
  public void result(final String key, final Object value) {
    results.put(key, value);
  }

  /** Empties the page, so that a scenario can write it again with more results. */
  public void clearPage() {
    body.setLength(0);
  }

  /** Writes the Markdown, HTML and JSON files. May be called repeatedly during a long run. */
  public void save() throws IOException {
    final StringBuilder markdown = new StringBuilder("# " + title + "\n\n");
    markdown.append(body).append("## Conditions\n\n");
    conditions.forEach((key, value) -> markdown.append("- " + key + ": " + value + "\n"));
    Files.writeString(directory.resolve(name + ".md"), markdown);
    Json.write(directory.resolve(name + ".json"), results);

    final String html =
        HtmlRenderer.builder()
            .extensions(EXTENSIONS)
            .build()
            .render(Parser.builder().extensions(EXTENSIONS).build().parse(markdown.toString()));
    final Path page = directory.resolve(name + ".html");
    try (InputStream stream = Report.class.getResourceAsStream("page.html")) {
      final String template = new String(stream.readAllBytes(), StandardCharsets.UTF_8);
      Files.writeString(page, template.replace("{{title}}", title).replace("{{body}}", html));
    }
    progress("page: " + page.toUri());
  }
}
