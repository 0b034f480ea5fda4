package io.synod.acceptance.chaos;

import io.synod.acceptance.conformance.Adapter;
import io.synod.bench.process.Shell;
import io.synod.cli.ChildProcess;
import io.synod.cli.JvmFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.agrona.IoUtil;

/**
 * An emulated machine that runs one node or client. It has its own network namespace on the bridge,
 * and its own wall clock, boot id and /dev/shm.
 */
final class EmulatedHost {

  /** These keep the CPU use low, which matters more than peak speed here. */
  private static final List<String> JVM_FLAGS =
      List.of("-XX:TieredStopAtLevel=1", "-XX:-UsePerfData");

  private static final List<String> SMALL_HEAP =
      List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:MetaspaceSize=64m");

  private static final String CONNECT =
      """
      touch "$1"
      unshare --net="$1" true
      ip link add name "$2" mtu 1500 type veth peer name eth0 mtu 1500 netns "$1"
      ip link set "$2" master br0 up
      nsenter --net="$1" sh -ec "ip link set lo up; ip addr add $3/24 dev eth0; ip link set eth0 up"
      # The filters must see the packets of a real wire, which are not merged.
      nsenter --net="$1" ip link set eth0 gso_max_segs 1
      """;

  private static final String BOOT =
      """
      mount --bind "$0/boot_id" /proc/sys/kernel/random/boot_id
      mount --bind "$0/shm" /dev/shm
      exec "$@"
      """;

  private final String name;
  private final Path directory;
  private final Path log;

  private final WallClock clock;

  private List<String> arguments;
  private List<String> heapFlags = SMALL_HEAP;

  /**
   * Connects a host to the bridge.
   *
   * @param directory exists, and takes the host's private files.
   * @param log takes the output of the host's process.
   * @param arguments of the {@code synod} command that the host runs.
   */
  EmulatedHost(
      final int id,
      final String name,
      final Path directory,
      final Path log,
      final List<String> arguments)
      throws IOException, InterruptedException {
    this.name = name;
    this.directory = directory;
    this.log = log;
    this.arguments = arguments;
    clock = new WallClock(directory.resolve("clock"));
    Shell.run(CONNECT, directory.resolve("net"), bridgePort(id), address(id));
    reboot();
  }

  static String address(final int id) {
    return "10.29.0." + id;
  }

  /** The device through which the bridge sends to a host. */
  static String bridgePort(final int id) {
    return "v" + id;
  }

  WallClock clock() {
    return clock;
  }

  /** Gives the host a new boot id and empties its shared memory. */
  void reboot() throws IOException {
    Files.writeString(directory.resolve("boot_id"), UUID.randomUUID() + "\n");
    IoUtil.delete(directory.resolve("shm").toFile(), false);
    Files.createDirectory(directory.resolve("shm"));
  }

  /** Sets the arguments of the {@code synod} command for the next start. */
  void setArguments(final List<String> value) {
    arguments = value;
  }

  /** Gives the host's process a larger heap, and the collector that {@code synod node} has. */
  void useLargeHeap() {
    heapFlags = Stream.concat(JvmFlags.ofNode().stream(), Stream.of("-Xmx1g")).toList();
  }

  /** Starts the {@code synod} command of this host. The {@link Testbed} watches it. */
  ChildProcess launch(final List<String> extraArguments) {
    final List<String> flags = new ArrayList<>(JVM_FLAGS);
    flags.addAll(heapFlags);
    flags.add("-Djava.io.tmpdir=" + directory);
    flags.add("-XX:ErrorFile=" + log + ".crash");
    final List<String> allArguments = new ArrayList<>(arguments);
    allArguments.addAll(extraArguments);
    return ChildProcess.start(name, log, launcher(), flags, allArguments);
  }

  /** Starts a client's adapter in place of a {@code synod} command. */
  ChildProcess launchAdapter(final String adapter) {
    final List<String> command = launcher();
    command.addAll(
        adapter.equals(RoundPlan.JAVA)
            ? Adapter.javaCommand()
            : List.of("sh", "-c", "exec " + adapter));
    return ChildProcess.piped(name + " (" + adapter + ")", log, command);
  }

  /** Runs a script in the host's network namespace. */
  void run(final String script, final Object... scriptArguments) throws InterruptedException {
    Shell.run(enterNetwork(), script, scriptArguments);
  }

  private List<String> launcher() {
    final List<String> launcher = new ArrayList<>(enterNetwork());
    // As a slave, the mount namespace releases another node's disk when the round unmounts it.
    launcher.addAll(List.of("unshare", "--mount", "--propagation", "slave"));
    launcher.addAll(List.of("sh", "-ec", BOOT, directory.toString()));
    launcher.addAll(clock.launcher());
    return launcher;
  }

  private List<String> enterNetwork() {
    return List.of("nsenter", "--net=" + directory.resolve("net"));
  }
}
