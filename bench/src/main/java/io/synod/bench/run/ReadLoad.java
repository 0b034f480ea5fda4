package io.synod.bench.run;

import io.synod.api.ReadConsistency;
import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadGenerator;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.report.LatencyReport;
import io.synod.client.ClientContext;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;

/** Sends linearizable reads alongside a flow of commands, on a separate thread and client. */
final class ReadLoad implements FaultHook, AutoCloseable {
  private static final int MAX_IN_FLIGHT_BYTES = 1 << 26;

  private final SynodConnection connection;
  private final LoadRun run;
  private boolean isMeasured;
  private LatencyReport report;

  /**
   * Starts reading.
   *
   * @param source supplies the queries.
   * @param inFlight the number of reads in flight, at least 1.
   */
  ReadLoad(final ClientContext client, final CommandSupplier source, final int inFlight) {
    connection =
        new SynodConnection(
            client
                .maxCommandLength(CommandSupplier.MAX_LENGTH)
                .maxInFlightBytes(MAX_IN_FLIGHT_BYTES)
                .maxInFlightCommands(BitUtil.findNextPositivePowerOfTwo(inFlight)));
    run =
        LoadRun.start(
            connection.queries(ReadConsistency.LINEARIZABLE),
            source,
            Pacing.closed(inFlight),
            Idle.YIELD);
  }

  /** Returns a source that queries the best prices of each book in turn. */
  static CommandSupplier bestPrices(final List<InstrumentSpec> instruments) {
    final ExchangeCommands commands = new ExchangeCommands();
    return new CommandSupplier() {
      private int symbol;

      @Override
      public int next(final MutableDirectBuffer buffer, final int offset) {
        symbol = (symbol + 1) % instruments.size();
        commands.depthQuery(instruments.get(symbol).symbol(), 1);
        buffer.putBytes(offset, commands.buffer(), 0, commands.length());
        return commands.length();
      }
    };
  }

  /** Returns the latencies of the reads after the flow has ended. */
  LatencyReport report() {
    return report;
  }

  @Override
  public void onTime(
      final long elapsedMs, final LoadGenerator generator, final Consumer<String> print) {
    run.checkFailure();
    if (elapsedMs > 0 && !isMeasured) {
      isMeasured = true;
      run.restartMeasurement();
    }
  }

  @Override
  public void onEnd(final LoadGenerator generator, final Consumer<String> print)
      throws InterruptedException {
    report = run.finish("reads");
  }

  @Override
  public void close() {
    CloseHelper.closeAll(run, connection);
  }
}
