package io.synod.simulator.internal.node;

import io.synod.codec.frame.Bytes;
import io.synod.server.internal.statemachine.ClientSession;
import io.synod.server.internal.statemachine.PushSink;
import io.synod.server.internal.statemachine.SessionTable;
import io.synod.simulator.internal.check.PushCheck;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * Reports the messages that a node's state machine pushes to {@link PushCheck}, and forwards them.
 */
final class SimulatedPushes implements PushSink {
  private final int node;
  private final PushCheck check;
  private final PushSink sink;
  private final Supplier<SessionTable> sessions;

  SimulatedPushes(
      final int node,
      final PushCheck check,
      final PushSink sink,
      final Supplier<SessionTable> sessions) {
    this.sessions = sessions;
    this.node = node;
    this.check = check;
    this.sink = sink;
  }

  @Override
  public void onPush(
      final ClientSession session,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    show(session, instance, buffer, offset, length);
    sink.onPush(session, instance, buffer, offset, length);
  }

  @Override
  public void onPushToAll(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    final List<ClientSession> all = new ArrayList<>();
    sessions.get().forEach(all::add);
    all.sort(Comparator.comparingLong(ClientSession::id));
    all.forEach(session -> show(session, instance, buffer, offset, length));
    sink.onPushToAll(instance, buffer, offset, length);
  }

  private void show(
      final ClientSession session,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final byte[] message = Bytes.copy(buffer, offset, length);
    check.onPushed(node, session.id(), sessions.get().pushedThrough(session), instance, message);
  }
}
