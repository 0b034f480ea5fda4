package io.synod.verification.workload;

import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.codec.frame.Bytes;
import io.synod.simulator.internal.history.Text;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A replicated map for simulated clients, with text commands. The value {@code nil} means absent.
 *
 * <ul>
 *   <li>{@code get key} replies with the value.
 *   <li>{@code read key length} replies with that many bytes, at most 9,999, of a text that repeats
 *       the value and a space.
 *   <li>{@code put key value} replies {@code ok}.
 *   <li>{@code delete key} replies with the previous value.
 *   <li>{@code cas key old new} replies {@code ok} or {@code no}.
 * </ul>
 */
public final class KeyValueMachine implements StateMachine {
  private static final int MAX_SNAPSHOT_LENGTH = 1 << 24;
  private static final Pattern READ_LENGTH = Pattern.compile("[0-9]{1,4}");

  private final TreeMap<String, String> values = new TreeMap<>();

  /** The checkers ask for the hash far more often than the state changes. 0 means unknown. */
  private long hash;

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    final byte[] reply = Text.encode(execute(Bytes.copy(buffer, offset, length)));
    context.reply(new UnsafeBuffer(reply), 0, reply.length);
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    final byte[] query = Bytes.copy(buffer, offset, length);
    final String[] words = Text.words(query);
    if (!words[0].equals("get/1") && !words[0].equals("read/2")) {
      throw new IllegalArgumentException("not a query: " + words[0]);
    }
    final byte[] answer = Text.encode(apply(words));
    context.reply(new UnsafeBuffer(answer), 0, answer.length);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    final byte[] bytes = content();
    output.writeLong(bytes.length);
    output.write(new UnsafeBuffer(bytes), 0, bytes.length);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    final long length = input.readLong();
    if (length < 0 || length > MAX_SNAPSHOT_LENGTH) {
      throw new IllegalArgumentException(
          "key-value snapshot: length=" + length + " max=" + MAX_SNAPSHOT_LENGTH);
    }
    final byte[] bytes = new byte[(int) length];
    input.read(new UnsafeBuffer(bytes), 0, bytes.length);
    final TreeMap<String, String> loaded = new TreeMap<>();
    Text.decode(bytes)
        .lines()
        .forEach(
            line -> {
              final int space = line.indexOf(' ');
              if (space < 0) {
                throw new IllegalArgumentException("key-value snapshot: no value: line=" + line);
              }
              loaded.put(line.substring(0, space), line.substring(space + 1));
            });
    values.clear();
    values.putAll(loaded);
    hash = 0;
  }

  @Override
  public long stateHash() {
    if (hash == 0) {
      hash = 1;
      for (final byte b : content()) {
        hash = hash * 0x9E37_79B9_7F4A_7C15L + b;
      }
    }
    return hash;
  }

  /** Applies a command and returns its reply. */
  public String execute(final byte[] command) {
    return apply(Text.words(command));
  }

  private String apply(final String[] words) {
    return switch (words[0]) {
      case "get/1" -> get(words[1]);
      case "read/2" -> read(words[1], words[2]);
      case "put/2" -> {
        put(words[1], words[2]);
        yield Text.OK;
      }
      case "delete/1" -> {
        final String before = get(words[1]);
        put(words[1], Text.NIL);
        yield before;
      }
      case "cas/3" -> {
        if (!get(words[1]).equals(words[2])) {
          yield Text.NO;
        }
        put(words[1], words[3]);
        yield Text.OK;
      }
      default -> Text.UNKNOWN_COMMAND;
    };
  }

  private String get(final String key) {
    return values.getOrDefault(key, Text.NIL);
  }

  private String read(final String key, final String digits) {
    if (!READ_LENGTH.matcher(digits).matches()) {
      return Text.UNKNOWN_COMMAND;
    }
    final int length = Integer.parseInt(digits);
    final String unit = get(key) + ' ';
    return unit.repeat(length / unit.length() + 1).substring(0, length);
  }

  private void put(final String key, final String value) {
    hash = 0;
    if (value.equals(Text.NIL)) {
      values.remove(key);
    } else {
      values.put(key, value);
    }
  }

  /**
   * Writes one line per entry. Keys contain no spaces, and neither keys nor values contain line
   * breaks.
   */
  private byte[] content() {
    final StringBuilder text = new StringBuilder();
    values.forEach((key, value) -> text.append(key).append(' ').append(value).append('\n'));
    return Text.encode(text.toString());
  }
}
