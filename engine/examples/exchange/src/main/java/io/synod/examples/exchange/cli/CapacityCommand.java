package io.synod.examples.exchange.cli;

import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.CapacityDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.engine.JvmHeap;
import java.io.PrintWriter;
import org.agrona.DirectBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Shows or changes the heap of the exchange. The state machine cannot refuse a value that is too
 * large for its JVM, because all replicas must decide alike, so this command asks each node first.
 */
@Command(
    name = "capacity",
    description = "Show how much room the day's order ids take, or give them more.")
final class CapacityCommand implements Runnable {
  private static final long MIB = 1 << 20;

  @Spec private CommandSpec spec;
  @Mixin private RequestOptions request;

  @Option(
      names = "--heap-mib",
      paramLabel = "N",
      description =
          "The heap that the exchange may occupy on each node, in MiB. Allow 140 for each million ids of a day.")
  private Integer heapMib;

  @Option(
      names = "--force",
      description =
          "Do not ask the nodes whether the heap fits. A node stops if its JVM runs out of memory.")
  private boolean isForced;

  @Override
  public void run() {
    CapacityDecoder capacity = decode(request.query(ExchangeCommands::capacityQuery, ""));
    if (heapMib != null) {
      if (heapMib * MIB > capacity.heapBytes() && !isForced) {
        request.nodes().forEach(this::checkFits);
        out()
            .println(
                "if the cluster has other nodes, run synod status, which warns of too little heap");
      }
      request.call(
          c -> c.setCapacity(heapMib * MIB),
          "--heap-mib must cover the initial heap and the busiest day so far, and cannot exceed 1 TiB");
      capacity = decode(request.query(ExchangeCommands::capacityQuery, ""));
    }
    final long mib = capacity.heapBytes() / MIB;
    out().println("heap: " + mib + " MiB, for which every node needs -Xmx" + jvmMib(mib) + "m");
    out()
        .println(
            "used by the day's ids: "
                + capacity.usedPercent()
                + "% (busy accounts are refused from 100% on)");
  }

  private void checkFits(final String node) {
    out().println("asking node " + node + " for the size of its heap");
    final long availableMib;
    try {
      availableMib =
          decode(request.queryNode(node, ExchangeCommands::capacityQuery)).jvmHeapBytes() / MIB;
    } catch (final RuntimeException e) {
      throw new IllegalStateException(
          "cannot check the heap of node %s (%s): start it, or use --force if every node with a state machine has -Xmx%sm"
              .formatted(node, e.getMessage(), jvmMib(heapMib)),
          e);
    }
    if (!JvmHeap.holds(availableMib * MIB, heapMib * MIB)) {
      throw new IllegalStateException(
          "node %s has a heap of only %s MiB: first restart the nodes one at a time with -Xmx%sm in SYNOD_JAVA_OPTS"
              .formatted(node, availableMib, jvmMib(heapMib)));
    }
    out().println("node " + node + " has a heap of " + availableMib + " MiB");
  }

  private static long jvmMib(final long exchangeMib) {
    return JvmHeap.neededFor(exchangeMib * MIB) / MIB;
  }

  private static CapacityDecoder decode(final DirectBuffer reply) {
    return new CapacityDecoder().wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder());
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
