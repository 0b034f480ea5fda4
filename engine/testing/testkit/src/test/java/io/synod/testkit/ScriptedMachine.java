package io.synod.testkit;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A counter that takes commands as text, and publishes its timers and session events as text. */
class ScriptedMachine implements StateMachine {
  long count;

  static byte[] bytes(final String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  static DirectBuffer buffer(final String text) {
    return new UnsafeBuffer(bytes(text));
  }

  static String text(final DirectBuffer buffer) {
    return buffer.getStringWithoutLengthAscii(0, buffer.capacity());
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    final String[] words = buffer.getStringWithoutLengthAscii(offset, length).split(" ", -1);
    switch (words[0]) {
      case "add" -> reply(context, Long.toString(++count));
      case "error" -> throw new NoClassDefFoundError("Missing");
      case "fail" -> {
        publish(context, "count " + ++count);
        reply(context, "lost");
        buffer.getByte(offset + length);
      }
      case "who" -> reply(context, context.principal() + " " + context.sequence());
      case "echo" -> reply(context, words[1]);
      case "clock" -> reply(context, Long.toString(System.nanoTime()));
      case "push" -> context.push(Long.parseLong(words[1]), buffer(words[2]), 0, words[2].length());
      case "close" -> {
        for (int i = 1; i < words.length; i++) {
          context.closeSession(
              words[i].equals("me") ? context.sessionId() : Long.parseLong(words[i]));
        }
        reply(context, "bye");
      }
      case "timer" -> {
        final long deadlineNs = context.clusterTimeNs() + seconds(words[2]);
        reply(
            context,
            "" + context.schedule(Long.parseLong(words[1]), deadlineNs, seconds(words[3])));
      }
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    final String query = buffer.getStringWithoutLengthAscii(offset, length);
    final String result =
        switch (query) {
          case "count" -> Long.toString(count);
          case "who" ->
              context.principal()
                  + " "
                  + context.instance()
                  + " "
                  + Instant.EPOCH.plusNanos(context.clusterTimeNs());
          default -> throw new IllegalArgumentException("unknown query " + query);
        };
    context.reply(buffer(result), 0, result.length());
  }

  @Override
  public void onTimer(final EventContext context, final long timerId) {
    final Instant now = Instant.EPOCH.plusNanos(context.clusterTimeNs());
    publish(
        context,
        "timer " + timerId + " at " + Duration.between(StateMachineHarness.START_TIME, now));
  }

  @Override
  public void onSessionOpened(
      final EventContext context, final long sessionId, final String principal) {
    publish(context, "opened " + principal);
  }

  @Override
  public void onSessionClosed(
      final EventContext context, final long sessionId, final SessionCloseReason reason) {
    publish(context, reason.name());
  }

  @Override
  public Declaration declaration() {
    return Declaration.DEFAULT.withMaxTimers(2);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Long.BYTES]);
    buffer.putLong(0, count);
    output.write(buffer, 0, Long.BYTES);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Long.BYTES]);
    input.read(buffer, 0, Long.BYTES);
    count = buffer.getLong(0);
  }

  private static long seconds(final String text) {
    return Duration.ofSeconds(Long.parseLong(text)).toNanos();
  }

  private static void reply(final CommandContext context, final String text) {
    context.reply(buffer(text), 0, text.length());
  }

  private static void publish(final EventContext context, final String text) {
    context.publish(buffer(text), 0, text.length());
  }
}
