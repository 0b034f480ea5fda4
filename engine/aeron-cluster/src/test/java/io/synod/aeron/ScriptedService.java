package io.synod.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** Records its callbacks and runs a test's code in them. One instance can serve every start. */
class ScriptedService implements ClusteredService {
  final List<String> calls = new ArrayList<>();
  Cluster cluster;
  Consumer<ClientSession> onMessage = session -> {};
  Consumer<Image> onLoad = image -> {};
  Consumer<ExclusivePublication> onSave = publication -> {};
  Runnable inBackground = () -> {};

  @Override
  public void onStart(final Cluster started, final Image snapshot) {
    cluster = started;
    calls.add("start " + cluster.role() + " sessions=" + cluster.clientSessions().size());
    if (snapshot != null) {
      onLoad.accept(snapshot);
    }
  }

  @Override
  public void onSessionMessage(
      final ClientSession session,
      final long timestamp,
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final Header header) {
    if (header.position() != cluster.logPosition() || timestamp != cluster.time()) {
      throw new AssertionError("the arguments differ from the cluster's values");
    }
    if (session == null) {
      calls.add("own " + buffer.getStringWithoutLengthAscii(offset, length));
    } else {
      onMessage.accept(session);
    }
  }

  @Override
  public void onSessionOpen(final ClientSession session, final long timestamp) {
    calls.add("open " + session.encodedPrincipal().length);
  }

  @Override
  public void onSessionClose(
      final ClientSession session, final long timestamp, final CloseReason reason) {
    calls.add("close " + reason);
  }

  @Override
  public void onTimerEvent(final long correlationId, final long timestamp) {
    calls.add("timer " + correlationId);
  }

  @Override
  public void onTakeSnapshot(final ExclusivePublication publication) {
    onSave.accept(publication);
  }

  @Override
  public void onRoleChange(final Cluster.Role newRole) {
    calls.add(newRole + " " + cluster.role() + " " + cluster.memberId());
  }

  @Override
  public void onTerminate(final Cluster terminated) {
    calls.add("terminate");
  }

  @Override
  public void onNewLeadershipTermEvent(
      final long termId,
      final long logPosition,
      final long timestamp,
      final long termBaseLogPosition,
      final int leaderId,
      final int logSessionId,
      final TimeUnit timeUnit,
      final int appVersion) {
    calls.add("term " + termId + " leader=" + leaderId + " " + timeUnit);
  }

  @Override
  public int doBackgroundWork(final long nowNs) {
    inBackground.run();
    return 0;
  }
}
