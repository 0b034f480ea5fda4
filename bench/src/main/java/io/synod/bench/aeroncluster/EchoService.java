package io.synod.bench.aeroncluster;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

/**
 * An Aeron Cluster service that replies with the command, as {@link
 * io.synod.examples.echo.EchoMachine} does for Synod.
 */
public class EchoService implements ClusteredService {
  IdleStrategy idle;

  @Override
  public void onStart(final Cluster cluster, final Image snapshotImage) {
    idle = cluster.idleStrategy();
  }

  @Override
  public void onSessionMessage(
      final ClientSession session,
      final long timestamp,
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final Header header) {
    idle.reset();
    long position = session.offer(buffer, offset, length);
    while (position == Publication.BACK_PRESSURED || position == Publication.ADMIN_ACTION) {
      idle.idle();
      position = session.offer(buffer, offset, length);
    }
  }

  @Override
  public void onSessionOpen(final ClientSession session, final long timestamp) {}

  @Override
  public void onSessionClose(
      final ClientSession session, final long timestamp, final CloseReason closeReason) {}

  @Override
  public void onTimerEvent(final long correlationId, final long timestamp) {}

  @Override
  public void onTakeSnapshot(final ExclusivePublication publication) {}

  @Override
  public void onRoleChange(final Cluster.Role newRole) {}

  @Override
  public void onTerminate(final Cluster cluster) {}
}
