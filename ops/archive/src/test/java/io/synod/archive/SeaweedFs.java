package io.synod.archive;

import io.synod.test.TestPorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * A real S3 server on the loopback interface, with one bucket. While it is open, system properties
 * give its credentials to this JVM. A child process needs {@link #ENVIRONMENT}.
 */
public final class SeaweedFs implements AutoCloseable {
  public static final String BUCKET = "synod";

  private static final String KEY = "synod-test";
  private static final String SECRET = "synod-test-secret";

  public static final Map<String, String> ENVIRONMENT =
      Map.of("AWS_ACCESS_KEY_ID", KEY, "AWS_SECRET_ACCESS_KEY", SECRET, "AWS_REGION", "us-east-1");

  private static final Map<String, String> PROPERTIES =
      Map.of("aws.accessKeyId", KEY, "aws.secretAccessKey", SECRET, "aws.region", "us-east-1");
  private static final List<String> PORTS =
      List.of(
          "s3.port",
          "s3.port.grpc",
          "master.port",
          "master.port.grpc",
          "volume.port",
          "volume.port.grpc",
          "filer.port",
          "filer.port.grpc");
  private static final Duration START = Duration.ofMinutes(3);

  private final Path directory;
  private final int firstPort = TestPorts.reserve(PORTS.size());
  private Process process;

  /** Whether {@code weed} is on the PATH. A test is skipped if it is not. */
  public static boolean isInstalled() {
    return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "weed")));
  }

  /** Starts a server with its data and its log in a directory. */
  public SeaweedFs(final Path directory) throws IOException, InterruptedException {
    this.directory = Files.createDirectories(directory);
    Files.writeString(
        directory.resolve("s3.json"),
        """
        {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """
            .formatted(KEY, SECRET));
    PROPERTIES.forEach(System::setProperty);
    start();
  }

  /** Starts the server again after {@link #kill}, and waits until it stores an object. */
  public void start() throws IOException, InterruptedException {
    final List<String> command =
        new ArrayList<>(
            List.of(
                "weed",
                "server",
                "-s3",
                "-dir=.",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-s3.config=s3.json",
                "-s3.port.iceberg=0",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=256",
                "-master.electionTimeout=1s",
                "-volume.max=64",
                "-volume.minFreeSpace=0"));
    for (int i = 0; i < PORTS.size(); i++) {
      command.add("-" + PORTS.get(i) + "=" + (firstPort + i));
    }
    final Path log = directory.resolve("weed.log");
    process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    final long startNs = System.nanoTime();
    try (S3Client client = client()) {
      while (true) {
        try {
          if (client.listBuckets().buckets().isEmpty()) {
            client.createBucket(r -> r.bucket(BUCKET));
          }
          client.putObject(
              r -> r.bucket(BUCKET).key("ready"), RequestBody.fromBytes(new byte[1 << 16]));
          return;
        } catch (final SdkException e) {
          if (!process.isAlive() || System.nanoTime() - startNs > START.toNanos()) {
            kill();
            throw new IOException("SeaweedFS does not start:\n" + Files.readString(log), e);
          }
          Thread.sleep(200);
        }
      }
    }
  }

  /** Ends the server as a crash would. */
  public void kill() {
    process.destroyForcibly().onExit().join();
  }

  public long pid() {
    return process.pid();
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + firstPort);
  }

  public StoreOptions options() {
    return new StoreOptions(endpoint(), null, true, null, null);
  }

  /** Returns the options of a {@code synod} command that uses this server. */
  public List<String> arguments() {
    return List.of("--s3-endpoint=" + endpoint(), "--s3-path-style");
  }

  public static String location(final String prefix) {
    return "s3://" + BUCKET + "/" + prefix;
  }

  S3Client client() {
    return S3Client.builder().endpointOverride(endpoint()).forcePathStyle(true).build();
  }

  @Override
  public void close() {
    kill();

    PROPERTIES.keySet().forEach(System::clearProperty);
  }
}
