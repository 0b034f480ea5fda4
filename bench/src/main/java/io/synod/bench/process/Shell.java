package io.synod.bench.process;

import io.synod.cli.UserException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Runs system tools such as {@code ip}, {@code nft} and {@code mount}. */
public final class Shell {
  private Shell() {}

  /**
   * Runs a script, which stops at the first command that fails.
   *
   * @param arguments the script's {@code $1}, {@code $2} and so on, which need no quoting.
   * @return the script's output.
   * @throws UserException with the script's output if it fails.
   */
  public static String run(final String script, final Object... arguments)
      throws InterruptedException {
    return run(List.of(), script, arguments);
  }

  /** Runs a script through a launcher such as {@code nsenter}. */
  public static String run(
      final List<String> launcher, final String script, final Object... arguments)
      throws InterruptedException {
    final List<String> command = new ArrayList<>(launcher);
    command.addAll(List.of("sh", "-ec", "PATH=$PATH:/usr/sbin:/sbin; " + script, "sh"));
    Arrays.stream(arguments).map(String::valueOf).forEach(command::add);
    try {
      final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      final String output =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new UserException(
            output.isBlank() ? "'" + script + "' failed" : output.strip().replace("\n", "; "));
      }
      return output;
    } catch (final IOException e) {
      throw new UserException(e.getMessage(), e);
    }
  }
}
