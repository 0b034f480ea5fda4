package io.synod.verification.workload;

import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.simulator.internal.history.Text;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A replicated register for simulated clients, with the commands and replies of {@link
 * RegisterModel}. The value {@code nil} means absent.
 */
public final class RegisterMachine implements StateMachine {
  private static final int MAX_VALUE_LENGTH = 1 << 20;

  private String value = Text.NIL;

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    final byte[] command = new byte[length];
    buffer.getBytes(offset, command);
    final byte[] reply = Text.encode(apply(Text.words(command)));
    context.reply(new UnsafeBuffer(reply), 0, reply.length);
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    final byte[] query = new byte[length];
    buffer.getBytes(offset, query);
    final String[] words = Text.words(query);
    if (!words[0].equals("read/0")) {
      throw new IllegalArgumentException("not a query: " + words[0]);
    }
    final byte[] answer = Text.encode(apply(words));
    context.reply(new UnsafeBuffer(answer), 0, answer.length);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    final byte[] bytes = Text.encode(value);
    final UnsafeBuffer length = new UnsafeBuffer(new byte[Long.BYTES]);
    length.putLong(0, bytes.length);
    output.write(length, 0, Long.BYTES);
    output.write(new UnsafeBuffer(bytes), 0, bytes.length);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Long.BYTES]);
    input.read(buffer, 0, Long.BYTES);
    final long length = buffer.getLong(0);
    if (length < 0 || length > MAX_VALUE_LENGTH) {
      throw new IllegalArgumentException(
          "register snapshot: length=" + length + " max=" + MAX_VALUE_LENGTH);
    }
    final byte[] bytes = new byte[(int) length];
    input.read(new UnsafeBuffer(bytes), 0, bytes.length);
    value = Text.decode(bytes);
  }

  @Override
  public long stateHash() {
    return Arrays.hashCode(Text.encode(value));
  }

  private String apply(final String[] words) {
    return switch (words[0]) {
      case "read/0" -> value;
      case "write/1" -> {
        value = words[1];
        yield Text.OK;
      }
      case "cas/2" -> {
        if (!value.equals(words[1])) {
          yield Text.NO;
        }
        value = words[2];
        yield Text.OK;
      }
      default -> Text.UNKNOWN_COMMAND;
    };
  }
}
