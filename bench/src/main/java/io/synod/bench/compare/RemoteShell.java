package io.synod.bench.compare;

import io.synod.cli.ChildProcess;
import io.synod.cli.Json;
import io.synod.cli.UserException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * A process such as {@code ssh} that runs the {@link HostCommand} on another host. If this JVM
 * dies, the input of that command ends, and it stops its node. Thread-safe.
 */
final class RemoteShell implements AutoCloseable {
  /** The command deletes gigabytes before it ends. */
  private static final long EXIT_TIMEOUT_S = 60;

  /**
   * How to run the command on one host.
   *
   * @param rsh a shell command, to which the destination and the remote command are appended.
   * @param destination the host, with an optional user.
   * @param command the command line for the host's shell.
   */
  record Login(String rsh, String destination, String command) {}

  private final String name;
  private final ChildProcess shell;
  private final Writer input;
  private final BufferedReader output;
  private final HostCommand.Description description;

  /**
   * Logs in, and waits for the description of the host.
   *
   * @param log the file to which the errors of the shell and of the command are appended.
   * @throws UserException if the command cannot be run.
   */
  RemoteShell(final Login login, final Path log) {
    name = "the remote shell to " + login.destination();
    final String script = "exec " + login.rsh() + " \"$@\"";
    shell =
        ChildProcess.piped(
            name, log, List.of("sh", "-c", script, "sh", login.destination(), login.command()));
    input = shell.process().outputWriter(StandardCharsets.UTF_8);
    output = shell.process().inputReader(StandardCharsets.UTF_8);
    description = receive(HostCommand.Description.class);
  }

  HostCommand.Description description() {
    return description;
  }

  /** Starts a node, and does not wait for it. The next reading reports a failure. */
  synchronized void start(final Deployment deployment, final int id) {
    send(new HostCommand.Start(deployment, id));
  }

  /** Returns a reading, or throws a {@link UserException} if the node or the shell has exited. */
  synchronized <T> T read(final HostCommand.Reading reading, final Class<T> type) {
    send(reading);
    return receive(type);
  }

  /** Ends the command's input, and waits until the command has cleaned up. */
  @Override
  public void close() {
    CloseHelper.quietClose(input);
    try (shell) {
      shell.process().waitFor(EXIT_TIMEOUT_S, TimeUnit.SECONDS);
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void send(final Object value) {
    try {
      input.write(Json.line(value) + "\n");
      input.flush();
    } catch (final IOException e) {
      throw ended(e);
    }
  }

  private <T> T receive(final Class<T> type) {
    try {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        final int mark = line.indexOf(HostCommand.RESULT);
        if (mark >= 0) {
          return Json.parse(line.substring(mark + HostCommand.RESULT.length()), type);
        }
      }
    } catch (final IOException e) {
      throw ended(e);
    }
    throw ended(null);
  }

  private UserException ended(final IOException cause) {
    close();
    return new UserException(name + " has ended: " + shell.lastLines(), cause);
  }
}
