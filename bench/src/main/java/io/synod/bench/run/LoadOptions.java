package io.synod.bench.run;

import io.synod.bench.flow.FlowProfile;
import io.synod.bench.flow.GeneratedFlow;
import io.synod.bench.flow.LobsterFlow;
import io.synod.bench.flow.OrderFlow;
import io.synod.bench.load.Arrivals;
import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Pacing;
import io.synod.cli.Arguments;
import io.synod.cli.Choice;
import io.synod.cli.DurationConverter;
import io.synod.cli.FileProblem;
import io.synod.cli.Json;
import io.synod.cli.UserException;
import io.synod.examples.exchange.engine.Exchange;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command-line options that select the commands to send and their pacing. */
public final class LoadOptions {
  private static final int DEFAULT_WINDOW = 64;
  private static final long DEFAULT_SEED = 1;
  private static final int ORDERS_PER_SYMBOL = 512;

  /** Many books get fewer orders each, so that the account fits into the exchange's heap. */
  private static final int MAX_ORDERS = 1 << 14;

  private static final int MAX_SYMBOLS = Exchange.MAX_INSTRUMENTS;
  private static final int MAX_SESSIONS = 1000;

  /** An account must not reuse client order ids, so each run starts in a random range. */
  private static final long ORDER_ID_STRIDE = 1L << 40;

  private static final long ORDER_ID_RANGES = 1L << 20;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @ArgGroup private Pace pace = new Pace();

  @Option(
      names = "--arrivals",
      paramLabel = "flow|even|poisson|bursts",
      defaultValue = "flow",
      description =
          "With --rate: when commands are due. flow follows the order flow; bursts sends 32 at once on average (default: ${DEFAULT-VALUE}).")
  private Arrivals arrivals;

  @Option(
      names = "--sessions",
      paramLabel = "N",
      defaultValue = "1",
      description = "Sessions, used round-robin (default: ${DEFAULT-VALUE}).")
  private int sessions;

  @Option(
      names = "--payload",
      paramLabel = "BYTES",
      split = ",",
      description =
          "Send echo commands of this length (1 to 65536) instead of orders, to nodes that run --application=echo. With several lengths, each command picks one at random.")
  private List<Integer> payload;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "How long to measure, such as 500ms, 15s, 2m or 1h; a plain number means seconds"
              + " (default: 15s; the demo measures each of its loads for 3s).")
  private Duration duration = Duration.ofSeconds(15);

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      converter = DurationConverter.OrZero.class,
      description =
          "How long to send before measuring (default: 8s; the demo waits up to 25s for the"
              + " JIT compilers to become idle, and up to 15s more for each load).")
  private Duration warmUp;

  @Option(
      names = "--profile",
      paramLabel = "itch|market-maker",
      description =
          "The generated flow: itch adds and deletes orders like an exchange feed; market-maker mostly replaces them (default: itch).")
  private FlowProfile profile;

  @Option(
      names = "--orders",
      paramLabel = "FILE",
      description = "Replay a LOBSTER message file repeatedly. Each pass uses the next book.")
  private Path orders;

  @Option(
      names = "--symbols",
      paramLabel = "N",
      defaultValue = "8",
      description =
          "Instruments to trade, from 1 to " + MAX_SYMBOLS + " (default: ${DEFAULT-VALUE}).")
  private int symbols;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "The same seed gives the same generated flow (default: " + DEFAULT_SEED + ").")
  private Long seed;

  @Option(names = "--json", paramLabel = "FILE", description = "Write all results to this file.")
  private Path json;

  private OrderFlow flow;

  /** The mutually exclusive options for a closed loop and an open loop. */
  private static final class Pace {
    @Option(
        names = "--window",
        paramLabel = "N",
        description = "Closed loop: commands in flight (default: " + DEFAULT_WINDOW + ").")
    private Integer window;

    @Option(
        names = "--rate",
        paramLabel = "N",
        description =
            "Open loop: mean commands per second. Latency is measured from the intended send time.")
    private Long rate;
  }

  /**
   * Returns the requested pacing.
   *
   * @throws ParameterException if the window or the rate is out of range.
   */
  public Pacing pacing() {
    Arguments.check(
        spec,
        pace.rate != null || arrivals == Arrivals.FLOW,
        "--arrivals needs --rate, because replies set the pace of a closed loop");
    try {
      if (pace.rate != null) {
        return Pacing.open(pace.rate);
      }
      return Pacing.closed(pace.window == null ? DEFAULT_WINDOW : pace.window);
    } catch (final IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--" + e.getMessage(), e);
    }
  }

  public int sessions() {
    return sessions;
  }

  /** Returns true if the flow consists of orders, and false if it consists of echo commands. */
  public boolean hasBooks() {
    return payload == null;
  }

  /** Returns the length in bytes of the longest echo command. */
  int payload() {
    return Collections.max(payload);
  }

  /** Returns the arguments that {@code synod node} needs to serve this flow. */
  public List<String> nodeOptions() {
    return List.of(hasBooks() ? "--application=exchange" : "--application=echo");
  }

  /** Returns true if {@code --window} or {@code --rate} was given. */
  boolean isPaced() {
    return pace.window != null || pace.rate != null;
  }

  /** Returns how long each load is measured. */
  public Duration duration() {
    return duration;
  }

  /** Sets the duration to use if {@code --duration} was not given. */
  public void defaultDuration(final Duration fallback) {
    if (!spec.commandLine().getParseResult().hasMatchedOption("--duration")) {
      duration = fallback;
    }
  }

  /** Selects an open loop with this many commands per second, unless the options give a pacing. */
  public void defaultRate(final long rate) {
    if (!isPaced()) {
      pace.rate = rate;
    }
  }

  /** Returns the value of {@code --warm-up}, which may be zero, or empty if it was not given. */
  Optional<Duration> warmUp() {
    return Optional.ofNullable(warmUp);
  }

  /** Returns the order flow of {@link #source}, or null if that sends echo commands. */
  public OrderFlow flow() {
    return flow;
  }

  /** Writes the results to the file of {@code --json}, if there is one. */
  public void writeJson(final Map<String, Object> results, final PrintWriter out)
      throws IOException {
    if (json != null) {
      Json.write(json, results);
      out.println("results       " + json);
    }
  }

  /**
   * Validates the options and creates the command source.
   *
   * @throws UserException if a file cannot be used.
   */
  public CommandSupplier source() {
    Arguments.checkRange(spec, "--sessions", sessions, 1, MAX_SESSIONS);
    if (json != null) {
      FileProblem.checkWritable("--json", json);
    }
    flow = hasBooks() ? orders() : null;
    return arrivals.of(hasBooks() ? flow : echo(), seed());
  }

  /** Creates the source of echo commands for {@code --payload}. */
  CommandSupplier echo() {
    if (orders != null || profile != null) {
      throw new ParameterException(
          spec.commandLine(), "--payload sends no orders: leave out --orders and --profile");
    }
    payload.forEach(
        each -> Arguments.checkRange(spec, "--payload", each, 1, CommandSupplier.MAX_LENGTH));
    return CommandSupplier.echo(payload.stream().mapToInt(Integer::intValue).toArray(), seed());
  }

  private OrderFlow orders() {
    Arguments.checkRange(spec, "--symbols", symbols, 1, MAX_SYMBOLS);
    if (orders != null && (profile != null || (seed != null && arrivals == Arrivals.FLOW))) {
      throw new ParameterException(
          spec.commandLine(),
          (profile != null ? "--profile" : "--seed")
              + " applies to the generated flow and cannot be combined with --orders");
    }
    final long firstOrderId =
        1 + ORDER_ID_STRIDE * ThreadLocalRandom.current().nextLong(ORDER_ID_RANGES);
    if (orders == null) {
      final int perSymbol = Math.min(ORDERS_PER_SYMBOL, MAX_ORDERS / symbols);
      return new GeneratedFlow(profile(), symbols, perSymbol, firstOrderId, seed());
    }
    FileProblem.checkReadable("--orders", orders);
    return new LobsterFlow(orders, symbols, firstOrderId, true);
  }

  /** Describes the flow and its pacing in one line. */
  public String describe() {
    return describe(pacing().toString());
  }

  /** Describes the flow with a pacing that does not come from the options. */
  String describe(final String pace) {
    return describeFlow()
        + ", "
        + (sessions == 1 ? "" : sessions + " sessions, ")
        + pace
        + (arrivals == Arrivals.FLOW ? "" : ", " + Choice.word(arrivals));
  }

  /** Describes the commands without their pacing. */
  public String describeFlow() {
    if (payload != null) {
      return "echoed commands of "
          + (payload.size() == 1 ? payload.get(0) : "one of " + payload)
          + " bytes";
    }
    return orders == null
        ? profile().describe() + ", " + symbols + (symbols == 1 ? " symbol" : " symbols")
        : orders + ", one symbol at a time";
  }

  /** Returns the options of the flow and its pacing, for the JSON results. */
  Map<String, Object> toJson() {
    final Map<String, Object> results = flowToJson();
    final Pacing pacing = pacing();
    if (pacing.isOpen()) {
      results.put("ratePerSecond", pacing.ratePerSecond());
    } else {
      results.put("window", pacing.window());
    }
    return results;
  }

  /** Returns the options of the flow without its pacing, for the JSON results. */
  Map<String, Object> flowToJson() {
    final Map<String, Object> results = new LinkedHashMap<>();
    results.put("sessions", sessions);
    if (payload != null) {
      if (payload.size() == 1) {
        results.put("payloadBytes", payload.get(0));
      } else {
        results.put("payloadsBytes", payload);
      }
    } else if (orders == null) {
      results.put("profile", profile().toString());
      results.put("seed", seed());
      results.put("symbols", symbols);
    } else {
      results.put("orders", orders.toString());
    }
    results.put("arrivals", Choice.word(arrivals));
    results.put("durationSeconds", duration.toMillis() / 1e3);
    return results;
  }

  private long seed() {
    return seed == null ? DEFAULT_SEED : seed;
  }

  private FlowProfile profile() {
    return profile == null ? FlowProfile.ITCH : profile;
  }
}
