package io.synod.acceptance.system;

import static io.synod.acceptance.system.Release.CURRENT;
import static io.synod.acceptance.system.Release.EARLIER;
import static io.synod.acceptance.system.UpgradeHosts.ARCHIVER;
import static io.synod.acceptance.system.UpgradeHosts.NODES;
import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.synod.cli.CommandRun;
import io.synod.paxos.AgreedSettings;
import io.synod.server.common.Membership;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.ChildJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a cluster of the earlier release to this build as upgrade.md says, and then restores the
 * earlier release's archive as backup.md says. The clients and the feed subscribers of both
 * releases stay connected throughout the upgrade, and every answered command must be there once.
 */
@Tag("slow")
@Tag("upgrade")
@Timeout(1200)
@EnabledIfSystemProperty(
    named = "synod.test.earlier",
    matches = ".+",
    disabledReason = "needs the earlier release, which .ci/full upgrade builds")
class ReleaseUpgradeTest {
  private static final String PATIENCE = " --timeout 3m";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final AnsweredCommands answered = new AnsweredCommands();
  private UpgradeHosts hosts;
  private UpgradeLoad load;
  private Path archive;
  private Membership original;

  @Test
  void shouldKeepEveryAnsweredCommandThroughAnUpgradeARollbackAndARestore() throws Exception {
    archive = directory.resolve("archive");
    final Path earlierArchive = directory.resolve("earlier-archive");
    try (UpgradeHosts started = new UpgradeHosts(directory)) {
      hosts = started;
      try (UpgradeLoad clients = new UpgradeLoad(answered, hosts::checkAlive)) {
        load = clients;
        startEarlierRelease();
        upgradeNodes();
        upgradeArchiver(earlierArchive);
        activateFormat();
        load.finish(List.of());
        checkNodes();
        awaitArchived(archive);
        hosts.stop(ARCHIVER);
        hosts.run(CURRENT, "archive verify " + archive + hosts.application());
      }
      restore(earlierArchive);
      useRestoredCluster();
    } catch (final Exception | AssertionError e) {
      throw new AssertionError(e + "\n" + RunbookHosts.logs(directory), e);
    }
    System.out.print(Files.readString(directory.resolve("commands.log")));
  }

  private void startEarlierRelease() throws Exception {
    hosts.init();
    for (final int id : NODES) {
      hosts.startNode(id, EARLIER, " --set bootstrap=true");
    }
    awaitMembers(EARLIER);
    original = hosts.membership();
    load.start(EARLIER, hosts.cluster(), directory);
    load.start(CURRENT, hosts.cluster(), directory);
    load.awaitProgress();
    hosts.startArchiver(EARLIER, archive);
    // Node 2 has a snapshot and a log when it is upgraded, and node 1 may have only a log.
    takeSnapshot(2);
    polling(200)
        .alias("the cluster is healthy")
        .until(() -> hosts.attempt(CURRENT, "status" + hosts.operator()).exitCode() == 0);
    hosts.run(CURRENT, "backup " + directory.resolve("backup") + hosts.operator());
    awaitArchived(archive);
  }

  private void upgradeNodes() throws Exception {
    restart(1, CURRENT);
    lead(1);
    lead(2);
    final long snapshot = takeSnapshot(1);
    lead(1);

    restart(1, EARLIER);
    assertTrue(hosts.metric(1, Metric.SNAPSHOT_INSTANCE) >= snapshot, "the snapshot is unused");
    assertEquals(0, hosts.metric(1, Metric.SNAPSHOTS_FETCHED), "the snapshot was replaced");
    lead(1);

    restart(1, CURRENT);
    restart(2, CURRENT);
    lead(3);
    lead(2);
    final String premature = activation(original.formatVersion() + 1) + " --timeout 3s";
    assertNotEquals(
        0, hosts.attempt(CURRENT, premature).exitCode(), "an old node lacks the format");

    restart(3, CURRENT);
    lead(3);
    assertEquals(original.formatVersion(), hosts.membership().formatVersion());
  }

  /** The earlier archiver need not read a new format, so it is replaced before the activation. */
  private void upgradeArchiver(final Path copy) throws Exception {
    awaitArchived(archive);
    hosts.stop(ARCHIVER);
    assertEquals("", ChildJvm.run(List.of("cp", "-a", archive + "", copy + ""), directory));
    hosts.startArchiver(CURRENT, archive);
  }

  /** If this build has no new format, the activation succeeds and changes nothing. */
  private void activateFormat() throws Exception {
    hosts.run(CURRENT, "version list" + hosts.operator());
    hosts.run(CURRENT, activation(AgreedSettings.HIGHEST_FORMAT_VERSION) + PATIENCE);
    load.awaitProgress();

    // Node 1 restarts from a snapshot in the new format, and node 2 from a log that has both.
    takeSnapshot(1);
    for (final int id : List.of(1, 2)) {
      restart(id, CURRENT);
      lead(id);
    }
    awaitMembers(EARLIER);
    final Membership upgraded = hosts.membership();
    assertEquals(AgreedSettings.HIGHEST_FORMAT_VERSION, upgraded.formatVersion());
    original
        .settings()
        .forEach((name, value) -> assertEquals(value, upgraded.settings().get(name), name));
  }

  private void restore(final Path source) throws Exception {
    final long archived = lastInstance(source);
    NODES.forEach(hosts::terminate);
    NODES.forEach(hosts::stop);
    Files.move(hosts.cluster().resolve("data"), directory.resolve("old-data"));
    final String edit = "sed -i 's/^cluster.id=.*/cluster.id=8/' cluster/*/*.properties";
    assertEquals("", ChildJvm.run(List.of("sh", "-c", edit), directory));
    final Set<String> hashes = new HashSet<>();
    for (final int id : NODES) {
      final String report =
          hosts.run(
              CURRENT, "restore --from " + source + " " + hosts.settings(id) + hosts.application());
      assertEquals(archived, Long.parseLong(find("(?m)^instance +([0-9]+)", report)));
      hashes.add(find("full hash +([0-9a-f]+)", report));
      hosts.startNode(id, CURRENT, "");
    }
    assertEquals(1, hashes.size(), hashes::toString);
    awaitMembers(CURRENT);
    answered.discardAfter(archived);
  }

  private void useRestoredCluster() throws Exception {
    final List<Long> restored = hosts.commands();
    answered.assertExactlyOnceIn("the restored cluster", restored);
    try (UpgradeLoad clients = new UpgradeLoad(answered, hosts::checkAlive)) {
      clients.start(EARLIER, hosts.cluster(), directory);
      clients.awaitProgress();
      clients.finish(restored);
    }
    checkNodes();
  }

  private void restart(final int id, final Release release) throws Exception {
    hosts.run(release, "members ok-to-stop --config " + hosts.settings(id) + PATIENCE);
    hosts.stop(id);
    hosts.startNode(id, release, "");
    awaitMembers(release);
    load.awaitProgress();
  }

  private void awaitMembers(final Release release) throws Exception {
    hosts.run(release, "members wait" + hosts.operator() + PATIENCE);
  }

  /** Makes a node serve every client. */
  private void lead(final int id) {
    whileLeading(id, load::awaitProgress);
  }

  private void checkNodes() {
    for (final int id : NODES) {
      whileLeading(id, () -> answered.assertExactlyOnceIn("node " + id, hosts.commands()));
    }
  }

  /** A busy machine may fail the transfer or cause an election, so this tries again. */
  private void whileLeading(final int id, final Runnable action) {
    polling(200)
        .alias("node " + id + " leads")
        .until(
            () -> {
              if (hosts.metric(id, Metric.IS_LEADER) != 1) {
                hosts.attempt(CURRENT, "leader transfer --to " + id + hosts.operator());
                return false;
              }
              action.run();
              return hosts.metric(id, Metric.IS_LEADER) == 1;
            });
  }

  /** Only a follower takes a snapshot on request. */
  private long takeSnapshot(final int id) throws Exception {
    lead(id % NODES.size() + 1);
    final String report =
        hosts.run(CURRENT, "snapshot take " + hosts.address(id) + hosts.operator());
    return Long.parseLong(find("instance ([0-9]+)", report));
  }

  private String activation(final int version) {
    return "version activate " + version + " --format" + hosts.operator();
  }

  /** Waits until an archive holds every command that has been answered. */
  private void awaitArchived(final Path source) {
    final long instance = answered.lastInstance();
    polling(500)
        .alias("instance " + instance + " is archived")
        .until(() -> lastInstance(source) >= instance);
  }

  /** Returns -1 if the archiver has not written anything yet. */
  private long lastInstance(final Path source) throws Exception {
    final CommandRun listing = hosts.attempt(CURRENT, "archive list " + source + " --json");
    return listing.exitCode() != 0
        ? -1
        : JsonParser.parseString(listing.out()).getAsJsonObject().get("lastInstance").getAsLong();
  }

  private static String find(final String regex, final String text) {
    final Matcher matcher = Pattern.compile(regex).matcher(text);
    assertTrue(matcher.find(), text);
    return matcher.group(1);
  }
}
