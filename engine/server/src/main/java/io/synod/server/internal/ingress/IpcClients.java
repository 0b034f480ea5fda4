package io.synod.server.internal.ingress;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.Image;
import io.aeron.logbuffer.FragmentHandler;
import io.synod.api.Authenticator;
import io.synod.client.internal.net.IpcStream;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.server.internal.frontend.ClientConnection;
import io.synod.server.internal.frontend.ClientFrontend;
import io.synod.server.internal.frontend.ClientTransport;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** The clients on the node's host, which use the shared memory of its media driver. */
public final class IpcClients implements ClientTransport {
  private final ArrayList<Stream> streams = new ArrayList<>();
  private final List<Image> unidentified = new ArrayList<>();
  private final Aeron aeron;
  private final long clusterId;

  /** Subscribes to the clients of the node with an advertised endpoint. */
  public IpcClients(final Aeron aeron, final Endpoint node, final long clusterId) {
    this.aeron = aeron;
    this.clusterId = clusterId;
    // The node's thread runs Aeron's conductor, and so this handler.
    aeron.addSubscription(
        CommonContext.IPC_CHANNEL, IpcStream.requestStream(node), unidentified::add, null);
  }

  @Override
  public void poll(final ClientFrontend frontend, final long nowNs) {
    for (int i = unidentified.size() - 1; i >= 0; i--) {
      final Image image = unidentified.get(i);
      final FragmentHandler greeting =
          (buffer, offset, length, header) -> accept(frontend, image, buffer, offset, length);
      if (image.isClosed() || image.poll(greeting, 1) > 0) {
        unidentified.remove(i);
      }
    }
    for (int i = 0; i < streams.size(); i++) {
      frontend.onReadable(streams.get(i).connection);
    }
  }

  private void accept(
      final ClientFrontend frontend,
      final Image image,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (length < IpcStream.NAME_OFFSET
        || buffer.getInt(offset + IpcStream.REPLY_STREAM_OFFSET) < IpcStream.MIN_REPLY_STREAM) {
      frontend.counts().malformed++;
      return;
    }
    final String name =
        buffer.getStringWithoutLengthAscii(
            offset + IpcStream.NAME_OFFSET, length - IpcStream.NAME_OFFSET);
    final boolean isNamed =
        name.matches("\\p{Graph}{1," + Authenticator.MAX_PRINCIPAL_LENGTH + "}");
    final Stream stream = new Stream(image, buffer.getInt(offset + IpcStream.REPLY_STREAM_OFFSET));
    streams.add(stream);
    stream.connection = frontend.accept(stream, isNamed ? name : null, "this host");
    if (buffer.getLong(offset + IpcStream.CLUSTER_ID_OFFSET) != clusterId) {
      frontend.deny(
          stream.connection,
          "the node belongs to cluster " + clusterId + "; check the client's clusterId");
    }
  }

  private final class Stream extends IpcStream {
    private final long publicationId;
    private ClientConnection connection;

    Stream(final Image requests, final int replyStream) {
      image = requests;
      publicationId = aeron.asyncAddExclusivePublication(CHANNEL, replyStream);
    }

    @Override
    protected void advance() {
      publication =
          publication == null ? aeron.getExclusivePublication(publicationId) : publication;
    }

    @Override
    public void close() {
      streams.remove(this);
      if (!aeron.isClosed()) {
        aeron.asyncRemovePublication(publicationId);
      }
    }
  }
}
