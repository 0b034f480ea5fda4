package io.synod.server.internal.peers.control;

import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.server.internal.peers.control.ControlMessage.Link;
import io.synod.server.internal.peers.control.ControlMessage.Refusal;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.FairShare;
import io.synod.server.internal.runtime.ThreadWorker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Answers the requests to the service for members, on a thread of its own. A slow caller delays no
 * other. The connections are few and short, so the thread polls them while there are any.
 */
public final class ControlServer implements AutoCloseable {
  /** If more callers wait, the party with the most loses its oldest call. */
  static final int MAX_CALLERS = 64;

  private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(ControlClient.TIMEOUT_MS);
  private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);

  /** Decides what a caller may know and do. It runs on the server's thread. */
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

    // The server's lock guards these two fields.
    boolean isBeingServed;
    boolean isDropped;

    Call(final SocketStream stream) {
      this.stream = stream;
    }
  }

  private final Handler handler;
  private final ErrorLogger logger;
  private final ThreadWorker worker = new ThreadWorker("synod-control");

  /** Guarded by this server's lock, which the handler is never called with. */
  private final FairShare<Call> calls = new FairShare<>();

  private volatile boolean isClosed;

  /** Starts the thread. */
  public ControlServer(final Handler handler, final ErrorLogger logger) {
    this.logger = logger;
    this.handler = handler;
    worker.start(this::run);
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
      victim.isDropped = true;
      if (!victim.isBeingServed) {
        victim.stream.close();
      }
    }
    worker.wake();
  }

  @Override
  public void close() {
    isClosed = true;
    worker.wake();
    worker.join();
    synchronized (this) {
      for (final Call call : calls.items()) {
        calls.remove(call);
        call.stream.close();
      }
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

  private void run() {
    while (!isClosed) {
      for (final Call call : waiting()) {
        if (begin(call)) {
          end(call, serveOrClose(call));
        }
      }
      // A handler that has waited for a lock may have consumed the wake-up of close().
      if (waiting().isEmpty() && !isClosed) {
        worker.idle();
      } else {
        LockSupport.parkNanos(POLL_INTERVAL_NS);
      }
    }
  }

  private synchronized List<Call> waiting() {
    return calls.items();
  }

  private synchronized boolean begin(final Call call) {
    call.isBeingServed = true;
    return !call.isDropped;
  }

  private synchronized void end(final Call call, final boolean hasEnded) {
    call.isBeingServed = false;
    if (hasEnded) {
      calls.remove(call);
    } else if (call.isDropped) {
      call.stream.close();
    }
  }

  /** No request may end the thread. */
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
