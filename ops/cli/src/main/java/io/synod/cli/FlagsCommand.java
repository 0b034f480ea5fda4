package io.synod.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code synod flags}: prints the JVM flags for an application that embeds Synod. */
@Command(
    name = "flags",
    description = {
      "Prints the JVM flags for a program that embeds Synod.",
      "Aeron, Agrona and Chronicle need access to JDK internals. The -XX flags"
          + " keep the exception messages of replicas equal, and limit recompilation pauses.",
      "The synod command sets them itself."
    })
public final class FlagsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    spec.commandLine().getOut().println(String.join(" ", JvmFlags.current()));
    return 0;
  }
}
