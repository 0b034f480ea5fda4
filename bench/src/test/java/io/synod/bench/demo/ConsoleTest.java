package io.synod.bench.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.load.Await;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.process.Shell;
import io.synod.cli.ChildProcess;
import io.synod.net.tls.Identity;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.JavascriptException;
import org.openqa.selenium.WindowType;

/**
 * Uses the console in headless Chromium against the node processes of {@code synod demo --console}.
 * Screenshots of the steps are left in {@code target/console}.
 */
@Tag("slow")
@Tag("browser")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class ConsoleTest {
  private static final String READ_TOKEN = "a-read-only-token-for-the-console-test";
  private static final String MARKUP = "<img src=x id=injected>";
  private static final Pattern ADDRESS = Pattern.compile("Console: (\\S+)");
  private static final Pattern LEADER = Pattern.compile("Node (\\d) leads");
  private static final String ROWS = "#members tr:has([data-role=follower]) ";

  @TempDir private Path directory;

  private final int port = TestPorts.cluster();

  @Test
  void shouldShowAndOperateAClusterThroughAFailover() throws Exception {
    final Path readToken = Files.writeString(directory.resolve("read-token"), READ_TOKEN);
    Files.setPosixFilePermissions(readToken, PosixFilePermissions.fromString("rw-------"));

    try (Browser browser = new Browser();
        ChildProcess demo =
            startDemo(
                List.of(),
                "--rate=500",
                "--set=idle.strategy=back-off",
                "--set=election.timeout.ms=600",
                "--set=admin.read.token.file=" + readToken)) {
      final String demoAddress = awaitAddress(demo);
      browser.emulate(1280, 900, "light");
      // The page comes from node 1, which later becomes the leader and is killed.
      browser.driver.get("https://127.0.0.1:" + (port + 1) + "/");
      signIn(browser);
      checkPanels(browser);
      operate(browser);
      failOver(browser, demoAddress);
      loseQuorum(browser, demo);

      final List<ProcessHandle> nodes = nodes(demo);
      demo.terminate();
      browser.await("#verdict", "No connection\\s+.* stale");
      browser.await("#member-2.stale", "last seen \\d+ s ago");
      demo.awaitEnd(60);
      assertFalse(nodes.stream().anyMatch(ProcessHandle::isAlive), "a node outlived the demo");
      // The browser logs every request that fails, but nothing else may have gone wrong.
      assertEquals(
          List.of(),
          browser.problems().stream().filter(line -> !line.contains("Failed to load")).toList());
    }
  }

  /** As under Compose, the browser reaches one node under another name, and no member's address. */
  @Test
  void shouldShowAndOperateEveryMemberThroughOneNode() throws Exception {
    final String token = "an-admin-token-for-the-console-test";
    final Path tokenFile = Files.writeString(directory.resolve("token"), token);
    Files.setPosixFilePermissions(tokenFile, PosixFilePermissions.fromString("rw-------"));
    final Map<String, String> settings =
        Map.of(
            "profile", "small", "election.timeout.ms", "2000", "admin.token.file", "" + tokenFile);
    final String rules = "MAP tunnel:443 127.0.0.1:" + (port + 1) + ", MAP * ~NOTFOUND";

    try (LoopbackCluster cluster =
            LoopbackCluster.processesWithTls(
                directory, port, settings, List.of("--application=exchange"));
        Browser browser = new Browser("--host-resolver-rules=" + rules)) {
      Await.until("the nodes", 120, () -> LoopbackCluster.IDS.stream().allMatch(cluster::isReady));
      browser.emulate(1280, 1100, "light");
      browser.driver.get("https://tunnel/");
      browser.await("#verdict", "Token required");
      browser.submit("#read-token", token);
      for (final int id : LoopbackCluster.IDS) {
        browser.await(
            "#member-" + id + ":not(.stale)", "Ready[^$]*iB\\s+\\d+%\\s+(none|[\\d.]+ .?s)");
        browser.await("#events", "Node " + id + "\\s+became ready");
      }
      browser.await("#metrics", "exchange_commands_total outcome=accepted\\s+0 0/s");

      // The action must reach the member of the row, and not the node that relays it.
      final int follower = leader(browser) == 2 ? 3 : 2;
      browser.click("#member-" + follower + " .transfer");
      assertEquals("", browser.text("#action-token-field"), "the sign-in has given the token");
      browser.click("#action-confirm");
      browser.await("#toast", "Node " + follower + " is now the leader");
      browser.click("#member-" + (5 - follower) + " .snapshot");
      browser.click("#action-confirm");
      browser.await("#events", "Node " + (5 - follower) + "\\s+saved the snapshot");

      checkRepeatedWarnings(browser);
      checkArchive(browser, cluster);
      checkWaitingNode(browser, cluster);
    }
  }

  @Test
  void shouldFollowTheNextDemoInTheSameTab() throws Exception {
    try (Browser browser = new Browser()) {
      for (int run = 0; run < 2; run++) {
        try (ChildProcess demo =
            startDemo(List.of(), "--rate=100", "--set=idle.strategy=back-off")) {
          if (run == 0) {
            browser.driver.get(awaitAddress(demo));
          }
          browser.await("#verdict", "leads");
          demo.terminate();
          demo.awaitEnd(60);
          browser.await("#verdict", "No connection");
        }
      }
    }
  }

  /** Node 1 warns about each of these requests, and alternates between two kinds of warning. */
  private void checkRepeatedWarnings(final Browser browser) throws Exception {
    for (int i = 1; i <= 3; i++) {
      browser.driver.executeScript("return fetch('/v1/state-hash').then(() => 0)");
      browser.driver.executeScript("return fetch('/relay/" + i + "/v1/status').then(() => 0)");
    }
    browser.await("#events", "GET /relay/3/v1/status from [0-9.]+ · \\d+ times? before");
    assertEquals(1, browser.text("#events").lines().filter(l -> l.contains("/relay/")).count());
  }

  private void checkArchive(final Browser browser, final LoopbackCluster cluster) throws Exception {
    final List<String> arguments =
        List.of(
            "archive",
            "run",
            "--to=" + directory.resolve("archive"),
            "--work-dir=" + directory,
            "--identity=" + cluster.identity(Identity.Role.ARCHIVER, "archiver"));
    try (ChildProcess archiver =
        ChildProcess.start(
            "the archiver", directory.resolve("archiver.log"), List.of(), arguments)) {
      browser.await("#members-note", "archive lag \\d+ s, \\d+ instance");
      archiver.checkAlive();
      screenshot(browser, "relayed");
    }
  }

  private void checkWaitingNode(final Browser browser, final LoopbackCluster cluster)
      throws Exception {
    cluster.kill(3);
    browser.await("#member-3", "Unreachable");
    Directories.delete(directory.resolve("node-3"));
    cluster.start(3, "--supervised", "--set=bootstrap=false");
    browser.await("#member-3", "Not ready\\s+Waits, .* run synod members replace 3");
    browser.await("#verdict", "Degraded\\s+Node 3 is not ready");
    screenshot(browser, "waiting");
    checkNarrow(browser, "narrow-waiting");
  }

  /** Takes the screenshot of the README. Run it on an idle machine. */
  @Test
  @EnabledIfSystemProperty(named = "synod.screenshot", matches = "true")
  void shouldTakeTheScreenshot() throws Exception {
    // The build limits its child processes to the first compiler, which would distort the figures.
    try (Browser browser = new Browser();
        ChildProcess demo = startDemo(List.of("env", "-u", "JDK_JAVA_OPTIONS"))) {
      final String address = awaitAddress(demo);
      TimeUnit.SECONDS.sleep(20);
      browser.emulate(1440, 1070, "dark");
      browser.driver.get(address);
      TimeUnit.SECONDS.sleep(25);
      browser.click("#kill");
      TimeUnit.SECONDS.sleep(37);
      browser.await("#failover", "restarted and caught up");
      browser.await("#verdict", "Healthy");
      browser.screenshot(Path.of("../engine/docs/console.png"));
    }
  }

  private void signIn(final Browser browser) throws Exception {
    browser.await("#verdict", "Token required");
    browser.submit("#read-token", "wrong");
    browser.await("#sign-in-error", "rejected");
    screenshot(browser, "sign-in");
    browser.submit("#read-token", READ_TOKEN);
    browser.await("#verdict", "Healthy.*\\s+Node \\d leads, and the cluster tolerates 1 failure");

    browser.click("#forget");
    browser.await("#verdict", "Token required");
    browser.submit("#read-token", READ_TOKEN);
    browser.await("#verdict", "leads");
    assertEquals(
        0L,
        browser.driver.executeScript("return document.querySelectorAll('.period.down').length"));

    // A token must also be judged if the answers take longer than a round of polls.
    browser.click("#forget");
    browser.await("#verdict", "Token required");
    browser.driver.executeScript(
        "const direct = fetch; window.fetch = (...all) =>"
            + " new Promise(go => setTimeout(go, 1000)).then(() => direct(...all))");
    browser.submit("#read-token", "wrong");
    browser.await("#sign-in-error", "rejected");
    browser.submit("#read-token", READ_TOKEN);
    browser.await("#verdict", "leads");
  }

  private void checkPanels(final Browser browser) throws Exception {
    browser.problems();
    browser.driver.navigate().refresh();
    browser.await("#throughput-legend", "Commands/s [1-9]");
    browser.await("#latency-legend", "p99.9 [0-9.]+ [µm]s");
    browser.await("#stages", "First vote\\s+[0-9.]+ [µm]s");
    for (int id = 1; id <= LoopbackCluster.NODES; id++) {
      browser.await("#events", "Node " + id + "\\s");
    }
    assertEquals(List.of(), browser.problems());
    assertEquals(
        List.of("127.0.0.1"),
        browser.driver.executeScript(
            "const requests = performance.getEntriesByType('resource');"
                + " return [...new Set(requests.map(each => new URL(each.name).hostname))]"));

    // The nodes' events quote the path of the data directory, which contains markup.
    browser.await("#events", MARKUP);
    assertEquals(null, browser.driver.executeScript("return document.getElementById('injected')"));
    assertThrows(
        JavascriptException.class,
        () -> browser.driver.executeScript("document.body.innerHTML = '<b>'"));
    browser.problems();
  }

  private void operate(final Browser browser) throws Exception {
    browser.click(ROWS + ".snapshot");
    browser.submit("#admin-token", "wrong");
    browser.await("#action-error", "rejected this token");
    screenshot(browser, "wrong-token");
    browser.submit("#admin-token", READ_TOKEN);
    browser.await("#action-error", "read token does not allow");
    browser.submit("#admin-token", Files.readString(data().resolve("admin-token")).strip());
    browser.await("#toast", "has a snapshot of instance [1-9]");
    browser.await("#events [data-kind=snapshot]", "snapshot");

    if (leader(browser) == 1) {
      transfer(browser, 2);
    }
    transfer(browser, 1);
  }

  private void transfer(final Browser browser, final int id) throws InterruptedException {
    browser.click("#member-" + id + " .transfer");
    browser.click("#action-confirm");
    browser.await("#toast", "Node " + id + " is now the leader");
    browser.await("#member-" + id + " .badge", "Leader");
  }

  private void failOver(final Browser browser, final String demoAddress) throws Exception {
    final String nodeTab = browser.driver.getWindowHandle();
    final String demoTab = browser.driver.switchTo().newWindow(WindowType.TAB).getWindowHandle();
    browser.emulate(1440, 958, "light");
    browser.driver.get(demoAddress);
    browser.await("#depth .bid", "\\d+\\.\\d\\d\\s+\\d");
    browser.await("#trades", "\\d+\\.\\d\\d\\s+\\d");
    browser.await("#verdict", "Healthy");
    browser.click("#kill");
    browser.await("#failover", "took over. The client waited [0-9.]+ m?s");
    // This is node 1, unless a pause of the machine has caused another election.
    final String killed = browser.text("#failover").replaceAll("(?s).*Node (\\d) was.*", "$1");

    browser.driver.switchTo().window(nodeTab);
    browser.await("#verdict", "Degraded\\s+Node " + killed + " is unreachable.* leads");
    browser.await("#member-" + killed + ".stale", "–\\s+Unreachable");
    screenshot(browser, "degraded");
    checkNarrow(browser, "narrow");
    browser.emulate(1280, 900, "dark");
    browser.await("#verdict", "Healthy");
    browser.await("#events", "Node " + killed + "\\s+stopped answering");

    browser.driver.switchTo().window(demoTab);
    browser.await("#failover", "restarted and caught up");
    screenshot(browser, "demo");
    checkNarrow(browser, "narrow-demo");
    browser.driver.close();
    browser.driver.switchTo().window(nodeTab);
  }

  private void loseQuorum(final Browser browser, final ChildProcess demo) throws Exception {
    final List<ProcessHandle> suspended = nodes(demo).subList(0, 2);
    try {
      for (final ProcessHandle node : suspended) {
        Shell.run("kill -s STOP $1", node.pid());
      }
      browser.await("#verdict", "Unavailable\\s+.*Nodes \\d and \\d are unreachable");
      browser.await("#members", "Not ready\\s+\\w+ \\w+");
      screenshot(browser, "unavailable");
    } finally {
      for (final ProcessHandle node : suspended) {
        Shell.run("kill -s CONT $1", node.pid());
      }
    }
    browser.await("#verdict", "leads");
  }

  private void checkNarrow(final Browser browser, final String name) throws IOException {
    browser.emulate(375, 2300, "light");
    screenshot(browser, name);
    assertEquals(
        List.of(),
        browser.driver.executeScript(
            "return [...document.querySelectorAll('html, .card')]"
                + ".filter(each => each.scrollWidth > each.clientWidth).map(each => each.innerText)"));
  }

  private static int leader(final Browser browser) throws InterruptedException {
    browser.await("#verdict", LEADER.pattern());
    final Matcher matcher = LEADER.matcher(browser.text("#verdict"));
    return matcher.find() ? Integer.parseInt(matcher.group(1)) : leader(browser);
  }

  private static void screenshot(final Browser browser, final String name) throws IOException {
    browser.screenshot(Path.of("target", "console", name + ".png"));
  }

  private static List<ProcessHandle> nodes(final ChildProcess demo) {
    final List<ProcessHandle> nodes =
        ProcessHandle.of(demo.pid()).orElseThrow().children().toList();
    assertEquals(LoopbackCluster.NODES, nodes.size());
    return nodes;
  }

  private Path data() {
    return directory.resolve(Boolean.getBoolean("synod.screenshot") ? "demo" : MARKUP);
  }

  private ChildProcess startDemo(final List<String> launcher, final String... options) {
    final List<String> arguments =
        new ArrayList<>(List.of("demo", "--console", "--port=" + port, "--data=" + data()));
    arguments.addAll(List.of(options));
    return ChildProcess.start(
        "the demo", directory.resolve("demo.log"), launcher, List.of(), arguments);
  }

  private String awaitAddress(final ChildProcess demo) throws InterruptedException {
    Await.until(
        "the address of the console",
        120,
        () -> {
          demo.checkAlive();
          return ADDRESS.matcher(output()).find();
        });
    final Matcher matcher = ADDRESS.matcher(output());
    assertTrue(matcher.find());
    return matcher.group(1);
  }

  private String output() {
    try {
      return Files.readString(directory.resolve("demo.log"));
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
