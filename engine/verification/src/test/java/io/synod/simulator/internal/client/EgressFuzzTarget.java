package io.synod.simulator.internal.client;

import io.synod.client.internal.core.EgressAdapter;
import io.synod.client.internal.core.SessionToken;
import io.synod.simulator.internal.plan.Addresses;
import io.synod.test.FuzzInput;
import io.synod.test.FuzzTarget;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Fuzzes the messages from a node to a client. The handler checks the bounds of its arguments. */
public final class EgressFuzzTarget implements FuzzTarget {
  private final IngressFuzzTarget conversation = new IngressFuzzTarget();
  private final ClientFuzzTest.Calls calls = new ClientFuzzTest.Calls();
  private final EgressAdapter adapter =
      new EgressAdapter(
          calls,
          new SessionToken(
              Addresses.CLUSTER_ID, IngressFuzzTarget.CLIENT_ID, 1, conversation.sessionId(), 0),
          null);

  @Override
  public List<byte[]> seeds() {
    return conversation.responses();
  }

  @Override
  public boolean run(final byte[] input) {
    final long before = calls.count;
    final byte[] message = FuzzInput.seal(Addresses.CLUSTER_ID, input);
    adapter.onMessage(new UnsafeBuffer(message), 0, message.length, 1);
    return calls.count > before;
  }
}
