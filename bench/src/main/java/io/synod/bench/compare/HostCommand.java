package io.synod.bench.compare;

import io.synod.bench.report.HostInfo;
import io.synod.bench.report.PauseMeter;
import io.synod.bench.report.StealTime;
import io.synod.bench.run.WorkDirectory;
import io.synod.cli.Arguments;
import io.synod.cli.Json;
import io.synod.cli.Synod;
import io.synod.cli.UserException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The part of a comparison that a {@link RemoteShell} runs on a node's host. It prints the host's
 * {@link Description}, starts the node in the first line of its input, and prints the {@link
 * Reading} that each further line names. At the end of the input it stops the node and deletes its
 * data, so neither outlives the comparison.
 */
@Command(
    name = "host",
    hidden = true,
    description = "Runs one node of synod bench compare --hosts.")
public final class HostCommand implements Callable<Integer> {
  /** Marks the results in the output, to which a login script or the JVM may also write. */
  static final String RESULT = "result: ";

  /**
   * The description of a node's host.
   *
   * @param version Synod's version.
   * @param summary the processor, operating system and JDK.
   * @param disk the file system of the data directory.
   * @param socketBufferLimit the lower of the kernel's two limits in bytes, or 0 if it is unknown.
   */
  record Description(
      String version, String summary, int cores, String disk, long socketBufferLimit) {}

  /** The node to start. */
  record Start(Deployment deployment, int id) {}

  /** What a comparison can read from a running node. */
  enum Reading {
    /** True. Like every reading, it fails if the node has exited. */
    ALIVE,
    /** The node's {@link Usage}, with the noise on its host. */
    USAGE,
    /** The settings of the first node. */
    SETTINGS
  }

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "ADDRESS",
      description = "This host's address on the network to measure.")
  private InetAddress address;

  @Option(names = "--data", paramLabel = "DIR", description = "Directory on the disk to measure.")
  private Path data = Path.of(System.getProperty("java.io.tmpdir"));

  private StealTime steal;

  static String version() {
    return Objects.requireNonNullElse(
        Synod.class.getPackage().getImplementationVersion(), "(not packaged)");
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkAddress();
    Arguments.createDirectory("--data", data);
    print(
        new Description(
            version(),
            HostInfo.summary(),
            Runtime.getRuntime().availableProcessors(),
            HostInfo.disk(data),
            HostInfo.socketBufferLimit()));
    final BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    final String start = input.readLine();
    if (start != null) {
      run(Json.parse(start, Start.class), input);
    }
    return 0;
  }

  private void checkAddress() {
    try {
      new DatagramSocket(0, address).close();
    } catch (final IOException e) {
      throw new UserException(
          "this host does not have the address %s: give --hosts addresses that NAT does not change"
              .formatted(address.getHostAddress()),
          e);
    }
  }

  private void run(final Start start, final BufferedReader input)
      throws IOException, InterruptedException {
    steal = StealTime.now();
    try (WorkDirectory directory = WorkDirectory.onIdleDisk(data);
        LocalNodes node =
            new LocalNodes(start.deployment(), List.of(start.id()), directory.path(), Map.of());
        PauseMeter pauses = PauseMeter.start()) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        node.checkAlive();
        print(
            switch (Json.parse(line, Reading.class)) {
              case ALIVE -> true;
              case USAGE -> new Usage(node.usage().cpuNs(), takeStealShare(), pauses.take());
              case SETTINGS -> node.settings();
            });
      }
    }
  }

  private double takeStealShare() {
    final StealTime before = steal;
    steal = StealTime.now();
    return steal.shareSince(before);
  }

  private void print(final Object result) {
    spec.commandLine().getOut().println(RESULT + Json.line(result));
  }
}
