package io.synod.examples.exchange.cli;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.engine.Exchange;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.Messages;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Mixin;

/** The options of a subcommand that sends one request, and the code that sends it. */
final class RequestOptions {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Mixin private ExchangeOptions cluster;

  /**
   * Sends a command and waits for its result.
   *
   * @param rules explains the reason {@code INVALID_ARGUMENT}.
   * @throws IllegalStateException if the exchange rejects the command.
   */
  void call(final Consumer<ExchangeCommands> encoder, final String rules) {
    final ExchangeCommands command = new ExchangeCommands();
    encoder.accept(command);
    send(
        cluster.context(),
        rules,
        client -> client.call(command.buffer(), 0, command.length(), TIMEOUT));
  }

  /** Sends a query as {@link #call} sends a command, and returns a copy of its result. */
  DirectBuffer query(final Consumer<ExchangeCommands> encoder, final String rules) {
    return send(cluster.context().readOnly(true), rules, client -> ask(client, encoder));
  }

  /** Sends a query to one of the {@link #nodes}. */
  DirectBuffer queryNode(final String node, final Consumer<ExchangeCommands> encoder) {
    return send(
        cluster.context().ingressEndpoints(node).readOnly(true),
        "",
        client -> ask(client, encoder));
  }

  /** Returns the endpoints of the nodes, as a connected client knows them. */
  List<String> nodes() {
    try (SynodClient client = SynodClient.connect(cluster.context().readOnly(true))) {
      ask(client, ExchangeCommands::capacityQuery);
      return client.endpoints();
    }
  }

  private static DirectBuffer ask(
      final SynodClient client, final Consumer<ExchangeCommands> encoder) {
    final ExchangeCommands query = new ExchangeCommands();
    encoder.accept(query);
    return client.query(query.buffer(), 0, query.length(), ReadConsistency.LINEARIZABLE, TIMEOUT);
  }

  private static DirectBuffer send(
      final ClientContext context,
      final String rules,
      final Function<SynodClient, DirectBuffer> request) {
    try (SynodClient client = SynodClient.connect(context)) {
      try {
        final DirectBuffer result = request.apply(client);
        check(result, rules);
        final byte[] copy = new byte[result.capacity()];
        result.getBytes(0, copy);
        return new UnsafeBuffer(copy);
      } catch (final RuntimeException e) {
        if (client.isPermanentlyRejected()) {
          throw new IllegalStateException(
              client.connectionProblem() + "; check --identity and --cluster", e);
        }
        throw e;
      }
    }
  }

  private static void check(final DirectBuffer reply, final String rules) {
    final MessageHeaderDecoder header = new MessageHeaderDecoder();
    if (reply.capacity() < Messages.HEADER_LENGTH
        || header.wrap(reply, 0).schemaId() != MessageHeaderDecoder.SCHEMA_ID
        || header.templateId() < ResultDecoder.TEMPLATE_ID) {
      throw new IllegalStateException("this cluster does not run the exchange: check --nodes");
    }
    if (header.templateId() == ResultDecoder.TEMPLATE_ID) {
      final Reason reason = new ResultDecoder().wrapAndApplyHeader(reply, 0, header).reason();
      if (reason != Reason.NONE) {
        throw new IllegalStateException("rejected with " + reason + ": " + remedy(reason, rules));
      }
    }
  }

  private static String remedy(final Reason reason, final String rules) {
    return switch (reason) {
      case NOT_AUTHORISED -> "use the certificate of the client " + ExchangeMachine.OPERATOR;
      case UNKNOWN_ACCOUNT -> "check the name, or open the account with synod exchange account";
      case UNKNOWN_ORDER -> "synod exchange orders shows the open orders";
      case UNKNOWN_SYMBOL -> "synod exchange instruments shows the listed symbols";
      case NO_CAPACITY ->
          "the exchange's heap or its "
              + Exchange.MAX_INSTRUMENTS
              + " instruments are reserved: raise the heap with synod exchange capacity, or ask for fewer ticks";
      default -> rules;
    };
  }
}
