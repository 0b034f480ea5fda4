package io.synod.admin.internal.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.node.admin.AdminResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks without a browser that the page is complete, and that nothing else can be fetched. */
class ConsoleFilesTest {
  private static final Pattern REFERENCE =
      Pattern.compile("(?:href=\"|src=\"|from '\\./)([^\"']+)");

  @Test
  void shouldServeEveryFileThatThePageRefersTo() throws IOException {
    final Set<String> visited = new HashSet<>();
    visit("", visited);
    assertTrue(visited.containsAll(List.of("uplot.js", "uplot.css", "api.js")), visited::toString);
  }

  @Test
  void shouldServeNoOtherResource() throws IOException {
    for (final String name :
        List.of("ConsoleFiles.class", "../internal/app.js", "/app.js", "none.js", "app.js/", ".")) {
      assertEquals(404, ConsoleFiles.file(name).status(), name);
    }
  }

  private static void visit(final String name, final Set<String> visited) throws IOException {
    if (visited.add(name)) {
      final AdminResponse file = ConsoleFiles.file(name);
      assertEquals(200, file.status(), name);
      assertTrue(file.headers().get("Content-Security-Policy").startsWith("default-src 'none'"));
      final Matcher references = REFERENCE.matcher(new String(file.body(), StandardCharsets.UTF_8));
      while (references.find()) {
        visit(references.group(1), visited);
      }
    }
  }
}
