package io.synod.examples.exchange.fix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import quickfix.ConfigError;
import quickfix.DataDictionary;
import quickfix.Message;

/** A FIX client on a plain socket, which can send anything. It validates what it receives. */
final class RawClient implements AutoCloseable {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HH:mm:ss.SSS");
  private static final DataDictionary DICTIONARY = dictionary();

  private final Socket socket;
  private final InputStream input;
  private final String name;

  /** The MsgSeqNum of the next message. */
  int next;

  RawClient(final FixGateway gateway, final String name, final int next) throws IOException {
    this.name = name;
    this.next = next;
    socket = new Socket(gateway.address().getAddress(), gateway.address().getPort());
    socket.setSoTimeout(30_000);
    socket.setTcpNoDelay(true);
    input = new BufferedInputStream(socket.getInputStream());
  }

  static String time(final Instant time) {
    return TIME.format(time.atOffset(ZoneOffset.UTC));
  }

  /** Sends a Logon with the right password and further fields. */
  RawClient logOn(final String fields) throws IOException {
    send("A", "98=0 108=30 554=" + Venue.PASSWORD + " " + fields);
    return this;
  }

  /** Returns a message with the given pairs, which spaces separate. NOW stands for the time. */
  String encode(final String type, final String fields) {
    final String body =
        ("35=" + type + " 34=" + next++ + " 49=" + name + " 56=SYNOD 52=NOW " + fields)
            .strip()
            .replace("NOW", time(Instant.now()))
            .replace(' ', '\001');
    final String text = "8=FIX.4.4\0019=" + (body.length() + 1) + "\001" + body + "\001";
    return text + String.format(Locale.ROOT, "10=%03d\001", text.chars().sum() % 256);
  }

  void send(final String type, final String fields) throws IOException {
    write(encode(type, fields));
  }

  void write(final String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(ISO_8859_1));
  }

  Message expect(final String fields) throws Exception {
    final StringBuilder text = new StringBuilder();
    while (text.length() < 8 || text.indexOf("\00110=", text.length() - 8) != text.length() - 8) {
      final int character = input.read();
      assertTrue(character >= 0, () -> "the connection was closed instead of sending " + fields);
      text.append((char) character);
    }
    final Message message = new Message(text.toString(), DICTIONARY);
    DICTIONARY.validate(message);
    return Trader.check(message, fields);
  }

  void expectClosed() throws IOException {
    try {
      assertEquals("", new String(input.readAllBytes(), ISO_8859_1));
    } catch (final SocketException e) {
      assertEquals("Connection reset", e.getMessage());
    }
  }

  void disconnect() throws IOException {
    socket.close();
  }

  @Override
  public void close() throws IOException {
    disconnect();
  }

  private static DataDictionary dictionary() {
    try {
      return new DataDictionary("FIX44.xml");
    } catch (final ConfigError e) {
      throw new IllegalStateException(e);
    }
  }
}
