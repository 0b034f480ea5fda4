package io.synod.cli.message;

import io.synod.api.ApplicationFormatter;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.Json;
import io.synod.cli.MessageText;
import io.synod.server.internal.statemachine.InputView;
import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * Describes an application's messages. It asks the application's formatter first and its SBE
 * schemas second. The caller prints a message in hex if neither recognises it. Not thread-safe.
 */
public final class MessagePrinter {
  /** Selects the formatter's method. */
  public enum Use {
    COMMAND("formatCommand"),
    REPLY("formatReply"),
    EVENT("formatEvent");

    private final String method;

    Use(final String method) {
      this.method = method;
    }

    private boolean isImplementedBy(final ApplicationFormatter formatter) {
      try {
        final Method found =
            formatter.getClass().getMethod(method, DirectBuffer.class, int.class, int.class);
        return !found.getDeclaringClass().equals(ApplicationFormatter.class);
      } catch (final NoSuchMethodException | LinkageError e) {
        return true;
      }
    }
  }

  private final InputView view = new InputView();
  private final ApplicationFormatter formatter;

  /** Showing a message to the formatter may copy it, which is needless for any other use. */
  private final Set<Use> implemented = EnumSet.allOf(Use.class);

  private final Supplier<SchemaDecoder> schemaSource;
  private final PrintWriter err;
  private SchemaDecoder schemas;
  private boolean hasWarned;

  MessagePrinter(
      final ApplicationFormatter formatter,
      final Supplier<SchemaDecoder> schemaSource,
      final PrintWriter err) {
    this.formatter = formatter;
    this.schemaSource = schemaSource;
    this.err = err;
    implemented.removeIf(use -> !use.isImplementedBy(formatter));
  }

  /** Returns a printer that uses the schemas on an application's class path. */
  public static MessagePrinter of(
      final ApplicationFormatter formatter, final ApplicationLoader loader, final PrintWriter err) {
    return new MessagePrinter(
        formatter, () -> new SchemaDecoder(SchemaFiles.find(loader.classPath(), err)), err);
  }

  /** Returns the formatter's text on one line, or null if it does not recognise the message. */
  public String format(
      final Use use, final DirectBuffer buffer, final int offset, final int length) {
    if (!implemented.contains(use)) {
      return null;
    }
    try {
      final DirectBuffer message = view.wrap(buffer, offset, length);
      final String text =
          switch (use) {
            case COMMAND -> formatter.formatCommand(message, 0, length);
            case REPLY -> formatter.formatReply(message, 0, length);
            case EVENT -> formatter.formatEvent(message, 0, length);
          };
      return text == null ? null : MessageText.oneLine(text);
    } catch (final Exception | OutOfMemoryError | StackOverflowError e) {
      // Clients can send any bytes, and one bad message must not end a dump or a feed.
      return null;
    } catch (final Error e) {
      warnOnce(e);
      return null;
    } finally {
      view.clear();
    }
  }

  /** Returns the schemas. They are read at the first call, which a formatter may make needless. */
  public SchemaDecoder schemas() {
    if (schemas == null) {
      schemas = schemaSource.get();
    }
    return schemas;
  }

  /** Appends a message's text. Returns false and appends nothing if it is not recognised. */
  public boolean appendText(
      final StringBuilder line,
      final Use use,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final String text = format(use, buffer, offset, length);
    if (text == null) {
      return schemas().appendText(line, buffer, offset, length);
    }
    line.append(text);
    return true;
  }

  /**
   * Adds a message to a JSON object: either the formatter's text under {@code textKey}, or the
   * schema's {@code message} and {@code fields}. Returns false if it is not recognised.
   */
  public boolean putJson(
      final Map<String, Object> object,
      final String textKey,
      final Use use,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final String text = format(use, buffer, offset, length);
    if (text != null) {
      if (!text.isEmpty()) {
        object.put(textKey, text);
      }
      return true;
    }
    final StringBuilder fields = new StringBuilder();
    final String name = schemas().appendJsonObject(fields, buffer, offset, length);
    if (name != null) {
      object.put("message", name);
      object.put("fields", new Json.Raw(fields.toString()));
    }
    return name != null;
  }

  /** Such an error is a fault of the formatter or of its class path, and not of a message. */
  private void warnOnce(final Error error) {
    if (!hasWarned) {
      hasWarned = true;
      err.println(
          "warning: the application's formatter threw "
              + MessageText.oneLine(error.toString())
              + ", so some messages are printed without it; check the formatter and --class-path");
    }
  }
}
