package io.synod.acceptance.specimen;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Scanner;
import quickfix.Message;

/** One connection of {@link Market#FIX_TRADER} to the gateway, with explicit sequence numbers. */
final class FixClient implements AutoCloseable {
  static final String PASSWORD = "specimen";

  private final Socket socket;
  private final Scanner input;
  private int sequence;

  /** Connects, and sends a Logon with the given sequence number. */
  FixClient(final int port, final int sequence) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(120_000);
    input = new Scanner(socket.getInputStream(), ISO_8859_1);
    this.sequence = sequence;
    send("A", "98=0", "108=0", "554=" + PASSWORD);
    await("A");
  }

  int nextSequence() {
    return sequence;
  }

  void send(final String type, final String... fields) throws IOException {
    final Message message = new Message();
    final Message.Header header = message.getHeader();
    header.setString(8, "FIX.4.4");
    header.setString(35, type);
    header.setString(49, Market.FIX_TRADER);
    header.setString(56, "SYNOD");
    header.setInt(34, sequence++);
    header.setUtcTimeStamp(52, LocalDateTime.now(ZoneOffset.UTC));
    for (final String field : fields) {
      final String[] pair = field.split("=", 2);
      message.setString(Integer.parseInt(pair[0]), pair[1]);
    }
    socket.getOutputStream().write(message.toString().getBytes(ISO_8859_1));
  }

  /** Enters an order that rests, and returns its report. */
  String buy(final String id) throws IOException {
    final String time = "60=20270101-00:00:00";
    send("D", "11=" + id, time, "55=ACME", "54=1", "38=7", "40=2", "44=0.60", "59=1");
    return await("8");
  }

  /** Returns the next message of a type, without the fields that change if it is resent. */
  String await(final String type) {
    final String message = input.findWithinHorizon("(?s).*?\00110=\\d{3}\001", 0);
    if (message == null || message.contains("\00135=5\001")) {
      throw new IllegalStateException("the gateway has ended the connection: " + message);
    }
    final String text = message.replace('\001', '|').replaceAll("\\|(9|10|43|52|122)=[^|]*", "");
    return text.contains("|35=" + type + "|") ? text : await(type);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
