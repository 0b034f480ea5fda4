package io.synod.server.internal.control;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.internal.net.BlockingStream;
import io.synod.client.internal.protocol.ByteStream;
import io.synod.server.internal.control.ControlMessage.Describe;
import io.synod.server.internal.control.ControlMessage.Refusal;
import io.synod.server.internal.control.ControlMessage.Unlisted;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class ControlServerTest {
  private static final ControlMessage ANSWER = new Unlisted(1, false);
  private static final long TIMEOUT_MS = 60_000;

  private final TestService service = new TestService(7, null, (request, caller) -> ANSWER);
  private final List<BlockingStream> streams = new ArrayList<>();

  @AfterEach
  void close() {
    CloseHelper.closeAll(streams);
    service.close();
  }

  @Test
  void shouldAnswerDuringAFloodOfSilentCallersAndDropThem() throws IOException {
    for (int i = 0; i < 2 * ControlServer.MAX_CALLERS; i++) {
      connect().write(ByteBuffer.allocate(1), TIMEOUT_MS);
    }

    assertEquals(ANSWER, TestService.ask(service.endpoint(), null, Describe.ANONYMOUS));
    for (final BlockingStream stream : streams) {
      assertEquals(ByteStream.END, stream.poll(ByteBuffer.allocate(1), TIMEOUT_MS));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ffffff7f, invalid length",
    "ffffffff, invalid length",
    "0400000063000000, only a newer build knows",
    "0400000001000000, truncated",
    "0800000005000000ffffff7f, invalid length"
  })
  void shouldSayWhatIsWrongWithARequest(final String hex, final String reason) throws IOException {
    assertTrue(
        ((Refusal) send(ByteBuffer.wrap(HexFormat.of().parseHex(hex)))).reason().contains(reason));
  }

  @Test
  void shouldIgnoreTheFieldsOfALaterVersion() throws IOException {
    final byte[] request = ControlCodec.encode(Describe.ANONYMOUS).array();
    request[0] = (byte) (request[0] + 8);

    assertEquals(ANSWER, send(ByteBuffer.wrap(Arrays.copyOf(request, request.length + 8))));
  }

  /** A handler that waits for a lock or a future consumes the thread's wake-up in the same way. */
  @Test
  void shouldCloseAlthoughItsHandlerHasConsumedTheWakeUp() throws Exception {
    final CountDownLatch isAsked = new CountDownLatch(1);
    final CountDownLatch mayAnswer = new CountDownLatch(1);
    final TestService slow =
        new TestService(
            7,
            null,
            (request, caller) -> {
              isAsked.countDown();
              assertDoesNotThrow(() -> mayAnswer.await());
              LockSupport.parkNanos(1);
              return ANSWER;
            });
    streams.add(TestService.connect(slow.endpoint(), null));
    streams.get(0).write(ControlCodec.encode(Describe.ANONYMOUS), TIMEOUT_MS);
    isAsked.await();
    final Thread closer = new Thread(slow::close);
    closer.setDaemon(true);
    closer.start();
    while (Stream.of(closer.getStackTrace())
            .noneMatch(frame -> frame.getClassName().equals(ControlServer.class.getName()))
        || closer.getState() != Thread.State.TIMED_WAITING) {
      Thread.sleep(1);
    }

    mayAnswer.countDown();

    closer.join(TIMEOUT_MS);
    assertFalse(closer.isAlive());
  }

  private ControlMessage send(final ByteBuffer request) throws IOException {
    final BlockingStream stream = connect();
    stream.write(request, TIMEOUT_MS);
    final ByteBuffer answer = ByteBuffer.allocate(ControlCodec.MAX_ANSWER_LENGTH);
    while (ControlCodec.decode(answer) == null) {
      stream.read(answer, TIMEOUT_MS);
    }
    return ControlCodec.decode(answer);
  }

  private BlockingStream connect() throws IOException {
    final BlockingStream stream = TestService.connect(service.endpoint(), null);
    streams.add(stream);
    return stream;
  }
}
