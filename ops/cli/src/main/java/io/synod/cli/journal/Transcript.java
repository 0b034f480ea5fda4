package io.synod.cli.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.synod.api.Application;
import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.api.StateMachine;
import io.synod.cli.MessageText;
import io.synod.cli.message.MessagePrinter;
import io.synod.cli.message.MessagePrinter.Use;
import io.synod.codec.frame.Bytes;
import io.synod.server.internal.statemachine.ClientSession;
import io.synod.server.internal.statemachine.EventSink;
import io.synod.server.internal.statemachine.PushSink;
import io.synod.server.internal.statemachine.ReplySink;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A {@link LogReplay} that records each call of the state machine with the messages that it sends.
 */
final class Transcript implements ReplySink, PushSink, EventSink {
  /** A command, reply, push or event, or the occasion of another call. */
  record Message(Kind kind, long id, long sequence, DirectBuffer payload) {
    Map<String, Object> fields(final MessagePrinter printer) {
      final Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("entry", kind.word);
      fields.put(kind.idName, id);
      if (sequence > 0) {
        fields.put("sequence", sequence);
      }
      final int length = payload.capacity();
      if (kind.hasDetail()) {
        if (length > 0) {
          fields.put("text", detail());
        }
      } else if (kind.use == null
          || !printer.putJson(fields, "text", kind.use, payload, 0, length)) {
        fields.put("payload", MessageText.hex(payload, 0, length));
      }
      return fields;
    }

    void appendLine(final StringBuilder lines, final MessagePrinter printer) {
      lines.append(kind.word).append(' ').append(kind.idName).append('=').append(id);
      if (sequence > 0) {
        lines.append(" sequence=").append(sequence);
      }
      final int length = payload.capacity();
      final int start = lines.append(' ').length();
      if (kind.hasDetail()) {
        lines.append(detail());
      } else if (kind.use == null || !printer.appendText(lines, kind.use, payload, 0, length)) {
        MessageText.appendHex(lines.append("payload="), payload, 0, length);
      }
      if (lines.length() == start) {
        lines.setLength(start - 1);
      }
      lines.append('\n');
    }

    private String detail() {
      return MessageText.oneLine(payload.getStringWithoutLengthUtf8(0, payload.capacity()));
    }
  }

  enum Kind {
    COMMAND("session", Use.COMMAND),
    LEADER_MESSAGE("bytes", null),
    TIMER("id", null),
    SESSION_OPEN("session", null),
    SESSION_CLOSE("session", null),
    VERSION("number", null),
    REPLY("session", Use.REPLY),
    PUSH("session", Use.REPLY),
    EVENT("number", Use.EVENT);

    private final String word = name().toLowerCase(Locale.ROOT);
    private final String idName;

    /** Null if the payload is not a message that the application can describe. */
    private final Use use;

    Kind(final String idName, final Use use) {
      this.idName = idName;
      this.use = use;
    }

    /** Whether the payload is text about the call, such as a session's principal. */
    private boolean hasDetail() {
      return use == null && this != LEADER_MESSAGE;
    }
  }

  /** One call, with its messages in the order in which they enter the running hash. */
  static final class Step {
    final long number;
    final long instance;
    final long timeNs;
    final Message input;
    final List<Message> outputs = new ArrayList<>();

    /** The state's hash after the call, or null if it was not sampled. */
    Long state;

    /** What the call threw, or null. Replicas agree only on whether it threw. */
    String failure;

    Step(final long number, final EventContext context, final Message input) {
      this.number = number;
      this.input = input;
      instance = context.instance();
      timeNs = context.clusterTimeNs();
    }

    /** Appends the line that describes the call. */
    void appendHeading(final StringBuilder lines, final MessagePrinter printer) {
      lines.append("instance=").append(instance).append(" time=");
      Moment.appendTime(lines, timeNs);
      input.appendLine(lines.append(' '), printer);
    }

    /** Appends a line for each message and for the failure. */
    void appendOutcome(
        final StringBuilder lines, final String prefix, final MessagePrinter printer) {
      for (final Message output : outputs) {
        output.appendLine(lines.append(prefix), printer);
      }
      if (failure != null) {
        lines.append(prefix).append("failure ").append(failure).append('\n');
      }
    }
  }

  private final StateMachine machine;
  private final LogReplay replay;
  private final List<Step> steps = new ArrayList<>();
  private Consumer<Step> afterCall = step -> {};
  private long count;
  private Step current;
  private RuntimeException taskFailure;

  Transcript(final ClusterHistory history, final ReplayStart start, final Application application) {
    machine = application.createStateMachine();
    final Object recorder =
        Proxy.newProxyInstance(
            StateMachine.class.getClassLoader(),
            new Class<?>[] {StateMachine.class},
            (proxy, method, arguments) -> invoke(method, arguments));
    replay =
        new LogReplay(
            history, start, application.name(), (StateMachine) recorder, this, this, this);
  }

  LogReplay replay() {
    return replay;
  }

  /** Sets a task that runs between the calls, and may therefore read the state. */
  void afterCall(final Consumer<Step> task) {
    afterCall = task;
  }

  /** Applies a value, and returns its steps. They are valid until the next value. */
  List<Step> apply(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    steps.clear();
    replay.onValue(instance, buffer, offset, length);
    if (taskFailure != null) {
      throw taskFailure;
    }
    return steps;
  }

  private Object invoke(final Method method, final Object[] arguments) throws Throwable {
    if (arguments == null || !(arguments[0] instanceof EventContext context)) {
      return call(method, arguments);
    }
    finishStep();
    current = new Step(++count, context, input(method.getName(), arguments));
    steps.add(current);
    try {
      return call(method, arguments);
    } catch (final Throwable e) {
      current.failure = MessageText.oneLine(e.toString());
      throw e;
    }
  }

  private Object call(final Method method, final Object[] arguments) throws Throwable {
    try {
      return method.invoke(machine, arguments);
    } catch (final InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /** A call's messages arrive after it has returned, so its step lasts until the next one. */
  private void finishStep() {
    try {
      if (current != null) {
        afterCall.accept(current);
      }
    } catch (final RuntimeException e) {
      // The applier would take it for a failure of the next call.
      taskFailure = e;
    }
    current = null;
  }

  private static Message input(final String method, final Object[] arguments) {
    if (arguments[1] instanceof DirectBuffer buffer) {
      final DirectBuffer payload = copy(buffer, (int) arguments[2], (int) arguments[3]);
      if (method.equals("onLeaderMessage")) {
        return new Message(Kind.LEADER_MESSAGE, payload.capacity(), 0, payload);
      }
      final CommandContext context = (CommandContext) arguments[0];
      return new Message(Kind.COMMAND, context.sessionId(), context.sequence(), payload);
    }
    final Kind kind =
        switch (method) {
          case "onTimer" -> Kind.TIMER;
          case "onSessionOpened" -> Kind.SESSION_OPEN;
          case "onSessionClosed" -> Kind.SESSION_CLOSE;
          case "onVersionActivated" -> Kind.VERSION;
          default -> throw new IllegalStateException("an unknown call: " + method);
        };
    final String detail = arguments.length > 2 ? arguments[2].toString() : "";
    return new Message(
        kind, ((Number) arguments[1]).longValue(), 0, new UnsafeBuffer(detail.getBytes(UTF_8)));
  }

  @Override
  public void onReply(
      final long sessionId,
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    // A retry is answered from the cache, without a call.
    if (current != null
        && current.input.id() == sessionId
        && current.input.sequence() == sequence
        && !hasReply()) {
      add(new Message(Kind.REPLY, sessionId, sequence, copy(buffer, offset, length)));
    }
  }

  @Override
  public void onBatchApplied() {
    finishStep();
  }

  @Override
  public void onPush(
      final ClientSession session,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    add(new Message(Kind.PUSH, session.id(), 0, copy(buffer, offset, length)));
  }

  @Override
  public void onPushToAll(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    add(new Message(Kind.PUSH, EventContext.ALL_SESSIONS, 0, copy(buffer, offset, length)));
  }

  @Override
  public void onEvent(
      final long number,
      final long clusterTimeNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    add(new Message(Kind.EVENT, number, 0, copy(buffer, offset, length)));
  }

  private void add(final Message message) {
    current.outputs.add(message);
  }

  private boolean hasReply() {
    for (int i = 0; i < current.outputs.size(); i++) {
      if (current.outputs.get(i).kind() == Kind.REPLY) {
        return true;
      }
    }
    return false;
  }

  private static DirectBuffer copy(final DirectBuffer buffer, final int offset, final int length) {
    return new UnsafeBuffer(Bytes.copy(buffer, offset, length));
  }
}
