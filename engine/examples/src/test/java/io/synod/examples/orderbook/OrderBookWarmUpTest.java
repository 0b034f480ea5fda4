package io.synod.examples.orderbook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class OrderBookWarmUpTest {
  private static final int COMMANDS = 20_000;

  @Test
  void shouldSendValidCommandsThatRestAndTrade() {
    final OrderBookWarmUp workload = new OrderBookWarmUp();
    final OrderBookMachine small = (OrderBookMachine) workload.createStateMachine();
    final MachineDriver driver = new MachineDriver(small.books().limits());
    for (int sequence = 1; sequence <= COMMANDS; sequence++) {
      driver.send(workload.encodeCommand(sequence, driver.command));
    }

    assertEquals(0, driver.machine.malformedCount());
    assertTrue(driver.machine.rejectedCount() < COMMANDS * 2 / 3);
    assertTrue(driver.machine.books().orderCount() > 0);
    assertTrue(driver.pushes > 0, "a trade is pushed");
  }
}
