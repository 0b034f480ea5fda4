package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.log.EntryKind;
import io.synod.server.internal.replica.rsm.CallbackGate;
import io.synod.server.internal.replica.rsm.CommandRun;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class RequestAuthoriserTest {
  private final List<String> warnings = new ArrayList<>();
  private final FrontendCounts counts = new FrontendCounts();

  @Test
  void shouldRejectAndReportIfTheAuthoriserReadsBeyondItsInput() {
    final CallbackGate gate = new CallbackGate();
    gate.failureListener((callback, call, thrown) -> warnings.add(call));
    final RequestAuthoriser authoriser =
        new RequestAuthoriser(
            (operation, principal, buffer, offset, length) ->
                buffer.getByte(offset - 1) == 0 ? null : "no",
            null,
            counts,
            gate);
    final UnsafeBuffer query = new UnsafeBuffer(new byte[8]);
    query.putByte(4, (byte) EntryKind.NEXT_COMMAND.value());
    final CommandRun run = new CommandRun();
    assertTrue(run.wrap(query, 0, query.capacity()));

    for (int i = 0; i < 3; i++) {
      final String rejection = authoriser.checkQuery("client", run);
      assertTrue(rejection.startsWith("NOT_AUTHORISED"), rejection);
    }

    assertEquals(3, counts.authorisationFailures);
    assertEquals(3, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).contains("the authoriser (principal=client)"), warnings::toString);
  }
}
