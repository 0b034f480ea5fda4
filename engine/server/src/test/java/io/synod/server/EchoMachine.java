package io.synod.server;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Replies with the command, and hashes the whole history: order, sessions, instances and time. */
public final class EchoMachine implements StateMachine {
  private static final long PRIME = 0x100000001b3L;

  /** Padded, so that a snapshot transfer takes many messages. */
  private static final int STATE_LENGTH = 300_000;

  private final UnsafeBuffer reply = new UnsafeBuffer(new byte[(1 << 20) + 1]);
  private final UnsafeBuffer state = new UnsafeBuffer(new byte[STATE_LENGTH]);
  private long commands;
  private long hash;
  private int replyLength = -1;
  private RuntimeException failure;
  private boolean isForgetting;
  private Consumer<SnapshotOutput> whenSaving = output -> {};
  private Runnable whenLoading = () -> {};
  private volatile Runnable whenAsked = () -> {};
  private volatile Runnable whenApplying = () -> {};

  /** Replies with this many bytes instead of an echo. */
  public EchoMachine replyLength(final int length) {
    replyLength = length;
    return this;
  }

  /** Makes the machine load a state that differs from the one that it saved. */
  public EchoMachine forgetting() {
    isForgetting = true;
    return this;
  }

  /** Changes the state outside the log, so that this replica diverges. */
  public void diverge() {
    mix(1);
  }

  /** Runs a hook in the middle of every save. */
  EchoMachine whenSaving(final Consumer<SnapshotOutput> hook) {
    whenSaving = hook;
    return this;
  }

  /** Runs a hook in the middle of every load. */
  EchoMachine whenLoading(final Runnable hook) {
    whenLoading = hook;
    return this;
  }

  /** Runs a hook in the middle of every query. */
  void whenAsked(final Runnable hook) {
    whenAsked = hook;
  }

  /** Runs a hook before every command. */
  void whenApplying(final Runnable hook) {
    whenApplying = hook;
  }

  void failWith(final RuntimeException failure) {
    this.failure = failure;
  }

  public long commands() {
    return commands;
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    if (failure != null) {
      throw failure;
    }
    whenApplying.run();
    commands++;
    mix(context.instance());
    mix(context.clusterTimeNs());
    mix(context.sessionId());
    mix(context.sequence());
    for (int i = 0; i < length; i++) {
      mix(buffer.getByte(offset + i));
    }
    if (replyLength >= 0) {
      context.reply(reply, 0, replyLength);
    } else {
      context.reply(buffer, offset, length);
    }
  }

  /** Replies with the number of applied commands, or throws if the query is "fail". */
  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    if (buffer.getStringWithoutLengthAscii(offset, length).equals("fail")) {
      throw new IllegalStateException("as asked");
    }
    whenAsked.run();
    reply.putLong(0, commands);
    context.reply(reply, 0, replyLength >= 0 ? replyLength : Long.BYTES);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    state.putLong(0, commands);
    state.putLong(Long.BYTES, hash);
    whenSaving.accept(output);
    output.write(state, 0, state.capacity());
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    input.read(state, 0, state.capacity());
    whenLoading.run();
    commands = state.getLong(0);
    hash = isForgetting ? 0 : state.getLong(Long.BYTES);
  }

  @Override
  public long stateHash() {
    return hash;
  }

  @Override
  public Declaration declaration() {
    return Declaration.DEFAULT.stoppingOn(Exception.class);
  }

  private void mix(final long value) {
    hash = (hash ^ value) * PRIME + 1;
  }
}
