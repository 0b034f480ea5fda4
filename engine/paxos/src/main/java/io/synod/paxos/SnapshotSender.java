package io.synod.paxos;

import org.agrona.DirectBuffer;

/**
 * Sends the messages of a snapshot transfer. As with {@link PeerSender}, a method returns false if
 * the transport is back-pressured, and a message that was sent may still be lost.
 */
public interface SnapshotSender {

  /**
   * Requests the part of a snapshot that starts at a byte position. The receiver decides the part's
   * length.
   *
   * @param instance the snapshot's instance, or 0 to ask which snapshot the receiver has.
   */
  boolean fetchSnapshot(int to, long instance, long position);

  /**
   * Sends a chunk of a snapshot. A chunk of length 0 offers the snapshot.
   *
   * @param position the chunk's byte position in the snapshot file.
   * @param total the length of the file in bytes.
   */
  boolean snapshotChunk(
      int to,
      long instance,
      long position,
      long total,
      DirectBuffer buffer,
      int offset,
      int length);

  /**
   * Asks a node to delay the compaction of the log after an instance.
   *
   * @param isCatchingUp true if this node is catching up from a snapshot. That request expires
   *     unless it is repeated. Any other holds until the next one, within the budget of the
   *     history.
   */
  boolean retainLog(int to, long after, boolean isCatchingUp);
}
