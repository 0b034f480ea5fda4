package io.synod.net.tls;

import io.synod.net.tls.TlsRefusal.Alert;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import jnr.ffi.Pointer;
import jnr.ffi.byref.PointerByReference;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;

/**
 * OpenSSL's TLS, between two memory BIOs. It allocates nothing after the handshake. The {@link
 * PeerVerifier} checks certificates, so both engines accept the same peers.
 *
 * <p>The architecture page says why no existing binding of OpenSSL or BoringSSL is used.
 *
 * <p>The methods are synchronized, so that {@link #close} never frees memory that is in use.
 */
final class OpenSslEngine implements TlsEngine {
  /** The engine whose handshake this thread advances, for OpenSSL's callbacks. */
  private static final ThreadLocal<OpenSslEngine> CALLER = new ThreadLocal<>();

  static final OpenSsl.ChainVerifier CHAIN_VERIFIER =
      (store, argument) -> CALLER.get().verify(store);

  static final OpenSsl.ProtocolSelector PROTOCOL_SELECTOR =
      (ssl, name, nameLength, offer, length, argument) ->
          CALLER.get().select(name, nameLength, offer, length);

  private static final int HANDSHAKE_RECORD = 22;

  private static final OpenSsl.MessageObserver SCREEN =
      (isSent, version, type, message, length, ssl, argument) -> {
        if (isSent == 0
            && type == HANDSHAKE_RECORD
            && length > CertificateMessage.HEADER_LENGTH
            && message.getByte(0) == CertificateMessage.TYPE) {
          CALLER.get().screen(message, (int) length);
        }
      };

  private static final int MAX_DATA_LENGTH = 1 << 14;
  private static final int BLOCK_LENGTH = 16;
  private static final int ERROR_WANT_READ = 2;
  private static final int ERROR_ZERO_RETURN = 6;
  private static final int EXTENSION_OK = 0;
  private static final int EXTENSION_FATAL = 2;

  /** The error codes of libssl are this number plus a reason, as in {@code ERR_PACK}. */
  private static final long SSL_ERRORS = 20L << 23;

  private static final int REASON_NO_APPLICATION_PROTOCOL = 235;

  /** The reason for an alert that the peer has sent is this number plus the alert's code. */
  private static final int REASON_ALERTS = 1000;

  /** OpenSSL cannot use an array, so data passes through this buffer if it is on the heap. */
  private static final ThreadLocal<ByteBuffer> DATA =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(MAX_DATA_LENGTH));

  private final OpenSsl library;
  private final PeerVerifier verifier;
  private final boolean isClient;
  private final byte[] protocol;
  private final long bytesPerKey;
  private final long ssl;
  private final long input;
  private final long output;
  private final NativeMemory memory;
  private Identity peer;
  private Exception refusal;
  private EmptyLibraryContext refusalContext;
  private long bytesOfKey;
  private boolean isHandshaking = true;
  private boolean hasEnded;
  private boolean isClosed;

  /** Takes over a new {@code SSL}. */
  OpenSslEngine(
      final OpenSsl library,
      final long ssl,
      final PeerVerifier verifier,
      final boolean isClient,
      final String protocol,
      final long bytesPerKey)
      throws SSLException {
    this.library = library;
    this.ssl = ssl;
    this.verifier = verifier;
    this.isClient = isClient;
    this.protocol = protocol.getBytes(StandardCharsets.US_ASCII);
    this.bytesPerKey = bytesPerKey;
    memory = new NativeMemory(this, () -> library.SSL_free(ssl));
    input = library.BIO_new(library.BIO_s_mem());
    output = library.BIO_new(library.BIO_s_mem());
    library.SSL_set_bio(ssl, input, output);
    if (input == 0 || output == 0) {
      memory.close();
      throw new SSLException("OpenSSL is out of memory");
    }
    library.SSL_set_msg_callback(ssl, SCREEN);
    if (isClient) {
      final ByteBuffer offer = ByteBuffer.allocate(1 + this.protocol.length);
      offer.put((byte) this.protocol.length).put(this.protocol);
      library.SSL_set_alpn_protos(ssl, offer.array(), offer.capacity());
      library.SSL_set_connect_state(ssl);
    } else {
      library.SSL_set_accept_state(ssl);
    }
  }

  @Override
  public boolean isNative() {
    return true;
  }

  @Override
  public boolean isClient() {
    return isClient;
  }

  @Override
  public boolean isHandshaking() {
    return isHandshaking;
  }

  @Override
  public Identity peer() {
    return peer;
  }

  @Override
  public synchronized int decrypt(
      final ByteBuffer records, final int length, final ByteBuffer target) throws IOException {
    checkOpen();
    final long address = addressOf(records);
    records.position(records.position() + length);
    if (library.BIO_write(input, address, length) != length) {
      throw failure();
    }
    if (isHandshaking) {
      return 0;
    }
    final ByteBuffer data = target.isDirect() ? target : DATA.get().clear();
    final int produced = check(library.SSL_read(ssl, addressOf(data), data.remaining()));
    data.position(data.position() + produced);
    if (!target.isDirect()) {
      target.put(data.flip());
    }
    return produced;
  }

  @Override
  public synchronized void encrypt(final ByteBuffer source, final ByteBuffer records)
      throws IOException {
    checkOpen();
    final int length = Math.min(source.remaining(), MAX_DATA_LENGTH);
    final ByteBuffer data =
        source.isDirect() ? source : DATA.get().clear().put(0, source, source.position(), length);
    // Unlike the JDK, OpenSSL does not change a key that has reached its limit (RFC 8446, 5.5).
    if (bytesOfKey >= bytesPerKey) {
      if (library.SSL_key_update(ssl, 0) == 1) {
        bytesOfKey = 0;
      }
      library.ERR_clear_error();
    }
    final int consumed = check(library.SSL_write(ssl, addressOf(data), length));
    bytesOfKey += consumed + 2 * BLOCK_LENGTH;
    source.position(source.position() + consumed);
    drain(records);
  }

  @Override
  public synchronized void respond(final ByteBuffer records) throws IOException {
    if (isHandshaking && !hasEnded) {
      handshake();
    }
    if (!isClosed) {
      drain(records);
    }
  }

  @Override
  public synchronized void closeOutbound() {
    if (!hasEnded && !isHandshaking) {
      library.SSL_shutdown(ssl);
      library.ERR_clear_error();
    }
    hasEnded = true;
  }

  @Override
  public synchronized void close() {
    hasEnded = true;
    isClosed = true;
    memory.close();
  }

  private void handshake() throws IOException {
    CALLER.set(this);
    try {
      if (check(library.SSL_do_handshake(ssl)) == 0) {
        return;
      }
    } finally {
      CALLER.remove();
      CloseHelper.close(refusalContext);
      refusalContext = null;
    }
    if (peer == null) {
      throw new SSLHandshakeException("the peer has not been verified");
    }
    if (!Arrays.equals(protocol, agreedProtocol())) {
      throw new TlsRefusal(Alert.NO_APPLICATION_PROTOCOL, "no application protocol was agreed");
    }
    library.SSL_set_msg_callback(ssl, 0);
    isHandshaking = false;
  }

  private byte[] agreedProtocol() {
    final PointerByReference address = new PointerByReference();
    final int[] length = {0};
    library.SSL_get0_alpn_selected(ssl, address, length);
    return length[0] == 0 ? new byte[0] : bytesAt(address.getValue(), length[0]);
  }

  /**
   * This callback cannot end the handshake, and OpenSSL decodes the chain as soon as it returns.
   * Unless the chain is accepted, the thread therefore continues in an {@link EmptyLibraryContext},
   * and {@link #verify} then refuses the peer. JNR ignores whatever a callback throws.
   */
  private void screen(final Pointer message, final int length) {
    boolean isAccepted = false;
    try {
      CertificateMessage.check(bytesAt(message, length));
      isAccepted = true;
    } catch (final CertificateException | RuntimeException e) {
      refusal = e;
    } finally {
      if (!isAccepted && refusalContext == null) {
        refusalContext = new EmptyLibraryContext(library);
      }
    }
  }

  /** A refusal without an error code sends certificate_unknown, as the JDK does. */
  private int verify(final long store) {
    if (refusal != null) {
      return 0;
    }
    try {
      final long stack = library.X509_STORE_CTX_get0_untrusted(store);
      final X509Certificate[] chain = new X509Certificate[library.OPENSSL_sk_num(stack)];
      for (int i = 0; i < chain.length; i++) {
        chain[i] = certificateAt(library.OPENSSL_sk_value(stack, i));
      }
      verifier.verify(chain, isClient);
      peer = Identity.of(chain[0]);
      return 1;
    } catch (final CertificateException | RuntimeException e) {
      refusal = e;
      return 0;
    }
  }

  private X509Certificate certificateAt(final long address) throws CertificateException {
    final long bio = library.BIO_new(library.BIO_s_mem());
    library.i2d_X509_bio(bio, address);
    final byte[] der = new byte[(int) Math.max(0, library.BIO_ctrl_pending(bio))];
    library.BIO_read(bio, der, der.length);
    library.BIO_free(bio);
    return CertificateMessage.parse(der);
  }

  /** OpenSSL has validated the offer, in which each name follows a byte with its length. */
  private int select(
      final Pointer name, final Pointer nameLength, final Pointer offer, final int length) {
    final byte[] names = bytesAt(offer, length);
    for (int at = 1; at < length; at += (names[at - 1] & 0xFF) + 1) {
      if (Arrays.equals(names, at, at + (names[at - 1] & 0xFF), protocol, 0, protocol.length)) {
        name.putAddress(0, offer.address() + at);
        nameLength.putByte(0, (byte) protocol.length);
        return EXTENSION_OK;
      }
    }
    return EXTENSION_FATAL;
  }

  private void drain(final ByteBuffer records) throws SSLException {
    final int length = library.BIO_read(output, addressOf(records), records.remaining());
    records.position(records.position() + Math.max(0, length));
    if (!records.hasRemaining()) {
      throw new SSLException("the peer does not read the answers to its messages");
    }
  }

  private void checkOpen() throws EOFException {
    if (hasEnded) {
      throw new EOFException();
    }
  }

  /** Returns a positive result of a call, or 0 if the call needs another record. */
  private int check(final int result) throws IOException {
    if (result > 0) {
      return result;
    }
    return switch (library.SSL_get_error(ssl, result)) {
      case ERROR_WANT_READ -> 0;
      case ERROR_ZERO_RETURN -> throw new EOFException();
      default -> throw failure();
    };
  }

  /** Ends the connection, and returns the first error that OpenSSL has recorded. */
  private SSLException failure() {
    hasEnded = true;
    final long error = library.ERR_peek_error();
    library.ERR_clear_error();
    if (refusal != null) {
      return new SSLHandshakeException(String.valueOf(refusal.getMessage()));
    }
    final String text = String.valueOf(library.ERR_reason_error_string(error));
    if (error == SSL_ERRORS + REASON_NO_APPLICATION_PROTOCOL) {
      return new TlsRefusal(Alert.NO_APPLICATION_PROTOCOL, text);
    }
    for (final Alert alert : Alert.values()) {
      if (error == SSL_ERRORS + REASON_ALERTS + alert.code) {
        return new TlsRefusal(alert, text);
      }
    }
    return isHandshaking ? new SSLHandshakeException(text) : new SSLException(text);
  }

  private static byte[] bytesAt(final Pointer address, final int length) {
    final byte[] bytes = new byte[length];
    address.get(0, bytes, 0, length);
    return bytes;
  }

  private static long addressOf(final ByteBuffer direct) {
    return BufferUtil.address(direct) + direct.position();
  }
}
