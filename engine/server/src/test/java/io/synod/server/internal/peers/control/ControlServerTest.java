package io.synod.server.internal.peers.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.ByteStream;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.BlockingStream;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.internal.clients.listener.TestPort;
import io.synod.server.internal.peers.control.ControlMessage.Describe;
import io.synod.server.internal.peers.control.ControlMessage.Refusal;
import io.synod.server.internal.peers.control.ControlMessage.Unlisted;
import io.synod.server.internal.peers.transport.RecordingListener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
  @Tag("thorough")
  void shouldAnswerDuringAFloodOfSilentCallersAndDropThem() throws IOException {
    for (int i = 0; i < 2 * ControlServer.MAX_CALLERS; i++) {
      connect().write(ByteBuffer.allocate(1), TIMEOUT_MS);
    }

    assertEquals(ANSWER, TestService.ask(service.endpoint(), null, Describe.ANONYMOUS));
    for (final BlockingStream stream : streams) {
      assertEquals(ByteStream.END, stream.poll(ByteBuffer.allocate(1), TIMEOUT_MS));
    }
  }

  /** The calls reach the server together, so that slow handshakes cause no timeout. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotDropAMembersCallForSilentCallers(
      final boolean hasTls, @TempDir final Path directory) throws Exception {
    final TemporaryAuthority authority = new TemporaryAuthority(directory, 7);
    final TlsContext member = hasTls ? authority.context(Role.MEMBER, "a:1") : null;
    final TlsContext client = hasTls ? authority.context(Role.CLIENT, "eve") : null;
    try (TestPort port = new TestPort(1, member, TestPort.ROOMY);
        ControlServer server =
            new ControlServer((request, caller) -> ANSWER, new RecordingListener())) {
      final BlockingStream honest = port.own(TestService.connect(port.endpoint(), member));
      honest.awaitOpen(TIMEOUT_MS);
      final List<SocketStream> calls = new ArrayList<>(List.of(port.take()));
      for (int i = 0; i < ControlServer.MAX_CALLERS + 8; i++) {
        if (hasTls) {
          port.own(TestService.connect(port.endpoint(), client)).awaitOpen(TIMEOUT_MS);
        } else {
          port.socket(2)
              .getOutputStream()
              .write(Greeting.hello(Service.MEMBER, 0, 7).encode().array());
        }
        calls.add(port.take());
      }

      calls.forEach(server::accept);
      port.listener.serveMembers(server);

      assertTrue(port.listener.connections() <= ControlServer.MAX_CALLERS + 1);
      assertEquals(ANSWER, ControlClient.exchange(honest, Describe.ANONYMOUS));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ffffff7f, invalid length",
    "ffffffff, invalid length",
    "08000000000063005f1b0000, only a newer build knows",
    "0400000001000000, truncated",
    "0c000000000007005f1b0000ffffff7f, truncated",
    "0c000000000007005f1b0000ffffffff, truncated",
    "0c00000000000500591b000000000000, invalid length or field",
    "08000000000004005f1b0000, invalid length or field"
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
