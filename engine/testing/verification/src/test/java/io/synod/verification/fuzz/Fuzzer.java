package io.synod.verification.fuzz;

import io.synod.client.internal.feed.FeedFuzzTarget;
import io.synod.examples.exchange.ExchangeFuzzTarget;
import io.synod.net.protocol.GreetingFuzzTarget;
import io.synod.server.SettingsFuzzTarget;
import io.synod.server.internal.clients.feed.EventQueueFuzzTarget;
import io.synod.server.internal.clients.frontend.EgressFuzzTarget;
import io.synod.server.internal.clients.frontend.IngressFuzzTarget;
import io.synod.server.internal.peers.control.ControlFuzzTarget;
import io.synod.server.internal.peers.transport.DatagramFuzzTarget;
import io.synod.server.internal.peers.wire.PeerFuzzTarget;
import io.synod.server.internal.statemachine.BatchFuzzTarget;
import io.synod.server.internal.storage.journal.RecoveryFuzzTarget;
import io.synod.server.internal.storage.snapshot.SnapshotFuzzTarget;
import io.synod.test.FuzzTarget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Jazzer's entry point. Several targets share one JVM, because instrumenting the classes takes
 * seconds. The first byte of an input selects the target.
 */
public final class Fuzzer {
  static final String DECODERS =
      "peer,control,datagram,ingress,egress,batch,greeting,feed,snapshot-file,snapshot-tables,exchange,settings";
  static final String RECOVERY = "segment,redo,sync-watermark,truncation-mark,manifest,feed-files";
  static final String REPORT_PREFIX = "fuzzed ";

  private static final List<Run> RUNS = new ArrayList<>();

  private Fuzzer() {}

  static FuzzTarget create(final String name, final Path directory) throws IOException {
    Files.createDirectories(directory);
    return switch (name) {
      case "peer" -> new PeerFuzzTarget();
      case "control" -> new ControlFuzzTarget();
      case "datagram" -> new DatagramFuzzTarget();
      case "ingress" -> new IngressFuzzTarget();
      case "egress" -> new EgressFuzzTarget();
      case "batch" -> new BatchFuzzTarget();
      case "feed" -> new FeedFuzzTarget();
      case "greeting" -> new GreetingFuzzTarget();
      case "snapshot-file" -> new SnapshotFuzzTarget(directory);
      case "snapshot-tables" -> new BatchFuzzTarget.Tables();
      case "exchange" -> new ExchangeFuzzTarget();
      case "settings" -> new SettingsFuzzTarget(directory);
      case "segment" -> new RecoveryFuzzTarget(directory, RecoveryFuzzTarget.Part.SEGMENT);
      case "redo" -> new RecoveryFuzzTarget(directory, RecoveryFuzzTarget.Part.REDO);
      case "sync-watermark" -> new RecoveryFuzzTarget(directory, RecoveryFuzzTarget.Part.SYNCED);
      case "truncation-mark" ->
          new RecoveryFuzzTarget(directory, RecoveryFuzzTarget.Part.TRUNCATED);
      case "manifest" -> new RecoveryFuzzTarget(directory, RecoveryFuzzTarget.Part.MANIFEST);
      case "feed-files" -> new EventQueueFuzzTarget(directory);
      default ->
          throw new IllegalArgumentException(
              "unknown fuzz target " + name + "; choose from " + DECODERS + "," + RECOVERY);
    };
  }

  /** Creates the targets and their seeds. Arguments: names, scratch directory, corpus directory. */
  public static void fuzzerInitialize(final String[] arguments) throws IOException {
    for (final String name : arguments[0].split(",", -1)) {
      final FuzzTarget target = create(name, Path.of(arguments[1], name));
      int number = 0;
      for (final byte[] seed : target.seeds()) {
        Files.write(
            Path.of(arguments[2], name + "-" + number++),
            ByteBuffer.allocate(1 + seed.length).put((byte) RUNS.size()).put(seed).array());
      }
      RUNS.add(new Run(name, target));
    }
  }

  /** Runs one input. */
  public static void fuzzerTestOneInput(final byte[] input) throws IOException {
    if (input.length > 0) {
      final Run run = RUNS.get(Byte.toUnsignedInt(input[0]) % RUNS.size());
      run.inputs++;
      if (run.target.run(Arrays.copyOfRange(input, 1, input.length))) {
        run.accepted++;
      }
    }
  }

  /** Prints the number of inputs of each target. */
  public static void fuzzerTearDown() {
    for (final Run run : RUNS) {
      System.out.println(
          REPORT_PREFIX + run.name + ": inputs=" + run.inputs + " accepted=" + run.accepted);
    }
  }

  private static final class Run {
    private final String name;
    private final FuzzTarget target;
    private long inputs;
    private long accepted;

    Run(final String name, final FuzzTarget target) {
      this.name = name;
      this.target = target;
    }
  }
}
