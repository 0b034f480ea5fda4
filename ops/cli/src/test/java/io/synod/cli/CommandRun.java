package io.synod.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.IntStream;

/** The exit code and the output of one run of the {@code synod} command. */
public record CommandRun(int exitCode, String out, String err) {
  /** Each of the JVMs that run tests side by side has its own ports. */
  private static final int FIRST_PORT =
      Integer.getInteger("synod.test.fork", 1) == 1 ? 23_000 : 30_000;

  private static final int LAST_PORT = FIRST_PORT + 600;
  private static final int PORTS_PER_NODE = 8;

  /** Runs the command in this process. */
  public static CommandRun of(final String... arguments) {
    final StringWriter out = new StringWriter();
    final StringWriter err = new StringWriter();
    final int exitCode =
        Synod.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    return new CommandRun(exitCode, out.toString(), err.toString());
  }

  /** Finds a free base port for three nodes whose ports are 100 apart. */
  public static int freePort() {
    return IntStream.iterate(FIRST_PORT, port -> port <= LAST_PORT, port -> port + 10)
        .filter(
            port ->
                IntStream.of(port, port + 100, port + 200, port + 300).allMatch(CommandRun::isFree))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no ports are free from " + FIRST_PORT));
  }

  private static boolean isFree(final int basePort) {
    try {
      for (int port = basePort; port < basePort + PORTS_PER_NODE; port++) {
        new DatagramSocket(port, InetAddress.getLoopbackAddress()).close();
        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
      }
      return true;
    } catch (final IOException e) {
      return false;
    }
  }
}
