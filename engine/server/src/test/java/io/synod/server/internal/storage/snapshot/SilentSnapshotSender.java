package io.synod.server.internal.storage.snapshot;

import io.synod.paxos.SnapshotSender;
import org.agrona.DirectBuffer;

/** Peers that accept every snapshot message and never respond. */
class SilentSnapshotSender implements SnapshotSender {

  @Override
  public boolean fetchSnapshot(final int to, final long instance, final long position) {
    return true;
  }

  @Override
  public boolean snapshotChunk(
      final int to,
      final long instance,
      final long position,
      final long total,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    return true;
  }

  @Override
  public boolean retainLog(final int to, final long after, final boolean isCatchingUp) {
    return true;
  }
}
