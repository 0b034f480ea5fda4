package io.synod.bench.compare;

import io.synod.bench.load.AsyncConnection;
import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Connection;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.process.LoopbackCluster;
import io.synod.client.ClientContext;
import io.synod.client.PushListener;
import io.synod.net.tls.Identity.Role;
import io.synod.pki.TemporaryAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Measures the other clients, and pushes, against the replies of a {@link SynodClient}. */
final class ClientsStage extends TrialStage {
  /** Five kinds of client between two baselines, under three loads each. */
  static final int LOADS = 21;

  private static final int SHORT_COMMAND = 64;
  private static final int LONG_COMMAND = 3000;

  private final AtomicLong pushes = new AtomicLong();

  ClientsStage(final Trial trial) {
    super(trial);
  }

  @Override
  Map<String, String> prepare() {
    return Map.of(LocalNodes.APPLICATION, PushingEcho.class.getName());
  }

  @Override
  void measure() throws IOException, InterruptedException {
    system.pollForLeader();
    warmUpNodes();
    system.connection().close();
    final Map<String, List<String>> programs = CheckoutPrograms.clients();
    measureClients(SHORT_COMMAND, WINDOW, programs);
    measureClients(LONG_COMMAND, WINDOW, programs);
    measureClients(SHORT_COMMAND, 1, programs);
  }

  /** The baseline is the faster of two loads, one before the others and one after them. */
  private void measureClients(
      final int length, final int window, final Map<String, List<String>> programs)
      throws IOException, InterruptedException {
    final double first = baselineRate(length, window);
    final Map<String, Double> rates = new LinkedHashMap<>();
    try (Connection connection = new AsyncConnection(context())) {
      rates.put("`AsyncClient` / `SynodClient`", rate(connection, length, window));
    }
    rates.put("pushes / replies", pushRate(length, window));
    for (final Map.Entry<String, List<String>> program : programs.entrySet()) {
      rates.put(
          program.getKey() + " / `SynodClient`", programRate(program.getValue(), length, window));
    }
    final double baseline = Math.max(first, baselineRate(length, window));
    final String load = ", %,d bytes, %d in flight".formatted(length, window);
    rates.forEach((row, rate) -> addRates(row + load, rate, baseline));
  }

  private double baselineRate(final int length, final int window) throws InterruptedException {
    try (Connection connection = new SynodConnection(context())) {
      return rate(connection, length, window);
    }
  }

  private double pushRate(final int length, final int window) throws InterruptedException {
    final CommandSupplier source =
        (buffer, offset) -> {
          buffer.putByte(offset, PushingEcho.PUSH);
          return length;
        };
    final PushListener listener =
        (instance, buffer, offset, pushLength) -> pushes.setRelease(pushes.getPlain() + 1);
    try (Connection connection = new SynodConnection(context().pushListener(listener))) {
      final Measurement.Result<Long> result =
          measure(
              connection,
              source,
              Pacing.closed(window),
              workload.warmUpMs(),
              workload.measuredMs(),
              pushes::get);
      return (result.after() - result.before()) / result.report().seconds();
    }
  }

  private double programRate(final List<String> program, final int length, final int window)
      throws IOException, InterruptedException {
    final LoopbackCluster cluster = system.cluster();
    final Path client =
        TemporaryAuthority.writeClientSettings(
            cluster.identity(Role.CLIENT, Deployment.CLIENT),
            LoopbackCluster.CLUSTER_ID,
            cluster.addresses());
    final Stream<String> arguments =
        Stream.of(client, length, window, workload.warmUpMs(), workload.measuredMs())
            .map(Object::toString);
    time(Stream.concat(program.stream(), arguments).toList());
    final List<String> lines = Files.readAllLines(output());
    return Double.parseDouble(lines.get(lines.size() - 1));
  }

  private ClientContext context() {
    return system.cluster().client(Deployment.CLIENT);
  }
}
