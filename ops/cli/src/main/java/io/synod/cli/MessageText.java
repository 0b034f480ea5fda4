package io.synod.cli;

import io.synod.codec.frame.Bytes;
import io.synod.server.internal.statemachine.InputView;
import java.util.HexFormat;
import org.agrona.DirectBuffer;

/** Prints the bytes of an application's commands, replies and events. */
public final class MessageText {
  /** One method of an {@link io.synod.api.ApplicationFormatter}. */
  @FunctionalInterface
  public interface Format {
    String apply(DirectBuffer buffer, int offset, int length);
  }

  private static final ThreadLocal<InputView> VIEW = ThreadLocal.withInitial(InputView::new);

  private MessageText() {}

  /** Returns the formatter's text on one line, or null if it does not recognise the message. */
  public static String format(
      final Format format, final DirectBuffer buffer, final int offset, final int length) {
    final InputView view = VIEW.get();
    try {
      final String text = format.apply(view.wrap(buffer, offset, length), 0, length);
      return text == null ? null : oneLine(text);
    } catch (final Exception | OutOfMemoryError | StackOverflowError e) {
      // Clients can send any bytes, and one bad message must not end a dump or a feed.
      return null;
    } finally {
      view.clear();
    }
  }

  /** Replaces control characters, because the text may quote a client's bytes. */
  public static String oneLine(final String text) {
    for (int i = 0; i < text.length(); i++) {
      // This runs for every message, and a regular expression is many times slower than the scan.
      if (Character.isISOControl(text.charAt(i))) {
        return text.replaceAll("\\p{Cntrl}", " ");
      }
    }
    return text;
  }

  public static String hex(final DirectBuffer buffer, final int offset, final int length) {
    return HexFormat.of().formatHex(Bytes.copy(buffer, offset, length));
  }

  /** Returns the bytes as text, with a dot for each byte that is not printable. */
  public static String ascii(final DirectBuffer buffer, final int offset, final int length) {
    return buffer.getStringWithoutLengthAscii(offset, length).replaceAll("[^ -~]", ".");
  }
}
