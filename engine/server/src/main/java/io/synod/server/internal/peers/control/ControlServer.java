package io.synod.server.internal.peers.control;

import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.server.internal.peers.control.ControlMessage.Link;
import io.synod.server.internal.peers.control.ControlMessage.Refusal;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.FairShare;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Answers the requests to the service for members, on the listener's thread. A slow caller delays
 * no other. The connections are few and short, so that thread polls them while there are any.
 */
public final class ControlServer implements AutoCloseable {
  /** If more callers wait, the party with the most loses its oldest call. */
  static final int MAX_CALLERS = 64;

  private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(ControlClient.TIMEOUT_MS);

  /** Decides what a caller may know and do. It must not block. */
  public interface Handler {
    /**
     * Returns the answer to a request.
     *
     * @param caller a member or an operator of this cluster, or null without TLS.
     */
    ControlMessage answer(ControlMessage request, Identity caller);

    /** Takes over a connection on which a {@link Link} has been sent as the answer. */
    default void keep(final int peerId, final SocketStream stream) {
      stream.close();
    }
  }

  private static final class Call {
    final SocketStream stream;
    final long startNs = System.nanoTime();
    final ByteBuffer request = ByteBuffer.allocate(ControlCodec.MAX_REQUEST_LENGTH);
    ControlMessage answer;
    ByteBuffer unsent;

    Call(final SocketStream stream) {
      this.stream = stream;
    }
  }

  private final Handler handler;
  private final ErrorLogger logger;

  private final FairShare<Call> calls = new FairShare<>();

  private boolean isClosed;

  public ControlServer(final Handler handler, final ErrorLogger logger) {
    this.logger = logger;
    this.handler = handler;
  }

  /** Takes over an open connection, without blocking. Any thread may call this. */
  public synchronized void accept(final SocketStream stream) {
    if (isClosed) {
      stream.close();
      return;
    }
    calls.put(new Call(stream), partyOf(stream), 1);
    if (calls.total() > MAX_CALLERS) {
      final Call victim = calls.victim();
      calls.remove(victim);
      victim.stream.close();
    }
  }

  /** Advances every call without blocking, and returns true if any has yet to end. */
  public synchronized boolean poll() {
    if (calls.total() == 0) {
      return false;
    }
    for (final Call call : calls.items()) {
      if (serveOrClose(call)) {
        calls.remove(call);
      }
    }
    return calls.total() > 0;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    for (final Call call : calls.items()) {
      calls.remove(call);
      call.stream.close();
    }
  }

  /** Clients will only be refused, so all of them are one party. */
  private static Object partyOf(final SocketStream stream) {
    final Identity peer = stream.peer();
    if (peer == null) {
      return FairShare.partyOf(stream.channel().socket().getInetAddress());
    }
    return isRefused(peer) ? peer.role() : peer.uri();
  }

  private static boolean isRefused(final Identity peer) {
    return peer.role() != Identity.Role.MEMBER && peer.role() != Identity.Role.OPERATOR;
  }

  /** A request that fails must not disturb the other calls. */
  private boolean serveOrClose(final Call call) {
    try {
      return serve(call);
    } catch (final RuntimeException e) {
      call.stream.close();
      logger.onError("could not answer a control request, and has closed its connection", e);
      return true;
    }
  }

  /** Advances a call, and returns true if it has ended. */
  private boolean serve(final Call call) {
    final SocketStream stream = call.stream;
    if (call.answer == null && stream.read(call.request) > 0) {
      call.answer = answer(call.request, stream.peer());
      call.unsent = call.answer == null ? null : ControlCodec.encode(call.answer);
    }
    final boolean isSent =
        call.unsent != null
            && stream.write(call.unsent) >= 0
            && !call.unsent.hasRemaining()
            && stream.flush();
    if (isSent && call.answer instanceof Link link) {
      handler.keep(link.to(), stream);
    } else if (isSent
        || stream.failure() != null
        || System.nanoTime() - call.startNs >= TIMEOUT_NS) {
      stream.close();
    } else {
      return false;
    }
    return true;
  }

  /** Returns null if the request is incomplete. */
  private ControlMessage answer(final ByteBuffer received, final Identity caller) {
    if (caller != null && isRefused(caller)) {
      return new Refusal("this service is for members, but the certificate is that of " + caller);
    }
    try {
      final ControlMessage request = ControlCodec.decode(received);
      return request == null ? null : handler.answer(request, caller);
    } catch (final RuntimeException e) {
      return new Refusal("the request has failed: " + e.getMessage());
    }
  }
}
