package io.synod.bench.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.load.Await;
import io.synod.bench.process.LoopbackCluster;
import io.synod.cli.ChildProcess;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses the console on clusters that a user has created, and that have no admin token. */
@Tag("slow")
@Tag("browser")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class InitialisedConsoleTest {
  private static final String MARK = "GET /v1/state-hash";

  @TempDir private Path directory;

  private final int port = TestPorts.cluster();
  private final List<ChildProcess> nodes = new ArrayList<>();

  @AfterEach
  void stopNodes() {
    nodes.forEach(ChildProcess::close);
  }

  @Test
  void shouldCheckCertificatesAndShowCommandsAfterAPlainInit() throws Exception {
    final Path cluster = directory.resolve("cluster");
    final Path operator = cluster.resolve("operator");
    final String hosts =
        LoopbackCluster.IDS.stream()
            .map(id -> "127.0.0.1:" + port(id))
            .collect(Collectors.joining(","));
    synod(
        "init",
        "" + cluster,
        "--hosts=" + hosts,
        "--set=profile=small",
        "--set=election.timeout.ms=5000");

    try (Browser browser =
        Browser.trusting(operator.resolve("browser-ca.crt"), directory.resolve("home"))) {
      LoopbackCluster.IDS.forEach(id -> start(cluster.resolve("node-" + id + "/node.properties")));
      awaitPage(browser, "https://127.0.0.1:" + (port + 1) + "/");
      browser.driver.get("https://other:" + (port + 1) + "/");
      browser.await("body", "ERR_CERT_COMMON_NAME_INVALID");
      browser.driver.get("https://127.0.0.1:" + (port + 1) + "/");
      browser.await("#verdict", "Token required");
      browser.submit("#read-token", Files.readString(operator.resolve("read.token")).strip());
      browser.await("#verdict", "Healthy");

      final String follower = "#members tr:has([data-role=follower]) ";
      runShownCommand(browser, follower + ".snapshot", operator);
      browser.await("#events", "saved the snapshot");
      final String command = runShownCommand(browser, follower + ".transfer", operator);
      final int leader = Integer.parseInt(command.replaceAll(".*--to=(\\d).*", "$1"));
      browser.await("#verdict", "Node " + leader + " leads");
      checkHeadline(browser, leader);
    }
  }

  /** A developer deletes the data and starts again, first with the same cluster id. */
  @Test
  void shouldNotMixClustersThatHadTheSameAddress() throws Exception {
    try (Browser browser = new Browser()) {
      startSingleNode(1);
      awaitPage(browser, "http://127.0.0.1:" + (port + 1) + "/");
      for (final int nextId : List.of(1, 2)) {
        browser.await("#verdict", "leads");
        browser.driver.executeScript("return fetch('/v1/state-hash').then(() => 0)");
        browser.await("#events", MARK);
        // The log of the former cluster must be the longer one.
        synod("settings", "set", "max.command.length=2048", "--nodes=127.0.0.1:" + port);
        browser.await("#members-note", "Configuration 2");
        nodes.get(nodes.size() - 1).kill();
        browser.await("#verdict", "No connection");
        Directories.delete(directory.resolve("data"));
        startSingleNode(nextId);
        browser.await("#verdict", "leads");
        browser.await("#events", "(?s)^(?!.*" + MARK + ").*became ready");
        browser.await("#members-note", "Configuration 1");
        assertFalse(browser.text("#events").contains("stopped answering"));
      }
    }
  }

  /**
   * After a leader fails, its followers name it until the election, and the probe has not answered.
   * The test prolongs that moment by failing the browser's requests.
   */
  private void checkHeadline(final Browser browser, final int leader) throws InterruptedException {
    browser.driver.executeScript(
        "const direct = fetch, lost = new RegExp(arguments[0]); window.fetch = (url, options) =>"
            + " lost.test(url) ? Promise.reject(new TypeError()) : direct(url, options)",
        ":" + (port(leader) + 1) + "/v1/|/relay/" + leader + "/|/v1/members");
    browser.await(
        "#verdict", "Node " + leader + " is unreachable. Node " + leader + " was the leader");
    assertEquals("–", browser.text("#member-" + leader + " .badge"));
  }

  private String runShownCommand(final Browser browser, final String button, final Path operator)
      throws Exception {
    browser.click(button);
    browser.await("#action", "the node has no admin.token.file");
    assertEquals("", browser.text("#action-token-field") + browser.text("#action-confirm"));
    browser.screenshot(Path.of("target", "console", "command.png"));
    final String command = browser.text("#action-command");
    browser.click("#action-cancel");
    synod(
        command.replaceFirst("^synod ", "").replace("cluster/operator", "" + operator).split(" "));
    return command;
  }

  private void startSingleNode(final int clusterId) throws Exception {
    final List<String> settings =
        List.of(
            "cluster.id=" + clusterId,
            "node.id=1",
            "members=1=127.0.0.1:" + port,
            "data.dir=" + directory.resolve("data"),
            "profile=small");
    start(Files.write(directory.resolve("node.properties"), settings));
  }

  private void start(final Path settings) {
    final List<String> arguments =
        List.of("node", "" + settings, "--set=bootstrap=true", "--application=exchange");
    nodes.add(
        ChildProcess.start(
            "a node",
            directory.resolve(nodes.size() + ".log"),
            LoopbackCluster.JVM_FLAGS,
            arguments));
  }

  private void awaitPage(final Browser browser, final String address) throws InterruptedException {
    Await.until(
        "the admin API",
        120,
        () -> {
          nodes.forEach(ChildProcess::checkAlive);
          try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port + 1)) {
            return socket.isConnected();
          } catch (final IOException notListeningYet) {
            return false;
          }
        });
    browser.driver.get(address);
  }

  private void synod(final String... arguments) throws InterruptedException {
    try (ChildProcess command =
        ChildProcess.start(
            "synod", directory.resolve("synod.log"), List.of(), List.of(arguments))) {
      command.awaitEnd(120);
      assertTrue(command.hasSucceeded(), command::lastLines);
    }
  }

  private int port(final int id) {
    return port + (id - 1) * LoopbackCluster.PORT_STRIDE;
  }
}
