package io.synod.bench.compare;

import io.synod.bench.process.Shell;
import io.synod.cli.UserException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Drops random UDP and TCP packets with nftables, on the loopback interface of a private namespace.
 */
final class LossyLoopback {
  private static final String RULES =
      """
      ip link set lo up
      nft -f - <<END
      add table inet loss
      delete table inet loss
      add table inet loss
      add chain inet loss in { type filter hook input priority 0; }
      add rule inet loss in meta l4proto { udp, tcp } counter numgen random mod 1000000 < %d counter drop
      END
      """;

  private static final Pattern COUNTER = Pattern.compile("counter packets (\\d+)");

  /** The packets that were sent, and those of them that were dropped. */
  record Counts(long sent, long dropped) {}

  /**
   * Takes control of the network of this process.
   *
   * @param outerNamespace the {@link #namespace} of the process that used the {@link #launcher}.
   * @throws UserException if this process is still in that namespace.
   */
  LossyLoopback(final String outerNamespace) throws IOException, InterruptedException {
    if (namespace().equals(outerNamespace)) {
      throw new UserException("packets are dropped only in a private network namespace");
    }
    drop(0);
  }

  /** Returns the identity of this process's network namespace. */
  static String namespace() throws IOException {
    return Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString();
  }

  /**
   * Returns a command prefix that runs a program in a new network namespace.
   *
   * @throws UserException if this host cannot drop packets there.
   */
  static List<String> launcher() throws InterruptedException {
    try {
      return checked(List.of("unshare", "--net"));
    } catch (final UserException notRoot) {
      try {
        return checked(List.of("unshare", "--net", "--map-root-user"));
      } catch (final UserException e) {
        throw new UserException(
            "cannot drop packets ("
                + e.getMessage()
                + "): install iproute2 and nftables, and run as root or allow unprivileged user"
                + " namespaces",
            e);
      }
    }
  }

  /** Sets the rate of loss, and resets the counts. The rule costs the same at every rate. */
  void drop(final int perMillion) throws InterruptedException {
    Shell.run(RULES.formatted(perMillion));
  }

  /** Returns the counts since the last call of {@link #drop}. */
  Counts counts() throws InterruptedException {
    final List<Long> packets = new ArrayList<>();
    COUNTER
        .matcher(Shell.run("nft list table inet loss"))
        .results()
        .forEach(match -> packets.add(Long.parseLong(match.group(1))));
    return new Counts(packets.get(0), packets.get(1));
  }

  private static List<String> checked(final List<String> launcher) throws InterruptedException {
    Shell.run(launcher, RULES.formatted(0));
    return launcher;
  }
}
