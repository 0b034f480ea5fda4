package io.synod.client.internal.net;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.synod.client.internal.protocol.ByteStream;
import io.synod.client.internal.protocol.Endpoint;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A node on this host, reached through the shared memory of its media driver. Each stream connects
 * to the driver anew, because the node may have restarted. Only this class and {@link IpcStream}
 * need Aeron.
 */
final class LocalNode {
  /**
   * A driver that is silent for this long is assumed to have terminated, together with its node.
   */
  private static final long DRIVER_TIMEOUT_MS = 3_000;

  private final Endpoint endpoint;
  private final Path directory;
  private final ExternalDriverClock clock;

  LocalNode(final Endpoint endpoint, final Path directory) {
    this.endpoint = endpoint;
    this.directory = directory;
    clock = new ExternalDriverClock(directory);
  }

  /** Starts to connect. The name is empty if the client has no certificate. */
  ByteStream open(final long clusterId, final String name) {
    return new Stream(clusterId, name);
  }

  private final class Stream extends IpcStream {
    private final int replyStream =
        MIN_REPLY_STREAM + ThreadLocalRandom.current().nextInt(MIN_REPLY_STREAM);
    private final UnsafeBuffer greeting;
    private Aeron aeron;
    private long publicationId;
    private long subscriptionId;
    private ExclusivePublication requests;
    private Subscription replies;

    Stream(final long clusterId, final String name) {
      greeting = new UnsafeBuffer(new byte[NAME_OFFSET + name.length()]);
      greeting.putInt(REPLY_STREAM_OFFSET, replyStream);
      greeting.putLong(CLUSTER_ID_OFFSET, clusterId);
      greeting.putStringWithoutLengthAscii(NAME_OFFSET, name);
    }

    @Override
    protected void advance() {
      if (aeron == null && !connect()) {
        return;
      }
      aeron.conductorAgentInvoker().invoke();
      if (aeron.isClosed()) {
        fail("the node's media driver has terminated");
      } else if (image == null) {
        requests = requests == null ? aeron.getExclusivePublication(publicationId) : requests;
        replies = replies == null ? aeron.getSubscription(subscriptionId) : replies;
        if (publication == null
            && requests != null
            && replies != null
            && requests.offer(greeting) > 0) {
          publication = requests;
        }
        image = replies == null || replies.hasNoImages() ? null : replies.imageAtIndex(0);
      }
    }

    @Override
    public void close() {
      fail("the stream was closed by this side");
      CloseHelper.quietClose(aeron);
    }

    private boolean connect() {
      if (!clock.isDriverActive(DRIVER_TIMEOUT_MS)) {
        fail(
            "no media driver is running in "
                + directory
                + "; check that the node is running and that this is its aeron.dir");
        return false;
      }
      aeron =
          Aeron.connect(
              clock
                  .configure(new Aeron.Context())
                  .driverTimeoutMs(DRIVER_TIMEOUT_MS)
                  .useConductorAgentInvoker(true)
                  .errorHandler(ignored -> {}));
      subscriptionId = aeron.asyncAddSubscription(CommonContext.IPC_CHANNEL, replyStream);
      publicationId = aeron.asyncAddExclusivePublication(CHANNEL, requestStream(endpoint));
      return true;
    }
  }
}
