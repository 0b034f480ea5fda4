package com.example.ledger;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/** Sends a payment for each amount, and then asks for the balance. */
public final class LedgerClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  public static void main(String[] args) {
    if (args.length < 2 || !Arrays.stream(args).skip(2).allMatch(a -> a.matches("-?\\d{1,18}"))) {
      System.err.println("Arguments: CLIENT_DIRECTORY NAME [AMOUNT...], with whole amounts");
      System.exit(2);
    }
    // With TLS, the name must be the one in the directory's certificate.
    ClientContext context = ClientContext.load(Path.of(args[0])).name(args[1]);
    try (SynodClient client = SynodClient.connect(context)) {
      for (int i = 2; i < args.length; i++) {
        DirectBuffer command = Messages.payment(Long.parseLong(args[i]));
        DirectBuffer reply = client.call(command, 0, command.capacity(), TIMEOUT);
        System.out.println("pay " + args[i] + ": " + Messages.describeResult(reply, 0));
      }
      DirectBuffer query = Messages.getBalance();
      DirectBuffer result =
          client.query(query, 0, query.capacity(), ReadConsistency.LINEARIZABLE, TIMEOUT);
      System.out.println("query: " + Messages.describeResult(result, 0));
    }
  }
}
