package io.synod.embedding;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.logging.Logger;
import javax.net.ssl.SSLContext;
import jdk.jfr.FlightRecorder;
import net.openhft.chronicle.core.analytics.AnalyticsFacade;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Embeds a node in a JVM that has used none of Synod's dependencies, and prints each piece of
 * global state that differs while the node runs or after it has been closed.
 */
public final class BareApplication {
  static final String CHANGED = "changed: ";
  static final String DONE = "compared";

  private BareApplication() {}

  /**
   * The arguments are the node's settings file, its address, a client's certificate and the cluster
   * id.
   */
  public static void main(final String[] arguments) throws Exception {
    // The JDK initialises some of its state when it is first inspected.
    globalState();
    final Map<String, Object> before = globalState();
    final NodeContext settings = NodeContext.load(Path.of(arguments[0]));
    final ClientContext cluster =
        new ClientContext()
            .clusterId(Long.parseLong(arguments[3]))
            .ingressEndpoints(arguments[1])
            .tls(Path.of(arguments[2]));
    try (SynodNode node = SynodNode.launch(settings, new HostApplication.Counter());
        AsyncClient client = AsyncClient.launch(cluster)) {
      client.call(new UnsafeBuffer(new byte[1]), 0, 1, Duration.ofSeconds(60));
      node.takeSnapshot().join();
      printChanges(before, globalState(), "GC listeners");
    }
    printChanges(before, globalState());
    printRemainingThreads();
    if (AnalyticsFacade.isEnabled()) {
      throw new AssertionError("Chronicle would send telemetry");
    }
    System.out.println(DONE);
  }

  private static void printRemainingThreads() throws InterruptedException {
    for (final Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().startsWith("synod")) {
        thread.join(30_000);
        if (thread.isAlive()) {
          System.out.println(CHANGED + "thread " + thread.getName());
        }
      }
    }
  }

  private static void printChanges(
      final Map<String, Object> before, final Map<String, Object> now, final String... ignored) {
    final Set<String> names = new TreeSet<>(before.keySet());
    names.addAll(now.keySet());
    names.removeAll(List.of(ignored));
    names.removeIf(name -> Objects.equals(before.get(name), now.get(name)));
    names.forEach(
        name ->
            System.out.println(
                CHANGED + name + "\n  " + before.get(name) + " -> " + now.get(name)));
  }

  private static Map<String, Object> globalState() throws Exception {
    final Map<String, Object> state = new TreeMap<>();
    state.put("time zone", TimeZone.getDefault());
    state.put("locales", List.of(Locale.getDefault(), Locale.getDefault(Locale.Category.FORMAT)));
    state.put("standard streams", List.of(System.in, System.out, System.err));
    state.put("exception handler", Thread.getDefaultUncaughtExceptionHandler());
    state.put("security providers", Arrays.toString(Security.getProviders()));
    state.put("TLS context", SSLContext.getDefault());
    final Logger root = Logger.getLogger("");
    state.put("logging", List.of(root.getLevel(), List.of(root.getHandlers())));
    System.getProperties().forEach((name, value) -> state.put(name.toString(), value));
    mapIn("java.security.Security", "props")
        .forEach((name, value) -> state.put("security " + name, value));
    mapIn("java.lang.ApplicationShutdownHooks", "hooks")
        .keySet()
        .forEach(hook -> state.put("shutdown hook " + ((Thread) hook).getName(), hook));
    state.put("signal handlers", mapIn("jdk.internal.misc.Signal", "handlers"));
    addManagement(state);
    addProcess(state);
    return state;
  }

  private static void addManagement(final Map<String, Object> state) throws Exception {
    state.put("MBeans", ManagementFactory.getPlatformMBeanServer().queryNames(null, null));
    state.put("flight recorder", FlightRecorder.isInitialized());
    final Field listeners = field("sun.management.NotificationEmitterSupport", "listenerList");
    int count = 0;
    for (final Object collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      count += ((List<?>) listeners.get(collector)).size();
    }
    state.put("GC listeners", count);
  }

  /** Adds what native calls could change. */
  private static void addProcess(final Map<String, Object> state) throws IOException {
    final Path thread = Path.of("/proc/thread-self");
    state.put("resource limits", Files.readString(thread.resolve("limits")));
    state.put("timer slack", Files.readString(Path.of("/proc/self/timerslack_ns")));
    for (final String line : Files.readAllLines(thread.resolve("status"))) {
      if (line.matches("(Umask|VmLck|THP_enabled|SigIgn|SigCgt|Cpus_allowed):.*")) {
        state.put(line.substring(0, line.indexOf(':')), line);
      }
    }
  }

  private static Map<?, ?> mapIn(final String owner, final String name)
      throws ReflectiveOperationException {
    return Map.copyOf((Map<?, ?>) field(owner, name).get(null));
  }

  private static Field field(final String owner, final String name)
      throws ReflectiveOperationException {
    final Field field = Class.forName(owner).getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
