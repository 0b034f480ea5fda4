package io.synod.server.internal.clients.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.tls.Handshakes;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.net.tls.TlsEngine;
import io.synod.net.tls.TlsRefusal;
import io.synod.net.tls.TlsRefusal.Alert;
import io.synod.pki.TemporaryAuthority;
import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsEngineTest {
  private static final int HANDSHAKE_RECORD = 22;
  private static final int X25519 = 0x1D;
  private static final int FFDHE_2048 = 0x100;
  private static final int FFDHE_8192 = 0x104;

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

  /** The sender has to decode its own chain, which shows what the receiver has been spared. */
  @ParameterizedTest
  @CsvSource({"false", "true"})
  void shouldNotLetOpenSslDecodeTheKeysOfARefusedChain(final boolean isFromClient)
      throws Exception {
    Handshakes.assumeOpenSsl(node);
    final Path files = authority.issue(Role.MEMBER, "b:1", Duration.ofDays(1));
    assertEquals("", Handshakes.failure(TlsContext.of(files), node));
    final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    final TlsEngine receiver = Handshakes.engine(node, !isFromClient, true, "test");

    final long startNs = threads.getCurrentThreadCpuTime();
    final TlsEngine sender = Handshakes.withExplicitCurve(files, isFromClient);
    final long decodedNs = threads.getCurrentThreadCpuTime();
    final String failure =
        isFromClient ? Handshakes.failure(sender, receiver) : Handshakes.failure(receiver, sender);
    final long refusedNs = threads.getCurrentThreadCpuTime();

    assertTrue(failure.contains("named"), failure);
    final double ratio = (double) (refusedNs - decodedNs) / (decodedNs - startNs);
    assertTrue(ratio < 0.5, "the handshake took " + ratio + " times as long as the decoding");
    assertEquals("", Handshakes.failure(ann, node), "the thread has its algorithms again");
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void shouldTellWhichAlertThePeerHasSent(final boolean isClientNative, final boolean isNative)
      throws IOException {
    node.revocations().follow(() -> List.of(ann.own().certificateId()));
    final TlsEngine client = Handshakes.engine(ann, true, isClientNative, "test");
    final TlsEngine server = Handshakes.engine(node, false, isNative, "test");
    assertNotEquals("", Handshakes.failure(client, server));
    server.closeOutbound();
    server.respond(records);

    final SSLException failure =
        assertThrows(
            SSLHandshakeException.class,
            () -> Handshakes.decryptAll(client, records, ByteBuffer.allocate(1 << 16)));
    assertEquals(Optional.of(Alert.CERTIFICATE_UNKNOWN), TlsRefusal.alertOf(failure));
  }

  @Test
  void shouldRefuseAChainOfTooManyBytesFromItsHeader() throws Exception {
    Handshakes.assumeOpenSsl(node);
    final int copies = 32 * 1024 / authority.issuer().certificate().getEncoded().length;
    final TlsEngine sender = Handshakes.padded(authority.issue(Role.CLIENT, "bob"), true, copies);

    assertEquals(
        "excessive message size",
        Handshakes.failure(sender, Handshakes.engine(node, false, true, "test")));
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void shouldExchangeKeysOnlyOnEllipticCurves(final boolean isNative) throws IOException {
    offer(X25519, "", isNative);
    for (int group = FFDHE_2048; group <= FFDHE_8192; group++) {
      final int offered = group;
      assertThrows(SSLException.class, () -> offer(offered, "", isNative));
    }
  }

  @Test
  void shouldEndOnlyTheHandshakeIfItOverflowsTheStackOfTheJdk() throws IOException {
    assertEquals(
        "a handshake message is nested too deeply",
        Handshakes.failure(
            Handshakes.engine(ann, true, false, "test"), Handshakes.overflowing(node)));
  }

  @Test
  void shouldWarnOfAChainThatIsTooLongForItsPeers() throws IOException {
    final Path files = authority.issue(Role.CLIENT, "bob");
    Files.writeString(
        files.resolve(TlsContext.CERTIFICATE_FILE),
        authority.certificate().repeat(30),
        StandardOpenOption.APPEND);

    final String refusal = TlsContext.of(files).refusal();
    assertTrue(refusal.contains("has over 8192 bytes"), refusal);
  }

  @Test
  void shouldNotCompareTheAuthoritiesThatACallerNames() throws IOException {
    final String name = HexFormat.of().formatHex(new X500Principal("CN=other").getEncoded());

    offer(X25519, "002f" + vector(vector(vector(name))), false);

    assertEquals(HANDSHAKE_RECORD, records.get(0));
  }

  @Test
  void shouldCheckSignaturesBeforeNames(@TempDir final Path directory) {
    final Path files = new TemporaryAuthority(directory, 7).issue(Role.MEMBER, "b:1");

    final String failure = Handshakes.failure(ann, TlsContext.of(files));
    assertTrue(failure.contains("none of them has signed it"), failure);
  }

  /** Sends a ClientHello (RFC 8446, 4.1.2) that names one group. */
  private void offer(final int group, final String extension, final boolean isNative)
      throws IOException {
    final String versions = "002b" + vector("020304");
    final String signatures = "000d" + vector(vector("0403"));
    final String groups = "000a" + vector(vector("%04x".formatted(group)));
    final String shares =
        "0033" + vector(vector(group == X25519 ? "001d" + vector("09" + "00".repeat(31)) : ""));
    final String extensions = vector(versions + signatures + groups + shares + extension);
    final String hello = "0303" + "00".repeat(33) + vector("1301") + "0100" + extensions;
    records.clear().put(HexFormat.of().parseHex("160301" + vector("0100" + vector(hello))));

    final TlsEngine server = Handshakes.engine(node, false, isNative, "test");
    Handshakes.decryptAll(server, records, ByteBuffer.allocate(1 << 16));
    server.respond(records);
  }

  private static String vector(final String hex) {
    return "%04x%s".formatted(hex.length() / 2, hex);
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
