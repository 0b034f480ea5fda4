package io.synod.cli.doctor;

import io.synod.server.internal.config.DataVolume;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.peers.transport.TransportSettings;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the Linux configuration that {@code /proc} and {@code /sys} show. */
final class HostChecks {
  static final String CORES = "cores";

  /**
   * Busy-spinning needs a core for the node, one for a client, and others for the operating system
   * and the JVM's threads.
   */
  static final int CORES_TO_SPIN = 4;

  private static final String ISOLATED = "sys/devices/system/cpu/isolated";
  private static final String TIMER = "timer tick";
  private static final long MAX_WAKE_US = 20;
  private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,3})");

  /** Linux 6.6. */
  private static final int XFS_LARGE_FOLIOS_VERSION = 6006;

  /** Linux 6.16. */
  private static final int EXT4_LARGE_FOLIOS_VERSION = 6016;

  private static final long MIN_SHARED_MEMORY = 1L << 30;

  private final SystemFiles files;
  private final int cores;

  HostChecks(final SystemFiles files, final int cores) {
    this.files = files;
    this.cores = cores;
  }

  List<Finding> findings() {
    return List.of(
        cores(),
        isolation(),
        timerTick(),
        autogroups(),
        governor(),
        idleStates(),
        clock(),
        hugePages(),
        swap(),
        socketBuffer("rmem_max", "to receive"),
        socketBuffer("wmem_max", "to send"),
        congestionControl(),
        slowStartAfterIdle());
  }

  private Finding cores() {
    return Finding.of(
        CORES,
        cores >= CORES_TO_SPIN,
        cores + " for this process",
        "use a host with "
            + CORES_TO_SPIN
            + " or more, or keep idle.strategy=auto: busy-spin needs one core for each local"
            + " node and two more, or it starves other threads for milliseconds");
  }

  private Finding isolation() {
    final String isolated = files.text(ISOLATED).orElse("");
    if (cores < CORES_TO_SPIN && isolated.isEmpty()) {
      return Finding.good("isolated cores", "none, and none to spare");
    }
    return Finding.of(
        "isolated cores",
        !isolated.isEmpty(),
        isolated.isEmpty() ? "none" : isolated,
        "boot with isolcpus=N nohz_full=N rcu_nocbs=N and set cpu=N for the node:"
            + " otherwise other tasks can take its core for milliseconds");
  }

  /** Checks that the timer tick and RCU callbacks stay off the isolated cores. */
  private Finding timerTick() {
    final Set<Integer> disturbed = files.processors(ISOLATED);
    if (disturbed.isEmpty()) {
      return Finding.good(TIMER, "no isolated cores");
    }
    // nohz_full also moves RCU callbacks off these cores.
    disturbed.removeAll(files.processors("sys/devices/system/cpu/nohz_full"));
    return Finding.of(
        TIMER,
        disturbed.isEmpty(),
        disturbed.isEmpty() ? "leaves isolated cores alone" : "runs on isolated cores " + disturbed,
        "boot with nohz_full=N for the same cores: each tick pauses the node for microseconds");
  }

  /** Returns the number of device interrupts on isolated cores since boot. */
  long interrupts() {
    final Set<Integer> isolated = files.processors(ISOLATED);
    return files.text("proc/interrupts").stream()
        .flatMap(String::lines)
        .map(line -> line.strip().split("\\s+"))
        .filter(cells -> cells[0].matches("\\d+:"))
        .mapToLong(cells -> count(cells, isolated))
        .sum();
  }

  /** Sums one line of /proc/interrupts, which has the IRQ number and then a column for each CPU. */
  private static long count(final String[] cells, final Set<Integer> processors) {
    return processors.stream()
        .filter(each -> each + 1 < cells.length && cells[each + 1].matches("\\d{1,18}"))
        .mapToLong(each -> Long.parseLong(cells[each + 1]))
        .sum();
  }

  /**
   * Checks that no device interrupts the isolated cores.
   *
   * @param count the increase of {@link #interrupts()} in one second.
   */
  static Finding interrupts(final long count) {
    return Finding.of(
        "interrupts",
        count == 0,
        count == 0 ? "none on isolated cores" : count + " per second on isolated cores",
        "write other cores to /proc/irq/N/smp_affinity_list, and exclude the isolated ones"
            + " from irqbalance (IRQBALANCE_BANNED_CPULIST): each interrupt pauses the node for"
            + " microseconds");
  }

  private Finding autogroups() {
    final boolean isEnabled =
        files.number("proc/sys/kernel/sched_autogroup_enabled").orElse(0L) != 0;
    return Finding.of(
        "autogroup scheduling",
        !isEnabled || cores >= CORES_TO_SPIN,
        isEnabled ? "enabled" : "disabled",
        "sysctl kernel.sched_autogroup_enabled=0, or start all nodes of this machine from one"
            + " terminal: yielding does not help a node in another terminal's group");
  }

  private Finding governor() {
    final List<String> governors =
        files.like("sys/devices/system/cpu/cpufreq", ".*/scaling_governor").stream()
            .flatMap(path -> files.text(path).stream())
            .distinct()
            .toList();
    if (governors.isEmpty()) {
      return Finding.unknown("frequency", "not reported");
    }
    return Finding.of(
        "frequency",
        governors.equals(List.of("performance")),
        "governor " + String.join(" and ", governors),
        "cpupower frequency-set -g performance: a slowed core takes milliseconds to speed up");
  }

  private Finding idleStates() {
    final long longest =
        files.processors("sys/devices/system/cpu/online").stream()
            .flatMap(
                core ->
                    files
                        .like(
                            "sys/devices/system/cpu/cpu" + core + "/cpuidle",
                            ".*/state\\d+/latency")
                        .stream())
            .filter(
                path ->
                    files
                        .text(path.replace("latency", "disable"))
                        .filter(text -> text.equals("1"))
                        .isEmpty())
            .mapToLong(path -> files.number(path).orElse(0L))
            .max()
            .orElse(-1);
    if (longest < 0) {
      return Finding.unknown("idle states", "not reported");
    }
    return Finding.of(
        "idle states",
        longest <= MAX_WAKE_US,
        "a core takes up to " + longest + " µs to wake",
        "cpupower idle-set -D "
            + MAX_WAKE_US
            + ": a thread that is woken, such as the one that syncs the journal, waits for its core");
  }

  private Finding clock() {
    return checkFile(
        "clock",
        "sys/devices/system/clocksource/clocksource0/current_clocksource",
        name -> !name.equals("hpet") && !name.equals("acpi_pm"),
        "boot with clocksource=tsc, if the TSC is stable: each read of this clock costs a"
            + " microsecond or more, and a node reads it in every duty cycle");
  }

  private Finding hugePages() {
    return checkFile(
        "huge pages",
        "sys/kernel/mm/transparent_hugepage/enabled",
        text -> !text.contains("[always]"),
        "echo madvise > /sys/kernel/mm/transparent_hugepage/enabled: page compaction"
            + " pauses threads");
  }

  private Finding checkFile(
      final String subject,
      final String path,
      final Predicate<String> isGood,
      final String advice) {
    return files
        .text(path)
        .map(text -> Finding.of(subject, isGood.test(text), text, advice))
        .orElseGet(() -> Finding.unknown(subject, "not reported"));
  }

  private Finding swap() {
    final long areas = files.text("proc/swaps").map(text -> text.lines().count() - 1).orElse(0L);
    return Finding.of(
        "swap",
        areas == 0,
        areas == 0 ? "none" : areas + " areas",
        "swapoff -a, or vm.swappiness=1: a swapped page stalls a commit on the disk");
  }

  private Finding socketBuffer(final String name, final String use) {
    final int wanted = TransportSettings.Limits.DEFAULT.socketBufferBytes();
    return files
        .number("proc/sys/net/core/" + name)
        .map(
            granted ->
                Finding.of(
                    "socket buffers " + use,
                    granted >= wanted,
                    "at most " + granted + " bytes",
                    "sysctl -w net.core."
                        + name
                        + "="
                        + wanted
                        + ": a burst that does not fit is dropped and must be retransmitted"))
        .orElseGet(() -> Finding.unknown("socket buffers " + use, "not reported"));
  }

  /** BBR measures the round trip every ten seconds, with only four packets in flight. */
  private Finding congestionControl() {
    return checkFile(
        "TCP congestion control",
        "proc/sys/net/ipv4/tcp_congestion_control",
        name -> !name.startsWith("bbr"),
        "sysctl -w net.ipv4.tcp_congestion_control=cubic, also on the clients' hosts: BBR slows a"
            + " busy connection for 200 ms every ten seconds");
  }

  private Finding slowStartAfterIdle() {
    final String subject = "TCP slow start";
    return files
        .number("proc/sys/net/ipv4/tcp_slow_start_after_idle")
        .map(
            setting ->
                Finding.of(
                    subject,
                    setting == 0,
                    setting == 0 ? "only on a new connection" : "also after idling",
                    "sysctl -w net.ipv4.tcp_slow_start_after_idle=0, also on the clients' hosts:"
                        + " otherwise a burst after a pause of 200 ms needs several round trips"))
        .orElseGet(() -> Finding.unknown(subject, "not reported"));
  }

  /**
   * Checks the file system that will hold the journal.
   *
   * @param kernel the kernel's version, such as 6.18.1-generic.
   */
  static Finding fileSystem(final String type, final String kernel) {
    if (type.equals("tmpfs") || type.equals("ramfs")) {
      return Finding.change(
          "file system",
          type,
          "put data.dir on a disk: a reboot erases this file system and the votes in it");
    }
    final String problem = new DataVolume(0, type).typeProblem();
    if (!problem.isEmpty()) {
      return Finding.change("file system", type, problem);
    }
    final Matcher version = VERSION.matcher(kernel);
    final int number =
        version.lookingAt()
            ? 1000 * Integer.parseInt(version.group(1)) + Integer.parseInt(version.group(2))
            : 0;
    return Finding.of(
        "file system",
        (type.equals("xfs") && number >= XFS_LARGE_FOLIOS_VERSION)
            || (type.equals("ext4") && number >= EXT4_LARGE_FOLIOS_VERSION),
        type + ", Linux " + kernel,
        "put data.dir on XFS with Linux 6.6 or later, or on ext4 with 6.16: their 2 MiB"
            + " page-cache folios save most of the page faults of journal appends");
  }

  /** Checks the size of the data directory's volume, and shows the budgets that follow from it. */
  static Finding volume(final DataVolume volume, final NodeConfig node) {
    final NodeConfig fitted = volume.fit(node);
    final String sizeProblem = volume.sizeProblem(fitted);
    final String problem = sizeProblem.isEmpty() ? fitted.journalLimitProblem() : sizeProblem;
    return Finding.of(
        "volume",
        problem.isEmpty(),
        "%d MiB, for segment.length=%d and disk.reserve.bytes=%d"
            .formatted(volume.bytes() >> 20, fitted.segmentLength(), fitted.diskReserveBytes()),
        problem);
  }

  /**
   * Checks the shared memory that holds Aeron's buffers.
   *
   * @param type the file system of /dev/shm, or an empty string if there is none.
   * @param bytes its free space.
   */
  static Finding sharedMemory(final String type, final long bytes) {
    final String found =
        type.isEmpty() ? "no /dev/shm" : (bytes >> 20) + " MiB free in /dev/shm, " + type;
    return Finding.of(
        "shared memory",
        type.equals("tmpfs") && bytes >= MIN_SHARED_MEMORY,
        found,
        "mount a tmpfs of a few GiB there (in a container: --shm-size=2g): if Aeron's"
            + " buffers are on a disk, messages wait for it");
  }
}
