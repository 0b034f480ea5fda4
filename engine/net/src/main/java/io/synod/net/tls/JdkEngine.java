package io.synod.net.tls;

import static javax.net.ssl.SSLEngineResult.HandshakeStatus.NEED_TASK;
import static javax.net.ssl.SSLEngineResult.HandshakeStatus.NEED_UNWRAP;
import static javax.net.ssl.SSLEngineResult.HandshakeStatus.NEED_WRAP;

import io.synod.net.tls.TlsRefusal.Alert;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;

/** The JDK's TLS. It allocates about 1.6 KB for each record. */
final class JdkEngine implements TlsEngine {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final SSLEngine engine;
  private final String applicationProtocol;
  private Identity peer;

  JdkEngine(final SSLEngine engine, final String applicationProtocol) throws SSLException {
    this.engine = engine;
    this.applicationProtocol = applicationProtocol;
    final SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {applicationProtocol});
    engine.setSSLParameters(parameters);
    engine.beginHandshake();
  }

  @Override
  public boolean isNative() {
    return false;
  }

  @Override
  public boolean isClient() {
    return engine.getUseClientMode();
  }

  @Override
  public boolean isHandshaking() {
    return peer == null;
  }

  @Override
  public Identity peer() {
    return peer;
  }

  @Override
  public int decrypt(final ByteBuffer records, final int length, final ByteBuffer target)
      throws IOException {
    final SSLEngineResult result = KeyUpdateLimit.unwrap(engine, records, target);
    if (engine.isInboundDone()) {
      throw new EOFException();
    }
    if (result.bytesConsumed() == 0 && result.getHandshakeStatus() != NEED_WRAP) {
      throw new SSLException("cannot read a record: " + result.getStatus());
    }
    return result.bytesProduced();
  }

  @Override
  public void encrypt(final ByteBuffer source, final ByteBuffer records) throws IOException {
    if (engine.wrap(source, records).getStatus() == SSLEngineResult.Status.CLOSED) {
      throw new EOFException();
    }
  }

  @Override
  public void respond(final ByteBuffer records) throws IOException {
    SSLEngineResult.HandshakeStatus status = engine.getHandshakeStatus();
    for (; status == NEED_TASK || status == NEED_WRAP; status = engine.getHandshakeStatus()) {
      if (status == NEED_TASK) {
        runTask();
      } else if (engine.wrap(NOTHING, records).bytesProduced() == 0
          && engine.getHandshakeStatus() == NEED_WRAP) {
        throw new SSLException("the peer does not read the answers to its messages");
      }
    }
    if (peer == null && status != NEED_UNWRAP && !engine.isOutboundDone()) {
      if (!applicationProtocol.equals(engine.getApplicationProtocol())) {
        throw new TlsRefusal(Alert.NO_APPLICATION_PROTOCOL, "no application protocol was agreed");
      }
      peer = TlsContext.peer(engine);
    }
  }

  /** The JDK parses a peer's names and certificates recursively, without a limit. */
  private void runTask() throws SSLHandshakeException {
    try {
      engine.getDelegatedTask().run();
    } catch (final StackOverflowError e) {
      throw new SSLHandshakeException("a handshake message is nested too deeply");
    }
  }

  @Override
  public void closeOutbound() {
    engine.closeOutbound();
  }
}
