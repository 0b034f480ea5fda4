package io.synod.bench.network;

import java.math.BigDecimal;

/**
 * The network between the processes of a benchmark on one host.
 *
 * @param roundTripMs the round trip between any two nodes, or 0 for plain loopback.
 * @param isClientFar true if the client's packets are delayed and dropped like those of the nodes.
 *     Otherwise the client reaches the nodes over plain loopback.
 * @param lossPercent the share of the delayed packets that is dropped at random.
 */
public record EmulatedNetwork(int roundTripMs, boolean isClientFar, double lossPercent) {
  public static final EmulatedNetwork LOOPBACK = new EmulatedNetwork(0, false, 0);

  public boolean isLoopback() {
    return roundTripMs == 0;
  }

  /** Returns the time that the packets of one commit spend on this network, in milliseconds. */
  public int minimumLatencyMs() {
    return isClientFar ? 2 * roundTripMs : roundTripMs;
  }

  /** Returns a suffix for file names, which is empty for plain loopback. */
  public String fileSuffix() {
    return isLoopback()
        ? ""
        : "-%dms-%s%s"
            .formatted(roundTripMs, placement(), lossPercent == 0 ? "" : "-loss-" + loss());
  }

  @Override
  public String toString() {
    return isLoopback()
        ? "loopback"
        : "%d ms round trip, %s client%s"
            .formatted(roundTripMs, placement(), lossPercent == 0 ? "" : ", " + loss() + "% loss");
  }

  private String placement() {
    return isClientFar ? "far" : "near";
  }

  private String loss() {
    return BigDecimal.valueOf(lossPercent).stripTrailingZeros().toPlainString();
  }
}
