package io.synod.bench.jmh;

import io.synod.cli.UserException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Passes its arguments to JMH. Forks inherit the flags that the launcher gave this JVM. */
@Command(
    name = "jmh",
    description = {
      "Runs JMH with its own options.",
      "Example: synod bench jmh -- -f 1 -wi 1 Codec. 'synod bench jmh -- -h' lists the options."
    })
public final class JmhCommand implements Callable<Integer> {
  /** The error message if JMH is not {@linkplain #isAvailable() available}. */
  public static final String MISSING =
      "the release archive has no JMH: run ops/synod in a source checkout";

  @Parameters(paramLabel = "ARGUMENT", description = "Arguments of org.openjdk.jmh.Main, after --.")
  private List<String> arguments = new ArrayList<>();

  /** Returns true if JMH is on the class path. */
  public static boolean isAvailable() {
    return JmhCommand.class.getResource("/org/openjdk/jmh/Main.class") != null;
  }

  @Override
  public Integer call() throws IOException {
    if (!isAvailable()) {
      throw new UserException(MISSING);
    }
    org.openjdk.jmh.Main.main(arguments.toArray(String[]::new));
    return 0;
  }
}
