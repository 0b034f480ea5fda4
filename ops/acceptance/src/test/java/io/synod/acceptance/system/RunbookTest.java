package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Executes every {@code sh} block of the runbooks against node processes, while clients check that
 * each acknowledged command is applied exactly once and that their sessions survive.
 *
 * <p>Each page starts with three servers at 10.0.0.1 to 10.0.0.3. A block has one command per line,
 * and each must succeed. Two kinds of HTML comment direct the test:
 *
 * <ul>
 *   <li>{@code host: ADDRESS...} runs the next block on each of these hosts in turn.
 *   <li>{@code event: ...} stands for something that the page describes in words; see {@link
 *       #onEvent}.
 * </ul>
 */
@Tag("slow")
@Tag("runbooks")
@Timeout(600)
class RunbookTest {
  private static final Path PAGES =
      Path.of(System.getProperty("synod.project"), "engine/docs/operations");
  private static final Pattern STEP =
      Pattern.compile("(?ms)^<!-- (host|event): (.*?) -->$|^```sh\n(.*?)^```$");

  @TempDir private Path directory;
  private RunbookHosts hosts;
  private RunbookLoad load;
  private boolean isClusterLost;

  @ParameterizedTest
  @ValueSource(strings = {"replace-a-node.md", "resize.md", "upgrade.md", "lose-a-site.md"})
  void shouldLoseNothingIfAnOperatorFollowsThePage(final String page) throws Exception {
    final Matcher step = STEP.matcher(Files.readString(PAGES.resolve(page)));
    final List<String> blocks = new ArrayList<>();
    try (RunbookHosts started = new RunbookHosts(directory);
        RunbookLoad client = new RunbookLoad()) {
      hosts = started;
      load = client;
      hosts.bootstrap();
      load.awaitProgress(hosts);
      List<String> targets = List.of(RunbookHosts.OPERATOR);
      while (step.find()) {
        if ("event".equals(step.group(1))) {
          onEvent(step.group(2));
        } else if ("host".equals(step.group(1))) {
          targets = List.of(step.group(2).split(" "));
        } else {
          blocks.add(step.group(3));
          run(step.group(3), targets);
          targets = List.of(RunbookHosts.OPERATOR);
        }
      }
      hosts.awaitMembers();
      load.awaitProgress(hosts);
    } catch (final Exception | AssertionError e) {
      throw new AssertionError(e + "\n" + RunbookHosts.logs(directory), e);
    }
    assertFalse(blocks.isEmpty());
  }

  private void run(final String block, final List<String> targets) throws Exception {
    for (final String host : targets) {
      for (final String line : block.replace(" && ", "\n").lines().toList()) {
        hosts.run(host, line);
      }
      if (!isClusterLost) {
        load.awaitProgress(hosts);
      }
    }
  }

  private void onEvent(final String event) throws Exception {
    final List<String> words = List.of(event.split(" "));
    final List<String> named = words.subList(1, words.size());
    switch (words.get(0)) {
      case "destroy" -> {
        if (named.size() > 1) {
          // A disaster loses what no observer holds, so let the observers receive everything.
          load.stop();
          hosts.awaitSameInstance();
          isClusterLost = true;
        }
        hosts.destroy(named);
      }
      case "exited" -> {
        for (final String host : named) {
          hosts.awaitExit(host);
        }
      }
      case "join" -> {
        for (final String host : named) {
          hosts.join(host);
        }
      }
      case "await" -> hosts.awaitMembers();
      case "certify" -> hosts.certify(words.get(1), words.get(2));
      case "restored" -> {
        hosts.moveClients(words.get(1));
        hosts.awaitMembers();
        isClusterLost = false;
      }
      case "copy" -> hosts.copy(words.get(1), words.get(2), words.subList(3, words.size()));
      case "install" -> hosts.install(Integer.parseInt(words.get(2)));
      case "expect" -> load.assertVersion(Integer.parseInt(words.get(2)));
      default -> throw new IllegalArgumentException("unknown event: " + event);
    }
  }
}
