package io.synod.bench.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.cli.Choice;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class LoadOptionsTest {
  @Command(name = "test")
  private static final class Options {
    @Mixin private LoadOptions load;
  }

  @Test
  void shouldMentionTheSymbolCountOnlyForAGeneratedFlow() {
    assertEquals(
        "generated orders and cancels, 8 symbols, closed loop, 64 in flight", parse().describe());
    assertEquals(
        "a.csv, one symbol at a time, open loop, 9 commands/s",
        parse("--orders=a.csv", "--rate=9").describe());
    assertEquals(
        "echoed commands of 64 bytes, 3 sessions, open loop, 9 commands/s, poisson",
        parse("--payload=64", "--sessions=3", "--rate=9", "--arrivals=poisson").describe());
  }

  private static LoadOptions parse(final String... arguments) {
    final Options options = new Options();
    Choice.register(new CommandLine(options)).parseArgs(arguments);
    return options.load;
  }
}
