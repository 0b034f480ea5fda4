package io.synod.acceptance.chaos;

import io.synod.bench.process.Shell;
import io.synod.cli.UserException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/**
 * The private namespaces in which a round runs, and what this machine can do in them.
 *
 * @param launcher the command prefix that runs a program in new namespaces.
 * @param unavailable the actions that this machine cannot perform, with the reason for each.
 */
record Sandbox(List<String> launcher, Map<ChaosFault.Action, String> unavailable) {
  private static final List<String> UNSHARE =
      List.of("unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child");

  private static final String NETWORK_PROBE =
      """
      command -v nsenter >/dev/null || { echo nsenter: not found; exit 1; }
      ip link add name br0 type bridge
      ip link add name v0 type veth peer name v1
      nft 'add table ip t; add chain ip t c { type filter hook prerouting priority 0; }'
      """;

  private static final String LOOP_DEVICE_PROBE =
      """
      mount -t tmpfs probe /dev/shm
      cd /dev/shm
      mkdir disk
      truncate -s 16M image
      mkfs.ext4 -q image
      mount -o loop image disk
      """;

  /**
   * Tries each facility once.
   *
   * @throws UserException if namespaces, iproute2 or nftables are unavailable.
   */
  static Sandbox probe() throws InterruptedException {
    final List<String> launcher = findLauncher();
    final Map<ChaosFault.Action, String> unavailable = new EnumMap<>(ChaosFault.Action.class);
    final Sandbox sandbox = new Sandbox(launcher, unavailable);
    for (final var action : List.of(ChaosFault.Action.CUT_POWER, ChaosFault.Action.FAIL_VOLUME)) {
      sandbox.tryScript(action, "root, loop devices and mkfs.ext4", LOOP_DEVICE_PROBE);
    }
    sandbox.tryScript(
        ChaosFault.Action.FORGE_CRASH, "the reject statement of nftables", Injector.FORGE_CRASH, 1);
    sandbox.tryScript(
        ChaosFault.Action.LIMIT_RATE, "the tbf queue of tc", Injector.LIMIT_RATE, "lo", 1000);
    try {
      SyncDelay.probe();
    } catch (final CompletionException e) {
      unavailable.put(
          ChaosFault.Action.DELAY_SYNCS,
          "it needs the seccomp notifications of Linux 5.7 (" + e.getCause().getMessage() + ")");
    }
    if (WallClock.library().isEmpty()) {
      unavailable.put(
          ChaosFault.Action.STEP_CLOCK, "it needs libfaketime (apt-get install libfaketime)");
    }
    return sandbox;
  }

  private void tryScript(
      final ChaosFault.Action action,
      final String need,
      final String script,
      final Object... arguments)
      throws InterruptedException {
    try {
      Shell.run(launcher, script, arguments);
    } catch (final UserException e) {
      unavailable.put(action, "it needs " + need + " (" + e.getMessage() + ")");
    }
  }

  /** Without root, a user namespace is enough for everything except loop devices. */
  private static List<String> findLauncher() throws InterruptedException {
    try {
      Shell.run(UNSHARE, NETWORK_PROBE);
      return UNSHARE;
    } catch (final UserException e) {
      final List<String> unprivileged = new ArrayList<>(UNSHARE);
      unprivileged.add("--map-root-user");
      Shell.run(unprivileged, NETWORK_PROBE);
      return unprivileged;
    }
  }
}
