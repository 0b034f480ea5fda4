package io.synod.bench.compare;

import io.synod.bench.process.Hosts;
import io.synod.bench.report.HostInfo;
import io.synod.cli.Arguments;
import io.synod.cli.Termination;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs {@code synod bench agent}, which starts nodes for a comparison on another host. */
@Command(
    name = "agent",
    description = {
      "Runs the nodes of a comparison on this host.",
      "Start it on three hosts, and run synod bench compare --hosts on a fourth. It runs until it"
          + " is stopped. Its traffic is not encrypted, so use a trusted network."
    })
public final class AgentCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      required = true,
      description = "This host's address on the network to measure.")
  private InetAddress bind;

  @Option(
      names = "--port",
      paramLabel = "N",
      defaultValue = "" + AgentApi.DEFAULT_PORT,
      description = "TCP port of the agent (default: ${DEFAULT-VALUE}).")
  private int port;

  @Option(
      names = "--token",
      paramLabel = "FILE",
      required = true,
      description = "File with the secret that all four hosts share.")
  private Path tokenFile;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Directory on the disk to measure (default: the temporary directory).")
  private Path data = Path.of(System.getProperty("java.io.tmpdir"));

  @Override
  public Integer call() throws Exception {
    Arguments.checkRange(spec, "--port", port, 1, 0xFFFF);
    final String token = AgentClient.readToken(tokenFile);
    Arguments.createDirectory("--data", data);
    // Otherwise a response waits 40 ms for a delayed ACK, which skews the readings of CPU time.
    System.setProperty("sun.net.httpserver.nodelay", "true");
    final PrintWriter out = spec.commandLine().getOut();
    return Termination.guard(
        () -> {
          try (AgentServer server =
              new AgentServer(new InetSocketAddress(bind, port), token, data, out::println)) {
            out.println(HostInfo.summary());
            out.printf("listening on %s:%d; Ctrl-C stops%n", Hosts.format(bind), server.port());
            while (true) {
              TimeUnit.SECONDS.sleep(1);
              server.expireLease(System.nanoTime());
            }
          } catch (final InterruptedException stopped) {
            return 0;
          }
        });
  }
}
