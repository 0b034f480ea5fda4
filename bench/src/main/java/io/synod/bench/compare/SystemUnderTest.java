package io.synod.bench.compare;

import io.synod.bench.flow.FlowProfile;
import io.synod.bench.flow.GeneratedFlow;
import io.synod.bench.flow.LobsterFlow;
import io.synod.bench.flow.OrderFlow;
import io.synod.bench.load.CommandSupplier;
import java.nio.file.Path;

/** The systems that a comparison can measure. */
enum SystemUnderTest {
  /** Aeron Cluster with an echo service. */
  AERON_CLUSTER("Aeron Cluster"),
  /** {@link #SYNOD} with TLS, as {@code synod init} creates it. It runs only on loopback. */
  SYNOD_TLS("Synod with TLS"),
  /** Synod with an echo service. */
  SYNOD("Synod"),
  /** Synod with the service of {@link #AERON_CLUSTER}, unchanged. */
  SYNOD_ADAPTER("Synod, ClusteredService"),
  /**
   * The messages of a commit over plain Aeron, without a protocol. It has no log, except that at
   * DURABLE each node syncs every message to a file.
   */
  BASELINE("bare Aeron"),
  /** Synod with the exchange, driven by the order flow of one account. */
  ORDER_BOOK("Synod, order book"),
  /** One node that echoes over plain Aeron. It is measured only with one message in flight. */
  ROUND_TRIP("bare round trip"),
  /** One node that echoes over TCP. It is measured only with many clients. */
  TCP_ECHO("bare TCP echo");

  private static final int SYMBOLS = 8;
  private static final int ORDERS_PER_SYMBOL = 512;

  /** Describes the order flow of {@link #ORDER_BOOK} for the report. */
  static final String ORDERS =
      "itch, "
          + SYMBOLS
          + " symbols of up to "
          + ORDERS_PER_SYMBOL
          + " orders, sequential ids, and a new trading day whenever the exchange is nearly full";

  private final String title;

  SystemUnderTest(final String title) {
    this.title = title;
  }

  /** Returns true if the nodes are those of Synod. */
  boolean isSynod() {
    return this == SYNOD || this == SYNOD_TLS || this == SYNOD_ADAPTER || this == ORDER_BOOK;
  }

  /** Returns true if the system is one node that returns each message at once. */
  boolean isEcho() {
    return this == ROUND_TRIP || this == TCP_ECHO;
  }

  /**
   * Returns a new source of commands for this system.
   *
   * @param orders see {@link TrialSizes#orders}.
   */
  CommandSupplier source(final int length, final String orders) {
    return this == ORDER_BOOK ? flow(orders).withDefinitions() : CommandSupplier.echo(length);
  }

  /** Returns a new flow for the exchange, from a LOBSTER file or generated if that is null. */
  static OrderFlow flow(final String orders) {
    return orders == null
        ? new GeneratedFlow(FlowProfile.ITCH, SYMBOLS, ORDERS_PER_SYMBOL, 1, 1)
        : new LobsterFlow(Path.of(orders), SYMBOLS, 1, true);
  }

  @Override
  public String toString() {
    return title;
  }
}
