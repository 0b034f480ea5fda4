package io.synod.acceptance.specimen;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Lets a release write a {@link Specimen}: it runs an exchange from {@code synod init} with an
 * archiver and a FIX gateway, takes a backup, and kills every process. The class path must have the
 * jars of that release, so that its own client makes the session token.
 *
 * <p>The arguments are the release's {@code synod} command, the durability, and the file to write.
 * No test may run meanwhile, because the cluster uses the ports of {@link TestPorts#RECORDED}.
 */
final class SpecimenWriter {
  private static final int COMMANDS = 800;
  private static final int GATEWAY_PORT = TestPorts.RECORDED + 50;

  /** The segments are short, so that a few commands fill the history. No session may expire. */
  private static final String INIT =
      "init cluster --example --certificate-days=3650 --clients=operator,ann,bob,carl"
          + " --hosts=127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d --set=durability=%s --set=profile=small"
          + " --set=segment.length=65536 --set=feed.max.bytes=16777216"
          + " --set=snapshot.interval.bytes=100000 --set=session.timeout.ms=3600000";

  private final Map<String, Object> facts = new TreeMap<>();
  private final List<Process> processes = new ArrayList<>();
  private final Path directory = Files.createTempDirectory("specimen");
  private final String synod;

  private SpecimenWriter(final Path synod) throws IOException {
    this.synod = synod.toAbsolutePath().toString();
  }

  public static void main(final String[] arguments) throws Exception {
    final SpecimenWriter writer = new SpecimenWriter(Path.of(arguments[0]));
    try {
      writer.write(arguments[1]);
    } finally {
      writer.kill();
    }
    writer.pack(Path.of(arguments[2]).toAbsolutePath());
    // The clients' sessions must stay open, and their threads would keep the JVM alive.
    System.exit(0);
  }

  private void write(final String durability) throws Exception {
    final int port = TestPorts.RECORDED;
    run(INIT.formatted(port, port + 10, port + 20, durability));
    for (int id = 1; id <= Specimen.NODES; id++) {
      start("node cluster/node-" + id + "/node.properties --set=bootstrap=true");
    }
    final Market market =
        new Market(name -> ClientContext.load(directory.resolve("cluster/client-" + name)));
    market.open();
    start("archive run --identity=cluster/archiver --to=archive");
    tradeByFix();
    market.trade(COMMANDS / 2);
    run("backup --identity=cluster/operator backup");
    market.trade(COMMANDS / 2);
    Files.write(directory.resolve(Specimen.CONTENTS), market.contents(market.ids()));
    Files.write(directory.resolve(Specimen.EVENTS), market.events());
    final AsyncClient client = market.client(Market.TRADERS.get(0));
    facts.put("ids", market.ids());
    facts.put("nextSequence", client.nextSequence());
    facts.put("sessionToken", client.detach());

    // The nodes record their hashes within a second, and the archiver lags by another.
    Thread.sleep(5_000);
    kill();
    facts.put("killed", Instant.now());
    for (final String source : Specimen.SOURCES) {
      Files.move(
          run("journal replay --json " + source), directory.resolve(Specimen.replay(source)));
    }
    Files.write(
        directory.resolve(Specimen.FACTS),
        facts.entrySet().stream().map(Object::toString).toList());
  }

  private void tradeByFix() throws Exception {
    final Path sessions = directory.resolve(Specimen.SESSIONS);
    Files.writeString(
        sessions,
        "[session]\nTargetCompID=carl\nIdentity=cluster/client-carl\nPassword=%s\n"
            .formatted(FixClient.PASSWORD));
    Files.setPosixFilePermissions(sessions, PosixFilePermissions.fromString("rw-------"));
    start(
        "exchange gateway --identity=cluster/client-carl --store=fix --sessions=%s --port=%d"
            .formatted(Specimen.SESSIONS, GATEWAY_PORT));
    try (FixClient client = connect(60)) {
      Files.write(
          directory.resolve(Specimen.REPORTS), List.of(client.buy("one"), client.buy("two")));
      facts.put("fixSequence", client.nextSequence());
    }
  }

  private static FixClient connect(final int attempts) throws Exception {
    try {
      return new FixClient(GATEWAY_PORT, 1);
    } catch (final ConnectException e) {
      if (attempts == 0) {
        throw e;
      }
      Thread.sleep(1_000);
      return connect(attempts - 1);
    }
  }

  /** Leaves out the locks, which expose a copied directory, and the files that only hold space. */
  private void pack(final Path target) throws Exception {
    final String options =
        "tar --create --gzip --sparse --exclude=lock --exclude=ballast --exclude=spare"
            + " --exclude=counters.dat --exclude=*.log --exclude=*.reserve . --file";
    await(
        new ProcessBuilder(Stream.concat(words(options), Stream.of(target.toString())).toList())
            .directory(directory.toFile())
            .inheritIO()
            .start());
  }

  private void kill() throws InterruptedException {
    processes.forEach(Process::destroyForcibly);
    for (final Process process : processes) {
      process.waitFor();
    }
  }

  private Process start(final String arguments) throws IOException {
    final Process process =
        new ProcessBuilder(Stream.concat(Stream.of(synod), words(arguments)).toList())
            .directory(directory.toFile())
            .redirectOutput(log(processes.size()).toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    processes.add(process);
    return process;
  }

  /** Runs a command, and returns the file with its output. */
  private Path run(final String arguments) throws Exception {
    await(start(arguments));
    return log(processes.size() - 1);
  }

  private Path log(final int process) {
    return directory.resolve(process + ".log");
  }

  private void await(final Process process) throws InterruptedException {
    if (process.waitFor() != 0) {
      throw new IllegalStateException("a command has failed; the logs are in " + directory);
    }
  }

  private static Stream<String> words(final String text) {
    return Stream.of(text.split(" ", -1));
  }
}
