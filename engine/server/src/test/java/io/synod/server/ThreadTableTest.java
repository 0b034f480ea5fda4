package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.server.internal.node.host.InProcessCluster;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keeps the tables of threads on the architecture page true. */
class ThreadTableTest {
  private static final Path PAGE =
      Path.of(System.getProperty("synod.project"), "engine/docs/internals/architecture.md");
  private static final Pattern NAME = Pattern.compile("`(synod-[\\w-]+)`");

  private final Set<Thread> before = Thread.getAllStackTraces().keySet();

  @Test
  void shouldListExactlyTheThreadsOfARunningNode(@TempDir final Path directory) throws IOException {
    final String page = Files.readString(PAGE);
    final List<String> standing = namesIn(page, "| may wait for | thread |");
    final List<String> occasional = namesIn(page, "| thread | task |");
    try (TestCluster cluster =
        new TestCluster(
            InProcessCluster.Mode.OWN_THREADS,
            directory,
            TestPorts.reserve(),
            node ->
                node.feedMaxBytes(16 << 20).set("durability", "durable").set("profile", "small"),
            "server",
            "server")) {
      cluster.startAll(2);

      // The admin API is in another module.
      standing.stream()
          .filter(name -> !name.startsWith("synod-http"))
          .forEach(
              name ->
                  cluster.await(
                      name, () -> running().stream().anyMatch(each -> each.matches(name))));

      assertEquals(
          List.of(),
          running().stream()
              .filter(each -> standing.stream().noneMatch(each::matches))
              .filter(each -> occasional.stream().noneMatch(each::matches))
              .toList());
    }
  }

  /** Returns a pattern for each thread in the table that has the given heading. */
  private static List<String> namesIn(final String page, final String heading) {
    final int start = page.indexOf(heading);
    return NAME.matcher(page.substring(start, page.indexOf("\n\n", start)))
        .results()
        .map(name -> name.group(1).replaceAll("ID|PEER|PORT", "[0-9]+").replace("HOST", ".+"))
        .toList();
  }

  private List<String> running() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread))
        .map(Thread::getName)
        .filter(name -> name.startsWith("synod-"))
        .toList();
  }
}
