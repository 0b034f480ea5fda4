package io.synod.server.internal.latency;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * The latencies that a node has measured since it started. The values are cumulative, so readers do
 * not disturb each other. To get an interval, read twice and subtract.
 *
 * @param startedMs the node's start in milliseconds since the Unix epoch.
 * @param nowMs the time of this reading in milliseconds since the Unix epoch.
 * @param missed the number of commits and votes with an untimed stage.
 * @param stages the histograms of nanoseconds in the format of {@link #encode}, without the stages
 *     that have not occurred.
 * @param latencyEvents the events in the order in which they were recorded.
 */
public record LatencyStats(
    long startedMs,
    long nowMs,
    long missed,
    Map<Stage, String> stages,
    List<LatencyEvent> latencyEvents) {

  /** Encodes a histogram as Base64 text, in HdrHistogram's compressed format. */
  public static String encode(final Histogram histogram) {
    return encode(histogram, ByteBuffer.allocate(histogram.getNeededByteBufferCapacity()));
  }

  static String encode(final Histogram histogram, final ByteBuffer bytes) {
    final int length = histogram.encodeIntoCompressedByteBuffer(bytes.clear());
    return Base64.getEncoder()
        .encodeToString(
            Arrays.copyOfRange(bytes.array(), bytes.arrayOffset(), bytes.arrayOffset() + length));
  }

  /** Decodes the result of {@link #encode}. Corrupt text causes an IllegalStateException. */
  public static Histogram decode(final String text) {
    try {
      return Histogram.fromString(text);
    } catch (final DataFormatException e) {
      throw new IllegalStateException("a latency histogram is corrupt: " + e.getMessage(), e);
    }
  }
}
