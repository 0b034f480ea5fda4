package io.synod.examples.exchange.fix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.exchange.client.ReportPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionStoreTest {
  @TempDir private Path directory;

  @Test
  void shouldRefuseTheStoresOfALaterVersion(@TempDir final Path stores) throws IOException {
    SessionStore.checkVersion(stores);
    SessionStore.checkVersion(stores);
    assertEquals("1\n", Files.readString(stores.resolve("version")));

    Files.writeString(stores.resolve("version"), "2\n");

    final IOException refusal =
        assertThrows(IOException.class, () -> SessionStore.checkVersion(stores));
    assertTrue(refusal.getMessage().contains("have version 2"), refusal::toString);
  }

  @Test
  void shouldWriteItsRecordsAgainBecauseAnEarlierFsyncMayHaveFailed() throws IOException {
    final SessionStore original = open();
    original.set(1, "report");
    original.commit();
    original.closeFile();
    final Path file = directory.resolve("store");
    Files.setLastModifiedTime(file, FileTime.fromMillis(0));

    final SessionStore store = open();

    assertNotEquals(FileTime.fromMillis(0), Files.getLastModifiedTime(file));
    assertEquals("report", store.read(0).messages());
    store.closeFile();
  }

  @Test
  void shouldKeepABatchWithItsNumbersWhereverAWriteIsTorn() throws IOException {
    final SessionStore original = open();
    for (int i = 1; i <= 2; i++) {
      original.set(2 * i - 1, "report " + i);
      original.reported(new ReportPosition(10L * i, 20L * i));
      original.set(2 * i, ", status");
      original.received(1 + 3 * i);
      original.commit();
    }
    original.closeFile();
    final Path file = directory.resolve("store");
    final byte[] bytes = Files.readAllBytes(file);
    for (int length = 0; length <= bytes.length; length++) {
      // A host crash can leave zeros instead of the end of a record.
      Files.write(file, Arrays.copyOf(Arrays.copyOf(bytes, length), length + length % 2 * 100));
      final int whole = 2 * length / bytes.length;
      final SessionStore store = open();
      assertEquals(2 * whole + 1, store.getNextSenderMsgSeqNum());
      assertEquals(3 * whole + 1, store.getNextTargetMsgSeqNum());
      assertEquals(new ReportPosition(10L * whole, 20L * whole), store.reports());
      store.set(2 * whole + 1, "heartbeat");
      store.commit();
      long position = 0;
      for (int i = 1; i <= whole; i++) {
        assertEquals("report " + i + ", status", store.read(position).messages());
        position = store.read(position).end();
      }
      assertEquals("heartbeat", store.read(position).messages());
      store.closeFile();
    }
  }

  @Test
  void shouldLetNoOtherUserReadTheMessages() throws IOException {
    final Path file = directory.resolve("store");
    final SessionStore store = open();
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    store.reset();
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));

    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    reopen(store).closeFile();

    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @Test
  void shouldNotCountARequestThatOnlyQuickFixHasCounted() throws IOException {
    final SessionStore store = open();
    store.setNextTargetMsgSeqNum(9);
    store.received(4);
    store.commit();
    store.rewind();
    assertEquals(4, store.getNextTargetMsgSeqNum());
    assertEquals(4, reopen(store).getNextTargetMsgSeqNum());
  }

  @Test
  void shouldKeepOnlyTheLastReportInAReset() throws IOException {
    final SessionStore original = open();
    original.begin(3);
    original.reported(new ReportPosition(7, 70));
    original.set(1, "logon");
    original.received(9);
    original.reset();
    final SessionStore store = reopen(original);
    assertEquals(SessionStore.NO_EPOCH, store.epoch());
    assertEquals(new ReportPosition(7, 70), store.reports());
    assertEquals(1, store.getNextSenderMsgSeqNum());
    assertEquals(1, store.getNextTargetMsgSeqNum());
  }

  @Test
  void shouldKeepTheHistoryBesideRecordsThatRelease01Reads() throws IOException {
    final SessionStore original = open();
    original.reported(new ReportPosition(7, 70, 9));
    original.commit();
    assertEquals(new ReportPosition(7, 70, 9), reopen(original).reports());

    final Path history = directory.resolve("store.history");
    Files.writeString(history, "version=2\n");
    assertThrows(IOException.class, this::open);
    Files.delete(history);
    assertEquals(new ReportPosition(7, 70), reopen(original).reports());
  }

  @Test
  void shouldFailEveryCommitAfterAFailedWrite() throws IOException {
    final SessionStore store = open();
    store.closeFile();
    store.set(1, "report");
    assertThrows(IOException.class, store::commit);
    assertThrows(IOException.class, store::commit);
    assertEquals(0, store.size());
  }

  private SessionStore open() throws IOException {
    return new SessionStore(directory.resolve("store"), false, (first, last) -> {});
  }

  private SessionStore reopen(final SessionStore store) throws IOException {
    store.closeFile();
    final SessionStore recovered = open();
    recovered.closeFile();
    return recovered;
  }
}
