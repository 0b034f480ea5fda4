package io.synod.acceptance.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.synod.net.tls.TlsContext;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.EOFException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocket;

/** An accepted socket that can split, coalesce, delay and damage its output. Writes never block. */
final class Wire extends Socket {
  private enum Action {
    RESET,
    END,
    DAMAGE
  }

  private final BlockingQueue<Object> queue = new LinkedBlockingQueue<>();
  private volatile Socket top = this;
  private volatile int split;
  private volatile boolean damagesNext;
  private boolean isMute;

  /** Serves each connection to a free port in a thread of its own, and returns the address. */
  static String listen(final CaseRun trial, final Consumer<Wire> handler) throws IOException {
    final ServerSocket server =
        new ServerSocket(0, 128, ScriptedCluster.HOST) {
          @Override
          public Socket accept() throws IOException {
            final Wire wire = new Wire();
            implAccept(wire);
            return wire;
          }
        };
    trial.resources.add(server);
    spawn(
        () -> {
          try {
            while (true) {
              final Wire wire = (Wire) server.accept();
              spawn(() -> handler.accept(wire));
            }
          } catch (final IOException e) {
            trial.log("a node has stopped listening: " + e);
          }
        });
    return ScriptedCluster.HOST.getHostAddress() + ":" + server.getLocalPort();
  }

  private static void spawn(final Runnable task) {
    new ThreadWorker("scripted-node").start(task);
  }

  /** Starts the thread that writes. It calls {@code onIdle} after half a second without output. */
  void start(final int maxPiece, final int delayMs, final Runnable onIdle) throws IOException {
    setTcpNoDelay(true);
    split = maxPiece;
    spawn(
        () -> {
          try {
            while (!isClosed()) {
              final Object first = queue.poll(500, TimeUnit.MILLISECONDS);
              if (first == null) {
                onIdle.run();
              } else {
                Thread.sleep(delayMs);
                perform(first);
              }
            }
          } catch (final IOException | InterruptedException e) {
            // The reader closes the socket, after it has checked what the client has sent.
            queue.clear();
          }
        });
  }

  /** Returns the application protocols that the client has offered. The node takes only its own. */
  List<String> startTls(final Path certificate, final String protocol) throws IOException {
    final List<String> offered = new ArrayList<>();
    final SSLSocket tls =
        (SSLSocket)
            TlsContext.of(certificate)
                .sslContext()
                .getSocketFactory()
                .createSocket(this, null, true);
    tls.setNeedClientAuth(true);
    tls.setHandshakeApplicationProtocolSelector(
        (socket, names) -> {
          offered.addAll(names);
          return protocol.isEmpty() || names.contains(protocol) ? protocol : null;
        });
    tls.startHandshake();
    top = tls;
    return offered;
  }

  ByteBuffer read(final int length) throws IOException {
    final byte[] bytes = top.getInputStream().readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("the client has closed it");
    }
    return Frame.wrap(bytes);
  }

  /** Returns true if the node still answers on this connection. */
  boolean isOpen() {
    return !isMute && !isClosed();
  }

  void write(final String bytes) {
    submit(bytes);
  }

  /** Flips a bit in the next TLS record. */
  void damage() {
    submit(Action.DAMAGE);
  }

  void mute() {
    isMute = true;
  }

  void reset() {
    submit(Action.RESET);
    mute();
  }

  /** Ends the output in order. The client can still read what was written. */
  void end() {
    submit(Action.END);
    mute();
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    return new FilterOutputStream(super.getOutputStream()) {
      @Override
      public void write(final byte[] bytes, final int offset, final int length) throws IOException {
        if (damagesNext) {
          damagesNext = false;
          bytes[offset + length - 1] ^= 1;
        }
        // Splitting a whole handshake into single bytes would take too long.
        writeInPieces(out, bytes, offset, length, split == 0 ? 0 : Math.max(split, length / 32));
      }
    };
  }

  private void submit(final Object item) {
    if (!isMute) {
      queue.add(item);
    }
  }

  private void perform(final Object item) throws IOException {
    if (item instanceof String first) {
      final StringBuilder all = new StringBuilder(first);
      while (queue.peek() instanceof String) {
        all.append(queue.remove());
      }
      final byte[] bytes = all.toString().getBytes(ISO_8859_1);
      writeInPieces(top.getOutputStream(), bytes, 0, bytes.length, split);
    } else if (item == Action.DAMAGE) {
      damagesNext = true;
    } else if (item == Action.END) {
      top.shutdownOutput();
    } else {
      setSoLinger(true, 0);
      close();
    }
  }

  private static void writeInPieces(
      final OutputStream out,
      final byte[] bytes,
      final int offset,
      final int length,
      final int maxPiece)
      throws IOException {
    for (int at = 0, piece; at < length; at += piece) {
      piece = maxPiece == 0 ? length : 1 + ThreadLocalRandom.current().nextInt(maxPiece);
      out.write(bytes, offset + at, Math.min(piece, length - at));
      LockSupport.parkNanos(maxPiece == 0 ? 0 : 50_000);
    }
  }
}
