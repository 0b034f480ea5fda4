package io.synod.server.internal.clients.listener;

import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.BlockingStream;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.agrona.CloseHelper;

/** A listener on a loopback port that gives its connections to the test. */
public final class TestPort implements ErrorLogger, AutoCloseable {
  public static final long CLUSTER = 7;
  public static final long HISTORY = 5;
  public static final int TIMEOUT_MS = 60_000;
  public static final ListenerLimits ROOMY = new ListenerLimits(1024, 4096, 64, 600_000, 600_000);

  public final Listener listener;
  public final Queue<String> warnings = new ConcurrentLinkedQueue<>();
  final BlockingQueue<SocketStream> accepted = new LinkedBlockingQueue<>();

  private final Queue<AutoCloseable> resources = new ConcurrentLinkedQueue<>();
  private final Metrics metrics = new Metrics();
  private final int nodeId;

  public TestPort(final int nodeId, final TlsContext tls, final ListenerLimits limits)
      throws IOException {
    this.nodeId = nodeId;
    listener = new Listener(new Endpoint("127.0.0.1", 0), tls, limits, 9001, this);
    listener.identify(nodeId, CLUSTER);
    listener.enterHistory(HISTORY);
    listener.serve(Service.SESSION, stream -> accepted.add(own(stream)));
    listener.serve(Service.MEMBER, stream -> accepted.add(own(stream)));
    listener.registerMetrics(metrics);
  }

  /** Reads until a stream ends, and returns why it did. */
  static String awaitFailure(final SocketStream stream) {
    final ByteBuffer ignored = ByteBuffer.allocate(1 << 16);
    final long startNs = System.nanoTime();
    // Awaitility allocates, and ListenerTest measures the allocation of this loop.
    while (stream.read(ignored.clear()) != SocketStream.END) {
      assertTrue(
          TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) < TIMEOUT_MS, "timed out");
      LockSupport.parkNanos(200_000);
    }
    return stream.failure();
  }

  /** Sends random bytes in writes and reads of random lengths, and checks that they arrive. */
  static void transfer(final SocketStream from, final SocketStream to, final int length) {
    final Random random = new Random(length);
    final byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    final ByteBuffer source = ByteBuffer.allocateDirect(length).put(bytes).flip();
    final ByteBuffer target = ByteBuffer.allocateDirect(length);
    await(
        () -> {
          // The writer runs until it is blocked, so that writes are short and records are split.
          while (from.write(window(source, random)) > 0) {}
          from.flush();
          while (to.read(window(target, random)) > 0) {}
          return target.position() == length || to.failure() != null;
        });
    assertEquals(ByteBuffer.wrap(bytes), target.flip(), to.failure());
  }

  private static ByteBuffer window(final ByteBuffer buffer, final Random random) {
    final int length = 1 + random.nextInt(1 << random.nextInt(18));
    return buffer.limit(Math.min(buffer.capacity(), buffer.position() + length));
  }

  public Endpoint endpoint() {
    return new Endpoint("127.0.0.1", listener.localPort());
  }

  /** Closes a resource with this port. */
  public <T extends AutoCloseable> T own(final T resource) {
    resources.add(resource);
    return resource;
  }

  SocketStream connect(final Service service, final int nodeId, final TlsContext tls) {
    return own(
        SocketStream.connect(
            endpoint(), Greeting.hello(service, nodeId, CLUSTER), tls, SocketStream.Owner.NONE));
  }

  SocketStream open(final Service service, final int nodeId, final TlsContext tls)
      throws IOException {
    final BlockingStream blocking = own(new BlockingStream(connect(service, nodeId, tls)));
    blocking.awaitOpen(TIMEOUT_MS);
    return blocking.stream();
  }

  public SocketStream take() throws InterruptedException {
    final SocketStream stream = accepted.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    assertNotNull(stream);
    return stream;
  }

  /** Connects a plain socket from the address 127.0.0.{@code host}. */
  public Socket socket(final int host) throws IOException {
    final InetAddress from = InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host});
    final Socket socket =
        own(new Socket(InetAddress.getLoopbackAddress(), listener.localPort(), from, 0));
    socket.setSoTimeout(TIMEOUT_MS);
    return socket;
  }

  static Greeting welcome(final Greeting.Status status, final int nodeId) {
    return Greeting.welcome(status, nodeId, CLUSTER).inHistory(HISTORY);
  }

  static Greeting greet(final Socket socket, final Greeting hello) throws IOException {
    socket.getOutputStream().write(hello.encode().array());
    return Greeting.decode(ByteBuffer.wrap(socket.getInputStream().readNBytes(Greeting.LENGTH)));
  }

  /** Prepares TLS for a session on a socket that has been greeted. */
  SSLSocket secure(final Socket greeted, final TlsContext tls) throws IOException {
    final SSLSocket socket =
        (SSLSocket) tls.sslContext().getSocketFactory().createSocket(greeted, "a", 1, true);
    final SSLParameters parameters = socket.getSSLParameters();
    final Greeting welcome = welcome(Greeting.Status.TLS, nodeId);
    parameters.setApplicationProtocols(new String[] {welcome.applicationProtocol(Service.SESSION)});
    socket.setSSLParameters(parameters);
    return socket;
  }

  long metric(final Metric metric) {
    metrics.publish();
    return metrics.values().get(metric.key());
  }

  public void awaitWarning(final String part) {
    await(() -> warnings.stream().anyMatch(warning -> warning.contains(part)));
  }

  @Override
  public void onWarning(final String message) {
    warnings.add(message);
  }

  @Override
  public void onError(final String message, final Throwable cause) {
    warnings.add("error: " + message + ": " + cause);
  }

  @Override
  public void close() {
    listener.close();
    resources.forEach(CloseHelper::quietClose);
    warnings.forEach(warning -> assertTrue(!warning.startsWith("error"), warning));
  }
}
