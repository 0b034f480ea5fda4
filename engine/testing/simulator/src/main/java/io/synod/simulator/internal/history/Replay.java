package io.synod.simulator.internal.history;

import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.StateMachine;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Calls a state machine as a node would, and captures its replies. A call that throws has the reply
 * {@link Operation#failure}.
 */
public final class Replay implements CommandContext, QueryContext {
  private static final byte[] EMPTY = new byte[0];

  private final UnsafeBuffer view = new UnsafeBuffer(EMPTY);
  private final Map<Long, String> principals = new HashMap<>();
  private AppliedCommand applied;
  private String principal = "";
  private byte[] reply;
  private int version;
  private long outputHash;

  /** Creates a replay of a cluster that starts at an application version. */
  public Replay(final int version) {
    this.version = version;
  }

  /** Applies a command and returns the reply, which is empty if the state machine gave none. */
  public byte[] apply(final StateMachine machine, final AppliedCommand command) {
    applied = command;
    principal = principals.getOrDefault(command.session(), "");
    view.wrap(command.command());
    return call(() -> machine.onCommand(this, view, 0, command.command().length));
  }

  /** Delivers an event. */
  public void hear(final StateMachine machine, final AppliedEvent event) {
    applied =
        new AppliedCommand(event.instance(), event.position(), event.clusterTimeNs(), 0, 0, EMPTY);
    call(() -> deliver(machine, event));
  }

  /** Returns a hash of all outcomes, messages and requests so far. */
  public long outputHash() {
    return outputHash;
  }

  private byte[] call(final Runnable callback) {
    reply = null;
    try {
      callback.run();
    } catch (final Throwable ex) {
      reply = Operation.failure();
    }
    onOutput("reply", Arrays.hashCode(reply));
    return reply == null ? EMPTY : reply;
  }

  private static byte[] copy(final DirectBuffer buffer, final int offset, final int length) {
    final byte[] bytes = new byte[length];
    buffer.getBytes(offset, bytes);
    return bytes;
  }

  private void onOutput(final Object... parts) {
    outputHash = outputHash * 31 + Arrays.deepHashCode(parts);
  }

  private void deliver(final StateMachine machine, final AppliedEvent event) {
    switch (event.kind()) {
      case TIMER -> machine.onTimer(this, event.id());
      case OPENED -> {
        principals.put(event.id(), event.principal());
        machine.onSessionOpened(this, event.id(), event.principal());
      }
      case CLOSED -> machine.onSessionClosed(this, event.id(), SessionCloseReason.CLOSED);
      case EXPIRED -> machine.onSessionClosed(this, event.id(), SessionCloseReason.EXPIRED);
      case TERMINATED -> machine.onSessionClosed(this, event.id(), SessionCloseReason.TERMINATED);
      case MESSAGE -> {
        view.wrap(HexFormat.of().parseHex(event.message()));
        machine.onLeaderMessage(this, view, 0, view.capacity());
      }
      case ACTIVATED -> {
        version = (int) event.id();
        machine.onVersionActivated(this, version);
      }
    }
  }

  /** Runs a query as of an instance and returns the result. */
  public byte[] ask(
      final StateMachine machine, final String sender, final long instance, final byte[] query) {
    principal = sender;
    applied = new AppliedCommand(instance, 0, clusterTimeNs(), 0, 0, query);
    view.wrap(query);
    return call(() -> machine.onQuery(this, view, 0, query.length));
  }

  @Override
  public long instance() {
    return applied.instance();
  }

  @Override
  public int applicationVersion() {
    return version;
  }

  @Override
  public long clusterTimeNs() {
    return applied == null ? 0 : applied.clusterTimeNs();
  }

  @Override
  public long sessionId() {
    return applied.session();
  }

  @Override
  public String principal() {
    return principal;
  }

  @Override
  public long sequence() {
    return applied.sequence();
  }

  @Override
  public void reply(final DirectBuffer buffer, final int offset, final int length) {
    if (reply != null) {
      throw new IllegalStateException("the command already has a reply: " + applied);
    }
    reply = copy(buffer, offset, length);
  }

  @Override
  public boolean schedule(final long timerId, final long deadlineNs, final long intervalNs) {
    onOutput("schedule", timerId, deadlineNs, intervalNs);
    return true;
  }

  @Override
  public void cancel(final long timerId) {
    onOutput("cancel", timerId);
  }

  @Override
  public void closeSession(final long sessionId) {
    onOutput("close", sessionId);
  }

  @Override
  public void push(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
    onOutput("push", sessionId, copy(buffer, offset, length));
  }

  @Override
  public boolean publish(final DirectBuffer buffer, final int offset, final int length) {
    onOutput("event", copy(buffer, offset, length));
    return length <= MAX_MESSAGE_LENGTH;
  }
}
