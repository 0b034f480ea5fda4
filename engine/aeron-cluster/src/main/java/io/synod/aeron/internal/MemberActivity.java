package io.synod.aeron.internal;

import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.mark.MarkFileHeaderDecoder;
import io.aeron.cluster.service.ClusterMarkFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads the mark files of a member of Aeron Cluster. */
public final class MemberActivity {
  /** Aeron takes a member for stopped if it has not updated its mark file within this time. */
  private static final long ACTIVITY_TIMEOUT_MS = 10_000;

  /** A member updates the file once a second. */
  private static final long WATCH_MS = 3_000;

  private static final long POLL_MS = 100;

  private MemberActivity() {}

  /**
   * A recent update may be from a member that has just been killed or copied, so this waits for
   * another.
   */
  public static boolean isRunning(final Path cluster) throws IOException, InterruptedException {
    final Path file = markDirectory(cluster).resolve(ClusterMarkFile.FILENAME);
    final long firstMs = Files.exists(file) ? lastActiveMs(file) : 0;
    if (System.currentTimeMillis() - firstMs > ACTIVITY_TIMEOUT_MS) {
      return false;
    }
    for (long waitedMs = 0; waitedMs < WATCH_MS; waitedMs += POLL_MS) {
      Thread.sleep(POLL_MS);
      if (lastActiveMs(file) > firstMs) {
        return true;
      }
    }
    return false;
  }

  /** Returns true if a second service has left its mark file, or the link to it. */
  static boolean hasSecondService(final Path cluster) throws IOException {
    final String name = ClusterMarkFile.markFilenameForService(1);
    return Files.exists(cluster.resolve(name))
        || Files.exists(cluster.resolve(ClusterMarkFile.linkFilenameForService(1)))
        || Files.exists(markDirectory(cluster).resolve(name));
  }

  /** A member with a {@code markFileDir} writes that directory's name into a link file. */
  private static Path markDirectory(final Path cluster) throws IOException {
    final Path link = cluster.resolve(ClusterMarkFile.LINK_FILENAME);
    return Files.exists(link) ? Path.of(Files.readString(link).strip()) : cluster;
  }

  private static long lastActiveMs(final Path file) throws IOException {
    final int prefixLength =
        MessageHeaderDecoder.ENCODED_LENGTH + MarkFileHeaderDecoder.BLOCK_LENGTH;
    final UnsafeBuffer mark = new UnsafeBuffer(new byte[prefixLength]);
    try (InputStream input = Files.newInputStream(file)) {
      mark.putBytes(0, input.readNBytes(prefixLength));
    }
    // Older versions of Aeron write no message header.
    final boolean hasHeader =
        new MessageHeaderDecoder().wrap(mark, 0).schemaId() == MarkFileHeaderDecoder.SCHEMA_ID;
    return mark.getLong(
        (hasHeader ? MessageHeaderDecoder.ENCODED_LENGTH : 0)
            + MarkFileHeaderDecoder.activityTimestampEncodingOffset(),
        ByteOrder.LITTLE_ENDIAN);
  }
}
