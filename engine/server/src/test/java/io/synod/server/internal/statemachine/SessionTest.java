package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.api.SnapshotInput;
import io.synod.codec.frame.CommandEntry;
import io.synod.codec.log.EntryKind;
import io.synod.test.CounterMachine;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the session rules that apply to log entries: deduplication, fencing and expiry. */
class SessionTest {
  private static final long TIMEOUT_NS = 1000;
  private static final int WINDOW = 4;
  private static final int LIMIT = 3;

  private final BatchBuilder builder = new BatchBuilder(4096, 1024);
  private final UnsafeBuffer payload = new UnsafeBuffer(new byte[1024]);
  private final CounterMachine machine = new CounterMachine();
  private final List<String> received = new ArrayList<>();
  private final List<Long> sessionEpochs = new ArrayList<>();
  private final Recorder listener = new Recorder();
  private final CommandApplier applier = new CommandApplier(machine, listener);
  private long instance;
  private long timeNs = 1;

  @BeforeEach
  void listen() {
    applier.sessionListener(listener);
  }

  @Test
  void shouldApplyOnceAndResendTheReplyWhenACommandIsRetried() {
    final long session = open(1);
    command(session, 1);
    command(session, 2);
    received.clear();

    command(session, 1);
    command(session, 2);

    assertEquals(List.of(session + "/1@2=1", session + "/2@3=2"), received);
    assertEquals(2, machine.count);
    assertEquals(2, applier.deduplicated());
  }

  /** A deposed leader's value can be chosen in a later instance than a newer leader's value. */
  @Test
  void shouldSkipACommandThatIsChosenAfterAHigherEpoch() {
    final long session = open(1);
    command(session, 1);
    builder.appendSessionEvent(EntryKind.SESSION_KEEP_ALIVE, session, 7);
    apply();
    received.clear();

    builder.append(session, 6, 2, 1, payload, 0, 0);
    apply();

    assertEquals(List.of(), received);
    assertEquals(1, machine.count);
    assertEquals(1, applier.fenced());
    assertEquals(0, applier.sessions().find(session).confirmedThrough());

    builder.append(session, 7, 2, 0, payload, 0, 0);
    apply();
    assertEquals(2, machine.count);
  }

  @Test
  void shouldNeverLowerTheEpochOfASession() {
    final long session = open(1);
    builder.appendSessionEvent(EntryKind.SESSION_KEEP_ALIVE, session, 7);
    builder.appendSessionEvent(EntryKind.SESSION_KEEP_ALIVE, session, 5);
    builder.appendSessionEvent(EntryKind.SESSION_KEEP_ALIVE, session, 8);
    apply();

    assertEquals(List.of(7L, 7L, 8L), sessionEpochs);
  }

  @Test
  void shouldSkipCommandsAfterAGapUntilTheyArriveInOrder() {
    final long session = open(1);
    command(session, 2);
    command(session, 3);
    assertEquals(0, machine.count);
    assertEquals(2, applier.gaps());

    for (int sequence = 1; sequence <= 3; sequence++) {
      command(session, sequence);
    }

    assertEquals(3, machine.count);
  }

  @Test
  void shouldGiveTheSameSessionWhenTheClientAsksAgain() {
    final long session = open(1);
    command(session, 1);

    assertEquals(session, open(1));
    assertNotEquals(session, open(2));
    assertEquals(2, applier.sessions().size());
    command(session, 2);
    assertEquals(2, machine.count);
  }

  @Test
  void shouldOpenNoMoreSessionsThanTheLimitWhenMoreAreAskedFor() {
    for (int client = 1; client <= LIMIT; client++) {
      open(client);
    }
    received.clear();

    builder.appendOpen(LIMIT + 1, 0, TIMEOUT_NS, WINDOW, LIMIT, "");
    apply();
    assertEquals(List.of("rejected " + (LIMIT + 1)), received);

    mark(EntryKind.SESSION_CLOSE, applier.sessions().findByClient(1, 0).id());
    open(LIMIT + 1);
    assertEquals(LIMIT, applier.sessions().size());
  }

  @Test
  void shouldIgnoreACloseFromALowerEpoch() {
    final long session = open(1);
    builder.appendSessionEvent(EntryKind.SESSION_KEEP_ALIVE, session, 7);
    builder.appendSessionEvent(EntryKind.SESSION_CLOSE, session, 6);
    apply();
    assertEquals(1, applier.sessions().size());

    builder.appendSessionEvent(EntryKind.SESSION_CLOSE, session, 7);
    apply();
    assertEquals(0, applier.sessions().size());
  }

  @Test
  void shouldApplyNothingOfASessionWhenItHasEnded() {
    final long session = open(1);
    mark(EntryKind.SESSION_CLOSE, session);
    received.clear();

    command(session, 1);
    command(77, 1);
    mark(EntryKind.SESSION_KEEP_ALIVE, session);

    assertEquals(List.of("ended " + session, "ended 77", "ended " + session), received);
    assertEquals(0, machine.count);
  }

  @Test
  void shouldGiveANewSessionAnIdOfItsOwnWhenTheOldOneHasEnded() {
    final long first = open(1);
    mark(EntryKind.SESSION_CLOSE, first);

    assertNotEquals(first, open(1));
    command(first, 1);
    assertEquals(0, machine.count);
  }

  @Test
  void shouldExpireOnlyByLogTimeAndOnlyWhenNothingCameBetween() {
    final long session = open(1);
    timeNs += TIMEOUT_NS - 1;
    mark(EntryKind.SESSION_EXPIRE, session);
    assertEquals(1, applier.sessions().size());

    timeNs++;
    command(session, 1);
    mark(EntryKind.SESSION_EXPIRE, session);
    assertEquals(1, applier.sessions().size());

    timeNs += TIMEOUT_NS;
    mark(EntryKind.SESSION_KEEP_ALIVE, session);
    mark(EntryKind.SESSION_EXPIRE, session);
    assertEquals(1, applier.sessions().size());

    timeNs += TIMEOUT_NS;
    mark(EntryKind.SESSION_EXPIRE, session);
    assertEquals(0, applier.sessions().size());
    assertEquals(1, applier.expired());
  }

  @Test
  void shouldKeepRepliesUntilTheyAreConfirmedOrTheWindowHasPassed() {
    final long session = open(1);
    for (int sequence = 1; sequence <= 10; sequence++) {
      command(session, sequence);
    }
    final ClientSession state = applier.sessions().find(session);
    assertEquals(6, state.confirmedThrough());

    builder.append(session, 0, 11, 9, payload, 0, 0);
    apply();
    assertEquals(9, state.confirmedThrough());
    received.clear();
    command(session, 9);
    command(session, 10);
    assertEquals(List.of(session + "/10@11=10"), received);

    builder.append(session, 0, 12, Long.MAX_VALUE, payload, 0, 0);
    apply();
    assertEquals(11, state.confirmedThrough());
    assertEquals(12, state.appliedThrough());
  }

  @Test
  void shouldContinueSessionsAfterASnapshotRoundTrip() {
    final Random random = new Random(3);
    for (int client = 1; client <= LIMIT; client++) {
      final long session = open(client);
      for (int sequence = 1; sequence <= random.nextInt(9); sequence++) {
        command(session, sequence);
      }
    }
    final byte[] bytes = save(applier.sessions());

    final SessionTable loaded = new SessionTable();
    load(loaded, bytes);

    assertEquals(applier.sessions().hash(true), loaded.hash(true));
    assertEquals(Arrays.toString(bytes), Arrays.toString(save(loaded)));
    applier.sessions().load(input(bytes));
    final ClientSession session = applier.sessions().findByClient(2, 0);
    received.clear();
    command(session.id(), session.appliedThrough() + 1);
    assertEquals(1, received.size());
    assertNotEquals(loaded.hash(true), applier.sessions().hash(true));
  }

  @Test
  void shouldForgetItsOwnSessionsWhenItLoadsATable() {
    final byte[] empty = save(applier.sessions());
    final long session = open(1);

    load(applier.sessions(), empty);

    assertNull(applier.sessions().find(session));
    assertNull(applier.sessions().findByClient(1, 0));
  }

  @Test
  void shouldRejectACorruptTable() {
    command(open(1), 1);
    final byte[] bytes = save(applier.sessions());
    final Random random = new Random(4);
    for (int run = 0; run < 20_000; run++) {
      final byte[] corrupt = Arrays.copyOf(bytes, random.nextInt(bytes.length + 1));
      for (int i = random.nextInt(4); i > 0 && corrupt.length > 0; i--) {
        corrupt[random.nextInt(corrupt.length)] = (byte) random.nextInt();
      }
      try {
        load(new SessionTable(), corrupt);
      } catch (final IllegalArgumentException expected) {
        assertNotEquals("", expected.getMessage());
      }
    }
    assertThrows(
        IllegalArgumentException.class, () -> load(new SessionTable(), Arrays.copyOf(bytes, 20)));
  }

  @Test
  void shouldRepeatTheRejectionWhenARejectedCommandIsRetried() {
    final long session = open(1);
    final UnsafeBuffer message = new UnsafeBuffer(new byte[CommandEntry.lengthOf(0)]);
    CommandEntry.write(message, 0, payload, 0, 0);
    final CommandRun run = new CommandRun();
    run.wrap(message, 0, message.capacity());
    run.identify(session, 0, 1, 0, 0);
    builder.appendRejection(run, "denied");
    apply();

    command(session, 1);

    assertEquals(List.of("1@2: denied", "1@2: denied"), received);
    assertEquals(0, machine.count);
  }

  private long open(final int client) {
    builder.appendOpen(client, 0, TIMEOUT_NS, WINDOW, LIMIT, "client " + client);
    apply();
    return applier.sessions().findByClient(client, 0).id();
  }

  private void command(final long session, final long sequence) {
    builder.append(session, 0, sequence, 0, payload, 0, 0);
    apply();
  }

  private void mark(final EntryKind kind, final long session) {
    builder.appendSessionEvent(kind, session, 0);
    apply();
  }

  private void apply() {
    builder.finish(timeNs);
    applier.apply(++instance, builder.buffer(), 0, builder.length());
    builder.clear();
  }

  private static byte[] save(final SessionTable table) {
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    table.save(
        (buffer, offset, length) -> {
          for (int i = 0; i < length; i++) {
            bytes.write(buffer.getByte(offset + i));
          }
        });
    return bytes.toByteArray();
  }

  private static void load(final SessionTable table, final byte[] bytes) {
    table.load(input(bytes));
  }

  private static SnapshotInput input(final byte[] bytes) {
    final int[] at = new int[1];
    return (buffer, offset, length) -> {
      if (length > bytes.length - at[0]) {
        throw new IllegalArgumentException("read past the end of the snapshot");
      }
      buffer.putBytes(offset, bytes, at[0], length);
      at[0] += length;
    };
  }

  private final class Recorder implements ReplySink, SessionListener {
    @Override
    public void onReply(
        final long sessionId,
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      received.add(
          sessionId
              + "/"
              + sequence
              + "@"
              + instance
              + "="
              + (length == 0 ? "" : buffer.getInt(offset)));
    }

    @Override
    public void onCommandRejected(
        final long sessionId,
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      received.add(
          sequence + "@" + instance + ": " + buffer.getStringWithoutLengthAscii(offset, length));
    }

    @Override
    public void onBatchApplied() {}

    @Override
    public void onSessionRejected(final long clientId, final long nonce) {
      received.add("rejected " + clientId);
    }

    @Override
    public void onSessionKeepAlive(final ClientSession session, final long epoch) {
      sessionEpochs.add(session.epoch());
    }

    @Override
    public void onSessionEnded(final long sessionId) {
      received.add("ended " + sessionId);
    }
  }
}
