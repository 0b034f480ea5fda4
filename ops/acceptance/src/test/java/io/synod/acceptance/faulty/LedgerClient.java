package io.synod.acceptance.faulty;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.acceptance.faulty.FaultyLedger.Hashed;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import java.time.Duration;
import org.agrona.DirectBuffer;

/** A client of real nodes, with a model that knows the right answers across its connections. */
public final class LedgerClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final FaultyLedger model = new FaultyLedger(Mistake.NONE, Hashed.OUTPUT);
  private SynodClient client;
  private int commands;

  /** Replaces the connection. */
  public void connect(final ClientContext context) {
    close();
    client = SynodClient.connect(context);
  }

  /** Sends one command for each account, and checks the replies. */
  public void commit(final int... accounts) {
    for (final int account : accounts) {
      assertTrue(
          getsRightReply(account, 1), () -> "a wrong reply; the state should be " + model.state());
    }
  }

  /** Sends a command that is padded to a length. */
  public boolean getsRightReply(final int account, final int length) {
    final DirectBuffer reply =
        client.call(FaultyLedger.command(account, length), 0, length, TIMEOUT);
    commands++;
    return model.apply(account).equals(reply.getStringWithoutLengthAscii(0, reply.capacity()));
  }

  public String rightState() {
    return model.state();
  }

  /** Returns what a tool says after a replay in which hashes have confirmed every command. */
  public String fullEvidence() {
    return "recorded hashes confirm " + commands + " of the " + commands + " replayed commands";
  }

  /** Leaves the session open, so that the last command stays the last entry of the log. */
  @Override
  public void close() {
    if (client != null) {
      client.detach();
      client = null;
    }
  }
}
