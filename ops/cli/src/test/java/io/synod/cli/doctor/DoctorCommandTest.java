package io.synod.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.CommandRun;
import io.synod.cli.doctor.Finding.Verdict;
import io.synod.net.tls.Identity;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.internal.config.NodeConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DoctorCommandTest {
  @TempDir private Path root;

  @Test
  void shouldReportACertificateThatPeersWouldRefuse() {
    final NodeConfig.Builder builder = settings("1=127.0.0.1:9000").set("profile", "small");
    final Path files =
        new TemporaryAuthority(root, 1)
            .issue(Identity.Role.MEMBER, "127.0.0.1:9000", Duration.ofDays(-1));
    TemporaryAuthority.settingsOf(files).forEach(builder::set);
    final NodeConfig node = builder.build();
    final StringWriter out = new StringWriter();
    DoctorCommand.print(
        new NodeChecks(node, new SystemFiles(root), 2, null).findings(), new PrintWriter(out));
    assertTrue(out.toString().contains("expired at"), out.toString());
  }

  @Test
  void shouldFindWhatCostsLatency() throws IOException {
    write("sys/devices/system/cpu/isolated", "\n");
    write("sys/devices/system/cpu/cpufreq/policy0/scaling_governor", "powersave\n");
    write("sys/devices/system/cpu/online", "0-15\n");
    write("sys/devices/system/cpu/cpu3/cpuidle/state1/latency", "2\n");
    write("sys/devices/system/cpu/cpu3/cpuidle/state2/latency", "133\n");
    write("sys/devices/system/clocksource/clocksource0/current_clocksource", "hpet\n");
    write("sys/kernel/mm/transparent_hugepage/enabled", "[always] madvise never\n");
    write("proc/swaps", "Filename Type Size\n/swap file 1024\n");
    write("proc/sys/net/core/rmem_max", "212992\n");
    write("proc/sys/net/core/wmem_max", "212992\n");
    write("proc/sys/net/ipv4/tcp_congestion_control", "bbr\n");
    write("proc/sys/net/ipv4/tcp_slow_start_after_idle", "1\n");
    write("proc/sys/kernel/sched_autogroup_enabled", "1\n");

    final Map<String, Verdict> found = verdicts(16);

    assertEquals(Verdict.GOOD, found.remove("cores"));
    assertEquals(Verdict.GOOD, found.remove("autogroup scheduling"), "enough cores for all");
    assertEquals(Verdict.CHANGE, verdicts(2).get("autogroup scheduling"));
    assertEquals(Verdict.GOOD, found.remove("timer tick"), "no core is isolated");
    assertEquals(10, found.size());
    found.forEach((subject, verdict) -> assertEquals(Verdict.CHANGE, verdict, subject));
  }

  @Test
  void shouldRecommendNothingOnATunedHost() throws IOException {
    write("sys/devices/system/cpu/isolated", "2-5\n");
    write("sys/devices/system/cpu/nohz_full", "2-5\n");
    write("sys/devices/system/cpu/cpufreq/policy0/scaling_governor", "performance\n");
    write("sys/devices/system/cpu/online", "0-15\n");
    write("sys/devices/system/cpu/cpu3/cpuidle/state1/latency", "2\n");
    write("sys/devices/system/cpu/cpu3/cpuidle/state2/latency", "133\n");
    write("sys/devices/system/cpu/cpu3/cpuidle/state2/disable", "1\n");
    write("sys/devices/system/clocksource/clocksource0/current_clocksource", "tsc\n");
    write("sys/kernel/mm/transparent_hugepage/enabled", "always [madvise] never\n");
    write("proc/swaps", "Filename Type Size\n");
    write("proc/sys/net/core/rmem_max", "4194304\n");
    write("proc/sys/net/core/wmem_max", "4194304\n");
    write("proc/sys/net/ipv4/tcp_congestion_control", "cubic\n");
    write("proc/sys/net/ipv4/tcp_slow_start_after_idle", "0\n");

    verdicts(16).forEach((subject, verdict) -> assertEquals(Verdict.GOOD, verdict, subject));
  }

  @Test
  void shouldCountIsolatedCores() throws IOException {
    write("sys/devices/system/cpu/isolated", "2-3\n");
    assertEquals(4, new SystemFiles(root).cores(2));
  }

  @Test
  void shouldFindWhatDisturbsAnIsolatedCore() throws IOException {
    write("sys/devices/system/cpu/isolated", "1,3\n");
    write("sys/devices/system/cpu/nohz_full", "0-2\n");
    write(
        "proc/interrupts",
        """
                   CPU0       CPU1       CPU2       CPU3
          24:       100          7        100          5  PCI-MSI 1 eth0
         LOC:      9999       9999       9999       9999  Local timer interrupts
        """);

    assertEquals(Verdict.CHANGE, verdicts(16).get("timer tick"));
    assertEquals(12, new HostChecks(new SystemFiles(root), 16).interrupts());
  }

  @Test
  void shouldCheckSettingsAgainstTheHost() throws IOException {
    write("sys/devices/system/cpu/isolated", "2-5\n");
    write("sys/class/net/eth7/device/numa_node", "1\n");
    write("sys/devices/system/node/node1/cpulist", "2-9\n");

    assertEquals(
        List.of(Verdict.GOOD, Verdict.GOOD, Verdict.GOOD, Verdict.GOOD),
        verdicts(16, 9000, "3", "busy-spin", "8192"));
    write("proc/self/status", "Name:\tjava\nCpus_allowed_list:\t0-1,6-9\n");
    assertEquals(Verdict.GOOD, verdicts(16, 9000, "3", "busy-spin", "8192").get(0));
    assertEquals(Verdict.CHANGE, verdicts(16, 9000, "10", "yield", "8192").get(0));
    assertEquals(
        List.of(Verdict.CHANGE, Verdict.CHANGE, Verdict.CHANGE, Verdict.CHANGE),
        verdicts(2, 1500, "0", "busy-spin", "8192"));
    assertEquals(
        List.of(Verdict.GOOD, Verdict.GOOD, Verdict.CHANGE, Verdict.CHANGE),
        verdicts(16, 9000, "2", "yield", "1408"));
  }

  @Test
  void shouldFindSettingsThatAddLatency() throws IOException {
    write("sys/devices/system/cpu/isolated", "2-5\n");
    final NodeConfig.Builder node = settings("1=127.0.0.1:9000");
    assertEquals(Collections.nCopies(3, Verdict.GOOD), own(node.build()));

    final NodeConfig.Builder slow = settings("1=127.0.0.1:9000,2=127.0.0.1:9100");
    slow.set("driver.mode", "dedicated").set("term.length", "268435456");
    slow.set("durability", "durable");
    assertEquals(List.of(Verdict.GOOD, Verdict.CHANGE, Verdict.UNKNOWN), own(slow.build()));
    write("sys/devices/system/cpu/isolated", "3-15\n");
    assertEquals(Verdict.CHANGE, own(slow.build()).get(0));
  }

  private NodeConfig.Builder settings(final String members) {
    return NodeConfig.builder()
        .set("cluster.id", "1")
        .set("node.id", "1")
        .set("members", members)
        .set("data.dir", root.toString());
  }

  private List<Verdict> own(final NodeConfig node) {
    return new NodeChecks(node, new SystemFiles(root), 16, null)
        .findings().stream().map(Finding::verdict).skip(4).limit(3).toList();
  }

  @Test
  void shouldKnowTheFileSystemsWithLargeFolios() {
    assertEquals(Verdict.GOOD, HostChecks.fileSystem("xfs", "6.6.0").verdict());
    assertEquals(Verdict.CHANGE, HostChecks.fileSystem("xfs", "5.15.0").verdict());
    assertEquals(Verdict.GOOD, HostChecks.fileSystem("ext4", "6.16.1-generic").verdict());
    assertEquals(Verdict.CHANGE, HostChecks.fileSystem("ext4", "6.8.0").verdict());
    assertEquals(Verdict.CHANGE, HostChecks.fileSystem("tmpfs", "6.18.0").verdict());
    assertTrue(HostChecks.fileSystem("btrfs", "6.18.0").advice().contains("a full disk"));
  }

  @Test
  void shouldWantMemoryForAeronsBuffers() {
    assertEquals(Verdict.GOOD, HostChecks.sharedMemory("tmpfs", 4L << 30).verdict());
    assertEquals(Verdict.CHANGE, HostChecks.sharedMemory("tmpfs", 64 << 20).verdict());
    assertEquals(Verdict.CHANGE, HostChecks.sharedMemory("ext4", 4L << 30).verdict());
    assertEquals(Verdict.CHANGE, HostChecks.sharedMemory("", 0).verdict());
  }

  @Test
  void shouldReportUnknownIfTheHostHasNoData() {
    final Map<String, Verdict> found = verdicts(2);

    assertEquals(Verdict.CHANGE, found.get("cores"));
    assertEquals(Verdict.UNKNOWN, found.get("frequency"));
    assertEquals(Verdict.UNKNOWN, found.get("clock"));
  }

  @Test
  void shouldProbeTheRealHost() {
    final CommandRun run = CommandRun.of("doctor", root.toString());

    assertTrue(run.out().contains("fsync p50"), run::out);
    assertTrue(run.out().matches("(?s).*cryptography +(OpenSSL|the JDK).*"), run::out);
    assertTrue(run.out().contains("was paused for up to"), run::out);
    assertEquals(run.out().contains("-> ") ? 1 : 0, run.exitCode());
    assertEquals(0, root.toFile().list().length);
  }

  private List<Verdict> verdicts(
      final int cores,
      final int longestDatagram,
      final String cpu,
      final String idle,
      final String mtu) {
    final NodeConfig.Builder node = settings("1=127.0.0.1:9000");
    node.set("cpu", cpu).set("idle.strategy", idle).set("mtu", mtu);
    return new NodeChecks(
            node.build(),
            new SystemFiles(root),
            cores,
            new NodeChecks.Card("eth7", longestDatagram))
        .findings().stream().map(Finding::verdict).limit(4).toList();
  }

  private Map<String, Verdict> verdicts(final int cores) {
    return new HostChecks(new SystemFiles(root), cores)
        .findings().stream().collect(Collectors.toMap(Finding::subject, Finding::verdict));
  }

  private void write(final String path, final String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), text);
  }
}
