package io.synod.server.internal.node.pki;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.tls.Handshakes;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.net.tls.TlsEngine;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsEngineTest {
  private final ByteBuffer records = ByteBuffer.allocateDirect(1 << 17);
  private TemporaryAuthority authority;
  private TlsContext ann;
  private TlsContext node;

  @BeforeEach
  void issueCertificates(@TempDir final Path directory) {
    authority = new TemporaryAuthority(directory, 7);
    ann = authority.context(Role.CLIENT, "ann");
    node = authority.context(Role.MEMBER, "a:1");
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void shouldRefuseAnotherApplicationProtocol(final boolean isClientNative, final boolean isNative)
      throws IOException {
    for (final String other : new String[] {"tes", "tesu", "tests"}) {
      final String failure =
          Handshakes.failure(
              Handshakes.engine(ann, true, isClientNative, other),
              Handshakes.engine(node, false, isNative, "test"));
      assertTrue(failure.matches(".*application.(layer )?protocol.*"), failure);
    }
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void shouldChangeAKeyThatHasReachedItsLimit(final boolean isClientNative) throws IOException {
    final TlsEngine client = Handshakes.engine(ann, true, isClientNative, "test");
    final TlsEngine server = Handshakes.server(node, 2000);
    assertEquals("", Handshakes.failure(client, server));
    assertEquals(ann.own(), server.peer());
    assertEquals(node.own(), client.peer());

    for (int i = 0; i < 6; i++) {
      server.encrypt(ByteBuffer.allocate(1000), records);
    }

    final ByteBuffer data = ByteBuffer.allocate(1 << 16);
    assertEquals(6 + 2, Handshakes.decryptAll(client, records, data));
    assertEquals(6000, data.position());
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void shouldScreenAChainBeforeOpenSslDecodesIt(final boolean isFromClient) throws Exception {
    Handshakes.assumeOpenSsl(node);
    final Path files = authority.issue(Role.MEMBER, "b:1", Duration.ofDays(1));
    for (final int copies : new int[] {9, 10}) {
      final TlsEngine sender = Handshakes.padded(files, isFromClient, copies);
      final TlsEngine receiver = Handshakes.engine(node, !isFromClient, true, "test");

      assertEquals(
          copies == 9 ? "" : "a chain has over 10 certificates",
          isFromClient
              ? Handshakes.failure(sender, receiver)
              : Handshakes.failure(receiver, sender));
    }
  }

  @Test
  void shouldNotTouchFreedMemory() throws IOException {
    final TlsEngine server = Handshakes.server(node, Long.MAX_VALUE);
    server.close();
    server.close();

    server.closeOutbound();
    server.respond(records);
    assertThrows(EOFException.class, () -> server.encrypt(ByteBuffer.allocate(1), records));
    assertThrows(EOFException.class, () -> server.decrypt(records, 5, ByteBuffer.allocate(5)));
  }
}
