package io.synod.server.internal.peers.cipher;

import static io.synod.server.internal.peers.cipher.DatagramCipher.DATA_LANE;
import static io.synod.server.internal.peers.cipher.DatagramCipher.FEEDBACK_LANE;
import static io.synod.server.internal.peers.cipher.DatagramCipher.FORGED;
import static io.synod.server.internal.peers.cipher.DatagramCipher.REPLAYED;
import static io.synod.server.internal.peers.cipher.DatagramCipher.UNKNOWN_KEY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.tls.NativeMemory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 1 encrypts datagrams for node 2. */
class DatagramCipherTest {
  private static final byte[] TEXT = "a datagram".getBytes(StandardCharsets.US_ASCII);

  /** This is OpenSSL if it is installed, so every test also shows that the libraries agree. */
  private static final CipherLibrary LIBRARY = CipherLibrary.choose(warning -> {});

  private final KeyRing firstRing = new KeyRing(CipherLibrary.jdk());
  private final KeyRing secondRing = new KeyRing(LIBRARY);
  private final KeyRing.Link toSecond = firstRing.open(2, 1);
  private final KeyRing.Link toFirst = secondRing.open(1, 0);
  private final DatagramCipher first = new DatagramCipher(firstRing);
  private final DatagramCipher second = new DatagramCipher(secondRing);

  @BeforeEach
  void exchangeKeys() {
    final KeyOffer call = toSecond.offer();
    toSecond.complete(call, toFirst.answer(call, () -> true), () -> true);
  }

  @Test
  void shouldFreeEveryKeyThatItReplacesOrForgets() {
    final long before = NativeMemory.unclosed();
    final KeyRing.Link link = secondRing.open(3, 2);
    for (int i = 0; i < 20; i++) {
      link.complete(link.offer(), toSecond.offer(), () -> false);
      link.answer(toSecond.offer(), () -> false);
    }
    assertTrue(
        NativeMemory.unclosed() - before <= (KeyRing.MAX_INBOUND_KEYS + 2) * DatagramCipher.LANES);
    link.forgetUntrusted();
    assertTrue(NativeMemory.unclosed() <= before);

    link.answer(toSecond.offer(), () -> true);
    link.close();
    link.complete(link.offer(), toSecond.offer(), () -> true);
    assertTrue(NativeMemory.unclosed() <= before);
  }

  @Test
  void shouldNotUseAKeyThatWasFreedAfterItsLookUp() {
    final Association key = secondRing.outbound(1);
    toFirst.close();
    final ByteBuffer buffer = LIBRARY.buffers.apply(64);
    assertEquals(DatagramCipher.UNKNOWN_KEY, key.encrypt(0, buffer, 1, buffer));
    assertEquals(DatagramCipher.UNKNOWN_KEY, key.decrypt(buffer, 64, buffer));
  }

  /** Test case 15 of McGrew and Viega, "The Galois/Counter Mode of Operation". */
  @Test
  void shouldMatchAPublishedVector() {
    final HexFormat hex = HexFormat.of();
    final AesGcm gcm =
        LIBRARY.ciphers.apply(hex.parseHex("feffe9928665731c6d6a8f9467308308".repeat(2)));
    final byte[] plain =
        hex.parseHex(
            "d9313225f88406e5a55909c5aff5269a86a7a9531534f7da2e4c303d8a318a72"
                + "1c3c0c95956809532fcf0e2449a6b525b16aedf5aa0de657ba637b391aafd255");
    final String nonce = "cafebabefacedbaddecaf888";
    final byte[] encrypted = new byte[plain.length + DatagramCipher.OVERHEAD];
    final ByteBuffer target = LIBRARY.buffers.apply(encrypted.length).put(0, hex.parseHex(nonce));

    assertEquals(
        encrypted.length,
        gcm.encrypt(LIBRARY.buffers.apply(plain.length).put(plain), plain.length, target));
    target.get(0, encrypted);
    assertEquals(
        nonce
            + "522dc1f099567d07f47f37a32a84427d643a8cdcbfe5c0c97598a2bd2555d1aa"
            + "8cb08e48590dbb3da7b08b1056828838c5f61e6393ba7a0abcc9f662898015ad"
            + "b094dac5d93471bdec1a502270e3cc6c",
        hex.formatHex(encrypted));
  }

  @Test
  void shouldRefuseALibraryThatAcceptsADamagedTag() {
    final Function<byte[], AesGcm> careless =
        key ->
            new AesGcm() {
              @Override
              public int encrypt(final ByteBuffer plain, final int length, final ByteBuffer to) {
                return new JdkAesGcm(key).encrypt(plain, length, to);
              }

              @Override
              public int decrypt(final ByteBuffer from, final int length, final ByteBuffer plain) {
                return length - DatagramCipher.OVERHEAD;
              }
            };

    assertThrows(
        IllegalStateException.class,
        () -> new CipherLibrary("careless", careless, ByteBuffer::allocate));
  }

  @Test
  void shouldDecryptADatagramOnceAndOnlyAtItsReceiver() {
    final byte[] encrypted = encrypt(DATA_LANE);
    final ByteBuffer received = ByteBuffer.allocate(64).put(encrypted);

    assertEquals(1, second.decrypt(received));
    assertEquals(ByteBuffer.wrap(TEXT), received.flip());
    assertEquals(REPLAYED, decrypt(second, encrypted));
    assertEquals(UNKNOWN_KEY, decrypt(first, encrypted));

    final byte[] reflected = encrypt(DATA_LANE);
    second.encrypt(1, DATA_LANE, ByteBuffer.wrap(TEXT)).get(reflected, 0, Integer.BYTES);
    assertEquals(FORGED, decrypt(first, reflected));
  }

  @Test
  void shouldNeverRepeatANonce() {
    final Set<ByteBuffer> nonces = new HashSet<>();
    for (int i = 0; i < 300; i++) {
      assertTrue(
          nonces.add(ByteBuffer.wrap(encrypt(i % DatagramCipher.LANES), 0, AesGcm.NONCE_LENGTH)));
    }
  }

  /** A damaged counter would move the window past the intact datagram if it counted. */
  @Test
  void shouldKeepNoStateForADamagedDatagram() {
    final byte[] encrypted = encrypt(DATA_LANE);
    for (int bit = 0; bit < encrypted.length * Byte.SIZE; bit++) {
      final byte[] damaged = encrypted.clone();
      damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      assertTrue(decrypt(second, damaged) < 0);
      assertTrue(decrypt(second, Arrays.copyOf(encrypted, bit / Byte.SIZE)) < 0);
    }

    assertEquals(1, decrypt(second, encrypted));
  }

  @Test
  void shouldLetOneLaneOvertakeAnotherByAnyDistance() {
    final byte[] feedback = encrypt(FEEDBACK_LANE);
    final byte[] data = encrypt(DATA_LANE);
    for (int i = 0; i <= ReplayWindow.LENGTH; i++) {
      assertEquals(1, decrypt(second, encrypt(DATA_LANE)));
    }

    assertEquals(1, decrypt(second, feedback));
    assertEquals(REPLAYED, decrypt(second, data));
  }

  @Test
  void shouldKeepAWindowThatAgreesWithASet() {
    final Random random = new Random(1);
    final ReplayWindow window = new ReplayWindow();
    final Set<Long> seen = new HashSet<>();
    long highest = 0;
    for (int i = 0; i < 200_000; i++) {
      final int reach = random.nextInt(500) == 0 ? 3 * ReplayWindow.LENGTH : 3;
      final long counter =
          Math.max(
              0,
              random.nextBoolean()
                  ? highest + random.nextInt(reach)
                  : highest - random.nextInt(ReplayWindow.LENGTH + 100));
      final boolean isNew = highest - counter <= ReplayWindow.LENGTH && seen.add(counter);
      assertEquals(isNew, window.isNew(counter));
      if (isNew) {
        window.add(counter);
        highest = Math.max(highest, counter);
      }
    }
  }

  @Test
  void shouldKeepTheKeyInUseWhileAnswersAreLostAndForgetItLater() {
    assertEquals(1, decrypt(second, encrypt(DATA_LANE)));
    for (int i = 0; i < 2 * KeyRing.MAX_INBOUND_KEYS; i++) {
      toFirst.answer(toSecond.offer(), () -> true);
    }
    assertEquals(1, decrypt(second, encrypt(DATA_LANE)));

    final byte[] old = encrypt(DATA_LANE);
    for (int i = 0; i < KeyRing.MAX_INBOUND_KEYS; i++) {
      final byte[] underWay = encrypt(DATA_LANE);
      exchangeKeys();
      assertEquals(1, decrypt(second, encrypt(DATA_LANE)));
      assertEquals(1, decrypt(second, underWay));
    }
    assertEquals(UNKNOWN_KEY, decrypt(second, old));
  }

  /** Node 2 is a virtual machine that is resumed twice, and makes the same offer both times. */
  @Test
  void shouldNotRepeatAKeyIfThePeerRepeatsItsOffer() {
    final KeyOffer repeated = toFirst.offer();
    final Set<ByteBuffer> datagrams = new HashSet<>();
    for (int i = 0; i < 2; i++) {
      toSecond.complete(toSecond.offer(), repeated, () -> true);
      assertTrue(datagrams.add(ByteBuffer.wrap(encrypt(DATA_LANE))));

      toFirst.complete(repeated, toSecond.answer(repeated, () -> true), () -> true);
      assertEquals(2, decrypt(first, reply()));
      assertTrue(datagrams.add(ByteBuffer.wrap(encrypt(DATA_LANE))));
    }
  }

  @Test
  void shouldUseTheKeyOfAnAnswerOnlyAfterTheCallerHasIt() {
    final int former = ByteBuffer.wrap(reply()).getInt();
    final KeyOffer call = toSecond.offer();
    final KeyOffer answer = toFirst.answer(call, () -> true);
    assertEquals(2, decrypt(first, reply()));

    toSecond.complete(call, answer, () -> true);
    assertEquals(1, decrypt(second, encrypt(DATA_LANE)));
    assertNotEquals(former, ByteBuffer.wrap(reply()).getInt());
    assertEquals(2, decrypt(first, reply()));
  }

  @Test
  void shouldUseNoKeyOfAClosedLink() {
    toFirst.close();

    assertEquals(UNKNOWN_KEY, decrypt(second, encrypt(DATA_LANE)));
    assertNull(second.encrypt(1, DATA_LANE, ByteBuffer.wrap(TEXT)));
  }

  private byte[] encrypt(final int lane) {
    return bytesOf(first.encrypt(2, lane, ByteBuffer.wrap(TEXT)));
  }

  /** Returns a datagram from node 2 to node 1. */
  private byte[] reply() {
    return bytesOf(second.encrypt(1, DATA_LANE, ByteBuffer.wrap(TEXT)));
  }

  private static byte[] bytesOf(final ByteBuffer encrypted) {
    final byte[] bytes = new byte[encrypted.remaining()];
    encrypted.get(bytes);
    return bytes;
  }

  private static int decrypt(final DatagramCipher receiver, final byte[] datagram) {
    return receiver.decrypt(ByteBuffer.allocate(datagram.length).put(datagram));
  }
}
