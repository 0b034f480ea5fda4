package io.synod.bench.compare;

import java.util.List;

/** A comparison that is a section of the results page. */
enum Study {
  DEFAULTS(
      "With and without fsync",
      "All three nodes share one disk. In a closed loop, the client keeps a fixed number of commands in flight, so the tails are not measured at equal rates. In an open loop, it sends at a fixed rate, and each latency counts from the time at which its command was due.",
      "--systems synod-tls,aeron-cluster --durability durable,replicated --loads 4096,256,1,open --rate 10000,50000 --warm-up 30s --duration 30s --rounds 2"),
  RATES_IN_MEMORY(
      "Equal rates in memory",
      "The nodes keep their files in `/dev/shm`, so the kernel writes nothing back to a disk.",
      "--systems synod-tls,aeron-cluster,baseline --storage memory --loads open --rate 50000 --duration 30s --rounds 1"),
  LONG_COMMANDS(
      "Long commands",
      "The longer of these commands needs many datagrams.",
      "--systems synod-tls,aeron-cluster --durability durable --payloads 1344,32768 --loads 256 --warm-up 30s --duration 10s --rounds 1"),
  EXCHANGE(
      "The exchange, and the cost of TLS",
      "The example exchange matches a generated order flow without TLS, and stores an execution report and market data for each order. The other systems run an echo.",
      "--systems synod-tls,synod,baseline,order-book --durability durable --loads 4096,1 --warm-up 40s --duration 10s --rounds 1"),
  READS(
      Situation.READS.title,
      Situation.READS.method,
      "--situations reads --systems synod-tls --durability durable --warm-up 5s --duration 5s --rounds 1"),
  DISTANCE(
      "Distance",
      "A commit needs at least one round trip if the client is near the leader, and two if it is far. The emulation adds up to 0.4 ms to each, and its TCP uses Reno.",
      "--systems synod-tls,aeron-cluster --round-trip 1ms,20ms --loads open --rate 10000 --warm-up 30s --duration 30s --rounds 1"),
  PACKET_LOSS(
      "Packet loss",
      "The distant links drop packets in both directions. A near client has no loss on its own link.",
      "--systems synod-tls,aeron-cluster --round-trip 20ms --loss 0.1 --loads open --rate 10000,50000 --warm-up 30s --duration 30s --rounds 1"),
  FAILOVER(
      Situation.FAILOVER.title,
      Situation.FAILOVER.method,
      "--situations failover --systems synod-tls,aeron-cluster --durability durable --round-trip 0,20ms --client far --warm-up 20s --rounds 2"),
  MANY_CLIENTS(
      Situation.MANY_CLIENTS.title,
      Situation.MANY_CLIENTS.method,
      "--situations many-clients --systems synod,aeron-cluster,tcp-echo --warm-up 15s --duration 10s --rounds 2"),
  INTERFACES(
      Situation.INTERFACES.title,
      Situation.INTERFACES.method,
      "--situations interfaces --durability durable --warm-up 10s --duration 10s --rounds 1"),
  LARGE_STATE(
      Situation.LARGE_STATE.title,
      Situation.LARGE_STATE.method,
      "--situations large-state --systems synod-tls,aeron-cluster --durability durable --state-sizes 1000 --rounds 1"),
  CATCH_UP(
      "Catching up over distance",
      "In a replacement, a new member fetches a snapshot and the log after it, while the load continues.",
      "--situations large-state --systems synod-tls --state-sizes 100 --round-trip 20ms --client near --loss 0,0.1 --warm-up 20s --duration 5s --rounds 1");

  final String title;
  final String introduction;

  /** The options of {@code synod bench compare}. */
  final String options;

  Study(final String title, final String introduction, final String options) {
    this.title = title;
    this.introduction = introduction;
    this.options = options;
  }

  /** Returns the options as a list. A quick run has small states, one round and short periods. */
  List<String> arguments(final boolean isQuick) {
    final String quick =
        options
                .replaceAll(" --(rounds|warm-up|duration|state-sizes) \\w+", "")
                .replaceAll("--rate \\S+", "--rate 1000")
            + " --quick --warm-up 500ms --duration 500ms";
    return List.of((isQuick ? quick : options).split(" "));
  }
}
