package io.synod.net.protocol;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The first 24 bytes in each direction of a TCP connection to a node. The caller sends a hello, and
 * the node answers with a welcome. Both are sent in the clear, before TLS, and their layout is the
 * same in every version of the protocol. TLS then confirms them: see {@link #applicationProtocol}.
 *
 * @param code names a {@link Service} in a hello, and a {@link Status} in a welcome.
 * @param nodeId in a hello, the node that is wanted or {@link #ANY_NODE}. In a welcome, the node
 *     that answers, or 0 if it has not joined its cluster yet.
 * @param clusterId the sender's cluster, or {@link #ANY_CLUSTER} if the sender does not know it.
 * @param historyId tells two bootstraps or restores with the same cluster id apart. It is {@link
 *     #ANY_HISTORY} if the sender does not know it.
 */
public record Greeting(int version, int code, int nodeId, long clusterId, long historyId) {
  public static final int LENGTH = 24;
  public static final int VERSION = 1;
  public static final int ANY_NODE = 0;
  public static final long ANY_CLUSTER = -1;
  public static final long ANY_HISTORY = 0;

  /** The letters SYND. */
  private static final int MAGIC = 0x444E5953;

  /** The code of the greeting with which a forwarding node precedes the hello. */
  private static final int FORWARDED = 0xFF;

  /** A node's answer to a hello. The code is the ordinal plus 1. */
  public enum Status {
    CLEAR,
    TLS,
    WRONG_VERSION,
    OTHER_CLUSTER,
    BUSY,
    STARTING,
    /** The node cannot forward the connection to the node that is wanted. */
    UNREACHABLE,
    NOT_OFFERED
  }

  public static Greeting hello(final Service service, final int nodeId, final long clusterId) {
    return new Greeting(VERSION, service.ordinal() + 1, nodeId, clusterId, ANY_HISTORY);
  }

  /**
   * Returns the greeting that precedes a forwarded hello.
   *
   * @param origin identifies the address of the caller, and takes the place of the cluster id.
   */
  public static Greeting forwardedFor(final long origin) {
    return new Greeting(VERSION, FORWARDED, ANY_NODE, origin, ANY_HISTORY);
  }

  public static Greeting welcome(final Status status, final int nodeId, final long clusterId) {
    return new Greeting(VERSION, status.ordinal() + 1, nodeId, clusterId, ANY_HISTORY);
  }

  public Greeting inHistory(final long id) {
    return new Greeting(version, code, nodeId, clusterId, id);
  }

  /** Returns true if the bytes before the position of a buffer cannot begin a greeting. */
  public static boolean isForeign(final ByteBuffer received) {
    for (int i = 0; i < Math.min(Integer.BYTES, received.position()); i++) {
      if (received.get(i) != (byte) (MAGIC >>> (Byte.SIZE * i))) {
        return true;
      }
    }
    return false;
  }

  /** Decodes the first {@link #LENGTH} bytes of a buffer that is not {@link #isForeign}. */
  public static Greeting decode(final ByteBuffer received) {
    final ByteBuffer bytes = received.duplicate().clear().order(ByteOrder.LITTLE_ENDIAN);
    return new Greeting(
        bytes.get(4) & 0xFF,
        bytes.get(5) & 0xFF,
        bytes.getShort(6) & 0xFFFF,
        bytes.getLong(8),
        bytes.getLong(16));
  }

  public ByteBuffer encode() {
    return ByteBuffer.allocate(LENGTH)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(MAGIC)
        .put((byte) version)
        .put((byte) code)
        .putShort((short) nodeId)
        .putLong(clusterId)
        .putLong(historyId)
        .flip();
  }

  /** Returns true for a result of {@link #forwardedFor}. */
  public boolean isForwarded() {
    return version == VERSION && code == FORWARDED;
  }

  /** Returns the service of a hello, or null if this version does not know it. */
  public Service service() {
    return decoded(Service.values());
  }

  /** Returns the status of a welcome, or null if this version does not know it. */
  public Status status() {
    return decoded(Status.values());
  }

  /**
   * Returns the name that both sides of a connection with this welcome must agree on in the TLS
   * handshake (ALPN, RFC 7301). A certificate outlasts a restore, so it does not prove the cluster
   * id, and a proxy could otherwise change that id in the greeting.
   */
  public String applicationProtocol(final Service service) {
    return "synod/"
        + version
        + "/"
        + (service.ordinal() + 1)
        + "/"
        + nodeId
        + "/"
        + clusterId
        + "/"
        + historyId;
  }

  /** Returns true if both greetings name a cluster, and not the same. */
  public boolean isOfOtherCluster(final long ownId) {
    return clusterId != ownId && clusterId != ANY_CLUSTER && ownId != ANY_CLUSTER;
  }

  /** Returns true if both greetings name a history, and not the same. */
  public boolean isOfOtherHistory(final long ownId) {
    return historyId != ownId && historyId != ANY_HISTORY && ownId != ANY_HISTORY;
  }

  private <T> T decoded(final T[] values) {
    return code >= 1 && code <= values.length ? values[code - 1] : null;
  }
}
