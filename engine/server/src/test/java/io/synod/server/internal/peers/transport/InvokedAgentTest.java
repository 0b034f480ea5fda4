package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.agrona.LangUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.junit.jupiter.api.Test;

class InvokedAgentTest {
  private final List<Throwable> reported = new ArrayList<>();

  @Test
  void shouldReportEveryFailureAndRethrowOnlyAnError() {
    final Exception exception = new IllegalStateException();
    final Error error = new InternalError();

    assertEquals(0, invoke(exception));
    assertThrows(InternalError.class, () -> invoke(error));
    assertEquals(List.of(exception, error), reported);
  }

  private int invoke(final Throwable thrown) {
    final Agent agent =
        new Agent() {
          @Override
          public int doWork() {
            LangUtil.rethrowUnchecked(thrown);
            return 1;
          }

          @Override
          public String roleName() {
            return "failing";
          }
        };
    return new InvokedAgent(new AgentInvoker(reported::add, null, agent), reported::add).invoke();
  }
}
