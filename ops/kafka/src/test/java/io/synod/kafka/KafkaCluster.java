package io.synod.kafka;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.test.Await;
import io.synod.test.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A KRaft broker and a distributed worker in exactly-once mode, as child processes. */
final class KafkaCluster implements AutoCloseable {
  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Process> processes = new CopyOnWriteArrayList<>();
  private final Thread onExit = new Thread(this::killAll);
  private final Path directory;
  private final String classPath;
  private final int port;
  private Process worker;

  /** Uses three consecutive ports, and starts nothing. */
  KafkaCluster(final Path directory, final String classPath, final int port) {
    this.directory = directory;
    this.classPath = classPath;
    this.port = port;
    Runtime.getRuntime().addShutdownHook(onExit);
  }

  /** Returns a small JVM without the flags that Synod needs. */
  static ProcessBuilder java(final String classPath, final String... arguments) {
    final List<String> command = ChildJvm.java();
    command.addAll(List.of("-XX:+UseSerialGC", "-Xmx512m", "-cp", classPath));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true);
  }

  void startBroker() throws IOException, InterruptedException {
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
    final Process format =
        start(
            "format",
            "kafka.tools.StorageTool",
            "format",
            "-t",
            "c3lub2Qta2Fma2EtdGVzdA",
            "-c",
            settings);
    assertEquals(0, format.waitFor(), "the format failed; see " + directory);
    processes.remove(format);
    start("broker", "kafka.Kafka", settings);
  }

  void startWorker(final Path pluginPath) throws IOException {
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
  }

  void killWorker() {
    processes.remove(worker);
    worker.destroyForcibly().onExit().join();
  }

  /** Repeats a request while the worker starts or rebalances, until it has the expected status. */
  String request(final int status, final String method, final String path, final String body)
      throws InterruptedException {
    final HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + 2) + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    final AtomicReference<String> last = new AtomicReference<>();
    await(
        () -> request + ", which last returned " + last,
        () -> {
          try {
            final HttpResponse<String> response =
                http.send(request, HttpResponse.BodyHandlers.ofString());
            last.set(response.body());
            return response.statusCode() == status;
          } catch (final IOException e) {
            last.set(e.toString());
            return false;
          }
        });
    return last.get();
  }

  void await(final Supplier<String> what, final Callable<Boolean> condition) {
    final Supplier<String> state = () -> what.get() + "; see the logs in " + directory;
    Await.await(
        polling(100),
        state::get,
        () -> {
          final boolean isDone = condition.call();
          if (!isDone) {
            assertTrue(
                processes.stream().allMatch(Process::isAlive),
                () -> "a process ended while waiting for " + state.get());
          }
          return isDone;
        });
  }

  KafkaConsumer<String, String> consumer(final String topic, final String isolationLevel) {
    final KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + port,
                "isolation.level",
                isolationLevel,
                "auto.offset.reset",
                "earliest",
                "max.poll.records",
                100_000),
            new StringDeserializer(),
            new StringDeserializer());
    consumer.assign(List.of(new TopicPartition(topic, 0)));
    return consumer;
  }

  @Override
  public void close() {
    killAll();
    Runtime.getRuntime().removeShutdownHook(onExit);
  }

  private void killAll() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  private Process start(final String name, final String... arguments) throws IOException {
    final ProcessBuilder builder = java(classPath, arguments);
    builder.environment().put("LOG4J_LEVEL", "INFO");
    final File log = directory.resolve(name + ".log").toFile();
    final Process process = builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log)).start();
    processes.add(process);
    return process;
  }

  private String write(final String name, final String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }
}
