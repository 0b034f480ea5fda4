package io.synod.embedding;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import net.openhft.chronicle.core.Jvm;
import net.openhft.chronicle.core.onoes.ExceptionHandler;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.ExcerptTailer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An application that has its own Aeron driver and Chronicle Queue, and also embeds a node and a
 * client. {@link EmbeddingTest} runs it in a child JVM. It uses only Synod's public API.
 */
public final class HostApplication {
  static final String DONE = "done in module ";

  /** The system property with the first of three free ports. */
  static final String PORT = "host.application.port";

  private static final int FIRST_PORT = Integer.getInteger(PORT, 0);
  private static final String ENDPOINT = "localhost:" + FIRST_PORT;
  private static final String CHANNEL =
      "aeron:udp?term-length=64k|endpoint=127.0.0.1:" + (FIRST_PORT + 2);

  private HostApplication() {}

  public static void main(final String[] arguments) throws Exception {
    final Path directory = Path.of(arguments[0]);
    final MediaDriver.Context driverContext =
        new MediaDriver.Context()
            .aeronDirectoryName(directory.resolve("aeron").toString())
            .threadingMode(ThreadingMode.SHARED);
    try (MediaDriver driver = MediaDriver.launch(driverContext);
        Aeron aeron =
            Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
        ChronicleQueue queue = ChronicleQueue.singleBuilder(directory.resolve("queue")).build()) {
      final ExceptionHandler printer =
          (logger, message, thrown) -> System.out.println("WARN " + message + " " + thrown);
      Jvm.setExceptionHandlers(printer, printer, null, null);
      useOwnLibraries(aeron, queue, 1);

      final Map<String, Object> before = globalState();
      for (int start = 1; start <= 2; start++) {
        try (SynodNode node = SynodNode.launch(nodeContext(directory, start), new Counter());
            AsyncClient client =
                AsyncClient.launch(new ClientContext().clusterId(7).ingressEndpoints(ENDPOINT))) {
          final DirectBuffer reply =
              client.call(new UnsafeBuffer(new byte[1]), 0, 1, Duration.ofSeconds(60));
          check("reply", (long) start, reply.getLong(0));
          check("node ended", false, node.terminationFuture().isDone());
          useOwnLibraries(aeron, queue, 10 * start);
        }
      }
      final Map<String, Object> after = globalState();
      after.forEach((name, value) -> check(name, before.remove(name), value));
      check("removed properties", Map.of(), before);

      useOwnLibraries(aeron, queue, 2);
    }
    System.out.println(DONE + SynodNode.class.getModule().getName());
  }

  private static NodeContext nodeContext(final Path directory, final int start) {
    return new NodeContext()
        .clusterId(7)
        .nodeId(1)
        .members("1=" + ENDPOINT)
        .dataDirectory(directory.resolve("node"))
        .bootstrap(start == 1)
        .set("feed.max.bytes", Integer.toString(16 << 20));
  }

  /** Passes a value through the application's own Aeron driver and then through its own queue. */
  private static void useOwnLibraries(
      final Aeron aeron, final ChronicleQueue queue, final int value) {
    try (Subscription subscription = aeron.addSubscription(CHANNEL, value);
        Publication publication = aeron.addPublication(CHANNEL, value);
        ExcerptAppender appender = queue.createAppender();
        ExcerptTailer tailer = queue.createTailer().toEnd()) {
      final UnsafeBuffer message = new UnsafeBuffer(new byte[Integer.BYTES]);
      message.putInt(0, value);
      while (publication.offer(message) < 0) {
        LockSupport.parkNanos(1_000_000);
      }
      while (subscription.poll((b, at, n, h) -> appender.writeText("v" + b.getInt(at)), 1) == 0) {
        LockSupport.parkNanos(1_000_000);
      }
      check("own queue", "v" + value, tailer.readText());
    }
  }

  private static Map<String, Object> globalState() throws ReflectiveOperationException {
    final Map<String, Object> state = new TreeMap<>();
    System.getProperties().forEach((name, value) -> state.put(name.toString(), value));
    // Jetty records its own version when it is loaded.
    state.remove("jetty.git.hash");
    for (final String name : List.of("ttl", "negative.ttl")) {
      state.put("DNS " + name, Security.getProperty("networkaddress.cache." + name));
    }
    state.put("locale", Locale.getDefault());
    state.put("format locale", Locale.getDefault(Locale.Category.FORMAT));
    state.put("uncaught exception handler", Thread.getDefaultUncaughtExceptionHandler());
    // Chronicle hands out fixed wrappers, whose field holds the handler of the whole JVM.
    for (final String name : List.of("ERROR", "WARN", "PERF_OR_STARTUP")) {
      final Field field = Jvm.class.getDeclaredField(name);
      field.setAccessible(true);
      state.put("Chronicle " + name, ((ExceptionHandler) field.get(null)).defaultHandler());
    }
    return state;
  }

  private static void check(final String what, final Object expected, final Object actual) {
    if (!Objects.equals(expected, actual)) {
      throw new AssertionError(what + ": expected " + expected + " but was " + actual);
    }
  }

  static final class Counter implements StateMachine {
    private final UnsafeBuffer count = new UnsafeBuffer(new byte[Long.BYTES]);

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer command,
        final int offset,
        final int length) {
      count.putLong(0, count.getLong(0) + 1);
      context.publish(count, 0, Long.BYTES);
      context.reply(count, 0, Long.BYTES);
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      output.write(count, 0, Long.BYTES);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      input.read(count, 0, Long.BYTES);
    }

    @Override
    public long stateHash() {
      return count.getLong(0);
    }
  }
}
