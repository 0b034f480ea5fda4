package io.synod.net.tls;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CertificateMessageTest {
  @Test
  void shouldRefuseACurveOfThePeersOwnDesignAndEveryTruncation() {
    final byte[] certificate = new ExplicitCurveCertificate().getEncoded();
    final int length = certificate.length;
    final ByteBuffer message = ByteBuffer.allocate(length + 13);
    message.putInt(CertificateMessage.TYPE << 24 | (length + 9)).putInt(length + 5);
    message.put((byte) 0).putShort((short) length).put(certificate);

    for (int end = CertificateMessage.HEADER_LENGTH; end <= message.capacity(); end++) {
      final byte[] prefix = Arrays.copyOf(message.array(), end);
      assertThrows(CertificateException.class, () -> CertificateMessage.check(prefix));
    }
  }

  @Test
  void shouldRefuseACertificateThatOverflowsTheStack() {
    final byte[] nested = HexFormat.of().parseHex("3080".repeat(4000));

    CompletableFuture.runAsync(
            () -> assertThrows(CertificateException.class, () -> CertificateMessage.parse(nested)),
            task -> new Thread(null, task, "small-stack", 160 * 1024).start())
        .join();
  }
}
