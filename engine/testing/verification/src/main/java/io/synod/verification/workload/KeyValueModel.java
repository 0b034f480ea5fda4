package io.synod.verification.workload;

import io.synod.simulator.internal.history.Model;
import io.synod.simulator.internal.history.Operation;
import io.synod.simulator.internal.history.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The sequential specification of {@link KeyValueMachine}, written independently of it. Histories
 * are partitioned by key, because no command names two keys.
 */
public final class KeyValueModel implements Model<Map<String, String>> {
  private static final Pattern READ_LENGTH = Pattern.compile("[0-9]{1,4}");

  @Override
  public Map<String, String> initial() {
    return Map.of();
  }

  @Override
  public Map<String, String> step(
      final Map<String, String> state, final Operation operation, final boolean isReplyKnown) {
    final String[] words = Text.words(operation.command());
    final String before = words.length > 1 ? state.getOrDefault(words[1], Text.NIL) : Text.NIL;
    String after = before;
    String reply = Text.OK;
    switch (words[0]) {
      case "get/1" -> reply = before;
      case "read/2" -> reply = read(before, words[2]);
      case "put/2" -> after = words[2];
      case "delete/1" -> {
        reply = before;
        after = Text.NIL;
      }
      case "cas/3" -> {
        if (before.equals(words[2])) {
          after = words[3];
        } else {
          reply = Text.NO;
        }
      }
      default -> reply = Text.UNKNOWN_COMMAND;
    }
    if (isReplyKnown && operation.isCompleted() && !reply.equals(replyOf(operation))) {
      return null;
    }
    return after.equals(before) ? state : with(state, words[1], after);
  }

  /** A failed compare-and-set and the deletion of an absent key are reads too. */
  @Override
  public boolean isRead(final Operation operation, final boolean isReplyKnown) {
    final boolean hasReply = isReplyKnown && operation.isCompleted();
    return switch (Text.words(operation.command())[0]) {
      case "put/2" -> false;
      case "delete/1" -> hasReply && replyOf(operation).equals(Text.NIL);
      case "cas/3" -> hasReply && replyOf(operation).equals(Text.NO);
      default -> true;
    };
  }

  /** Returns true if {@code open} writes the value that {@code completed} observed or expected. */
  @Override
  public boolean mayExplain(final Operation open, final Operation completed) {
    final String value = valueAfter(open);
    final String[] words = Text.words(completed.command());
    return words[0].equals("cas/3") ? value.equals(words[2]) : reveals(words, completed, value);
  }

  /** Returns true if the value that {@code open} leaves agrees with what {@code next} observed. */
  @Override
  public boolean mayMatter(final Operation open, final Operation next, final boolean isReplyKnown) {
    final String value = valueAfter(open);
    final String[] words = Text.words(next.command());
    if (words[0].equals("cas/3")) {
      final boolean isFound = value.equals(words[2]);
      return isReplyKnown ? isFound == replyOf(next).equals(Text.OK) : isFound;
    }
    return isReplyKnown && reveals(words, next, value);
  }

  @Override
  public List<List<Operation>> partition(final List<Operation> operations) {
    final Map<String, List<Operation>> byKey = new LinkedHashMap<>();
    for (final Operation operation : operations) {
      final String[] words = Text.words(operation.command());
      final String key = words.length > 1 ? words[1] : "";
      byKey.computeIfAbsent(key, unused -> new ArrayList<>()).add(operation);
    }
    return List.copyOf(byKey.values());
  }

  /** Returns true if the reply of a completed operation shows the value, or its beginning. */
  private static boolean reveals(
      final String[] words, final Operation completed, final String value) {
    return switch (words[0]) {
      case "get/1", "delete/1" -> value.equals(replyOf(completed));
      case "read/2" ->
          completed.reply().length > 0 && read(value, words[2]).equals(replyOf(completed));
      default -> false;
    };
  }

  /** Returns the value that a write leaves if it takes effect. */
  private static String valueAfter(final Operation write) {
    final String[] words = Text.words(write.command());
    return words[0].equals("delete/1") ? Text.NIL : words[words.length - 1];
  }

  private static String read(final String value, final String digits) {
    if (!READ_LENGTH.matcher(digits).matches()) {
      return Text.UNKNOWN_COMMAND;
    }
    final int length = Integer.parseInt(digits);
    final StringBuilder text = new StringBuilder();
    while (text.length() < length) {
      text.append(value).append(' ');
    }
    return text.substring(0, length);
  }

  private static String replyOf(final Operation operation) {
    return Text.decode(operation.reply());
  }

  private static Map<String, String> with(
      final Map<String, String> state, final String key, final String value) {
    final Map<String, String> next = new HashMap<>(state);
    if (value.equals(Text.NIL)) {
      next.remove(key);
    } else {
      next.put(key, value);
    }
    return next;
  }
}
