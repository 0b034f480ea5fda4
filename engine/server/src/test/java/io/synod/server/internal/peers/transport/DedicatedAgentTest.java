package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.junit.jupiter.api.Test;

class DedicatedAgentTest {
  private int cycles;

  @Test
  void shouldContinueAfterALackOfMemory() throws InterruptedException {
    final Agent agent =
        new Agent() {
          @Override
          public int doWork() {
            if (++cycles < 3) {
              throw new OutOfMemoryError();
            }
            throw new AgentTerminationException();
          }

          @Override
          public String roleName() {
            return "test";
          }
        };
    final AgentRunner runner = new AgentRunner(NoOpIdleStrategy.INSTANCE, error -> {}, null, agent);

    AgentRunner.startOnThread(runner, DedicatedAgent::newThread).join();

    assertEquals(3, cycles);
  }
}
