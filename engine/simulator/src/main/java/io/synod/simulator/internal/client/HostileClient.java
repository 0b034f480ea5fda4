package io.synod.simulator.internal.client;

import io.synod.api.ReadConsistency;
import io.synod.client.Credentials;
import io.synod.client.internal.core.ConnectResponse;
import io.synod.client.internal.core.EgressAdapter;
import io.synod.client.internal.core.EgressHandler;
import io.synod.client.internal.core.IngressPublisher;
import io.synod.client.internal.core.IngressPublisher.Purpose;
import io.synod.client.internal.core.Redirect;
import io.synod.client.internal.core.SessionToken;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.client.internal.protocol.MessageChannel;
import io.synod.client.internal.protocol.SigningChannel;
import io.synod.codec.internal.client.RejectCode;
import io.synod.codec.internal.frame.CommandEntry;
import io.synod.codec.internal.frame.MessageKeys;
import io.synod.codec.internal.frame.MessageSigner;
import io.synod.simulator.internal.plan.Addresses;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client that writes its own messages, and so need not follow the protocol. The fuzz tests script
 * it, and simulations use it to lie about credentials and to exceed limits. The sending methods
 * return false on back pressure.
 */
final class HostileClient implements ClientNetwork.Receiver {
  /** Ignores all messages. A subclass overrides the methods that it needs. */
  static class Handler implements EgressHandler {
    @Override
    public void onConnected(final ConnectResponse response, final int streamId) {}

    @Override
    public void onRedirect(final Redirect redirect, final int streamId) {}

    @Override
    public void onRejected(
        final int streamId, final long epoch, final RejectCode reason, final String text) {}

    @Override
    public void onChallenged(final long epoch, final int challengeId, final byte[] challenge) {}

    @Override
    public void onAlive(final long epoch, final long pushedThrough) {}

    @Override
    public void onReply(
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {}

    @Override
    public void onCommandRejected(
        final long sequence, final RejectCode reason, final String text) {}

    @Override
    public void onQueryResult(
        final long number,
        final boolean isAnswered,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {}

    @Override
    public void onPush(
        final int streamId,
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {}

    @Override
    public void onStreamEnded(final int streamId) {}
  }

  private static final long NONCE = 0x5E5510;

  private final ClientNetwork network;
  private final int client;
  private final IngressPublisher publisher;
  private final EgressAdapter adapter;
  private final MessageSigner signer;
  private final String endpoint;
  private final ExpandableArrayBuffer entries = new ExpandableArrayBuffer();
  private MessageChannel channel;
  private Credentials credentials = Credentials.NONE;
  private long epoch;
  private int challengeId;
  private boolean isDeaf;

  HostileClient(
      final ClientNetwork network,
      final int client,
      final long clientId,
      final long sessionId,
      final int window,
      final EgressHandler handler) {
    this.network = network;
    this.client = client;
    final SessionToken token =
        new SessionToken(Addresses.CLUSTER_ID, clientId, NONCE, sessionId, 0);
    final MessageKeys keys = network.keys();
    publisher = new IngressPublisher(token, window, window > 0);
    adapter = new EgressAdapter(handler, token, keys);
    signer = keys == null ? null : new MessageSigner(keys, Addresses.CLUSTER_ID, 0);
    endpoint = "hostile " + network.newId();
  }

  long epoch() {
    return epoch;
  }

  void sessionId(final long id) {
    publisher.sessionId(id);
    adapter.sessionId(id);
  }

  /** Opens a new stream to a node. All streams ask for replies under the same name. */
  void open(final int node) {
    final ClientNetwork.Link link = network.open(client, node, endpoint, this);
    final long stream = SigningChannel.stream(ClientStreams.INGRESS, link.ingress().id());
    channel = signer == null ? link.ingress() : new SigningChannel(link.ingress(), signer, stream);
  }

  /** Starts a handshake in the next epoch. */
  boolean connect(final Credentials newCredentials) {
    epoch++;
    credentials = newCredentials;
    return sendConnect(0, new byte[0]);
  }

  /** Sends the first message of a handshake again, as a network that delays it would. */
  boolean repeatConnect(final long ofEpoch) {
    epoch = ofEpoch;
    return sendConnect(0, new byte[0]);
  }

  /** Sets whether the client reads nothing, so that the node's messages are back-pressured. */
  void deaf(final boolean value) {
    isDeaf = value;
  }

  @Override
  public boolean isFull() {
    return isDeaf;
  }

  void respond(final long ofEpoch, final int newId, final byte[] challenge) {
    if (ofEpoch == epoch && newId != challengeId) {
      sendConnect(newId, challenge);
    }
  }

  boolean commands(final long first, final long confirmedThrough, final List<byte[]> commands) {
    final int length = encode(commands);
    return publisher.commands(channel, first, confirmedThrough, entries, 0, length) > 0;
  }

  boolean query(final long number, final ReadConsistency consistency, final byte[] query) {
    return queries(number, consistency, List.of(query));
  }

  boolean queries(final long first, final ReadConsistency consistency, final List<byte[]> queries) {
    final int length = encode(queries);
    return publisher.queries(channel, first, consistency, entries, 0, length) > 0;
  }

  boolean keepAlive() {
    return publisher.keepAlive(channel) > 0;
  }

  boolean disconnect() {
    return publisher.disconnect(channel) > 0;
  }

  @Override
  public void onParcel(final ClientNetwork.Parcel parcel) {
    final long dropped = adapter.dropped();
    final boolean isValid = decode(parcel);
    parcel.check(!isValid, adapter.dropped() == dropped);
  }

  /** Decodes a message without checking the result, and returns true if it is valid. */
  boolean decode(final ClientNetwork.Parcel parcel) {
    final byte[] bytes = parcel.bytes();
    return adapter.onMessage(new UnsafeBuffer(bytes), 0, bytes.length, parcel.stream().id());
  }

  private int encode(final List<byte[]> requests) {
    int length = 0;
    for (final byte[] request : requests) {
      CommandEntry.write(entries, length, new UnsafeBuffer(request), 0, request.length);
      length += CommandEntry.lengthOf(request.length);
    }
    return length;
  }

  private boolean sendConnect(final int newId, final byte[] challenge) {
    challengeId = newId;
    final byte[] answer = credentials.respond(challenge);
    return publisher.connect(channel, epoch, endpoint, challengeId, answer, Purpose.CONNECT) > 0;
  }
}
