package io.synod.bench.process;

import io.synod.cli.ChildProcess;
import io.synod.cli.UserException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A KRaft broker and a distributed worker in exactly-once mode, as child processes. */
public final class KafkaProcesses implements AutoCloseable {
  private static final String CLUSTER_ID = "c3lub2Qta2Fma2EtdGVzdA";
  private static final long TIMEOUT_S = 180;
  private static final long RETRY_MS = 100;

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<ChildProcess> processes = new CopyOnWriteArrayList<>();
  private final Thread onExit = new Thread(this::killAll);
  private final Path directory;
  private final List<String> java;
  private final int port;
  private ChildProcess worker;

  /**
   * Starts nothing.
   *
   * @param java the command for a JVM with Kafka on its class path.
   * @param port the broker's port, and the first of three.
   */
  public KafkaProcesses(final Path directory, final List<String> java, final int port) {
    this.directory = directory;
    this.java = List.copyOf(java);
    this.port = port;
    Runtime.getRuntime().addShutdownHook(onExit);
  }

  /** Unpacks the jars of a plug-in in a worker's plug-in path, and returns them. */
  public static List<Path> install(final Path plugin, final Path pluginPath) throws IOException {
    final List<Path> jars = new ArrayList<>();
    try (FileSystem zip = FileSystems.newFileSystem(plugin);
        Stream<Path> entries = Files.walk(zip.getPath(""))) {
      for (final Path entry : entries.filter(each -> each.toString().endsWith(".jar")).toList()) {
        final Path jar = pluginPath.resolve(entry.toString());
        Files.createDirectories(jar.getParent());
        jars.add(Files.copy(entry, jar));
      }
    }
    return jars;
  }

  /** Formats the broker's directory, and starts it. */
  public void startBroker() throws IOException, InterruptedException {
    final String settings =
        write(
            "broker.properties",
            """
            process.roles=broker,controller
            node.id=1
            listeners=PLAINTEXT://127.0.0.1:%1$s,CONTROLLER://127.0.0.1:%2$s
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@127.0.0.1:%2$s
            log.dirs=%3$s
            log.cleaner.dedupe.buffer.size=2097152
            group.initial.rebalance.delay.ms=0
            offsets.topic.num.partitions=1
            offsets.topic.replication.factor=1
            transaction.state.log.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            """
                .formatted(port, port + 1, directory.resolve("broker")));
    try (ChildProcess format =
        start("format", "kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", settings)) {
      format.awaitEnd(TIMEOUT_S);
      if (!format.hasSucceeded()) {
        format.checkAlive();
      }
    }
    processes.add(start("broker", "kafka.Kafka", settings));
  }

  /** Starts a worker, and does not wait for it. */
  public void startWorker(final Path pluginPath) throws IOException {
    final String settings =
        write(
            "worker.properties",
            """
            bootstrap.servers=127.0.0.1:%s
            listeners=http://127.0.0.1:%s
            plugin.path=%s
            plugin.discovery=service_load
            exactly.once.source.support=enabled
            group.id=connect
            key.converter=org.apache.kafka.connect.json.JsonConverter
            value.converter=org.apache.kafka.connect.json.JsonConverter
            session.timeout.ms=6000
            heartbeat.interval.ms=1000
            scheduled.rebalance.max.delay.ms=0
            config.storage.topic=configs
            config.storage.replication.factor=1
            offset.storage.topic=offsets
            offset.storage.partitions=1
            offset.storage.replication.factor=1
            status.storage.topic=statuses
            status.storage.partitions=1
            status.storage.replication.factor=1
            """
                .formatted(port, port + 2, pluginPath));
    worker =
        start(
            "worker",
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
            "org.apache.kafka.connect.cli.ConnectDistributed",
            settings);
    processes.add(worker);
  }

  /** Ends the worker with SIGKILL. */
  public void killWorker() {
    processes.remove(worker);
    worker.kill();
  }

  /** Repeats a request while the worker starts or rebalances, until it has the expected status. */
  public String request(final int status, final String method, final String path, final String body)
      throws InterruptedException {
    final HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + 2) + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
    String last;
    do {
      try {
        final HttpResponse<String> response =
            http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() == status) {
          return response.body();
        }
        last = response.body();
      } catch (final IOException e) {
        last = e.toString();
      }
      checkAlive();
      Thread.sleep(RETRY_MS);
    } while (System.nanoTime() - deadlineNs < 0);
    throw new UserException("the Kafka worker has answered " + request + " with " + last);
  }

  /** Throws a {@link UserException} with the end of its log if a process has exited. */
  public void checkAlive() {
    processes.forEach(ChildProcess::checkAlive);
  }

  @Override
  public void close() {
    killAll();
    Runtime.getRuntime().removeShutdownHook(onExit);
  }

  private void killAll() {
    processes.forEach(ChildProcess::kill);
  }

  private ChildProcess start(final String name, final String... arguments) {
    return ChildProcess.program(
        "Kafka's " + name,
        directory.resolve(name + ".log"),
        Stream.concat(java.stream(), Stream.of(arguments)).toList());
  }

  private String write(final String name, final String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }
}
