package io.synod.examples.exchange.fix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.ExecutionReportEncoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.MessageHeaderEncoder;
import io.synod.examples.exchange.protocol.Messages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import quickfix.Message;
import quickfix.field.MsgSeqNum;

class SessionStoreTest {
  @TempDir private Path directory;

  @Test
  void shouldKeepAMessageWithItsNumbersWhereverAWriteIsTorn() throws IOException {
    final Path file = directory.resolve("store");
    try (SessionStore store = new SessionStore(file, false)) {
      for (int i = 1; i <= 2; i++) {
        store.stage(report(10L * i));
        store.set(i, "report " + 10 * i);
        store.incrNextSenderMsgSeqNum();
      }
    }
    final byte[] bytes = Files.readAllBytes(file);
    for (int length = 0; length <= bytes.length; length++) {
      // A host crash can leave zeros instead of the end of a record.
      Files.write(file, Arrays.copyOf(Arrays.copyOf(bytes, length), length + length % 2 * 100));
      final int whole = 2 * length / bytes.length;
      try (SessionStore store = new SessionStore(file, false)) {
        assertEquals(whole + 1, store.getNextSenderMsgSeqNum());
        assertEquals(10L * whole, store.lastReport());
        store.set(whole + 1, "heartbeat");
        final List<String> expected = new ArrayList<>(List.of("report 10", "report 20"));
        expected.add(whole, "heartbeat");
        final List<String> messages = new ArrayList<>();
        store.get(1, whole + 1, messages);
        assertEquals(expected.subList(0, whole + 1), messages);
      }
    }
  }

  @Test
  void shouldCountARequestOnlyTogetherWithItsAnswer() throws Exception {
    final Path file = directory.resolve("store");
    try (SessionStore store = new SessionStore(file, false)) {
      store.incrNextTargetMsgSeqNum();
      assertEquals(1, nextTargetAfterCrash(file));
      store.set(1, "reject");
      assertEquals(2, nextTargetAfterCrash(file));

      final Message request = new Message();
      request.getHeader().setInt(MsgSeqNum.FIELD, 2);
      store.stage(Outbound.status(request, null));
      store.set(2, "status");
      assertEquals(3, nextTargetAfterCrash(file));
      store.incrNextTargetMsgSeqNum();

      store.markHandled(3);
      store.incrNextTargetMsgSeqNum();
      assertEquals(4, nextTargetAfterCrash(file));
    }
  }

  @Test
  void shouldKeepOnlyTheLastReportInAReset() throws IOException {
    final Path file = directory.resolve("store");
    try (SessionStore store = new SessionStore(file, true)) {
      store.begin(3, 7);
      store.set(1, "logon");
      store.setNextTargetMsgSeqNum(9);
      store.reset();
    }
    try (SessionStore store = new SessionStore(file, true)) {
      assertEquals(SessionStore.NO_EPOCH, store.epoch());
      assertEquals(7, store.lastReport());
      assertEquals(1, store.getNextSenderMsgSeqNum());
      assertEquals(1, store.getNextTargetMsgSeqNum());
    }
  }

  @Test
  void shouldNotCountAReportWhoseWriteHasFailed() throws IOException {
    final SessionStore store = new SessionStore(directory.resolve("store"), false);
    store.begin(1, 6);
    store.close();
    store.stage(report(7));
    assertThrows(IOException.class, () -> store.set(1, "report 7"));
    assertEquals(6, store.lastReport());
  }

  private static int nextTargetAfterCrash(final Path file) throws IOException {
    try (SessionStore store = new SessionStore(file, false)) {
      return store.getNextTargetMsgSeqNum();
    }
  }

  private static Outbound report(final long sequence) {
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Messages.REPORT_LENGTH]);
    new ExecutionReportEncoder()
        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
        .sequence(sequence);
    return Outbound.of(
        new ExecutionReportDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()));
  }
}
