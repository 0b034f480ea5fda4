package io.synod.examples.exchange.fix;

import static io.synod.test.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import quickfix.ApplicationAdapter;
import quickfix.ConfigError;
import quickfix.MemoryStoreFactory;
import quickfix.Message;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.SessionSettings;
import quickfix.SocketInitiator;
import quickfix.field.MsgType;
import quickfix.field.TransactTime;
import quickfix.fix44.MessageFactory;
import quickfix.fix44.Reject;

/** A QuickFIX/J initiator that validates every message against the stock FIX 4.4 dictionary. */
final class Trader extends ApplicationAdapter implements AutoCloseable {
  final BlockingQueue<Message> received = new LinkedBlockingQueue<>();
  final AtomicInteger logouts = new AtomicInteger();

  /** The rejects that this client has sent, each of which reveals an invalid message. */
  private final List<String> problems = new CopyOnWriteArrayList<>();

  private final SocketInitiator initiator;
  private final SessionID id;

  /** Connects with the settings that the gateway has printed. */
  Trader(final String printedSettings) throws ConfigError {
    final String text = printedSettings.replace("<password>", Venue.PASSWORD);
    final SessionSettings settings =
        new SessionSettings(new ByteArrayInputStream(text.getBytes(UTF_8)));
    id = settings.sectionIterator().next();
    initiator =
        new SocketInitiator(this, new MemoryStoreFactory(), settings, null, new MessageFactory());
    initiator.start();
    await(() -> session().isLoggedOn());
  }

  /** Asserts that a message has the given {@code tag=value} pairs, which spaces separate. */
  static Message check(final Message message, final String fields) {
    assertNotNull(message, () -> "no message arrived with " + fields);
    final String text = message.toString().replace('\001', '|');
    for (final String field : fields.split(" ", -1)) {
      assertTrue(text.contains("|" + field + "|"), () -> field + " is not in " + text);
    }
    return message;
  }

  Session session() {
    return Session.lookupSession(id);
  }

  /** Sends {@code tag=value} pairs, which spaces separate, and a TransactTime if it is allowed. */
  void send(final String type, final String fields) {
    final Message message = new Message();
    message.getHeader().setString(MsgType.FIELD, type);
    for (final String field : fields.split(" ", -1)) {
      final String[] parts = field.split("=", 2);
      message.setString(Integer.parseInt(parts[0]), parts[1]);
    }
    if (!type.equals(MsgType.ORDER_STATUS_REQUEST)) {
      message.setUtcTimeStamp(TransactTime.FIELD, LocalDateTime.now(ZoneOffset.UTC));
    }
    session().send(message);
  }

  Message expect(final String fields) throws InterruptedException {
    final Message message = received.poll(30, TimeUnit.SECONDS);
    assertEquals(List.of(), problems);
    return check(message, fields);
  }

  @Override
  public void fromApp(final Message message, final SessionID session) {
    received.add(message);
  }

  @Override
  public void fromAdmin(final Message message, final SessionID session) {
    if (message instanceof Reject) {
      received.add(message);
    }
  }

  @Override
  public void toAdmin(final Message message, final SessionID session) {
    if (message instanceof Reject) {
      problems.add(message.toString());
    }
  }

  @Override
  public void onLogout(final SessionID session) {
    logouts.incrementAndGet();
  }

  @Override
  public void close() {
    initiator.stop(true);
    assertEquals(List.of(), problems);
  }
}
