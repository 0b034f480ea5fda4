package io.synod.server.internal.peers.transport;

import static java.net.StandardSocketOptions.SO_RCVBUF;
import static java.net.StandardSocketOptions.SO_SNDBUF;

import io.aeron.Aeron;
import io.aeron.LogBuffers;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.DriverTimeoutException;
import io.synod.server.common.DriverMode;
import io.synod.server.internal.config.NetworkTap;
import io.synod.server.internal.peers.cipher.CipherLibrary;
import io.synod.server.internal.peers.cipher.KeyRing;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.NodeLibraries;
import io.synod.server.internal.runtime.NodeThread;
import io.synod.server.internal.runtime.OwnedDirectory;
import io.synod.server.internal.runtime.ThreadSupervisor;
import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import java.io.IOException;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NoOpLock;

/**
 * Owns a node's Aeron client and, unless the {@link DriverMode} is external, its embedded media
 * driver. The client conductor is invoked from the node's duty cycle. Only one thread at a time may
 * create, use or close the runtime.
 */
public final class AeronRuntime implements AutoCloseable {
  private static final long DRIVER_TIMER_MS = 100;

  /** The guard and the tuning reach private fields of the driver, which any release may change. */
  private static final String TESTED_VERSION = "1.51.";

  /** Aeron's minimum, which holds 8,192 counters. Their labels take four times as much. */
  private static final int COUNTERS_BYTES = 1 << 20;

  private final TransportSettings settings;
  private final int socketBufferBytes;
  private final OwnedDirectory directory;
  private final MediaDriver driver;
  private final DriverGuard guard;
  private final DriverDutyCycle dutyCycle;
  private final Aeron aeron;
  private final ClientErrors errors;
  private final TermBufferWorker worker;

  private AeronRuntime(
      final TransportSettings settings,
      final int socketBufferBytes,
      final OwnedDirectory directory,
      final DriverGuard guard,
      final DriverTuning tuning,
      final MediaDriver driver,
      final Aeron aeron,
      final ClientErrors errors) {
    this.settings = settings;
    this.socketBufferBytes = socketBufferBytes;
    this.directory = directory;
    this.driver = driver;
    this.guard = guard;
    this.aeron = aeron;
    this.errors = errors;
    worker = new TermBufferWorker(guard, "synod-buffers-" + settings.nodeId());
    final InvokedAgent conductor = InvokedAgent.of(aeron);
    dutyCycle =
        settings.driverMode() == DriverMode.INVOKER
            ? tuning.newDutyCycle(driver, conductor)
            : new StockDutyCycle(null, conductor, 1);
  }

  /**
   * Starts the media driver if it is embedded, and connects to it.
   *
   * @param listener receives Aeron's errors.
   * @throws TransportException if the driver cannot be started or reached.
   */
  public static AeronRuntime launch(final TransportSettings settings, final ErrorLogger listener) {
    final int socketBufferBytes =
        grantedSocketBuffer(settings.limits().socketBufferBytes(), listener);
    final ClientErrors errors = new ClientErrors(listener);
    if (settings.driverMode() == DriverMode.EXTERNAL) {
      final Path path = settings.aeronDirectory();
      final Aeron.Context client = new ExternalDriverClock(path).configure(new Aeron.Context());
      final Aeron aeron =
          connect(settings, client, path, null, TransportTimeouts.EXTERNAL_CONNECT_MS, errors);
      listener.onWarning(
          "with driver.mode=external, datagrams are not validated and any sender can crash the"
              + " media driver or fill its directory; admit only trusted hosts to this node's UDP"
              + " ports");
      return new AeronRuntime(
          settings,
          socketBufferBytes,
          null,
          new DriverGuard(0, null, NetworkTap.NONE),
          null,
          null,
          aeron,
          errors);
    }
    checkVersion(listener);
    final DriverGuard guard =
        new DriverGuard(
            PeerChannels.maxTermBytes(settings), keyRing(settings, listener), settings.tap());
    final DriverTuning tuning = new DriverTuning(guard, settings.driverTuning());
    final OwnedDirectory directory = AeronDirectory.of(settings, listener);
    final EmbeddedDriverClock clock = new EmbeddedDriverClock();
    MediaDriver driver = null;
    try {
      driver = launchDriver(settings, tuning, clock, socketBufferBytes, directory.path(), listener);
      directory.restrict();
      final Aeron.Context client = clock.configure(new Aeron.Context());
      final Aeron aeron =
          connect(
              settings,
              client,
              directory.path(),
              driver,
              settings.limits().clientLivenessMs(),
              errors);
      return new AeronRuntime(
          settings, socketBufferBytes, directory, guard, tuning, driver, aeron, errors);
    } catch (final Throwable ex) {
      CloseHelper.quietClose(driver);
      directory.close();
      throw ex;
    }
  }

  /**
   * Invokes the driver and the client conductor. Call this once per duty cycle.
   *
   * @param nowNs the time from {@link System#nanoTime()}.
   * @param hasOffered true if a message may be waiting to be sent.
   * @throws TransportException if the Aeron client has closed, in which case the node must stop.
   */
  public int doWork(final long nowNs, final boolean hasOffered) {
    final int workCount = dutyCycle.doWork(nowNs, hasOffered);
    if (aeron.isClosed()) {
      throw new TransportException(errors.describeEnd(settings.driverMode(), aeronDirectory()));
    }
    return workCount;
  }

  /** See {@link DriverDutyCycle#isQuiet}. */
  public boolean isQuiet() {
    return dutyCycle.isQuiet();
  }

  /** See {@link DriverDutyCycle#send}. */
  public void send() {
    dutyCycle.send();
  }

  /**
   * Translates an exception from the Aeron client. A caller may find that the client has closed
   * before {@link #doWork} does.
   *
   * @return an exception that explains why the client has closed, or {@code ex} if it is still
   *     open.
   */
  public RuntimeException explained(final AeronException ex) {
    return aeron.isClosed() || errors.hasEnded()
        ? new TransportException(errors.describeEnd(settings.driverMode(), aeronDirectory()), ex)
        : ex;
  }

  /** Returns the Aeron client, which is open until this runtime is closed. */
  public Aeron aeron() {
    return aeron;
  }

  /** Returns the driver's directory, for tools that read its counters. */
  public Path aeronDirectory() {
    return aeron.context().aeronDirectory().toPath();
  }

  /**
   * Returns the socket buffer length in bytes that the operating system grants, which is at most
   * the requested length.
   */
  public int socketBufferBytes() {
    return socketBufferBytes;
  }

  /** Returns the number of datagrams that were dropped for a reason. */
  long dropped(final DatagramDrop reason) {
    return guard.dropped(reason);
  }

  /** Registers the metrics of the driver's guard. */
  public void registerMetrics(final Metrics metrics) {
    for (final DatagramDrop reason : DatagramDrop.values()) {
      metrics.register(Metric.DATAGRAMS_DROPPED, reason, () -> guard.dropped(reason));
    }
    metrics.register(Metric.STUCK_STREAMS_RESET, guard::resetStreams);
    metrics.register(Metric.STREAMS_REJECTED, guard::rejectedStreams);
  }

  /**
   * Returns a ping for the thread that only a new stream needs, by the thread's job. A ping returns
   * a number that grows while the thread works, and any thread may call it. The loss of the
   * driver's other threads needs no ping, because it stops the traffic or closes the client.
   */
  public Map<String, LongSupplier> threadPings() {
    final AtomicLong answers = new AtomicLong();
    return Map.of(
        "prepares log buffers",
        () -> {
          worker.execute(answers::incrementAndGet);
          return answers.get();
        });
  }

  /** Returns the keys of the datagrams, or null without TLS. */
  KeyRing keys() {
    return guard.keys();
  }

  TermBufferWorker worker() {
    return worker;
  }

  public TransportSettings settings() {
    return settings;
  }

  @Override
  public void close() {
    CloseHelper.quietClose(worker);
    CloseHelper.quietClose(aeron);
    CloseHelper.quietClose(driver);
    CloseHelper.quietClose(directory);
  }

  private static MediaDriver launchDriver(
      final TransportSettings settings,
      final DriverTuning tuning,
      final EmbeddedDriverClock clock,
      final int socketBufferBytes,
      final Path directory,
      final ErrorLogger listener) {
    final ThreadFactory threads = loop -> new NodeThread(loop, "synod-driver");
    final MediaDriver.Context context =
        new MediaDriver.Context()
            .aeronDirectoryName(directory.toString())
            .threadingMode(threadingMode(settings.driverMode()))
            .conductorThreadFactory(threads)
            .senderThreadFactory(threads)
            .receiverThreadFactory(threads)
            .dirDeleteOnStart(false)
            .dirDeleteOnShutdown(true)
            .warnIfDirectoryExists(false)
            .spiesSimulateConnection(false)
            .termBufferSparseFile(true)
            .counterValuesBufferLength(COUNTERS_BYTES)
            .mtuLength(settings.mtuBytes())
            .publicationTermBufferLength(settings.limits().controlTermBytes())
            .socketSndbufLength(socketBufferBytes)
            .socketRcvbufLength(socketBufferBytes)
            .initialWindowLength(
                Math.min(settings.limits().receiveWindowBytes(), socketBufferBytes))
            .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(DRIVER_TIMER_MS))
            .imageLivenessTimeoutNs(
                TimeUnit.MILLISECONDS.toNanos(settings.limits().imageLivenessMs()))
            .publicationLingerTimeoutNs(TimeUnit.MILLISECONDS.toNanos(TransportTimeouts.LINGER_MS))
            .conductorIdleStrategy(settings.driverIdle().create())
            .senderIdleStrategy(settings.driverIdle().create())
            .receiverIdleStrategy(settings.driverIdle().create())
            .sharedIdleStrategy(settings.driverIdle().create())
            .errorHandler(new ErrorReporter("Aeron's media driver", listener));
    clock.configure(context, TimeUnit.MILLISECONDS.toNanos(settings.limits().clientLivenessMs()));
    try {
      return DriverGuard.launch(tuning.configure(DriverTuning.withoutLookUpThread(context)));
    } catch (final LinkageError ex) {
      throw new TransportException(
          "cannot validate datagrams with Aeron "
              + NodeLibraries.DRIVER.found()
              + ": use Aeron "
              + TESTED_VERSION
              + "x, or driver.mode=external",
          ex);
    } catch (final RuntimeException ex) {
      throw new TransportException(
          "the media driver cannot start: aeron.dir="
              + directory
              + " reason="
              + ErrorReporter.reason(ex)
              + (ErrorReporter.reason(ex).contains("Too many open files")
                  ? "; raise ulimit -n, or LimitNOFILE under systemd"
                  : ""),
          ex);
    }
  }

  private static void checkVersion(final ErrorLogger listener) {
    if (!NodeLibraries.DRIVER.found().startsWith(TESTED_VERSION)) {
      listener.onWarning(
          "runs Aeron "
              + NodeLibraries.DRIVER.found()
              + ", but its validation of datagrams is tested only with "
              + TESTED_VERSION
              + "x: use that version");
    }
  }

  private static KeyRing keyRing(final TransportSettings settings, final ErrorLogger listener) {
    if (!settings.isEncrypted()) {
      return null;
    }
    final CipherLibrary library = CipherLibrary.choose(listener::onWarning);
    listener.onInfo(NodeEvent.Kind.START, "encrypts its datagrams with {}", library);
    return new KeyRing(library);
  }

  private static ThreadingMode threadingMode(final DriverMode mode) {
    return switch (mode) {
      case INVOKER -> ThreadingMode.INVOKER;
      case DEDICATED -> ThreadingMode.DEDICATED;
      case EXTERNAL -> throw new IllegalArgumentException("an external driver is not launched");
    };
  }

  private static Aeron connect(
      final TransportSettings settings,
      final Aeron.Context context,
      final Path directory,
      final MediaDriver driver,
      final long driverTimeoutMs,
      final ClientErrors errors) {
    context
        .aeronDirectoryName(directory.toString())
        .clientName("synod-" + settings.nodeId())
        .useConductorAgentInvoker(true)
        .clientLock(NoOpLock.INSTANCE)
        .driverTimeoutMs(driverTimeoutMs)
        .errorHandler(errors);
    if (ThreadSupervisor.isOnCallerThread()) {
      AeronInternals.mapper(context, file -> UninterruptibleFiles.call(() -> new LogBuffers(file)));
    }
    if (driver != null && driver.sharedAgentInvoker() != null) {
      context.driverAgentInvoker(driver.sharedAgentInvoker());
    }
    try {
      final Aeron aeron = Aeron.connect(context);
      aeron.conductorAgentInvoker().start();
      return aeron;
    } catch (final DriverTimeoutException ex) {
      throw new TransportException(
          "no media driver is running: aeron.dir="
              + directory
              + "; start it first, or set another driver.mode",
          ex);
    } catch (final AeronException ex) {
      throw new TransportException(
          "the media driver cannot be used: aeron.dir="
              + directory
              + " reason="
              + ErrorReporter.reason(ex),
          ex);
    }
  }

  /** Returns the length, at most the wanted one, that a UDP socket gets for both of its buffers. */
  private static int grantedSocketBuffer(final int wanted, final ErrorLogger listener) {
    try (DatagramChannel channel = DatagramChannel.open()) {
      channel.setOption(SO_RCVBUF, wanted).setOption(SO_SNDBUF, wanted);
      final int granted = Math.min(channel.getOption(SO_RCVBUF), channel.getOption(SO_SNDBUF));
      if (granted < wanted) {
        listener.onWarning(
            String.format(
                Locale.ROOT,
                "the operating system grants socket buffers of %d bytes instead of the"
                    + " requested %d: raise net.core.rmem_max and net.core.wmem_max, or expect"
                    + " packet loss under load",
                granted,
                wanted));
      }
      return Math.min(wanted, granted);
    } catch (final IOException ex) {
      throw new TransportException("cannot open a UDP socket: reason=" + ex, ex);
    }
  }
}
