package io.synod.net.tls;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CertificateMessageTest {
  /** Its key is a compressed point over the field of a prime k * 2^640 + 1. */
  private static final byte[] EXPLICIT_CURVE =
      Base64.getMimeDecoder()
          .decode(
              """
              MIIBijCCAXcCAQEwCgYIKoZIzj0EAwIwDDEKMAgGA1UEAwwBeDAeFw0yNjAxMDEwMDAwMDBaFw0yNjAx
              MDEwMDAwMDBaMAwxCjAIBgNVBAMMAXgwggEoMIHQBgcqhkjOPQIBMIHEAgEBMF0GByqGSM49AQECUgCN
              AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
              AAAAAAAAAAAAAAAAAAAAAAAAAAEwBgQBAQQBAQRSAgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
              AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABQIBBwIBAQNT
              AAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
              AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAUwCgYIKoZIzj0EAwIDAQA=
              """);

  @Test
  void shouldRefuseACurveOfThePeersOwnDesignAndEveryTruncation() {
    final int length = EXPLICIT_CURVE.length;
    final ByteBuffer message = ByteBuffer.allocate(length + 13);
    message.putInt(CertificateMessage.TYPE << 24 | (length + 9)).putInt(length + 5);
    message.put((byte) 0).putShort((short) length).put(EXPLICIT_CURVE);

    for (int end = CertificateMessage.CONTEXT_OFFSET; end <= message.capacity(); end++) {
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
